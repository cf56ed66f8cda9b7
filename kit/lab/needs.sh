#!/bin/sh
# Says in one line what this machine lacks to build the kit. make runs this script before the first
# build, because cargo's own errors are longer and less clear. The script leaves whatever it cannot
# judge to cargo.

# As in make, CARGO may contain arguments: cargo +1.90.
cargo=${CARGO:-cargo}

fail() {
	echo "error: $1" >&2
	exit 64
}

command -v ${cargo%% *} >/dev/null || fail "Rust is not installed: https://rustup.rs"

# 1.75, from "cargo 1.75.0 (1d8b05cdd 2023-11-20)".
has=$($cargo --version 2>/dev/null | sed -n 's/^cargo \([0-9]*\.[0-9]*\).*/\1/p')
needs=$(sed -n 's/^rust-version = "\([0-9]*\.[0-9]*\).*/\1/p' Cargo.toml)
if [ -n "$has" ] && [ -n "$needs" ] && [ "${has%.*}" -eq "${needs%.*}" ] &&
	[ "${has#*.}" -lt "${needs#*.}" ]; then
	fail "your Rust is $has, but the kit needs $needs or later: run rustup update (https://rustup.rs)"
fi

# rustc links with cc, unless cargo's settings name another linker.
names_linker() {
	env | grep -q -e '^[^=]*LINKER=' -e 'FLAGS=.*linker' ||
		grep -qs linker .cargo/config* ../.cargo/config* "${CARGO_HOME:-$HOME/.cargo}"/config*
}
# Without the developer tools, macOS has a cc that only says what to install.
has_linker() {
	command -v cc >/dev/null && { [ "$(uname)" != Darwin ] || xcode-select -p >/dev/null 2>&1; }
}
has_linker || names_linker ||
	fail "no C linker (cc): sudo apt install build-essential, or on macOS xcode-select --install"

# The first build needs about 400 MB.
folder=${CARGO_TARGET_DIR:-${CARGO_BUILD_TARGET_DIR:-target}}
while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
set -- $(df -Pk "$folder" 2>/dev/null | sed 1d)
[ "${4:-400000}" -ge 400000 ] 2>/dev/null || [ $? = 2 ] ||
	fail "the disk is full ($(($4 / 1024)) MiB free in $folder): free at least 1 GiB"
