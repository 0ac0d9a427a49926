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
"""Matches lines in UTF-8 that were appended to a file in UTF-16 or UTF-32.

A short run of letters and a line feed is not enough for a match: in UTF-16, Chinese words have such bytes.
"""
_CARRIAGE_RETURN_LINE_END = re.compile(r"\r\n?")
_TRAILING_PADDING = "\0\x1a"
"""The characters that some programs write after the end of a text."""
_LIKELY_LEGACY_ENCODING = "Windows-1252"
_QUOTES = "\"'“”„‟«»‘’‚`"


class NotTextError(ValueError):
    """Raised if a file cannot be decoded as text.

    The message names the line and says what to do. It quotes nothing of the file, which may be a secret.
    """

    def __init__(self, message: str, line: int = 1) -> None:
        super().__init__(message)
        self.line = line


def read_text(path: Path, max_bytes: int = MAX_SMALL_FILE_BYTES) -> str:
    """Read a text file that a person wrote. Raises NotTextError, and OSError, also if the file is too large."""
    return decode_text(read_small_file(path, max_bytes))


def decode_text(data: bytes) -> str:
    r"""Decode ``data`` as text, and normalize its line ends to ``\n``. Raises NotTextError.

    The text is taken to be in UTF-8, or in UTF-16 or UTF-32 if a byte-order mark or the zeros in the first
    characters prove that. Any other encoding would be a guess.
    """
    encoding = detect_encoding(data)
    text = _decode_utf8(data) if encoding.startswith("utf-8") else _decode_utf16_or_utf32(data, encoding)
    text = _CARRIAGE_RETURN_LINE_END.sub("\n", text.removeprefix(_BOM).rstrip(_TRAILING_PADDING))
    if "\0" in text:
        line = text.count("\n", 0, text.index("\0")) + 1
        raise NotTextError(f"line {line} has a NUL character: it is no text file, or damaged", line)
    return text


def decode_leniently(data: bytes) -> str:
    """Decode prose, in which a wrong character does less harm than a refusal."""
    if b"\0" in data:
        with suppress(NotTextError):
            return decode_text(data)
    return data.decode("utf-8-sig", "replace")


def _decode_utf8(data: bytes) -> str:
    """Decode UTF-8, and the lines in UTF-16 that ``>>`` of PowerShell 5 has appended to it."""
    appended = _APPENDED_UTF16.search(data)
    start = appended.start() if appended else len(data)
    try:
        text = data[:start].decode()
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise NotTextError(
            f"line {line} is not in UTF-8, but perhaps in {_LIKELY_LEGACY_ENCODING}: "
            "save the file as UTF-8 in your editor",
            line,
        ) from None
    if appended is None:
        return text
    rest = data[start:]
    if text.endswith("\n") and not _APPENDED_UTF8.search(rest):
        with suppress(UnicodeDecodeError):
            return text + rest.decode("utf-16-le").replace(_BOM, "")
    raise _build_mixed_encoding_error(text.count("\n") + 1)


def _decode_utf16_or_utf32(data: bytes, encoding: str) -> str:
    """Decode UTF-16 or UTF-32, but refuse appended lines in UTF-8, which would silently become Chinese characters."""
    if appended := _APPENDED_UTF8.search(data):
        raise _build_mixed_encoding_error(data.count(b"\n", 0, appended.start()) + 1)
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        raise NotTextError(f"it is cut off or damaged ({encoding}): save it again") from None


def _build_mixed_encoding_error(line: int) -> NotTextError:
    return NotTextError(
        f"from line {line} on, UTF-8 and UTF-16 are mixed, as after > or >> in PowerShell 5: "
        "type these lines again in your editor, and save the file as UTF-8",
        line,
    )


def strip_quotes(text: str) -> str:
    """Return ``text`` without surrounding whitespace, and without a pair of quotes that a program or person
    left there.
    """
    text = text.strip()
    is_quoted = len(text) > 1 and text[0] in _QUOTES and text[-1] in _QUOTES
    return text[1:-1].strip() if is_quoted else text
