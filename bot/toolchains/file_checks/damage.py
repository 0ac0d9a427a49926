"""Finds what an editor or a merge has left in a file that may still parse: conflict markers and byte order marks."""

import codecs
import re
from collections import Counter

from bot.record.proof import BrokenFile, FileFault
from bot.toolchains.file_checks.code_blocks import hide_code_blocks
from bot.toolchains.file_checks.powershell_comments import is_ascii_apart_from_comments
from bot.toolchains.file_checks.text_file import UTF8, FileLanguage, TextFile, get_language, get_suffix

_CONFLICT_MARKER = re.compile(r"^(?:<{7,8}|>{7,8})(?: (?!SEARCH$|REPLACE$).*)?$", re.MULTILINE)
"""The line between the two sides underlines headings too. With those two words, prompts describe an edit."""
_POWERSHELL_SUFFIXES = ("ps1", "psm1", "psd1")
_LANGUAGES_WITHOUT_MARK = (FileLanguage.JSON, FileLanguage.JSON_LINES, FileLanguage.TOML)
_UNICODE_MARKS = (codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)


def find_new_conflict_marker(old: TextFile, new: TextFile) -> BrokenFile | None:
    """Return the first conflict marker that ``new`` has outside of code blocks, and ``old`` had not."""
    if "<<<<<<<" not in new.text and ">>>>>>>" not in new.text:
        return None
    earlier = Counter(_CONFLICT_MARKER.findall(hide_code_blocks(old)))
    text = hide_code_blocks(new)
    for marker in _CONFLICT_MARKER.finditer(text):
        earlier[marker[0]] -= 1
        if earlier[marker[0]] < 0:
            return BrokenFile(new.path, FileFault.CONFLICT_MARKER, text.count("\n", 0, marker.start()) + 1)
    return None


def find_bom_fault(old_content: bytes, content: bytes, new: TextFile) -> BrokenFile | None:
    """Return the fault of a file whose byte order mark has come or gone, if its readers mind that."""
    had_mark = old_content.startswith(_UNICODE_MARKS)
    has_mark = content.startswith(codecs.BOM_UTF8)
    if had_mark == has_mark or new.encoding != UTF8:
        return None
    is_powershell = get_suffix(new.path) in _POWERSHELL_SUFFIXES
    if had_mark:
        # Without the mark, Windows PowerShell reads a script in the system's code page.
        is_misread = is_powershell and not is_ascii_apart_from_comments(new.text)
        return BrokenFile(new.path, FileFault.LOST_BYTE_ORDER_MARK, 1) if is_misread else None
    is_script = new.text.startswith("#!") and not new.text.startswith("#![")  # Rust's attributes begin like that.
    # No system starts a script that has the mark. Other new files may be meant for a reader that accepts it.
    if old_content:
        is_refused = is_script or get_language(new.path) in _LANGUAGES_WITHOUT_MARK
    else:
        is_refused = is_script and not is_powershell
    return BrokenFile(new.path, FileFault.GAINED_BYTE_ORDER_MARK, 1) if is_refused else None
