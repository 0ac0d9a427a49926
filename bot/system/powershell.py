"""Starts PowerShell's scripts, which no system runs by itself."""

from collections.abc import Sequence

from bot.system.terminal import format_powershell_word

POWERSHELL_PROGRAMS = ("pwsh", "powershell")
POWERSHELL_OPTIONS = ("-NoProfile", "-NonInteractive", "-ExecutionPolicy", "Bypass", "-Command")
_EXIT = "$passed = $?; if ($LASTEXITCODE) { exit $LASTEXITCODE }; if (-not $passed) { exit 1 }"


def build_script_arguments(command: Sequence[str]) -> tuple[str, ...]:
    """Return the arguments with which PowerShell runs ``command``, which begins with the path of a script.

    With ``-File``, a script that only says ``pytest`` would exit with 0 although tests have failed.
    """
    call = " ".join(map(format_powershell_word, command))
    return *POWERSHELL_OPTIONS, f"& {call}; {_EXIT}"
