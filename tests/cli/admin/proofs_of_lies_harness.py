"""Stores two contradicting votes of a PBFT replica, which prove that it lied."""

from contextlib import closing
from pathlib import Path

from bot.app.adapters import open_ledger
from bot.config.folder import get_ledger_path
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.ed25519 import Ed25519Keys
from bot.consensus.pbft.messages import Phase, Proof, encode, hash_bytes
from bot.consensus.pbft.storage import RecordKind
from bot.log.history import Change
from tests.cli.admin.pbft_group_harness import read_pbft_member_file


def store_conflicting_votes(data: Path, liar: Path) -> None:
    """Put two contradicting votes of the member whose file is ``liar`` into the ledger in ``data``."""
    file = read_pbft_member_file(liar)
    own = Committee(file.group, len(file.members) - 1, file.me, Ed25519Keys(file.key, {}))
    proof = Proof(*(own.sign_vote(Phase.PREPARE, 0, 7, hash_bytes(batch)) for batch in (b"one", b"other")))
    with closing(open_ledger(get_ledger_path(data))) as ledger:
        ledger.write(Change(records=[(RecordKind.PROOF.value, file.me, encode(proof))]))
