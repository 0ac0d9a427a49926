"""Records and checks which member of which group a ledger belongs to.

A ledger that is used by another member, or without its group, would let two logs diverge.
"""

from collections.abc import Callable
from copy import replace
from pathlib import Path
from secrets import randbelow

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import ReplicaId
from bot.log.history import Change, History


def generate_replica_id() -> ReplicaId:
    """Return a new random replica id.

    The id is random so that a member that lost its disk, and its votes with it, never votes under its old id.
    """
    return ReplicaId(f"replica-{1 + randbelow(2**53 - 1)}")


def assign_ledger_owner(history: History, group: str, name: str, replica: ReplicaId) -> None:
    """Record in the ledger that it belongs to the member ``name`` of ``group``, with the id ``replica``."""
    vote = replace(history.get_vote(), candidate=None, member=replica, group=f"{name} of {group}")
    history.write(Change(vote=vote))


def ensure_ledger_owner(
    history: History, group: str, name: str, path: Path, generate_id: Callable[[], ReplicaId] = generate_replica_id
) -> ReplicaId:
    """Return this member's replica id, after assigning a new one if the ledger at ``path`` is empty and unowned.

    Raises Misconfigured if the ledger does not belong to this member.
    """
    if history.get_vote().group is None and not history.get_tip().index:
        assign_ledger_owner(history, group, name, generate_id())
    vote = history.get_vote()
    if vote.member is None or vote.group != f"{name} of {group}":
        problem = f"belongs to {vote.group}" if vote.group else "is not from this group"
        raise Misconfigured(
            f"{path} {problem}: give {name} of {group} a folder of its own in ECOS_DATA_DIR, or move that file away"
        )
    return vote.member


def require_standalone_ledger(history: History, path: Path) -> None:
    """Raise Misconfigured if the ledger belongs to a group, and so must not be used by a replica that runs alone."""
    if (owner := history.get_vote().group) is not None:
        command = "executor" if history.get_vote().member == "executor" else "serve"
        raise Misconfigured(
            f"{path} belongs to {owner}: start it with `ecos {command} --group FILE`; "
            "to run alone, stop all members and restore a backup"
        )
