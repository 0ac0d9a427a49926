"""Decodes what the user cannot be asked to save again: the files of repositories, and the output of agents."""

import re
from contextlib import suppress
from json import detect_encoding

from bot.config.plain_text import NotTextError, decode_text

_BOM = "\ufeff"
_UTF16_LINE_START = re.compile(rb"(?<=\n)(?:\xff\xfe.\0|[^\0]\0[^\0]\0)")


def decode_repository_file(data: bytes) -> str:
    """Decode like :func:`decode_text`, and accept also what zero bytes prove. Raises NotTextError.

    That is UTF-32, UTF-16 without a byte order mark, and the UTF-16 that ``>>`` of PowerShell 5 has appended to UTF-8.
    """
    encoding = detect_encoding(data)
    if encoding in ("utf-16-le", "utf-16-be"):
        return decode_text(_BOM.encode(encoding) + data)
    with suppress(UnicodeDecodeError, NotTextError):
        if encoding.startswith("utf-32"):
            return decode_text(data.decode(encoding).encode())
        if encoding.startswith("utf-8") and (appended := _UTF16_LINE_START.search(data)):
            rest = decode_text(_BOM.encode("utf-16-le") + data[appended.start() :])
            return decode_text(data[: appended.start()]) + rest.replace(_BOM, "")
    return decode_text(data)


def decode_leniently(data: bytes) -> str:
    """Decode prose, in which a wrong character does less harm than a refusal."""
    if b"\0" in data:
        with suppress(NotTextError):
            return decode_repository_file(data)
    return data.decode("utf-8-sig", "replace")


def decode_for_search(data: bytes) -> str:
    """Decode settings so that a search, as for secrets, finds each word in ASCII, whatever the encodings."""
    return decode_leniently(data).replace("\0", "")
