"""Reads the text files that users write, such as the policy, settings, profiles, plans and keys."""

import re
from pathlib import Path

import webencodings

from bot.system.small_files import MAX_SMALL_FILE_BYTES, read_small_file

# No decoder refuses UTF-8 that was appended to UTF-16, since it reads as Chinese characters.
_UTF8_LINE_END = re.compile(r"[\u2020-\uffff][\u0a0a-\u0aff](?![\u0a0e-\u0aff])|\u0a0d")
"""Matches a line end of UTF-8 that was read as UTF-16.

That is a Chinese character and then a lone one of an Indian script, or CR LF, which gives no character.
"""
_SWAPPED_LINE_FEED = "\u0a00"
"""A line feed of UTF-16 that was read in the other byte order. It is no character."""
_UTF8_TAIL = re.compile(
    rb"(?:[^\0\n]{3}|(?:\n\0|\0\n)[!-~])(?:\r?\n)+\Z"
    rb"|\0(?=[^\0]*[A-Za-z=:# -]{2})(?:[\s!-~]|[\xc2-\xf4][\x80-\xbf]+){5,}+\Z"
)
"""Matches a line or words in UTF-8 at the end of a file in UTF-16. Fewer bytes may well be real Chinese."""
_CARRIAGE_RETURN_LINE_END = re.compile(r"\r\n?")
_TRAILING_PADDING = "\0\x1a"
"""The characters that some programs write after the end of a text."""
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
    r"""Decode UTF-8, or UTF-16 with a byte order mark, and normalize the line ends to ``\n``. Raises NotTextError."""
    try:
        text, encoding = webencodings.decode(data, "utf-8", errors="strict")
    except UnicodeDecodeError as error:
        raise _build_not_text_error(data, error.object[: error.start].decode(error.encoding)) from None
    if encoding.name != "utf-8" and (line_end := _UTF8_LINE_END.search(text)):
        raise _build_not_text_error(data, text[: line_end.start()])
    if encoding.name != "utf-8" and _UTF8_TAIL.search(data):
        raise _build_not_text_error(data, text)
    if encoding.name != "utf-8" and _SWAPPED_LINE_FEED in text:
        raise _build_mixed_error("UTF-16LE and UTF-16BE", text.partition(_SWAPPED_LINE_FEED)[0].count("\n") + 1)
    text = _CARRIAGE_RETURN_LINE_END.sub("\n", text.rstrip(_TRAILING_PADDING))
    if data.count(b"\0") == 1 and "\0" in text:  # A line in UTF-16 has several.
        line = text.count("\n", 0, text.index("\0")) + 1
        raise NotTextError(f"line {line} has a NUL character: it is no text file, or damaged", line)
    if "\0" in text:
        raise _build_not_text_error(data, text.partition("\0")[0])
    return text


def _build_not_text_error(data: bytes, text_before: str) -> NotTextError:
    """Return the error for ``data``, which cannot be read beyond ``text_before``."""
    line = text_before.count("\n") + 1
    if b"\0" not in data:
        cause = f"line {line} is not in UTF-8, but perhaps in Windows-1252"
    elif len(text_before) <= 1:  # Not even its start is text.
        cause = "it is not in UTF-8, nor in UTF-16 with a byte order mark"
    else:
        return _build_mixed_error("UTF-8 and UTF-16", line)
    return NotTextError(f"{cause}: save the file as UTF-8 in your editor", line)


def _build_mixed_error(encodings: str, line: int) -> NotTextError:
    return NotTextError(
        f"from line {line} on, {encodings} are mixed, as after >> in PowerShell 5, or the file is damaged: "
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
