"""Whose ledger this is. One that is used by another member, or without its group, would let two logs diverge."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from secrets import randbelow

from bot.errors import Misconfigured
from bot.log.history import Change, History
from bot.vocabulary import ReplicaId


def new_replica() -> ReplicaId:
    """Random, so that a member that lost its disk, and its votes with it, never votes under its old id."""
    return ReplicaId(f"replica-{1 + randbelow(2**53 - 1)}")


def assign(history: History, group: str, name: str, replica: ReplicaId) -> None:
    owned = replace(history.get_vote(), candidate=None, member=replica, group=f"{name} of {group}")
    history.write(Change(vote=owned))


def enrolled(
    history: History, group: str, name: str, path: Path, new: Callable[[], ReplicaId] = new_replica
) -> ReplicaId:
    """The id of this member; a new one if its ledger at ``path`` is empty. Raises Misconfigured."""
    if history.get_vote().group is None and not history.get_tip().index:
        assign(history, group, name, new())
    vote = history.get_vote()
    if vote.member is None or vote.group != f"{name} of {group}":
        whose = f"belongs to {vote.group}" if vote.group else "is not from this group"
        raise Misconfigured(
            f"{path} {whose}: give {name} of {group} a folder of its own in ECOS_DATA_DIR, or move that file away"
        )
    return vote.member


def refuse_alone(history: History, path: Path) -> None:
    if (owner := history.get_vote().group) is not None:
        command = "executor" if history.get_vote().member == "executor" else "serve"
        raise Misconfigured(
            f"{path} belongs to {owner}: start it with `ecos {command} --group FILE`; "
            "to run alone, stop all members and restore a backup"
        )
