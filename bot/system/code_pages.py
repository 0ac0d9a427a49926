"""Decodes the output of programs, which on Windows may mix UTF-8 with the system's two code pages."""

import re
from functools import cache

from bot.system.terminal import WINDOWS

_CODE_PAGES = ("mbcs", "oem") if WINDOWS else ("cp1252", "cp1252")
# What code page 1252 makes of the console's other signs.
_UNLIKELY_ANYWHERE = "\x90\ufffd¯ÿ"  # of É, » and the space before a French colon
_UNLIKELY_AFTER_LETTER = "“\N{EN DASH}\N{EM DASH}"  # of ô, û and ù
_UNLIKELY_ELSEWHERE = "®"  # of «
_UNDECODED_BYTE = re.compile("[\udc80-\udcff]")


def decode_program_output(data: bytes | bytearray, code_pages: tuple[str, str] = _CODE_PAGES) -> str:
    """Decode UTF-8, and each other byte by the code page of windowed programs or that of the console.

    Only a byte and the letter before it count, so the name of a test stays the same whatever else its line holds.
    """
    text = data.decode(errors="surrogateescape")

    def decode_match(match: re.Match[str]) -> str:
        previous = text[match.start() - 1 : match.start()]
        return _decode_byte(ord(match[0]) - 0xDC00, *code_pages, follows_letter=previous.isalpha())

    return _UNDECODED_BYTE.sub(decode_match, text)


@cache
def _decode_byte(byte: int, windowed_page: str, console_page: str, *, follows_letter: bool) -> str:
    windowed = bytes([byte]).decode(windowed_page, "replace")
    console = bytes([byte]).decode(console_page, "replace")
    unlikely = _UNLIKELY_AFTER_LETTER if follows_letter else _UNLIKELY_ELSEWHERE
    # The console's most frequent accents are where the other page has rare signs.
    is_frequent_accent = byte < 0x90 and console.islower()
    return console if is_frequent_accent or windowed in _UNLIKELY_ANYWHERE + unlikely else windowed
