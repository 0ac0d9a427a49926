"""Holds the content of a changed file against its earlier content."""

from typing import NamedTuple

from bot.record.proof import BrokenFile, FileFault
from bot.toolchains.file_checks.garbling import Garbling, compare_garbling
from bot.toolchains.file_checks.syntax import find_new_syntax_fault
from bot.toolchains.file_checks.text_file import LEGACY_ENCODING, UTF8, BeyondLimits, TextFile, decode_file


class ContentCheck(NamedTuple):
    """What one changed file shows, apart from its links."""

    is_text: bool
    faults: list[BrokenFile]
    garbling: Garbling
    is_beyond_limits: bool = False


def check_content(old_path: str, old_content: bytes, path: str, content: bytes) -> ContentCheck:
    """Return what is newly wrong with ``content``. A file that is new or deleted is empty on its other side."""
    old = decode_file(old_path, old_content)
    new = decode_file(path, content)
    faults = []
    was_utf8 = old is not None and old.encoding == UTF8 and bool(old.text)
    if was_utf8 and (fault := _find_encoding_fault(path, content, new)):
        faults.append(fault)
    if new is None:
        return ContentCheck(bool(faults), faults, Garbling({}, set()))
    if old is None:  # It may have been broken in any way.
        return ContentCheck(True, faults, Garbling({}, set()))
    garbling = compare_garbling(old.text, "" if new.encoding == LEGACY_ENCODING else new.text)
    try:
        if syntax_fault := find_new_syntax_fault(old, new):
            faults.append(BrokenFile(path, FileFault.DOES_NOT_PARSE, syntax_fault.line, syntax_fault.message))
    except BeyondLimits:
        return ContentCheck(True, faults, garbling, is_beyond_limits=True)
    return ContentCheck(True, faults, garbling)


def _find_encoding_fault(path: str, content: bytes, file: TextFile | None) -> BrokenFile | None:
    if file is not None and file.encoding not in (UTF8, LEGACY_ENCODING):
        return BrokenFile(path, FileFault.NOT_UTF8, 1, file.encoding)
    try:
        content.decode()
    except UnicodeDecodeError as error:
        position = error.start
    else:
        position = content.find(b"\0")  # With ``>>``, Windows PowerShell appends UTF-16 to any file.
    if position < 0:
        return None
    return BrokenFile(path, FileFault.NOT_UTF8, content.count(b"\n", 0, position) + 1, f"0x{content[position]:02X}")
