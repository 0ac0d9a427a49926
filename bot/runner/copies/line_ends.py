"""Compares and converts the line ends of a file's content. Pure."""

import hashlib

LF = b"\n"
CRLF = b"\r\n"
_CONTROL_BYTES = bytes({*range(32), 127} - {*b"\b\t\n\f\r\x1a\x1b"})
_TEXT_BYTES_PER_CONTROL_BYTE = 128


def is_binary(content: bytes) -> bool:
    """Return whether other line ends would damage ``content``. Apart from PDF, this is the rule of git."""
    if b"\0" in content or content.count(b"\r") != content.count(CRLF) or content.startswith(b"%PDF-"):
        return True
    text_count = len(content.translate(None, _CONTROL_BYTES))
    return text_count // _TEXT_BYTES_PER_CONTROL_BYTE < len(content) - text_count


def find_line_end(content: bytes) -> bytes | None:
    """Return the line end that most lines of ``content`` have, or None if it is binary or has none."""
    if LF not in content or is_binary(content):
        return None
    return CRLF if 2 * content.count(CRLF) > content.count(LF) else LF


def convert_line_ends(content: bytes, line_end: bytes) -> bytes:
    """Return ``content`` with ``line_end`` after each line. Binary content stays as it is."""
    return content if is_binary(content) else content.replace(CRLF, LF).replace(LF, line_end)


def digest_content(content: bytes) -> str:
    """Return a digest of ``content`` to which the line ends of a text make no difference."""
    return hashlib.sha256(convert_line_ends(content, LF)).hexdigest()
