#!/bin/sh
# TOOLS=target/systems in-wine.sh wine cargo lab test-2A: runs a command with the Rust for Windows
# that install.sh has put into TOOLS, which must be an absolute path.
on_drive_z() {
	printf 'Z:%s' "$1" | tr / '\\'
}

export WINEPREFIX="$TOOLS/windows/prefix" WINEDEBUG=-all LC_ALL=C.UTF-8
# These would wait for a click, or inherit a pipe of Cargo's and never close it.
export WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe,winedbg.exe,explorer.exe='
export LIB="$(on_drive_z "$TOOLS/windows/sdk")"
export WINEPATH="$LIB;$(on_drive_z "$TOOLS/windows/Library/bin")"

# `cargo fetch` on this machine gets the crates.
export CARGO_HOME="$(on_drive_z "${CARGO_HOME:-$HOME/.cargo}")" CARGO_NET_OFFLINE=true
unset CARGO RUSTC

export CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_LINKER=rust-lld
export LINK="start.o gcc.lib math.lib /include:_tls_used /ignore:4099 \
/alternatename:__chkstk=___chkstk_ms /alternatename:main=_DllMainCRTStartup \
/alternatename:??_7type_info@@6B@=type_info_table"

# With random addresses, one process in some thousands cannot start, because its heap lies where
# Wine must map a page.
exec setarch --addr-no-randomize "$@"
