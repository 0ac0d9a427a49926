r"""Finds a path of Windows between the double quotes of YAML, where ``\n`` and ``\P`` are escapes."""

import re

ADVICE = (
    "between double quotes a backslash begins an escape, which garbles a path: "
    r"use single quotes, as in 'C:\tools\run.cmd', or write each backslash twice. Write several lines after |"
)
_MEANT = re.compile(r"\\[\\\"]")
_DOUBLED = "\0"
"""Stands for a backslash that was written twice."""
_WORD_START = r"""(?:^|[\s='"])"""
_ROOT = rf"{_WORD_START}(?:[A-Za-z]:|%\w+%|{_DOUBLED}[\w.-]{{2,}})"
"""A drive, a variable of cmd, or a server."""
_CERTAIN = re.compile(rf"(?:{_ROOT}|{_WORD_START}\.\.?)\\[^nrt\s]")
_RELATIVE = r"""^[^\\'"]*[\w*}~](?:\\n[\w.-]+)*\\(?:[abefrtv0_LNP]\w|x64|x86)"""
"""An escape inside a word. After a quote or in a later line, it more likely belongs to a script."""
_CONTROL = re.compile("[\0-\x1f\x7f-\x9f\u2028\u2029]")
_LIKELY = re.compile(
    "|".join(
        (
            rf"{_ROOT}\\\w\w",  # C:\nodejs
            r"^\.\.?\\\w\w",  # .\new.cmd
            rf"{_WORD_START}\.\.?\\[^n\W]\w",  # node .\test.js, but not: pip install .\npytest
            _RELATIVE,  # src\tests
        )
    )
)


def has_windows_path(written: str, *, is_prose: bool) -> bool:
    r"""Whether ``written``, the source between double quotes, has a path whose backslashes YAML would eat.

    With ``\n``, only the start of a path tells it from a script such as ``cd x\nbuild.sh``. In prose, ``\n``, ``\r``
    and ``\t`` always are what YAML takes them for.
    """
    text = _MEANT.sub(lambda escape: '"' if escape[0].endswith('"') else _DOUBLED, written)
    return "\\" in text and bool((_CERTAIN if is_prose else _LIKELY).search(text))


def is_garbled(name: str) -> bool:
    """Tell whether ``name``, which YAML has read between double quotes, has a character that no name or path has."""
    return bool(_CONTROL.search(name))
