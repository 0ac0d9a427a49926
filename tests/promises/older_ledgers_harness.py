"""Lists the ledgers that released versions left, and provides a data folder for each."""

import tarfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.data_folders import OWN_DATA

LEFT = {
    "8268549-first": "ledger",
    "8268549-ecosystem": "ledger",
    "72cb5ce3-ecosystem": "ledger",
    "72cb5ce3-raft": "a",
    "72cb5ce3-pbft": "executor",
    "0a5284c1-polling": "ledger",
    "0a5284c1-runs": "ledger",
    "259d1766-together": "ledger",
    "84d507c3-review": "ledger",
    "84d507c3-notes": "ledger",
    "ad2be073-batches": "ledger",
    "f2230186-orders": "ledger",
    "d32a672e-reverted": "ledger",
}
"""Each archive, with the data folder in it that is opened."""
LEDGERS = OWN_DATA / "ledgers"
"""The archives, and what each release told of them: its ``ecos status --json``, and the output of ``told.py``."""


def find_losses(then: Any, now: Any, path: str = "") -> Iterator[str]:
    """Describe each value of the JSON ``then`` that ``now`` lacks or has changed. New fields are no loss."""
    if isinstance(then, dict) and isinstance(now, dict) and then:
        for name, value in then.items():
            yield from find_losses(value, now.get(name, "missing"), f"{path}.{name}")
    elif isinstance(then, list) and isinstance(now, list) and len(then) == len(now):
        for index, value in enumerate(then):
            yield from find_losses(value, now[index], f"{path}[{index}]")
    elif then != now:
        yield f"{path}: {then} became {now}"


@pytest.fixture
def data(left: str, tmp_path: Path) -> Path:
    """The folder as it was left, for a bot to go on in."""
    packed = LEDGERS / f"{left}.tar.gz"
    with tarfile.open(packed) as archive:
        archive.extractall(tmp_path, filter="data")
    return tmp_path / LEFT[left]
