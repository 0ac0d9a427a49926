"""Reads and decodes text files as people's editors save them."""

import re
from contextlib import suppress
from json import detect_encoding
from pathlib import Path

from bot.system.small_files import MAX_SMALL_FILE_BYTES, read_small_file

_BOM = "\ufeff"
_APPENDED_UTF16 = re.compile(rb"\xff\xfe.\0|[^\0]\0[^\0]\0")
_APPENDED_UTF8 = re.compile(
    rb"(?<![ -~])[ -~]{2,}\r\n(?!\0)|(?<=\0)[^\0]++(?<=[ -~]\n)\Z|(?<=\n\0)[ -~]{8,}(?:\Z|\n(?!\0))"
)
"""A short run of letters and a line feed is not enough: in UTF-16, Chinese words have such bytes."""
_END = re.compile(r"\r\n?")
_FILLING = "\0\x1a"
"""What some programs write behind the end of a text."""
_LIKELY = "Windows-1252"
_QUOTES = "\"'“”„‟«»‘’‚`"


class NotText(ValueError):
    """The message names the line and says what to do. It quotes nothing of the file, which may be a secret."""

    def __init__(self, words: str, line: int = 1) -> None:
        super().__init__(words)
        self.line = line


def read_text(path: Path, most_bytes: int = MAX_SMALL_FILE_BYTES) -> str:
    """Read a file that a person wrote. Raises OSError, also if it is too large, and NotText."""
    return decoded(read_small_file(path, most_bytes))


def decoded(data: bytes) -> str:
    r"""The text in ``data``, each line of which ends with ``\n``. Raises NotText.

    It is in UTF-8, or in UTF-16 or UTF-32 if a byte-order mark or the zeros in the first characters prove that.
    Any other encoding would be a guess.
    """
    encoding = detect_encoding(data)
    text = _decode_utf8(data) if encoding.startswith("utf-8") else _decode_wide(data, encoding)
    text = _END.sub("\n", text.removeprefix(_BOM).rstrip(_FILLING))
    if "\0" in text:
        line = text.count("\n", 0, text.index("\0")) + 1
        raise NotText(f"line {line} has a NUL character: it is no text file, or damaged", line)
    return text


def decode_leniently(data: bytes) -> str:
    """Decode prose, in which a wrong character does less harm than a refusal."""
    if b"\0" in data:
        with suppress(NotText):
            return decoded(data)
    return data.decode("utf-8-sig", "replace")


def _decode_utf8(data: bytes) -> str:
    """Decode UTF-8, and the lines in UTF-16 that ``>>`` of PowerShell 5 has appended to it."""
    appended = _APPENDED_UTF16.search(data)
    start = appended.start() if appended else len(data)
    try:
        text = data[:start].decode()
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise NotText(
            f"line {line} is not in UTF-8, but perhaps in {_LIKELY}: save the file as UTF-8 in your editor",
            line,
        ) from None
    if appended is None:
        return text
    rest = data[start:]
    if text.endswith("\n") and not _APPENDED_UTF8.search(rest):
        with suppress(UnicodeDecodeError):
            return text + rest.decode("utf-16-le").replace(_BOM, "")
    raise _report_mixture(text.count("\n") + 1)


def _decode_wide(data: bytes, encoding: str) -> str:
    """Decode UTF-16 or UTF-32. Lines in UTF-8 behind it would silently become Chinese characters."""
    if appended := _APPENDED_UTF8.search(data):
        raise _report_mixture(data.count(b"\n", 0, appended.start()) + 1)
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        raise NotText(f"it is cut off or damaged ({encoding}): save it again") from None


def _report_mixture(line: int) -> NotText:
    return NotText(
        f"from line {line} on, UTF-8 and UTF-16 are mixed, as after > or >> in PowerShell 5: "
        "type these lines again in your editor, and save the file as UTF-8",
        line,
    )


def unquoted(text: str) -> str:
    """``text`` without spaces around it, nor the pair of quotes that a program or a person left there."""
    text = text.strip()
    paired = len(text) > 1 and text[0] in _QUOTES and text[-1] in _QUOTES
    return text[1:-1].strip() if paired else text
