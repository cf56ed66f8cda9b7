#!/bin/sh
# `make clean`: deletes the builds and logs that the kit can make again, and names what it keeps.
# It is a script, because it must work when the kit does not build. Unlike `cargo clean`, it keeps
# progress, the counts of stress runs, any grades, and every unknown file.

# As in make, CARGO may contain arguments: cargo +1.90.
cargo=${CARGO:-cargo}
status=0

# Cargo names the folder of a build after its profile. What is inside is Cargo's own business.
profiles=$(sed -n 's/^\[profile\.\([A-Za-z0-9_-]*\)\].*/\1/p' Cargo.toml 2>/dev/null |
	grep -vx -e dev -e test -e bench)

# What Cargo, the runner and the checks write into a target directory, besides Cargo's profiles.
written='.future-incompat-report.json .rustc_info.json .rustdoc_fingerprint.json book
	check.json checks cluster-bench course doc flycheck* json-rustdoc mdbook next-release oldest
	originals package packages pictures planted planted.rs reached.json refuse.c refuse.so releases
	stand-ins systems tmp valgrind'

# `make grade` accepts almost any folder as OUT. Only the grades of the kit's own check can go.
has_grades() {
	[ -n "$(find "./$1" -name check-grading -prune -o -name grades.csv -print 2>/dev/null)" ]
}

remove() {
	for path; do
		has_grades "$path" || rm -rf "./$path" || status=4
	done
}

# Cleans the current directory, whose name is $1.
clean() {
	# A program of the kit shows that Cargo builds here, even in a directory of the user.
	if [ -f debug/lab ] || [ -f debug/staff ] || [ -f debug/checks ]; then
		remove debug release $profiles
	fi
	remove lab/*/seed-* lab/*/run-*-seed-* lab/running-* lab/latest lab/last-scenario.txt
	# Cargo marks the directories that it has created. In any other, `doc` may be the user's.
	if [ -e CACHEDIR.TAG ] || [ "$1" = target ] || [ "$1" != "${1%/editions/*/target}" ]; then
		remove debug release $profiles $written
		# A build for another system has a directory of its own.
		for tag in *-*-*/CACHEDIR.TAG; do
			[ -e "$tag" ] && remove "${tag%/*}"
		done
	fi
	rmdir lab/*/ lab 2>/dev/null
	kept=
	for name in * lab/*; do
		[ -e "$name" ] && [ "$name" != CACHEDIR.TAG ] && [ "$name" != lab ] && kept="$kept, $name"
	done
	echo "removed the builds and logs in $1"
	[ -z "$kept" ] || echo "kept in $1: ${kept#, }"
}

# Prints the path in this field of Cargo's description of the tree.
path_in() {
	printf '%s\n' "$metadata" | sed -n 's/.*"'"$1"'":"\([^"]*\)".*/\1/p'
}

metadata=$($cargo metadata --no-deps --format-version 1 2>/dev/null)
target=$(path_in target_directory)
if [ -z "$target" ]; then
	target=${CARGO_TARGET_DIR:-${CARGO_BUILD_TARGET_DIR:-target}}
	echo "NOTICE: cargo cannot read this workspace, so the target directory is taken to be $target" >&2
fi

# The book and the cluster of `make chaos` are in `target`, wherever Cargo builds.
tree=$(pwd -P)
cleaned=:
for folder in target "$target" "$(path_in build_directory)" "$target"/editions/*/target; do
	cd "$tree" || exit 4
	[ -d "$folder" ] && cd "$folder" >/dev/null || continue
	case $cleaned in *":$(pwd -P):"*) continue ;; esac
	cleaned="$cleaned$(pwd -P):"
	clean "$folder"
done
[ "$cleaned" != : ] || echo "nothing has been built"
exit $status
