"""Where tests find their data: ecos's own in the repository, and other people's in a folder outside."""

import os
from pathlib import Path

import pytest

OWN_DATA = Path(__file__).parent / "data"
CONFORMANCE = "ECOS_CONFORMANCE_DATA"
"""The variable that names the folder with other people's data."""


def require_outside_data(path: str) -> Path:
    """Return ``path`` within the folder of other people's data, or skip the test if it is not there."""
    folder = os.environ.get(CONFORMANCE)
    if not folder or not Path(folder, path).exists():
        pytest.skip(f"{CONFORMANCE} names no folder with {path}: see CONTRIBUTING.md")
    return Path(folder, path)
