#!/bin/sh
# Builds a program for make, and shows how far a long build is, as kit/course/src/build_progress.rs
# does for all later builds. The exit code is Cargo's.
#
# Usage: build.sh PACKAGE [PAGE]
# PAGE is given for a first build, as something to read meanwhile.

# As in make, CARGO may contain arguments: cargo +1.90.
cargo=${CARGO:-cargo}
package=$1
page=$2

# Prints Cargo's own output, a line `"kind"..` for each crate, a line `tick` every second, and the
# exit code. Cargo stays in the foreground, because a job in the background ignores Ctrl-C. The
# ticks end when their reader does.
build() {
	while sleep 1 >/dev/null && echo tick; do :; done 2>/dev/null &
	ticker=$!
	{
		$cargo build --package "$package" --message-format=json-render-diagnostics
		echo "exit code $?" >&2
	} | grep --line-buffered -oE '"kind":\["(lib|proc-macro|bin)"'
	kill $ticker 2>/dev/null
}

introduce() {
	echo "Cargo builds \`$package\` only once for this version of the kit and of Rust."
	[ -n "$page" ] || return
	case ${LC_ALL:-${LC_MESSAGES:-$LANG}} in
	zh*) [ -e "docs/zh/${page#docs/}" ] && page=docs/zh/${page#docs/} ;;
	esac
	echo "This may take a few minutes. Meanwhile, you can read $page."
}

count_packages() {
	$cargo tree --frozen --edges=no-dev --prefix=none --package "$package" 2>/dev/null </dev/null |
		cut -d ' ' -f 1,2 | sort -u | grep -c .
}

report() {
	# Before its first crate, Cargo may still be downloading the packages.
	if [ $compiled -gt 0 ] && [ -z "$total" ]; then
		total=$(count_packages)
	fi
	count=$compiled
	if [ "${total:-0}" -gt 0 ]; then
		# A package may have several crates, and the build has not ended.
		count="$((compiled < total ? compiled : total - 1)) of $total"
	fi
	echo "  $count crates compiled after $(($(date +%s) - began)) s"
}

on_tick() {
	ticks=$((ticks + 1))
	[ $ticks -ne 3 ] || introduce
	[ $((ticks % 8)) -ne 3 ] || report
}

show_progress() {
	began=$(date +%s)
	ticks=0
	compiled=0
	total=
	said=
	code=1
	while IFS= read -r line; do
		case $line in
		tick) on_tick ;;
		'"kind"'*) compiled=$((compiled + 1)) ;;
		'exit code '*) code=${line##* } ;;
		*'waiting for file lock on '*directory*)
			echo "Waiting for another Cargo, such as your editor's."
			;;
		*'spurious network error'* | *'Downloading crates'* | *'Updating '*index) echo "$line" ;;
		'   Compiling '* | '  Downloaded '*) ;;
		*) said="$said$line
" ;;
		esac
	done
	# After a success, `cargo run` repeats any warnings.
	[ "$code" -eq 0 ] || printf '%s' "$said"
	return "$code"
}

build 2>&1 | show_progress >&2
