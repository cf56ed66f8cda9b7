#!/bin/bash
# install.sh NAME: installs tools for the checks of other systems into the folder NAME, below the
# current one. It needs micromamba, and the packages of Debian that .ci/run lists.
set -eu
here=$(dirname "$0")

# conda-forge has this version for Windows itself, and with the std of each target.
version=1.93.1

from_conda() {
	micromamba create -y -q -p "$PWD/$1" -c conda-forge "rust=$version" "${@:2}" >/dev/null
}

# Rust for this machine, with the other targets.
rust() {
	[ -x rust/bin/cargo ] || from_conda rust \
		rust-std-{aarch64-unknown-linux-gnu,aarch64-apple-darwin,x86_64-pc-windows-msvc}=$version
}

arm() {
	type qemu-aarch64 aarch64-linux-gnu-gcc >/dev/null
}

# The list of the functions that macOS has. Zig publishes it.
macos() {
	mkdir -p macos/usr/lib
	cd macos
	cc -shared -fPIC -o large-pages.so "$here/large-pages.c"
	[ -d zig ] || python3 -m pip install -q --no-deps --target zig ziglang==0.17.1
	for name in System c m iconv; do
		# rust-lld does not know the newest names of Apple's processors.
		sed -e 's/arm64e-macos/arm64-macos/g; s/arm64e\.x1-macos/arm64e-macos/g' \
			-e 's/arm64e\.x1-maccatalyst/arm64-maccatalyst/g' \
			zig/ziglang/lib/libc/darwin/libSystem.tbd >usr/lib/lib$name.tbd
	done
}

# Rust for Windows, and MinGW's libraries in place of those of Visual Studio.
windows() {
	local cc=x86_64-w64-mingw32-gcc mingw=/usr/x86_64-w64-mingw32/lib
	type wine script $cc >/dev/null
	[ -f windows/Library/bin/cargo.exe ] || from_conda windows --platform win-64
	mkdir -p windows/sdk windows/prefix
	cd windows/sdk
	for name in kernel32 ntdll userenv ws2_32 dbghelp advapi32 bcrypt user32; do
		ln -sf $mingw/lib$name.a $name.lib
	done
	ln -sf $mingw/libucrtbase.a msvcrt.lib
	ln -sf "$($cc -print-libgcc-file-name)" gcc.lib
	echo '!<arch>' >legacy_stdio_definitions.lib
	printf '%s\n' EXPORTS pow exp log log2 log10 sqrt ceil floor fmod >math.def
	${cc%gcc}dlltool -D ucrtbase.dll -d math.def -l math.lib
	$cc -O1 -fno-builtin -c "$here/windows-start.c" -o start.o
	# std takes its entropy from a library that Wine 8 lacks.
	$cc -shared -xc - -o bcryptprimitives.dll -ladvapi32 <<-END
		char SystemFunction036(void *, unsigned);
		int ProcessPrng(void *to, long long bytes) { return SystemFunction036(to, bytes); }
	END
}

"$1"
