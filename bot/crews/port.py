"""The interface of crews: takes a job, reports its steps, and returns pairs.

Every job returns pairs: if a crew fails, they are found by comparing words, and the result says why.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Protocol

from bot.crews.brief import Brief, Pair
from bot.crews.proposal import Proposal, Question
from bot.record.draft import CrewFault, DraftEngine, ModelUsage
from bot.vocabulary import DraftId


@dataclass(frozen=True, slots=True)
class Step:
    """The answer of one agent. ``name`` is the agent's, with ``-2`` in the second round."""

    name: str
    answer: str
    spent: ModelUsage = ModelUsage()


@dataclass(frozen=True, slots=True)
class Reservation:
    """For a job that waits in a queue. ``release`` lets other drafts use its allowance meanwhile.

    ``renew`` returns a new allowance; ``None`` if the brief was erased, or may not be shown any more.
    """

    release: Callable[[], object]
    renew: Callable[[], ModelUsage | None]


async def _unrecorded(spent: ModelUsage) -> None:
    """For a run that no budget of a day covers."""


async def _unanswered(question: Question) -> str:
    """For a run whose agents have no tools."""
    return "null"


@dataclass(frozen=True, slots=True)
class Job:
    """``done``: the steps that were taken before, oldest first; they are not repeated.

    ``allowance``: what all further steps of this run may spend together. ``automatic``: nobody waits for it.
    ``book``: stores what the run has spent since its last step, with the most that its next call can cost. That call is
    made only after this has returned. ``ask``: answers the tools of a split.
    """

    draft: DraftId
    brief: Brief
    done: tuple[Step, ...] = ()
    allowance: ModelUsage = ModelUsage()
    automatic: bool = False
    reservation: Reservation | None = field(default=None, compare=False, repr=False)
    book: Callable[[ModelUsage], Awaitable[None]] = field(
        default=_unrecorded, compare=False, repr=False
    )
    ask: Callable[[Question], Awaitable[str]] = field(
        default=_unanswered, compare=False, repr=False
    )


@dataclass(frozen=True, slots=True)
class Finished:
    """``fault``: why no crew found the pairs; ``None`` if one did, or if none was needed.

    ``trouble``: what went wrong, in one line for the operator; it may quote texts of anybody. ``proposal``: the
    planner's last one in a split, not verified; ``None`` if it made none. ``model``: the name of the model that
    was asked; empty if none was, or if it is not known.
    """

    pairs: tuple[Pair, ...]
    engine: DraftEngine
    trouble: str | None = None
    fault: CrewFault | None = None
    proposal: Proposal | None = None
    model: str = ""


class Crews(Protocol):
    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        """Draft ``job``; ``stepped`` is called with each new step as soon as it is taken, in order.

        Errors of a model, a provider or a crew's process are not raised. If the call is cancelled, the run's process is
        killed.
        """
        ...

    async def close(self) -> None:
        """Kill all runs and clean up."""
        ...
