#!/bin/sh
# Builds a program for make, and shows how far a long build is, as kit/course/src/build_progress.rs
# does for all later builds. The exit code is Cargo's.
#
# Usage: build.sh PACKAGE [PAGE [OTHER]]
# A first build has a PAGE to read meanwhile, and may include the package OTHER. If BUILT names the
# runner, that remembers the build, so that make can start it without Cargo.
#
# Cargo writes into two files, and a background job reads them. So a fault of that job cannot fail
# the build. This script uses only what POSIX requires.

# As in make, CARGO may contain arguments: cargo +1.90.
cargo=${CARGO:-cargo}
package=$1
page=$2
selection="--package $package${3:+ --package $3}"

folder=${TMPDIR:-/tmp}/raftlab-build-$$
messages=$folder/messages
said=$folder/said

is_live=
[ -t 2 ] && [ "${TERM:-dumb}" != dumb ] && is_live=1

# In a terminal, each line of progress replaces the last one.
show() {
	if [ -n "$is_live" ]; then printf '\r\033[K%s' "$1"; else echo "$1"; fi
}

# Prints a line that stays until the build ends, and notes how to erase it.
say() {
	echo "$1"
	printf '\033[A\033[K' >>"$folder/rows"
}

introduce() {
	say "Cargo builds \`$package\` only once for this version of the kit and of Rust."
	[ -n "$page" ] || return
	case ${LC_ALL:-${LC_MESSAGES:-$LANG}} in
	zh*) [ -e "docs/zh/${page#docs/}" ] && page=docs/zh/${page#docs/} ;;
	esac
	say "This may take a few minutes. Meanwhile, you can read $page."
}

count_packages() {
	$cargo tree --frozen --edges=no-dev --prefix=none $selection |
		cut -d ' ' -f 1,2 | sort -u | grep -c .
}

# Counts the crates that Cargo has compiled (false), or that were up to date (true).
count_crates() {
	grep -E '"kind":\["(lib|proc-macro|bin)"' "$messages" | grep -c "\"fresh\":$1"
}

report() {
	compiled=$(count_crates false)
	fresh=$(count_crates true)
	last=$(tail -n 1 "$said")
	case $last in
	*'waiting for file lock on '*directory*)
		if [ $((compiled + fresh)) -eq 0 ]; then
			show "Waiting for another Cargo, such as your editor's."
			return
		fi
		;;
	*'spurious network error'*) show "Cargo cannot reach its registry, and tries again." && return ;;
	*'Download'* | *'Updating '*index) show "Cargo is downloading crates." && return ;;
	esac
	# Before its first crate, Cargo may not know the packages yet.
	if [ $((compiled + fresh)) -gt 0 ] && [ -z "$packages" ]; then
		packages=$(count_packages)
	fi
	count=$compiled
	if [ "${packages:-0}" -gt 0 ]; then
		# A package may have several crates, and the build has not ended.
		count="$compiled of $((packages - fresh > compiled ? packages - fresh : compiled + 1))"
	fi
	show "  $count crates compiled after $seconds s"
}

# The job ends by itself if this script is killed. Its `sleep` must not keep a pipe open.
show_progress() {
	seconds=0
	packages=
	while sleep 1 >/dev/null && kill -0 $$; do
		seconds=$((seconds + 1))
		[ $seconds -ne 3 ] || introduce
		[ $((seconds % 8)) -ne 3 ] || report
	done
}

end_progress() {
	kill "$display" 2>/dev/null
	wait "$display" 2>/dev/null
	[ -z "$is_live" ] || printf '\r\033[K%s' "$(cat "$folder/rows" 2>/dev/null)" >&2
}

if ! mkdir -m 700 "$folder" 2>/dev/null || ! (echo >"$said" >"$folder/began") 2>/dev/null; then
	exec $cargo build --quiet $selection
fi
show_progress </dev/null >&2 2>/dev/null &
display=$!
trap 'rm -rf "$folder"' EXIT
trap 'end_progress; exit 130' HUP INT TERM

# Cargo stays in the foreground, because a job in the background ignores Ctrl-C.
$cargo build $selection --message-format=json-render-diagnostics >"$messages" 2>"$said"
code=$?
end_progress
if [ $code -eq 0 ] && [ -n "$BUILT" ]; then
	CARGO_MANIFEST_DIR=$PWD "$BUILT" --was-built "$folder" 2>/dev/null
fi
# After a success, `cargo run` repeats any warnings.
if [ $code -ne 0 ]; then
	while IFS= read -r line; do
		case $line in
		'   Compiling '* | '  Downloaded '*) ;;
		*) printf '%s\n' "$line" ;;
		esac
	done <"$said" >&2
fi
exit $code
