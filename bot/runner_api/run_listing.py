"""Defines the arguments and results of the operations that list runs, and pause or resume them."""

from typing import Annotated

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.activity import Activity
from bot.runner_api.pins import ProfileName
from bot.runner_api.runs import LimitName, ProfileLimits

_PAUSE_MESSAGES: dict[str, str] = {
    AgentAttemptEnding.AGENT_FAILED: (
        "{name} is paused, since it fails even on a trivial task. Check its model, gateway and key."
    ),
    AgentAttemptEnding.SIGN_IN: "{name} is not signed in, or its key was refused.",
    AgentAttemptEnding.QUOTA: "{name} has used up its quota, and is paused.",
    AgentAttemptEnding.SIGNING: "A commit of {name} could not be signed. Unlock your signing key.",
}


class List(Arguments, frozen=True):
    """List the runs."""

    workspaces: Annotated[tuple[Item, ...], Meta(max_length=2_000)] = ()
    """The issues of which the runner wants to know whether they have ended."""


class RunRow(Struct, frozen=True, kw_only=True, rename={"repairs": "turns"}):
    """The entry for the agent run of one issue in the list of runs."""

    item: str
    profile: str
    slot: str | None
    """The slot in which an attempt is running now, if any."""
    attempts: int
    repairs: int
    seconds: float
    dollars: float
    ending: AgentAttemptEnding | None
    """How the last attempt ended."""
    needs: str | None
    """The reason why the run waits for a person, if it does."""
    pull_request: str | None
    assumed_dollars: float = 0
    """The part of ``dollars`` that was charged for attempts whose agent reported no cost."""
    review_seconds: float = 0
    """The part of ``seconds`` that reviews have used."""
    review_dollars: float = 0
    """The part of ``dollars`` that reviews have used."""
    activity: Activity | None = None
    """What the program of the running attempt is doing now."""
    last_attempt: int = 0
    """The number of the newest attempt. Unlike ``attempts``, it counts repairs and what counts against no limit."""


class RunningJob(Struct, frozen=True):
    """A job without an agent that a runner does now, such as a test."""

    kind: str
    item: str
    """What it is about, or empty if that is no item."""


class ProfileRow(Struct, frozen=True, kw_only=True):
    """The entry for one runner profile in the list of runs, with its limits and what it has used today."""

    name: str
    limits: ProfileLimits
    """The limits that are in force."""
    running: int
    paused: str | None
    """The reason why the profile is paused, if it is."""
    paused_until: str | None
    attempts: int
    """The number of attempts today (UTC)."""
    seconds: float
    """The time used today (UTC)."""
    dollars: float
    """The money used today (UTC)."""
    is_asking: bool
    """Whether a runner of this profile is asking for work."""
    reached_daily_limit: str | None = None
    """The name of the daily limit that keeps the profile idle until tomorrow (UTC), if one does."""
    assumed_dollars: float = 0
    """The part of ``dollars`` that was charged for attempts whose agent reported no cost."""
    obstacle: str = ""
    """The sentences that say which pause or fault holds up the profile's work, if one does."""
    is_planning: bool = False
    """Whether its agent plans a split now."""
    reviewing: int = 0
    """The number of reviews that its agent does now."""
    reviewing_own: int = 0
    """How many of these are of its own attempts, which ``running`` counts too."""
    review_seconds: float = 0
    """The part of ``seconds`` that reviews have used."""
    review_dollars: float = 0
    """The part of ``dollars`` that reviews have used."""
    has_token: bool = False
    """Whether ``name`` is the agent of a token, whose runner's profile may have any name."""
    refusal: str = ""
    """What to upgrade, if its last runner was refused for its version."""
    jobs: tuple[RunningJob, ...] = ()
    """What its runners do now besides attempts, reviews and planning."""


class RunListing(Struct, frozen=True):
    """The list of runner profiles and agent runs."""

    profiles: tuple[ProfileRow, ...]
    runs: tuple[RunRow, ...]
    """The agent runs of open issues."""
    ended: tuple[str, ...]
    """Those of the request's ``workspaces`` whose issue is closed or gone."""
    can_go_on: bool
    """Whether a run or a merge can make progress without a person."""


class Set(Arguments, frozen=True):
    """``limits`` override those of the profile's file, until ``unset`` names them. A pause stops running agents."""

    profile: ProfileName
    limits: ProfileLimits = ProfileLimits()
    unset: tuple[LimitName, ...] = ()
    paused: bool | None = None


def explain_automatic_pause(name: str, cause: str, until: str) -> str:
    """Return the sentences that say why ecos has paused the profile ``name``, and how to end the pause.

    ``until`` is a timestamp.
    """
    template = _PAUSE_MESSAGES.get(cause, "{name} is paused ({cause}).")
    explanation = template.format(name=name, cause=cause)
    check = f"\nShow the error: `ecos run check {name}`" if cause == AgentAttemptEnding.SIGN_IN else ""
    return f"{explanation} The next try is at {until[:19]}Z.{check}\nRetry now: `ecos run resume {name}`"
