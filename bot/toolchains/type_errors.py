"""Names the errors that tsc and mypy print, so that an old one does not hide a new one."""

import re

from bot.toolchains.suites.conventions import RunReport

_ERRORS = (
    re.compile(r"(?P<file>\S.*?)(?:\(\d+,\d+\):|:\d+:\d+ -) error (?P<code>TS\d+): .*"),
    re.compile(r"(?P<file>\S.*?\.pyi?)(?::\d+)+: error: .*  \[(?P<code>[\w-]+)\]"),
)
_SYNTAX_CODE = re.compile(r"TS1(?:0\d\d|1[0-6]\d)|syntax")
_MAX_LINE_LENGTH = 2_000


def read_type_errors(output: str) -> RunReport:
    """Return a report with the file and code of each type error in ``output``. It has no names if there is none.

    A name has neither the line nor the message, since harmless changes move the one and reword the other.
    """
    lines = (line for line in output.splitlines() if "error" in line and len(line) <= _MAX_LINE_LENGTH)
    errors = [match for line in lines for pattern in _ERRORS if (match := pattern.fullmatch(line))]
    names = tuple("{}: {}".format(error["file"].replace("\\", "/"), error["code"]) for error in errors)
    # After a syntax error, neither program checks any type.
    is_aborted = any(_SYNTAX_CODE.fullmatch(error["code"]) for error in errors)
    return RunReport(failing=names, has_names=bool(names) and not is_aborted)
