#!/bin/sh
# Builds a program for make, and shows how far a long build is, as kit/course/src/build_progress.rs
# does for all later builds. If the build fails, make's `cargo run` prints the errors.
#
# Usage: build.sh PACKAGE [PAGE]
# PAGE is given for a first build, as something to read meanwhile.

# As in make, CARGO may contain arguments: cargo +1.90.
cargo=${CARGO:-cargo}
package=$1
page=$2

# Prints Cargo's messages, and a line `tick` every second. Cargo stays in the foreground, because a
# job in the background ignores Ctrl-C. The ticks end when their reader does.
build() {
	while sleep 1 >/dev/null && echo tick; do :; done 2>/dev/null &
	ticker=$!
	$cargo build --package "$package" --message-format=json-render-diagnostics 2>&1
	kill $ticker 2>/dev/null
}

# The shell reads slowly, so it gets only the words that it needs.
filter() {
	grep --line-buffered -oE '^tick$|"kind":\["(lib|proc-macro|bin)"|Downloading|lock on [a-z]* dir'
}

introduce() {
	echo "Cargo is compiling the kit's program \`$package\`. This happens only once."
	[ -n "$page" ] || return
	case ${LC_ALL:-${LC_MESSAGES:-$LANG}} in
	zh*) [ -e "docs/zh/${page#docs/}" ] && page=docs/zh/${page#docs/} ;;
	esac
	echo "It may take a few minutes. Meanwhile, you can read $page."
}

count_packages() {
	$cargo tree --frozen --edges=no-dev --prefix=none --package "$package" 2>/dev/null </dev/null |
		cut -d ' ' -f 1,2 | sort -u | grep -c .
}

report() {
	# Before its first crate, Cargo may still be downloading the packages.
	if [ $compiled -gt 0 ] && [ -z "$total" ]; then
		introduce
		total=$(count_packages)
	fi
	seconds=$(($(date +%s) - began))
	if [ "${total:-0}" -gt 0 ]; then
		# A package may have several crates, and the build has not ended.
		echo "  $((compiled < total ? compiled : total - 1)) of $total crates compiled after $seconds s"
	else
		echo "  $compiled crates compiled after $seconds s"
	fi
}

show_progress() {
	began=$(date +%s)
	ticks=0
	compiled=0
	total=
	while read -r word; do
		case $word in
		tick)
			ticks=$((ticks + 1))
			[ $((ticks % 8)) -ne 3 ] || report
			;;
		Downloading) echo "Cargo is downloading the crates that the kit needs." ;;
		lock*) echo "Waiting for another Cargo, such as your editor's." ;;
		*) compiled=$((compiled + 1)) ;;
		esac
	done
}

build | filter | show_progress >&2
