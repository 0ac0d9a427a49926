"""Defines the next step, and the page of the dashboard on which a person takes it."""

from enum import StrEnum
from typing import assert_never

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, IssueId
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut
from bot.findings.finding import Finding
from bot.orchestrator.say.audience import Audience


class StepKind(StrEnum):
    """What a person does next. The values are public."""

    APPROVE = "approve"
    """Read a draft of issues, and approve or reject it."""
    UNBLOCK = "unblock"
    """Do what the step's turn says, such as answering a question or starting a runner."""
    REPAIR = "repair"
    """Ask for a repair by an agent."""
    FIX = "mend"
    """Remove by hand what stops a merge, or what a merge has broken."""
    MERGE = "merge"
    """Review the work, and ask for its merge."""
    CLOSE = "close"
    """Close a plan whose work is merged."""
    WAIT = "wait"
    """Nothing: the step's turn says who moves."""
    NONE = "none"
    """Nothing: the item has ended, or ecos has no part in it."""


class MergeProspect(Record):
    """What a request to merge an item would come to now."""

    pulls: tuple[IssueId, ...] = ()
    """The item's open pull requests, in merge order."""
    mergeable: tuple[IssueId, ...] = ()
    """Those that the request would merge, if nothing changes and the tests that are still due pass."""
    has_stopped: bool = False
    """Whether the last request has stopped for a cause that only a new request can show to be gone."""
    requested: IssueId | None = None
    """The plan or pull request whose request to merge is under way."""
    is_merged: bool = False
    """Whether all the item's work is merged already."""
    is_reverted: bool = False
    """Whether all that was merged is taken back again."""


class NextStep(Record, kw_only=True):
    """What comes next at a plan, an issue or a pull request."""

    kind: StepKind
    item: IssueId
    """The item to act on, or to wait for."""
    scope: IssueId
    """The plan or pull request whose review has the evidence, and that a merge would name."""
    merge: MergeProspect
    """The prospect of the item that was asked about, even if the step is at another."""
    is_elsewhere: bool = False
    """Whether ``scope`` is not the item that was asked about, but a pull request that this one waits for."""
    turns: tuple[Turn, ...] = ()
    """The turns that the step consists of. They have the same mover."""
    other_turns: tuple[Turn, ...] = ()
    """The further turns of a person, which this step does not end."""
    halt: HaltedPull | None = None
    """Where a merge stops or waits at ``item``."""
    omission: LeftOut | None = None
    """Why a merge leaves ``item`` out."""
    doubt: Finding | None = None
    """The finding to repair, or the first that is worth a look before the merge."""
    is_harm: bool = False
    """Whether the merge of ``item`` has left its default branch red or untested."""
    proposal: DraftId | None = None

    @property
    def mover(self) -> Mover | None:
        """Whose turn it is, or None if nothing is left."""
        if self.kind is StepKind.WAIT:
            return self.turns[0].mover
        return None if self.kind is StepKind.NONE else Mover.PERSON

    @property
    def can_merge(self) -> bool:
        return bool(self.merge.mergeable)

    @property
    def cause(self) -> TurnCause | None:
        return self.turns[0].cause if self.turns else None


def find_step_page(step: NextStep, audience: Audience) -> str:
    """Return the dashboard's path at which a person takes or watches ``step``, or nothing if there is none."""

    def build_path(page: str, item: IssueId) -> str:
        return f"/{page}/{audience.state.repositories[item.repo].snapshot.name}/{item.number}"

    match step.kind:
        case StepKind.APPROVE:
            return f"/drafts/{step.proposal}"
        case StepKind.UNBLOCK if step.cause in (TurnCause.WORKFLOWS, TurnCause.UNFINISHED_PULL):
            return build_path("review", step.scope)
        case StepKind.UNBLOCK:
            return f"{build_path('masters', step.scope)}#needs" if step.scope in audience.work.masters else "/"
        case StepKind.REPAIR | StepKind.FIX | StepKind.MERGE:
            return build_path("review", step.scope)
        case StepKind.CLOSE:
            return build_path("merge", step.scope)
        case StepKind.WAIT if step.merge.requested:
            return build_path("merge", step.merge.requested)
        case StepKind.WAIT if step.mover is Mover.OTHER_WORK:
            return build_path("issues", step.item)
        case StepKind.WAIT:
            return "" if step.cause is TurnCause.CATCHING_UP else "/runs"
        case StepKind.NONE:
            return ""
        case _:
            assert_never(step.kind)
