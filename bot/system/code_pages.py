"""Decodes the output of programs, which on Windows may mix UTF-8 with the system's two code pages."""

import re
from functools import cache

from bot.system.terminal import WINDOWS

_CODE_PAGES = ("mbcs", "oem") if WINDOWS else ("cp1252", "cp1252")
_UNDECODED_BYTE = re.compile("[\udc80-\udcff]")


def decode_program_output(data: bytes | bytearray, code_pages: tuple[str, str] = _CODE_PAGES) -> str:
    """Decode UTF-8, and each other byte by the code page of windowed programs or that of the console.

    A byte gives the same character whatever else its line holds, so the name of a test stays the same.
    """
    text = data.decode(errors="surrogateescape")
    return _UNDECODED_BYTE.sub(lambda match: _decode_byte(ord(match[0]) - 0xDC00, *code_pages), text)


@cache
def _decode_byte(byte: int, windowed_page: str, console_page: str) -> str:
    windowed = bytes([byte]).decode(windowed_page, "replace")
    console = bytes([byte]).decode(console_page, "replace")
    # The console's most frequent accents are where the other page has rare signs. Its dashes and quotes come later.
    return console if byte < 0x90 and console.islower() else windowed
