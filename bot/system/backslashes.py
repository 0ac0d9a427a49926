r"""Detects a Windows path in a double-quoted YAML string, where ``\n`` and ``\P`` are escapes that garble it."""

import re

BACKSLASH_ADVICE = (
    "between double quotes a backslash begins an escape, which garbles a path: "
    r"use single quotes, as in 'C:\tools\run.cmd', or write each backslash twice. Write several lines after |"
)
_INTENDED_ESCAPE_PATTERN = re.compile(r"\\[\\\"]")
"""Matches an escaped backslash or an escaped double quote, which the user wrote on purpose."""
_DOUBLED_BACKSLASH = "\0"
"""The character that stands in for a backslash that was written twice."""
_WORD_START = r"""(?:^|[\s='"])"""
_NAMED_ROOT = rf"(?:%\w+%|{_DOUBLED_BACKSLASH}[\w.-]{{2,}})"
"""Matches a variable of cmd, or a server."""
_ROOT = rf"(?:[C-Zc-z]:|{_NAMED_ROOT})"
"""Matches the start of an absolute Windows path. A and B are the drives of floppy disks, and far more often labels."""
_PATH_ROOT = _WORD_START + _ROOT
_CERTAIN_PATH_PATTERN = re.compile(rf"(?:{_PATH_ROOT}|{_WORD_START}\.\.?)\\[^nrt\s]")
_RELATIVE_PATH = r"""^[^\\'"]*[\w*}~](?:\\n[\w.-]+)*\\(?:[abefrtv0_LNP]\w|x64|x86)"""
"""Matches an escape inside a word, which suggests a relative path.

After a quote or in a later line, an escape more likely belongs to a script, and is not matched.
"""
_CONTROL_CHARACTERS = re.compile("[\0-\x1f\x7f-\x9f\u2028\u2029]")
_LIKELY_PATH_PATTERN = re.compile(
    "|".join(
        (
            rf"{_PATH_ROOT}\\[^n\W]\w",  # type C:\temp
            # A line of a prompt or script may end like a drive, as in "plan C:" or "if x:".
            rf"^(?:\S*=)?{_ROOT}\\n\w\S*$",  # --out=Z:\new
            r"(?:^|=|(?:\bcd|(?<!\S)--?\w[\w-]*) )['\"]?[C-Hc-h]:\\n\w",  # cd C:\new folder
            rf"{_PATH_ROOT}(?:\\n[\w.-]+)+\\(?!r\\n)[^n]",  # run C:\nodejs\bin
            rf"{_WORD_START}[C-H]:(?:\\n[\w-]+)+\.\w",  # type C:\notes.txt
            rf"{_WORD_START}{_NAMED_ROOT}\\n\w",  # dir %APPDATA%\npm
            r"^\.\.?\\\w\w",  # .\new.cmd
            rf"{_WORD_START}\.\.?\\[^n\W]\w",  # node .\test.js, but not: pip install .\npytest
            _RELATIVE_PATH,  # src\tests
        )
    )
)


def has_windows_path(source: str, *, is_prose: bool) -> bool:
    r"""Return whether ``source``, the raw text between double quotes, has a path that YAML's escapes would garble.

    For ``\n``, only the start of a path distinguishes it from a script such as ``cd x\nbuild.sh``. In
    prose, ``\n``, ``\r`` and ``\t`` are always taken to be the escapes that YAML reads them as.
    """
    text = _INTENDED_ESCAPE_PATTERN.sub(lambda escape: '"' if escape[0].endswith('"') else _DOUBLED_BACKSLASH, source)
    return "\\" in text and bool((_CERTAIN_PATH_PATTERN if is_prose else _LIKELY_PATH_PATTERN).search(text))


def is_garbled(name: str) -> bool:
    """Return whether ``name``, which YAML has read between double quotes, has a control character.

    No real name or path has one.
    """
    return bool(_CONTROL_CHARACTERS.search(name))
