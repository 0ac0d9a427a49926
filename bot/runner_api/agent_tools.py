"""Defines the arguments and results of the agents' tools for claims, and of the command ``ecos agent``."""

from typing import Annotated, Literal, NotRequired, TypedDict

from msgspec import Meta, Struct

from bot.api.arguments import MAX_WAIT_SECONDS, Arguments, CommandLineOption, Item, ItemRow, JsonObject, Outcome
from bot.runner_api.pull_rows import FailedCheck, FindingRow, PullDetails, ReviewRow

Plan = Annotated[str, Meta(max_length=300, description="only work for this issue"), CommandLineOption(positional=True)]
Repository = Annotated[
    str,
    Meta(max_length=200, description="only work in this repository"),
    CommandLineOption("Consider only the issues of this repository.", "REPO"),
]
Labels = Annotated[tuple[str, ...], Meta(max_length=20)]
WithLabels = Annotated[
    Labels, CommandLineOption("Consider only issues with this label. If repeated, they need all the labels.", "NAME")
]
WithoutLabels = Annotated[Labels, CommandLineOption("Leave out issues with this label. You can repeat it.", "NAME")]
Token = Annotated[
    int,
    Meta(ge=1, le=2**53, description="from next or claim"),
    CommandLineOption("The token of your claim, which `next` or `claim` printed."),
]
DurationText = Annotated[
    str,
    Meta(max_length=20, description="longest silence: 30m, 2h, 3d"),
    CommandLineOption(
        "End the claim if ecos hears nothing from you for this long, such as 30m, 2h or 3d.", "TIME", "--for"
    ),
]
NoteText = Annotated[
    str, CommandLineOption("A note for whoever works on the issue next; - reads it from standard input.", stdin=True)
]


class Ready(Arguments, frozen=True):
    """List the issues that can start now, the best first, and who works on others."""

    plan: Plan | None = None
    repository: Repository | None = None
    limit: Annotated[
        int, Meta(ge=1, le=100), CommandLineOption("List at most this many issues. The default is 10.")
    ] = 10
    label: WithLabels = ()
    without_label: WithoutLabels = ()


class _SkippedIssues(TypedDict, total=False):
    """The fields that an answer has if the policy keeps ready issues from the agent."""

    skipped: dict[str, int]
    """How many issues each barrier keeps from the agent."""
    message: str
    """What a person can do about the skipped issues."""


class ReadyList(_SkippedIssues):
    ok: bool
    taken: list[ItemRow]
    counts: dict[str, int]
    ready: list[ItemRow]
    stale: NotRequired[str]


class Next(Arguments, frozen=True):
    """Claim the best ready issue. Keep the token that it returns."""

    plan: Plan | None = None
    repository: Repository | None = None
    lasting: DurationText | None = None
    label: WithLabels = ()
    without_label: WithoutLabels = ()
    wait: Annotated[
        int,
        Meta(ge=0, le=MAX_WAIT_SECONDS, description="seconds to wait for one; below your client's timeout"),
        CommandLineOption("If no issue is ready, wait up to this many seconds for one.", "SECONDS"),
    ] = 0


class NextOutcome(Outcome, total=False):
    """The result of the tool ``next``. The counts are present if no issue is ready."""

    taken: int
    """How many issues are taken or were given back."""
    blocked: int
    """How many issues are blocked."""
    skipped: dict[str, int]
    """How many issues each barrier keeps from the agent."""
    stale: str


class Claim(Arguments, frozen=True):
    """Claim an issue before you work on it. With your token: check that you still hold it, or undo an expiry."""

    item: Item
    lasting: DurationText | None = None
    token: Token | None = None
    paths: Annotated[
        tuple[str, ...],
        Meta(description="files or folders that you change, to hear of overlaps"),
        CommandLineOption(
            "A file or folder that you will change. ecos tells you if another claim overlaps it.", "PATH", "--path"
        ),
    ] = ()


MAX_CONTEXT_SIZE = 1_000_000


class Context(Arguments, frozen=True):
    """Read an issue with its plan, blockers, comments, notes and pull requests."""

    item: Item
    size: Annotated[
        int,
        Meta(ge=2_000, le=MAX_CONTEXT_SIZE, description="characters"),
        CommandLineOption("Print at most this many characters. The default is 16000."),
    ] = 16_000
    untrusted: Annotated[
        bool,
        Meta(description="add texts of people without access"),
        CommandLineOption("Also include the texts of people without triage access."),
    ] = False


class ContextEntry(TypedDict, total=False):
    """An item, a comment or a note in the result of the tool ``context``.

    ``title`` and ``text`` are None if the agent may not read them.
    """

    item: str
    state: str
    by: str
    origin: str
    approved_by: str
    labels: list[str]
    url: str
    at: str
    title: str | None
    text: str | None
    cut: bool
    pull_request: str
    last_note: JsonObject
    unanswered: bool
    """For a runner's agent: whether this is a comment that the earlier work has not answered."""


class PullEntry(ContextEntry, PullDetails):
    """A pull request in the result of the tool ``context``. It has details if it is open and closes the issue."""


class BlockerEntry(ContextEntry, total=False):
    """An item that the issue depends on, or finished work within such an item, in the result of ``context``."""

    joined_pull_requests: list[str]
    """The pull requests of a shared run that have all the work of this open blocker."""


class EarlierWorkEntry(TypedDict, total=False):
    """A summary or a note that an earlier worker has left, in the result of the tool ``context``."""

    on: str
    """The name of the issue or, for a repair, of its pull request."""
    kind: str
    """One of ``summary``, ``note`` and ``repair``. The last is the summary of a repair."""
    by: str
    origin: str
    text: str | None
    cut: bool


class PlanComment(ContextEntry, total=False):
    """A comment that a person with rights wrote on one of the issue's plans."""

    on: str
    """The name of the plan that the comment is on."""


class QuestionEntry(ContextEntry, total=False):
    """An agent's question or a person's answer in the result of the tool ``context``."""

    kind: str
    """One of ``question``, ``not-planned``, ``answer`` and ``released``."""
    origin: str


class ContextReport(ItemRow, total=False):
    """The result of the tool ``context``: an issue with its plans, blockers, comments, notes and pull requests."""

    ok: bool
    by: str
    state: str
    text: str | None
    cut: bool
    """Whether the text was shortened."""
    questions: list[QuestionEntry]
    plan: list[ContextEntry]
    plan_comments: list[PlanComment]
    blockers: list[BlockerEntry]
    earlier_work: list[EarlierWorkEntry]
    own_work: list[EarlierWorkEntry]
    """The summaries of the work in the issue's own open pull request."""
    joined_issues: list[ContextEntry]
    pull_requests: list[PullEntry]
    failed_checks: list[FailedCheck]
    findings: list[FindingRow]
    reviews: list[ReviewRow]
    rejections: list[ReviewRow]
    comments: list[ContextEntry]
    decisions: list[ContextEntry]
    notes: list[ContextEntry]
    sessions: list[JsonObject]
    session_notes: list[ContextEntry]
    untrusted: list[ContextEntry]
    stale: str
    left_out: dict[str, int | str]
    """For each list, how many entries were left out, or why entries are missing."""


class Note(Arguments, frozen=True):
    """Leave a note for whoever works on the issue next."""

    item: Item
    text: Annotated[str, CommandLineOption(stdin=True)]
    token: Token | None = None


class Discovered(Arguments, frozen=True):
    """File a new issue that you found, linked to the one that you work on."""

    title: str
    body: Annotated[
        str, CommandLineOption("The new issue's description; - reads it from standard input.", stdin=True)
    ] = ""
    item: Annotated[
        Item | None,
        CommandLineOption("The issue that you were working on. It is needed unless that is your only claim."),
    ] = None
    token: Token | None = None
    relation: Annotated[
        Literal["part", "blocker", "related"] | None,
        CommandLineOption(
            "How the new issue relates to the one that you work on. It joins the same plan.",
            choices=("part", "blocker", "related"),
        ),
    ] = None
    repository: Annotated[
        Annotated[str, Meta(max_length=200)] | None, CommandLineOption("File the new issue in this repository.", "REPO")
    ] = None


class Block(Arguments, frozen=True):
    """Give your issue back until the blocker is done."""

    item: Item
    blocker: Item
    token: Token | None = None
    note: NoteText = ""


class Ask(Arguments, frozen=True):
    """Post a question on your issue, and give it back until a person answers."""

    item: Item
    question: Annotated[str, CommandLineOption(stdin=True)]
    token: Token | None = None


class Answer(Arguments, frozen=True):
    """Answer the open question of an issue, as the operator."""

    item: Item
    text: str = ""
    confirm: bool = False
    """Whether to confirm that the issue needs no change, in place of a text."""


class Release(Arguments, frozen=True):
    """Give up your claim, so that others can take the issue."""

    item: Item
    token: Token | None = None
    note: NoteText = ""


class Done(Arguments, frozen=True):
    """Close the issue that you hold. Name your pull request, to wait for its merge; else the note may be posted."""

    item: Item
    token: Token | None = None
    note: NoteText = ""
    pull_request: Annotated[Item | None, CommandLineOption("The pull request that does the issue's work.", "ITEM")] = (
        None
    )
    not_planned: Annotated[bool, CommandLineOption("Propose to drop the issue instead. Say why in --note.")] = False


class Inbox(Arguments, frozen=True):
    """List your claims and offers, and what happened to them since you last looked."""

    after: Annotated[
        Annotated[str, Meta(max_length=40, description="an event's id, or 0")] | None,
        CommandLineOption("List the events after this one, even if you have seen them. 0 lists all.", "ID"),
    ] = None


class InboxResult(TypedDict):
    """The result of the inbox tool: the caller's claims, offers and events, and feedback on its pull requests."""

    ok: bool
    claims: list[ItemRow]
    offers: list[ItemRow]
    events: list[JsonObject]
    more: bool
    pull_requests: NotRequired[list[PullDetails]]
    failed_checks: NotRequired[list[FailedCheck]]
    reviews: NotRequired[list[ReviewRow]]
    left_out: NotRequired[dict[str, int | str]]


class AgentRow(Struct, frozen=True):
    name: str
    repositories: Annotated[
        tuple[str, ...], CommandLineOption("The repositories in which the agent may work.", "A,B")
    ] = ()
    user: Annotated[
        str | None,
        CommandLineOption(
            "The GitHub user whose permissions the agent gets, once that user confirms it.", "LOGIN", "--as"
        ),
    ] = None
    bot: Annotated[
        str | None,
        CommandLineOption("The agent's own bot account on GitHub. ecos then heeds that account's comments.", "LOGIN"),
    ] = None
    confirmed: bool = False
    has_token: bool = False
    jobs: Annotated[
        bool,
        CommandLineOption(
            "Let a runner with this token take every job in the agent's repositories: also planning, the preflight, "
            "and tests, pins and reverts of the work of others."
        ),
    ] = False


class AddAgentResult(Struct, frozen=True):
    token: str
    agent: AgentRow
