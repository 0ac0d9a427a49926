"""The arguments and results of the operations for runners. Runners import this, so it imports no state."""

from typing import Annotated, Literal

from msgspec import Meta, Struct

from bot.api.arguments import LONGEST_WAIT, Arguments, Item, JsonObject
from bot.record.clients import AttemptEnding
from bot.text.fingerprints import MOST, Fingerprint

MOST_SLOTS = 50
MOST_GIVEN_BACK = 100
MOST_NAMED_SIBLINGS = 50
CONTEXT_SIZE = 40_000
"""Characters of context in a prompt."""
OUTPUT_SIZE = 6_000
"""Characters from the end of an issue's output that the dashboard shows."""
SUMMARY_SIZE = 8_000
"""Characters of an agent's summary that the bot keeps for the review."""
MOST_TESTS = 20
TEST_SIZE = 500
"""The test commands that it keeps, and the characters of each."""

NEEDS = {
    "attempts": "its attempts are used up",
    "turns": "its repairs are used up",
    "minutes": "its time is used up",
    "dollars": "its budget is used up",
    "rejected": "its pull request was closed",
    "workflow-files": "it changed workflow files",
    "foreign-commits": "other commits could not be merged",
    "stopped": "a person stopped it",
}
"""Why a run waits for a person, in words."""

Name = Annotated[str, Meta(max_length=40)]
RunnerName = Annotated[str, Meta(pattern=r"\A[A-Za-z0-9][A-Za-z0-9_.-]{0,35}\Z")]
Count = Annotated[int, Meta(ge=0, le=1_000_000)]
Amount = Annotated[float, Meta(ge=0, le=1_000_000)]
Positive = Annotated[float, Meta(ge=0.001, le=1_000_000)]
"""With 0 for each issue, every ready issue would get a question."""
Seconds = Annotated[float, Meta(ge=0, le=100_000_000)]
Output = Annotated[str, Meta(max_length=OUTPUT_SIZE)]
LimitName = Literal[
    "slots",
    "attempts",
    "minutes",
    "dollars",
    "daily_attempts",
    "daily_minutes",
    "daily_dollars",
    "slots_per_repository",
    "open_pull_requests",
]


class Limits(Struct, frozen=True, forbid_unknown_fields=True):
    """``attempts``, ``minutes`` and ``dollars`` are for each issue. ``None``: not set."""

    slots: Annotated[int, Meta(ge=0, le=MOST_SLOTS)] | None = None
    attempts: Annotated[int, Meta(ge=1, le=1_000_000)] | None = None
    minutes: Positive | None = None
    dollars: Positive | None = None
    daily_attempts: Count | None = None
    daily_minutes: Amount | None = None
    daily_dollars: Amount | None = None
    slots_per_repository: Count | None = None
    open_pull_requests: Count | None = None


class Enroll(Arguments, frozen=True):
    profile: Name


class IsPlan(Arguments, frozen=True):
    item: Item


class Inspect(Arguments, frozen=True):
    """``item``: an issue or a plan."""

    item: Item


class UnapprovedText(Struct, frozen=True):
    """A description that nobody with triage rights wrote or approved. ``digest`` names it with its title."""

    author: str
    body: str
    digest: str


class Candidate(Struct, frozen=True, kw_only=True):
    """An open issue, and what it lacks before an agent may take it. ``text_digest`` names its text as ecos knows it."""

    item: str
    title: str
    text_digest: str
    lacks_label: bool
    unapproved: UnapprovedText | None


class Inspection(Struct, frozen=True):
    """``label``: the one that the policy asks for."""

    label: str | None
    issues: tuple[Candidate, ...]


class Request(Arguments, frozen=True):
    """Let agents take ``item`` without the label. With ``profile``, only that agent begins it.

    ``approved``: the digest of its :class:`UnapprovedText`, once a person has read that.
    """

    item: Item
    profile: Name = ""
    approved: Annotated[str, Meta(max_length=64)] = ""


class Together(Arguments, frozen=True):
    """Let the issues of ``plan`` share one pull request in each repository, or end that for those not yet begun."""

    plan: Item
    together: bool = True


class Next(Arguments, frozen=True, omit_defaults=True):
    """``profile``: the agent that the terminal acts as. With an agent's token, it is that agent in all operations.

    ``runner``: the same after a restart, and different for each process. ``limits``: those of the profile's file,
    with the runner's ``slots``. ``lasting``: the seconds without a beat after which the claim expires.
    """

    profile: Name
    runner: RunnerName
    slot: Annotated[int, Meta(ge=1, le=MOST_SLOTS)] = 1
    plan: Item | None = None
    skills: Annotated[tuple[Annotated[str, Meta(max_length=100)], ...], Meta(max_length=50)] = ()
    limits: Limits = Limits()
    lasting: Annotated[int, Meta(ge=1, le=86_400)] = 300
    wait: Annotated[int, Meta(ge=0, le=LONGEST_WAIT)] = 0
    issue: Item | None = None
    """In place of ``plan``: the one issue that a person has named."""
    can_join: bool = False
    """The runner knows ``Job.joint``. An older bot refuses this: see ``NextResult.takes_can_join``."""
    together: bool | None = None
    """Only for a preview: suppose that the operator has made this choice for ``plan``."""


class Joint(Struct, frozen=True, kw_only=True):
    """The issue's commit joins the branch that its plan has in this repository.

    ``branch``: its name in the first round; later ones add ``-2``. ``plan`` and ``title``: the plan's, or empty if
    this repository's readers may not know of it.
    """

    branch: str
    plan: str = ""
    title: str = ""


class Job(Struct, frozen=True, kw_only=True):
    """An attempt. ``item``: ``owner/name#12``. ``turn``: above 0 if it repairs ``pull_request`` for ``needs_repair``.

    ``token``: the claim's. ``issue_token``: the agent's ``ECOS_TOKEN``. ``resumed``: the slot had it already, and used
    ``seconds`` and ``dollars``; go on counting from these. ``dollars`` is ``None`` if an agent ran and no cost was
    stored.
    """

    item: str
    repository: str
    number: int
    title: str
    url: str
    language: str
    attempt: int
    turn: int = 0
    token: int = 0
    issue_token: str = ""
    takes_fingerprints: bool = False
    """An older bot refuses a beat that has them."""
    resumed: bool = False
    seconds: float = 0
    dollars: float | None = 0
    seconds_left: float | None = None
    dollars_left: float | None = None
    pull_request: int | None = None
    branch: str | None = None
    needs_repair: tuple[str, ...] = ()
    depends_on: tuple[str, ...] = ()
    is_last: bool = False
    """If this attempt fails, the issue's attempts or repairs are used up."""
    is_last_today: bool = False
    """The day's attempts allow no further start of an agent, not even for a trivial task."""
    despite_base: bool = False
    """A person started this issue although the base fails. It may be the fix, so each failure is the work's."""
    text_digest: str = ""
    """Changes with the issue's title and description. An older bot sends none, and refuses a beat that has one."""
    joint: Joint | None = None
    takes_delivery: bool = False
    """An older bot refuses an end that has one."""


class WaitingRepository(Struct, frozen=True, kw_only=True):
    """A repository in which the runner starts nothing, since set-up or tests fail on its base."""

    name: str
    faults: int
    """How often the base has failed in a row."""
    is_due: bool
    """It is time to try the base again, even without a new commit."""


class NextResult(Struct, frozen=True, kw_only=True):
    """``slots``: how many the runner should have now. Without a ``job``, ``reason`` and ``message`` say why, and
    ``more`` whether work can still come without a person.
    """

    slots: int
    job: Job | None = None
    reason: str = ""
    message: str = ""
    more: bool = False
    waiting: tuple[WaitingRepository, ...] = ()
    takes_can_join: bool = False


class Preview(Struct, frozen=True):
    """What would start, one job for each slot. ``message``: why there are no more.

    ``contexts``: that of each job, as its agent would get it.
    """

    jobs: tuple[Job, ...]
    message: str = ""
    contexts: tuple[JsonObject, ...] = ()


class Beat(Arguments, frozen=True, omit_defaults=True):
    """``seconds`` with a live agent and ``dollars`` are the totals of the attempt. ``None``: the cost is not known.

    ``output``: the end of what the issue's programs wrote. ``fingerprints``: of the secrets to mask in the agent's
    calls. The bot keeps both only in memory.
    """

    profile: Name
    token: int
    seconds: Seconds = 0
    dollars: Amount | None = None
    output: Output = ""
    fingerprints: Annotated[tuple[Fingerprint, ...], Meta(max_length=MOST)] = ()
    text_digest: Annotated[str, Meta(max_length=64)] = ""
    """That of the job whose agent did the work, once it is finished. The bot then checks the issue on GitHub.

    The answer is ``stopped`` if the issue has changed, and ``push-failed`` if GitHub does not show it.
    """


class BeatResult(Struct, frozen=True, kw_only=True):
    """``stop``: end the agent, push nothing, and report this ending. What is left may grow or shrink.

    ``stale``: why the bot cannot tell yet whether the work is still wanted. Start no agent and publish nothing then.
    """

    slots: int | None = None
    stop: AttemptEnding | None = None
    message: str = ""
    seconds_left: float | None = None
    dollars_left: float | None = None
    stale: str = ""


class Delivered(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What an attempt has pushed, with the agent's ``summary`` and the ``tests`` that passed. Secrets are masked."""

    branch: Annotated[str, Meta(max_length=255)]
    commit: Annotated[str, Meta(pattern=r"\A[0-9a-f]{40,64}\Z")]
    summary: Annotated[str, Meta(max_length=SUMMARY_SIZE)] = ""
    tests: Annotated[
        tuple[Annotated[str, Meta(max_length=TEST_SIZE)], ...], Meta(max_length=MOST_TESTS)
    ] = ()


class End(Arguments, frozen=True, omit_defaults=True):
    """As :class:`Beat`. An agent that ran at an unknown cost is charged all that it was allowed.

    ``pull_request``: its number in the issue's repository.
    """

    profile: Name
    token: int
    ending: AttemptEnding
    seconds: Seconds = 0
    dollars: Amount | None = None
    pull_request: Annotated[int, Meta(ge=1, le=2**31)] | None = None
    output: Output = ""
    broke_off: bool = False
    """The agent did not finish the work that was pushed, so it answers no request for changes."""
    give_back: Annotated[tuple[int, ...], Meta(max_length=MOST_GIVEN_BACK)] = ()
    """With the ending ``agent-failed``: the tokens of earlier attempts that failed in the same way."""
    delivered: Delivered | None = None


class ListSiblings(Arguments, frozen=True):
    """``issues``: the numbers of those whose work is tested; none for all that have run. ``named``: the profile's."""

    profile: Name
    repository: Annotated[str, Meta(max_length=200)]
    issues: Annotated[tuple[Annotated[int, Meta(ge=0, le=2**31)], ...], Meta(max_length=2_000)] = ()
    named: Annotated[
        tuple[Annotated[str, Meta(max_length=200)], ...], Meta(max_length=MOST_NAMED_SIBLINGS)
    ] = ()


class Sibling(Struct, frozen=True):
    """``id``: GitHub's for the repository. ``branch``: the plan's, or empty for the default branch."""

    repository: str
    id: int
    branch: str = ""


class Siblings(Struct, frozen=True):
    """``withheld``: the repositories that are unknown, or whose code the work's readers may not see."""

    allowed: tuple[Sibling, ...] = ()
    withheld: tuple[str, ...] = ()


class BaseReport(Arguments, frozen=True):
    """The runner has tried the base of a waiting repository. ``failure`` is ``None`` if set-up and tests passed."""

    profile: Name
    runner: RunnerName
    repository: Annotated[str, Meta(max_length=200)]
    failure: Literal["setup-failed", "base-failed"] | None = None


class EndResult(Struct, frozen=True):
    """``asked``: the issue now waits for a person."""

    message: str
    asked: bool = False


class List(Arguments, frozen=True):
    """``workspaces``: the issues of which the runner wants to know whether they have ended."""

    workspaces: Annotated[tuple[Item, ...], Meta(max_length=2_000)] = ()


class RunRow(Struct, frozen=True, kw_only=True):
    """``slot``: where it runs now. ``ending``: of the last attempt. ``needs``: why it waits for a person."""

    item: str
    profile: str
    slot: str | None
    attempts: int
    turns: int
    seconds: float
    dollars: float
    ending: AttemptEnding | None
    needs: str | None
    pull_request: str | None
    exact_ending: str | None = None
    """As ``ending``, which has the nearest value that every released runner can read. This one may gain values."""


class ProfileRow(Struct, frozen=True, kw_only=True):
    """``limits``: those in force. ``paused``: why. ``attempts``, ``seconds`` and ``dollars``: today's (UTC)."""

    name: str
    limits: Limits
    running: int
    paused: str | None
    paused_until: str | None
    attempts: int
    seconds: float
    dollars: float


class Listing(Struct, frozen=True):
    """``runs``: those of open issues. ``ended``: the ``workspaces`` whose issue is closed or gone."""

    profiles: tuple[ProfileRow, ...]
    runs: tuple[RunRow, ...]
    ended: tuple[str, ...]


class Set(Arguments, frozen=True):
    """``limits`` override those of the profile's file, until ``unset`` names them. A pause stops running agents."""

    profile: Name
    limits: Limits = Limits()
    unset: tuple[LimitName, ...] = ()
    paused: bool | None = None
