#!/bin/bash
# Stands in for Cargo when the runner is under qemu. The kernel cannot start a program for ARM, so
# this names a script in place of each, which starts it in qemu.
messages=$(cargo "$@")
status=$?
grep -o '"executable":"[^"]*' <<<"$messages" | cut -d'"' -f4 | while read -r program; do
	printf '#!/bin/sh\nexec qemu-aarch64 "%s" "$@"\n' "$program" >"$program.sh"
	chmod +x "$program.sh"
done
sed 's/"executable":"[^"]*/&.sh/' <<<"$messages"
exit $status
