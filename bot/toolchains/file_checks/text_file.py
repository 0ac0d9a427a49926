"""Turns the content of a file into text, in whichever way it was saved."""

import codecs
from contextlib import suppress
from enum import StrEnum
from typing import NamedTuple

MARKDOWN_SUFFIXES = (".md", ".markdown", ".mdx")
UTF8 = "UTF-8"
LEGACY_ENCODING = "Windows-1252"
"""Stands for each encoding that is no Unicode. They agree on the characters that a syntax consists of."""
_ENCODINGS_BY_MARK = {
    codecs.BOM_UTF32_LE: "UTF-32",  # It begins like the mark of UTF-16.
    codecs.BOM_UTF32_BE: "UTF-32",
    codecs.BOM_UTF16_LE: "UTF-16",
    codecs.BOM_UTF16_BE: "UTF-16",
}
_LFS_POINTER_PREFIX = b"version https://git-lfs.github.com/spec/"


class FileLanguage(StrEnum):
    """A language for which ecos has a parser."""

    PYTHON = "py"
    JSON = "json"
    JSON_LINES = "jsonl"
    YAML = "yaml"
    TOML = "toml"
    XML = "xml"


_LANGUAGES_BY_SUFFIX = {
    **dict.fromkeys(("py", "pyi", "pyw"), FileLanguage.PYTHON),
    **dict.fromkeys(("json", "jsonc", "code-workspace", "ipynb", "geojson"), FileLanguage.JSON),
    **dict.fromkeys(("jsonl", "ndjson"), FileLanguage.JSON_LINES),
    **dict.fromkeys(("yaml", "yml", "cff"), FileLanguage.YAML),
    "toml": FileLanguage.TOML,
    **dict.fromkeys(("xml", "xsd", "xsl", "xslt", "svg", "xaml", "resx", "csproj", "ps1xml"), FileLanguage.XML),
}


class BeyondLimits(Exception):
    """A file is too large or too deeply nested to be checked, or its time is over."""


class TextFile(NamedTuple):
    """One version of a file."""

    path: str
    text: str
    """It has no byte order mark, and each line ends with a line feed alone."""
    encoding: str = UTF8


def decode_file(path: str, content: bytes) -> TextFile | None:
    """Return ``content`` as text, or None if it is binary or a Git LFS pointer."""
    if content.startswith(_LFS_POINTER_PREFIX):
        return None
    encoding = next((name for mark, name in _ENCODINGS_BY_MARK.items() if content.startswith(mark)), UTF8)
    text = None
    with suppress(UnicodeDecodeError):
        text = content.decode(encoding)
    if text is None:
        encoding = LEGACY_ENCODING
        text = content.removeprefix(codecs.BOM_UTF8).decode(encoding, "replace")
    if "\0" in text:
        return None
    return TextFile(path, text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n"), encoding)


def get_suffix(path: str) -> str:
    """Return the end of a file's name in lower case and without its dot, or "" if the name has no dot."""
    _, dot, suffix = path.rpartition("/")[2].rpartition(".")
    return suffix.lower() if dot else ""


def get_language(path: str) -> FileLanguage | None:
    return _LANGUAGES_BY_SUFFIX.get(get_suffix(path))


def is_markdown(path: str) -> bool:
    return path.lower().endswith(MARKDOWN_SUFFIXES)
