"""The tables of the issues that people have dropped. ``features/agents/runs/drops`` writes them."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState
from bot.record.snapshots import Actor
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.state.tables import FeatureTable


class DropStage(StrEnum):
    """How far the work of a dropped issue is from being out of its shared pull request."""

    DUE = "due"
    CONFLICT = "conflict"
    """The revert has conflicts, which an agent is to resolve."""
    FAULT = "fault"
    """The revert may not be published, or its push was refused."""
    OUT = "out"


class IssueDrop(Record):
    """A person's decision that an issue's work is not to be merged."""

    by: Actor
    at: Instant
    stage: DropStage
    pull: IssueId | None = None
    """The shared pull request in which the work is reverted."""
    profile: str = ""
    """The profile whose runner reverts it."""
    head: str = ""
    """The head of ``pull`` at which ``stage`` was reached."""
    pulls_to_close: tuple[IssueId, ...] = ()
    """The pull requests that have no other work."""
    plan: IssueId | None = None
    """The plan that was dropped as a whole, if so. The issue has then ended even before GitHub has closed it."""
    is_reverted: bool = False
    """Whether its merged work was reverted. The item then counts as dropped, whatever GitHub shows."""


DROPS = FeatureTable("drops", IssueId, IssueDrop)
"""The drop of each issue, until that issue is reopened, and of each pull request while it is reverted."""
DROPPED_BASES = FeatureTable("dropped-bases", IssueId, tuple[IssueId, ...])
"""For an issue or a pull request, the dropped items that it was built on, and now goes on without."""


def is_reverted(item: IssueId, state: State) -> bool:
    """Return whether all merged work of the issue or pull request ``item`` is reverted, and it was not reopened."""
    drop = DROPS.of(state).get(item)
    return drop is not None and drop.is_reverted


def is_drop_pending(drop: IssueDrop, state: State) -> bool:
    """Return whether the work is still in a shared pull request that is open, or too new to be known."""
    if drop.pull is None or drop.stage is DropStage.OUT:
        return False
    return drop.pull not in state.items or has_state(drop.pull, ItemState.OPEN, state)


def list_pending_drops(pull: IssueId, state: State) -> dict[IssueId, IssueDrop]:
    """Return the dropped issues whose work is yet to be reverted in ``pull``, sorted."""
    drops = DROPS.of(state)
    issues = sorted(issue for issue, drop in drops.items() if drop.pull == pull)
    return {issue: drops[issue] for issue in issues if is_drop_pending(drops[issue], state)}


def list_dropped_bases(item: IssueId, state: State) -> list[IssueId]:
    """List the dropped items that ``item`` goes on without. One that is reopened is needed again."""
    bases = DROPPED_BASES.of(state).get(item, ())
    return [
        basis
        for basis in bases
        if has_state(basis, ItemState.CLOSED, state)
        if basis in DROPS.of(state) or state.items[basis].kind is ItemKind.PULL_REQUEST
    ]
