"""Holds the content of a changed file against its earlier content."""

from enum import Enum, auto
from typing import NamedTuple

from bot.basics.front_matter import find_front_matter
from bot.record.proof import BrokenFile, FileFault
from bot.toolchains.file_checks.damage import find_bom_fault, find_new_conflict_marker
from bot.toolchains.file_checks.dialects import is_other_dialect
from bot.toolchains.file_checks.doubled_keys import find_newly_doubled_keys
from bot.toolchains.file_checks.garbling import Garbling, compare_garbling
from bot.toolchains.file_checks.syntax import SyntaxFault, find_syntax_fault
from bot.toolchains.file_checks.text_file import (
    LEGACY_ENCODING,
    UTF8,
    BeyondLimits,
    TextFile,
    decode_file,
    get_language,
    get_suffix,
    is_markdown,
)

_MAX_KEY_CHARS = 200


class History(Enum):
    """What the parser has made of a file's earlier version."""

    NEW = auto()
    PARSED = auto()
    REFUSED = auto()


class Refusal(NamedTuple):
    """Why ecos's parser refuses a file. Whether that is a fault also depends on the rest of the repository."""

    fault: SyntaxFault
    history: History


class ContentCheck(NamedTuple):
    """What one changed file shows by itself, apart from its links."""

    is_text: bool
    faults: list[BrokenFile]
    garbling: Garbling
    refusal: Refusal | None = None
    is_unchecked: bool = False
    """Whether the file is of a kind that ecos checks, but could not be read or parsed as that."""


def check_content(old_path: str, old_content: bytes, path: str, content: bytes) -> ContentCheck:
    """Return what is newly wrong with ``content``. A file that is new or deleted is empty on its other side."""
    old = decode_file(old_path, old_content)
    new = decode_file(path, content)
    was_utf8 = old is not None and old.encoding == UTF8 and bool(old.text)
    encoding_fault = _find_encoding_fault(path, content, new) if was_utf8 else None
    if old is None or new is None:  # What was no text may have been broken in any way.
        faults = [encoding_fault] if encoding_fault else []
        is_skipped = not faults and bool(get_language(path) or is_markdown(path))
        return ContentCheck(bool(faults or new), faults, Garbling({}, set()), is_unchecked=is_skipped)
    garbling = compare_garbling(old.text, "" if new.encoding == LEGACY_ENCODING else new.text)
    marker = find_new_conflict_marker(old, new)
    faults = [*filter(None, (encoding_fault, find_bom_fault(old_content, content, new), marker))]
    check = ContentCheck(True, faults, garbling)
    if marker or not (new.text.strip() or old.text.strip()):  # The two sides of a conflict explain any other fault.
        return check
    try:
        return _add_syntax(check, old, new)
    except BeyondLimits:
        return check._replace(is_unchecked=True)


def _add_syntax(check: ContentCheck, old: TextFile, new: TextFile) -> ContentCheck:
    """Return ``check`` with what the parser says of ``new``. Raises BeyondLimits."""
    had_front_matter = find_front_matter(old.text) is not None
    fault = find_syntax_fault(new, expects_front_matter=had_front_matter)
    if fault is None:
        keys = find_newly_doubled_keys(old, new)
        faults = [BrokenFile(new.path, FileFault.DOUBLED_KEY, key.line, _shorten(key.name)) for key in keys]
        return check._replace(faults=[*check.faults, *faults])
    history = _trace_history(old, new)
    # A page is mostly its text, which is checked whatever front matter it has long had.
    is_judged = history is History.PARSED or (history is History.REFUSED and is_markdown(new.path))
    if not is_judged and is_other_dialect(new, fault):
        return check._replace(is_unchecked=True)
    return check._replace(refusal=Refusal(fault, history))


def _trace_history(old: TextFile, new: TextFile) -> History:
    if old.text.strip() and find_syntax_fault(old, expects_front_matter=True):
        return History.REFUSED
    had_syntax = find_front_matter(old.text) if is_markdown(old.path) else old.text.strip()
    # At another path, a file may be meant for another parser.
    return History.PARSED if had_syntax and old.path == new.path else History.NEW


def _shorten(key: str) -> str:
    return "".join(filter(str.isprintable, key[:_MAX_KEY_CHARS]))


def _find_encoding_fault(path: str, content: bytes, file: TextFile | None) -> BrokenFile | None:
    if file is not None and file.encoding not in (UTF8, LEGACY_ENCODING):
        if get_suffix(path) == "reg":  # Windows itself writes the files of its registry in UTF-16.
            return None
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
