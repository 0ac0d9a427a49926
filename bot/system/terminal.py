"""The user's terminal: its streams, and commands to type there, on Windows for PowerShell."""

import errno
import os
import re
import shlex
import shutil
import sys
from collections.abc import Iterable, Mapping
from io import TextIOWrapper
from pathlib import Path

WINDOWS = sys.platform == "win32"
NAME = "ecos"
SECOND_NAME = "ecos-bot"
"""The second is for users who have another program with the first name."""
_PLAIN = re.compile(r"[\w:./\\-]+", re.ASCII)
_HINT = re.compile(r"(?<=`)ecos(?= [a-z-])")


def program_name() -> str:
    """The name that this program was started with."""
    return SECOND_NAME if Path(sys.argv[0]).stem.lower() == SECOND_NAME else NAME


def renamed(text: str) -> str:
    """A text of ecos, in which the commands in backticks have the name that it was started with."""
    return _HINT.sub(program_name(), text)


def this_program() -> str:
    """What to type to start this program again: its name if the PATH leads here, else its path."""
    name = program_name()
    started = Path(sys.argv[0])
    on_path = shutil.which(name)
    if started.stem.lower() != name or (on_path and Path(on_path).parent == started.parent):
        return name
    word = quote(sys.argv[0])
    return f"& {word}" if WINDOWS and word != sys.argv[0] else word


def has_terminal() -> bool:
    """Whether a person can type into standard input."""
    if sys.stdin is None or not sys.stdin.isatty():
        return False
    if sys.platform == "win32":
        import ctypes  # noqa: PLC0415 only Windows needs them
        import msvcrt  # noqa: PLC0415

        # There, NUL also counts as a terminal. Only a console has a mode.
        handle = ctypes.c_void_p(msvcrt.get_osfhandle(sys.stdin.fileno()))
        return bool(ctypes.windll.kernel32.GetConsoleMode(handle, ctypes.byref(ctypes.c_ulong())))
    return True


def quote(word: str) -> str:
    if not WINDOWS:
        return shlex.quote(word)
    return word if _PLAIN.fullmatch(word) else _literal(word)


def _literal(word: str) -> str:
    """PowerShell takes typographic quotation marks for plain ones."""
    return "'" + re.sub("['‘’‚‛]", r"\g<0>\g<0>", word) + "'"


def join(words: Iterable[str]) -> str:
    return " ".join(map(quote, words))


def command_line(arguments: str, **variables: str) -> str:
    """What to type to run this program with ``arguments`` and ``variables``."""
    settings = setting(variables)
    if variables and not WINDOWS:
        settings = settings.removeprefix("export ").removesuffix(";")
    return f"{settings} {this_program()} {arguments}".lstrip()


def setting(variables: Mapping[str, str]) -> str:
    """The command that sets them for the following ones."""
    if WINDOWS:
        return " ".join(f"$env:{name}={_literal(text)};" for name, text in variables.items())
    words = " ".join(f"{name}={quote(text)}" for name, text in variables.items())
    return words and f"export {words};"


def unsetting(names: Iterable[str]) -> str:
    if WINDOWS:
        return "Remove-Item " + ", ".join(f"env:{name}" for name in names)
    return join(("unset", *names))


def prepare_streams() -> None:
    """No character stops the output. Pipes and files get UTF-8 on Windows too, as its console does."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            if WINDOWS and not os.environ.get("PYTHONIOENCODING"):
                stream.reconfigure(encoding="utf-8", errors=stream.errors)
            if stream.errors == "strict" or (WINDOWS and stream.errors == "surrogateescape"):
                stream.reconfigure(errors="replace")


def is_closed_pipe(error: Exception) -> bool:
    """Whether the reader of the output has gone. For that, Windows gives the error of an invalid argument."""
    if not (WINDOWS and isinstance(error, OSError) and error.errno == errno.EINVAL):
        return isinstance(error, BrokenPipeError)
    return not (error.filename or getattr(error, "winerror", None) or sys.stdout.isatty())
