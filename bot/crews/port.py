"""Defines the interface of crews, which take a request, report its steps, and return pairs.

Every request returns pairs: if a crew fails, they are found by comparing words, and the result says why.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Protocol

from bot.basics.vocabulary import DraftId
from bot.crews.brief import Brief, Explanation, PlanWorkPair
from bot.crews.split_draft import LookupQuestion, SplitDraft
from bot.record.draft import CrewFault, DraftAuthorKind, ModelUsage


@dataclass(frozen=True, slots=True)
class Step:
    """One finished step of a crew run: an agent's answer and what it cost."""

    name: str
    """The name of the agent, with ``-2`` appended in the second pass."""
    answer: str
    spent: ModelUsage = ModelUsage()


@dataclass(frozen=True, slots=True)
class Reservation:
    """The callbacks with which a queued request gives up its share of the budget, and gets it back."""

    release: Callable[[], object]
    """Lets other drafts use the request's allowance while the request waits."""
    renew: Callable[[], ModelUsage | None]
    """Returns a new allowance, or None if the brief was erased or may not be shown any more."""


async def _skip_booking(spent: ModelUsage) -> None:
    """Do nothing. This is the default of ``CrewRequest.book``, for a crew run that no daily budget covers."""


async def _answer_null(question: LookupQuestion) -> str:
    """Return JSON's null. This is the default of ``CrewRequest.ask``, for a crew run whose agents have no tools."""
    return "null"


@dataclass(frozen=True, slots=True)
class CrewRequest:
    """The request to a crew to work on one draft."""

    draft: DraftId
    brief: Brief
    done: tuple[Step, ...] = ()
    """The steps that were taken before, oldest first. They are not repeated."""
    allowance: ModelUsage = ModelUsage()
    """What all further steps of this crew run may spend together."""
    automatic: bool = False
    """Whether the request was started automatically, so that nobody waits for it."""
    reservation: Reservation | None = field(default=None, compare=False, repr=False)
    book: Callable[[ModelUsage], Awaitable[None]] = field(default=_skip_booking, compare=False, repr=False)
    """Stores what the run has spent since its last step, plus the most that its next call to the model can cost.

    That call is made only after this callback has returned.
    """
    ask: Callable[[LookupQuestion], Awaitable[str]] = field(default=_answer_null, compare=False, repr=False)
    """Answers the questions that the tools of a split ask."""


@dataclass(frozen=True, slots=True)
class Finished:
    """The result of a crew's request: the pairs or the draft, and what went wrong if anything did."""

    pairs: tuple[PlanWorkPair, ...]
    engine: DraftAuthorKind
    trouble: str | None = None
    """What went wrong, in one line for the operator. It may quote texts that anybody wrote."""
    fault: CrewFault | None = None
    """The reason why no crew found the pairs. It is None if a crew did, or if none was needed."""
    proposal: SplitDraft | None = None
    """The planner's last draft in a split, not yet verified. It is None if the planner made none."""
    model: str = ""
    """The name of the model that was asked. It is empty if none was, or if the name is not known."""
    agent: str = ""
    """The profile whose agent was asked in place of a crew."""
    explanations: tuple[Explanation, ...] = ()
    """The model's sentences about items of the plan. Like ``summary``, they may contain anything."""
    names_gaps: bool = False
    """Whether the model writes sentences, and so says itself which lines without work are gaps."""
    summary: str = ""
    """The model's sentences on what has happened, and what that means for the plan."""


class Crews(Protocol):
    """The interface of anything that runs the requests of crews."""

    async def run(self, request: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        """Run ``request`` and return its result. ``stepped`` gets each new step as soon as it is taken, in order.

        Errors of a model, a provider or a crew's process are not raised. If the call is cancelled, the run's
        process is killed.
        """
        ...

    async def close(self) -> None:
        """Kill all runs and clean up."""
        ...
