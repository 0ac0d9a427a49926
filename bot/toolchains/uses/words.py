"""Reduces manifests to checksums of their words, which rule out most libraries without parsing anything."""

import re
from zlib import crc32

_CHECKSUM_MASK = 2**20 - 1
"""A checksum is so short that it does not give away its word."""
_CREDENTIALS_OR_HASH = re.compile(r"://[^\s/]*@|\b[0-9a-f]{32,}")


def hash_words(text: str) -> frozenset[int]:
    """Return a checksum for each word of ``text``. All spellings of a package's name give the same."""
    words = set(re.findall(r"[a-z0-9_.-]+", _CREDENTIALS_OR_HASH.sub(" ", text.lower())))
    return frozenset(crc32(re.sub(r"\.git$|[_.-]", "", word).encode()) & _CHECKSUM_MASK for word in words)
