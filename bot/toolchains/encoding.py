"""Turns manifests into text and back, so that an edit changes no other byte."""

import codecs
from contextlib import suppress

_UTF16_BY_MARK = {codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}


def decode_manifest(path: str, content: bytes) -> str:
    """Return the text of the manifest at ``path``. A byte order mark stays its first character."""
    return content.decode(_detect_encoding(path, content), "surrogateescape")


def encode_manifest(path: str, text: str, earlier_content: bytes) -> bytes:
    """Encode the new ``text`` of a manifest as its ``earlier_content`` was encoded."""
    return text.encode(_detect_encoding(path, earlier_content), "surrogateescape")


def _detect_encoding(path: str, content: bytes) -> str:
    # `pip freeze > requirements.txt` writes UTF-16 in Windows PowerShell, and pip reads that.
    if path.endswith(".txt") and (encoding := _UTF16_BY_MARK.get(content[:2])):
        with suppress(UnicodeDecodeError):
            content.decode(encoding)
            return encoding
    return "utf-8"
