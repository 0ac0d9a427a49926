#!/usr/bin/env bash
# Makes FOLDER/venv, an environment of Python for Windows with the locked packages, and FOLDER/wine, which runs its programs.
#   wine.sh FOLDER CONDA UV
set -euo pipefail
mkdir -p "$1"
folder=$(cd "$1" && pwd) conda=$2 uv=$3
version=3.11 # later ones ask WMI for the name of the system, and that crashes Wine 8

if ! command -v wine >/dev/null || ! command -v x86_64-w64-mingw32-gcc >/dev/null || [ -z "$conda" ]; then
  echo 'make test-windows needs micromamba or conda, Wine, and MinGW (Debian: wine wine64 gcc-mingw-w64-x86-64-win32)' >&2
  exit 1
fi

# numpy needs functions that only the C library of Windows has; it comes with Python.
cat > "$folder/wine" <<SCRIPT
#!/bin/sh
export WINEPREFIX='$folder/prefix' WINEDEBUG=-all WINEDLLOVERRIDES='mscoree=;mshtml=;winedbg.exe=;ucrtbase=n,b'
export WINEPATH='Z:$folder/python;Z:$folder/python/Library/bin'
exec '$(command -v wine)' "\$@"
SCRIPT
chmod +x "$folder/wine"

# Wine cannot use every kind of standard input and output, but it can use pipes.
in_wine() { true | "$folder/wine" "$@" 2>&1 | cat; }

[ -f "$folder/python/python.exe" ] || CONDA_SUBDIR=win-64 "$conda" create --quiet --yes --override-channels \
  --channel conda-forge --prefix "$folder/python" "python=$version" pip >/dev/null
"$folder/wine" winecfg -v win10 >/dev/null 2>&1

# Rust's standard library takes random numbers from a function that Wine 8 lacks.
x86_64-w64-mingw32-gcc -shared -x c - -o "$folder/prefix/drive_c/windows/system32/bcryptprimitives.dll" -ladvapi32 <<'C'
#include <windows.h>
#include <ntsecapi.h>
__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE data, SIZE_T size) { return RtlGenRandom(data, (ULONG)size); }
C

[ -f "$folder/venv/Scripts/python.exe" ] || in_wine "$folder/python/python.exe" -m venv "Z:$folder/venv"
"$uv" pip install --quiet --system-certs --python python3 --python-platform x86_64-pc-windows-msvc \
  --python-version "$version" --no-deps --require-hashes --only-binary :all: \
  --target "$folder/venv/Lib/site-packages" -r requirements/dev.txt -r requirements/crew.txt
