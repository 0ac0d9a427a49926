"""Reads files of this machine that may hold secrets, and remembers the secrets of each version that it has seen."""

import codecs
import hashlib
import logging
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from bot.config.lenient_text import decode_for_search, decode_repository_file
from bot.config.plain_text import NotTextError, decode_text
from bot.system.small_files import read_small_file
from bot.text.file_secrets import extract_secrets_from_file
from bot.text.secrets import SecretScanner

# This library warns of each line in another syntax, and names no file.
logging.getLogger("dotenv").setLevel(logging.ERROR)

SETTINGS_SUFFIX_PATTERN = r"\.(?:env|jsonc?|ya?ml|toml|ini|cfg|conf|properties|xml|txt)"
_CONTROL_BYTE = re.compile(rb"[\x01-\x08\x0e-\x19\x1c-\x1f]")
_ASCII_WORD = re.compile(rb"[ -~]{8}")

_secrets_by_file: dict[Path, dict[bytes, SecretScanner]] = {}
"""The secrets of each version of each file that this process has read. A workspace may still have an old one."""


def read_secret_file(path: Path, max_bytes: int) -> bytes:
    """Return the content of a file, whose secrets are known from now on.

    Raises OSError, and NotTextError if the file is meant as text and cannot be read whole.
    """
    data = read_small_file(path, max_bytes)
    try:
        _remember_secrets(path, data, decode_text(data))
    except NotTextError:
        if _is_meant_as_text(path, data):
            # An agent may know the values of a refused file from an earlier copy.
            _remember_secrets(path, data, decode_for_search(data))
            raise
        # A database or a key store has no values that a text would quote. But Cyrillic in UTF-16 looks like one.
        with suppress(NotTextError):
            _remember_secrets(path, data, decode_repository_file(data))
    return data


def recall_secrets(paths: Iterable[Path]) -> SecretScanner:
    """Return the secrets that the files at ``paths`` had whenever they were read."""
    scanners: list[SecretScanner] = []
    for path in paths:
        scanners += _secrets_by_file.get(path, {}).values()
    return SecretScanner.merge(scanners)


def _remember_secrets(path: Path, data: bytes, text: str) -> None:
    versions = _secrets_by_file.setdefault(path, {})
    digest = hashlib.sha256(data).digest()
    if digest not in versions:
        names_by_secret = extract_secrets_from_file(text)
        versions[digest] = SecretScanner(
            {secret: f"{name or 'a value'} in {path.name}" for secret, name in names_by_secret.items()}
        )


def _is_meant_as_text(path: Path, data: bytes) -> bool:
    if re.search(f"{SETTINGS_SUFFIX_PATTERN}$", path.name, re.IGNORECASE):
        return True
    has_byte_order_mark = data.startswith((codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    has_words = _ASCII_WORD.search(data.replace(b"\0", b"")) is not None
    return has_byte_order_mark or (has_words and not _CONTROL_BYTE.search(data))
