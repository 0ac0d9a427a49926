"""Sets up the terminal's streams, and formats commands for the user to type (on Windows, for PowerShell)."""

import errno
import os
import re
import shlex
import shutil
import sys
from collections.abc import Iterable, Mapping
from io import TextIOWrapper
from pathlib import Path
from typing import TextIO

if sys.platform == "win32":
    import ctypes
    import msvcrt

WINDOWS = sys.platform == "win32"
PROGRAM_NAME = "ecos"
ALTERNATIVE_PROGRAM_NAME = "ecos-bot"
"""The second name of this program, for users who have another program called ``ecos``."""
_UNQUOTED_WORD_PATTERN = re.compile(r"[\w:./\\-]+", re.ASCII)
ITEM_PATTERN = re.compile(r"[\w./-]*#[0-9]+")
"""An item, which is suggested between single quotes everywhere. ecos removes them if cmd has not."""
_SPECIAL_IN_DOUBLE_QUOTES_PATTERN = re.compile(r'["“”„$`]|\\\Z')
_PROGRAM_NAME_IN_HINT_PATTERN = re.compile(r"(?<=`)ecos(?= [a-z-])")
_ENABLE_VIRTUAL_TERMINAL_PROCESSING = 4
_POWERSHELL_QUOTED = "'(?:[^']|'')*'|\"[^\"]*\""


def get_program_name() -> str:
    """Return the name with which this program was started: ``ecos`` or ``ecos-bot``."""
    return ALTERNATIVE_PROGRAM_NAME if Path(sys.argv[0]).stem.lower() == ALTERNATIVE_PROGRAM_NAME else PROGRAM_NAME


def substitute_program_name(text: str) -> str:
    """Return ``text`` with ``ecos`` in its backticked commands replaced by the name that started this program."""
    return _PROGRAM_NAME_IN_HINT_PATTERN.sub(get_program_name(), text)


def format_program_invocation() -> str:
    """Return what to type to start this program again: its name if the PATH leads to it, and otherwise its path."""
    name = get_program_name()
    started_path = Path(sys.argv[0])
    found_on_path = shutil.which(name)
    if started_path.stem.lower() != name or (found_on_path and Path(found_on_path).parent == started_path.parent):
        return name
    word = shell_quote(sys.argv[0])
    return f"& {word}" if WINDOWS and word != sys.argv[0] else word


def has_terminal() -> bool:
    """Return whether a person can type into standard input."""
    if sys.stdin is None or not sys.stdin.isatty():
        return False
    # On Windows, NUL also counts as a terminal. Only a console has a mode.
    return not WINDOWS or _read_console_mode(sys.stdin) is not None


def understands_escape_codes(terminal: TextIO) -> bool:
    """Return whether ``terminal`` takes ANSI's codes for colours. Windows's older console does not."""
    if WINDOWS:
        return bool((_read_console_mode(terminal) or 0) & _ENABLE_VIRTUAL_TERMINAL_PROCESSING)
    return os.environ.get("TERM", "").lower() not in ("dumb", "unknown")


def _read_console_mode(stream: TextIO) -> int | None:
    """Return the mode of the Windows console behind ``stream``, or None if it is no such console."""
    console_mode = None
    if sys.platform == "win32":
        handle = ctypes.c_void_p(msvcrt.get_osfhandle(stream.fileno()))
        mode = ctypes.c_ulong()
        if ctypes.windll.kernel32.GetConsoleMode(handle, ctypes.byref(mode)):
            console_mode = mode.value
    return console_mode


def shell_quote(word: str) -> str:
    """Quote ``word`` for the user's shell, if it needs quotes."""
    return format_powershell_word(word) if WINDOWS else shlex.quote(word)


def format_powershell_word(word: str) -> str:
    """Quote ``word`` for PowerShell, if it needs quotes. Where it can, it uses double ones, the only ones of cmd."""
    if _UNQUOTED_WORD_PATTERN.fullmatch(word):
        return word
    if ITEM_PATTERN.fullmatch(word) or _SPECIAL_IN_DOUBLE_QUOTES_PATTERN.search(word):
        return _quote_for_powershell(word)
    return f'"{word}"'


def _quote_for_powershell(word: str) -> str:
    """Put ``word`` into PowerShell's single quotes.

    Typographic quotation marks are doubled too, since PowerShell takes them for plain ones.
    """
    return "'" + re.sub("['‘’‚‛]", r"\g<0>\g<0>", word) + "'"


def shell_join(words: Iterable[str]) -> str:
    """Join ``words`` into a command line for the user's shell, with quotes where needed."""
    return " ".join(map(shell_quote, words))


def shell_split(line: str) -> list[str]:
    """Split a command line into words, as the reverse of :func:`shell_join`. Raises ValueError for an open quote."""
    return split_for_powershell(line) if WINDOWS else shlex.split(line)


def split_for_powershell(line: str) -> list[str]:
    """Split ``line`` by the quotes of PowerShell, to which a backslash is an ordinary character."""

    def remove_quotes(match: re.Match[str]) -> str:
        return re.sub(r"(['‘’‚‛])\1", r"\1", match[0][1:-1]) if match[0][0] == "'" else match[0][1:-1]

    if re.search("['\"]", re.sub(_POWERSHELL_QUOTED, "", line)):
        raise ValueError("a quote is not closed")
    words = re.findall(rf"(?:{_POWERSHELL_QUOTED}|\S)+", line)
    return [re.sub(_POWERSHELL_QUOTED, remove_quotes, word) for word in words]


def format_command_line(arguments: str, **variables: str) -> str:
    """Return what to type to run this program with ``arguments`` and with the environment ``variables``."""
    assignments = format_set_variables(variables)
    if variables and not WINDOWS:
        assignments = assignments.removeprefix("export ").removesuffix(";")
    return f"{assignments} {format_program_invocation()} {arguments}".lstrip()


def format_set_variables(variables: Mapping[str, str]) -> str:
    """Return the shell command that sets the environment ``variables`` for the commands that follow it."""
    if WINDOWS:
        return " ".join(f"$env:{name}={_quote_for_powershell(text)};" for name, text in variables.items())
    words = " ".join(f"{name}={shell_quote(text)}" for name, text in variables.items())
    return words and f"export {words};"


def format_unset_variables(names: Iterable[str]) -> str:
    """Return the shell command that removes the environment variables with these ``names``."""
    if WINDOWS:
        return "Remove-Item " + ", ".join(f"env:{name}" for name in names)
    return shell_join(("unset", *names))


def configure_output_streams() -> None:
    """Configure standard output and standard error so that no character causes an encoding error.

    On Windows, pipes and files also get UTF-8, as the console does.
    """
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            if WINDOWS and not os.environ.get("PYTHONIOENCODING"):
                stream.reconfigure(encoding="utf-8", errors=stream.errors)
            if stream.errors in ("strict", "surrogateescape"):
                stream.reconfigure(errors="replace")


def is_closed_pipe(error: Exception) -> bool:
    """Return whether ``error`` means that the reader of this program's output has gone.

    Windows reports that as an invalid argument.
    """
    if not (WINDOWS and isinstance(error, OSError) and error.errno == errno.EINVAL):
        return isinstance(error, BrokenPipeError)
    return not (error.filename or getattr(error, "winerror", None) or sys.stdout.isatty())
