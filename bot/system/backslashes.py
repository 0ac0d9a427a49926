r"""Finds a path of Windows between the double quotes of YAML, where ``\n`` and ``\P`` are escapes."""

import re

ADVICE = (
    "between double quotes a backslash begins an escape, which garbles a path: "
    r"use single quotes, as in 'C:\tools\run.cmd', or write each backslash twice. Write several lines after |"
)
_MEANT = re.compile(r"\\[\\\"]")
_ROOT = r"""(?:(?:^|[\s='"/])(?:[A-Za-z]:|\.\.?|~)|%\w+%|\$env:\w+|\$HOME|^/\w+)"""
_LETTER_ESCAPE = r"\\[0abefnrtvLNP_]"
_PROGRAM = r"\.(?i:bat|cmd|exe|jar|[cm]?js|json|md|ps1|py|sh|toml|txt|ya?ml)\b"
_CERTAIN = re.compile(rf"{_ROOT}\\[^nrt\s]")
_LIKELY = re.compile(
    "|".join(
        (
            rf"{_ROOT}\\\w\w",  # C:\nodejs
            rf"{_ROOT}/\S{{0,260}}{_LETTER_ESCAPE}\w",  # C:\\Users\nora
            rf"\w{_LETTER_ESCAPE}[\w.\\-]{{0,260}}{_PROGRAM}(?!\()",  # node scripts\test.js
            rf"^[\w./-]*\w(?:{_LETTER_ESCAPE}[\w./-]+)+$",  # src\tests
        )
    )
)


def has_windows_path(written: str, *, is_prose: bool) -> bool:
    r"""Whether ``written``, the source between double quotes, has a path whose backslashes YAML would eat.

    In prose, ``\n``, ``\r`` and ``\t`` always are what YAML takes them for.
    """
    text = _MEANT.sub(lambda escape: '"' if escape[0].endswith('"') else "/", written)
    return "\\" in text and bool((_CERTAIN if is_prose else _LIKELY).search(text))
