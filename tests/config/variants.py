"""The encodings and line endings with which editors, spreadsheets and other systems save a text."""

import codecs
from collections.abc import Callable

TextEncoder = Callable[[str], bytes]

EQUIVALENT_ENCODINGS: dict[str, TextEncoder] = {
    "as it is": str.encode,
    "byte-order mark": lambda text: codecs.BOM_UTF8 + text.encode(),
    "UTF-16": lambda text: text.encode("utf-16"),
    "UTF-16, big end first": lambda text: codecs.BOM_UTF16_BE + text.encode("utf-16-be"),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "CR": lambda text: text.replace("\n", "\r").encode(),
    "UTF-16 and CRLF, as Notepad": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "no newline at the end": lambda text: text.rstrip("\n").encode(),
    "newlines at the end": lambda text: f"{text}\n\n".encode(),
    "spaces at the end of lines": lambda text: text.replace("\n", "  \n").encode(),
    "NUL at the end": lambda text: f"{text}\0".encode(),
    "Ctrl-Z at the end": lambda text: f"{text}\x1a".encode(),
}
"""Ways to save a text, by name, that must all be read back as the same content."""

REJECTED_ENCODINGS: dict[str, tuple[TextEncoder, str]] = {
    "Windows-1252": (lambda text: text.encode("cp1252"), "is not in UTF-8"),
    "NUL inside": (lambda text: f"{text[:9]}\0{text[9:]}".encode(), "has a NUL character"),
    "half a character": (lambda text: text.encode("utf-16")[:-1], "or the file is damaged"),
    "UTF-8 appended to UTF-16": (lambda text: text.encode("utf-16") + b"# my note\n", "UTF-8 and UTF-16 are mixed"),
}
"""Ways to save a text that cannot be decoded with certainty, each with the reason that the error must give.

The text must contain a letter outside of ASCII.
"""

REPOSITORY_ENCODINGS: dict[str, TextEncoder] = {
    "UTF-16 without a mark": lambda text: text.encode("utf-16-le"),
    "UTF-16 without a mark, big end first": lambda text: text.encode("utf-16-be"),
    "UTF-32": lambda text: text.encode("utf-32"),
    "UTF-16 appended to UTF-8": lambda text: text.encode() + "# my note\r\n".encode("utf-16-le"),
}
"""Further ways to save a text, which are read in a file of a repository, and refused in the user's own."""
