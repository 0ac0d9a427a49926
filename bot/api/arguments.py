"""Defines the types of arguments and results that all operations share, and those of the core's operations."""

from typing import Annotated, Any, Literal, NamedTuple, TypedDict, cast

from msgspec import Meta, Struct

from bot.basics.errors import UserMistake
from bot.config.messaging import EVENTS_TOPIC
from bot.config.variables import QUEUES

JsonObject = dict[str, Any]
Item = Annotated[str, Meta(max_length=300, description="REPO#12, owner/repo#12 or its URL")]
MAX_TEXT_LENGTHS = {"note": 4_000, "question": 4_000, "title": 256, "body": 20_000}
"""The most characters of each kind of text."""
MAX_WAIT_SECONDS = 600
"""The longest time for which a call may ask to wait for news."""


class CommandLineOption(NamedTuple):
    """An annotation that says how a field appears on the command line.

    There a required field is an argument, and an annotated one is an option.
    """

    help: str = ""
    metavar: str | None = None
    flag: str | None = None
    """The name of the option, if it is not the field's name."""
    choices: tuple[str, ...] = ()
    positional: bool = False
    stdin: bool = False
    """Whether the value ``-`` reads standard input."""


class Arguments(Struct, frozen=True, forbid_unknown_fields=True):
    """The base class for the arguments of a tool."""


def get_wait_seconds(params: object) -> int:
    """Return the seconds for which a call may wait for news, or for GitHub. They are added to its deadline."""
    return getattr(params, "wait", 0) if isinstance(params, Arguments) else getattr(params, "pause_seconds", 0)


class PathOverlap(TypedDict):
    """Says that the ``holder`` of another ``item`` changes some of the same ``paths`` as the caller."""

    item: str
    holder: str
    paths: list[str]


class ItemRow(TypedDict, total=False):
    """The description of an issue or a pull request in the result of a tool."""

    item: str | None
    title: str | None
    origin: str
    approved_by: str
    labels: list[str]
    url: str
    why: str
    status: str | None
    """The stage of the item's claim."""
    holder: str | None
    instance: str
    token: int
    last_seen: str
    until: str
    pull_request: str
    needs_repair: list[str]
    work_status: str
    """The status of the item itself, which ``reasons`` explains."""
    reasons: list[str]
    offered_to: str
    offered_until: str
    overlaps: list[PathOverlap]


class Outcome(ItemRow, total=False):
    """The result of a tool that acts on an item: whether it succeeded, and the item's description."""

    ok: bool
    reason: str
    """Why the outcome is not ``ok``."""
    message: str
    next: ItemRow | None
    """The best item to try instead."""


def build_success(message: str, row: ItemRow) -> Outcome:
    return cast("Outcome", {"ok": True, "message": message, **row})


def build_failure(error: Exception) -> Outcome:
    """Convert ``error`` into a result that has the form of a refusal."""
    reason = "wrong-input" if isinstance(error, UserMistake) else "unavailable"
    return {"ok": False, "reason": reason, "message": str(error)}


def validate_text(kind: str, text: str) -> str:
    """Return ``text`` with unencodable characters replaced. Raises UserMistake if it is blank or too long.

    ``kind`` is a key of ``MAX_TEXT_LENGTHS``.
    """
    if not text.strip() or len(text) > MAX_TEXT_LENGTHS[kind]:
        raise UserMistake(
            "nothing was done: "
            f"a {kind} has 1 to {MAX_TEXT_LENGTHS[kind]:,} characters, and this one has {len(text.strip()):,}"
        )
    return text.encode(errors="replace").decode()


class StatusArguments(Arguments, frozen=True):
    """Show an issue's status, progress and links."""

    item: Item


class StatusReport(ItemRow):
    """The result of the status tool: an item's description with its progress and links."""

    ok: bool
    progress: dict[str, int]
    """The counts ``done``, ``total`` and ``dropped``."""
    links: list[dict[str, str]]
    """The item's links, each with ``source``, ``relation`` and ``target``."""
    left_out: int
    """The number of further links that ``links`` does not list."""


class NameArguments(Struct, frozen=True):
    name: str


class JobId(Struct, frozen=True):
    name: Annotated[str, CommandLineOption(metavar="ID")]


class TokenRow(Struct, frozen=True):
    """The ``ApiTokenGrant`` of a token, with its user and repository named as people write them."""

    name: str
    everything: Annotated[bool, CommandLineOption("Let the token read all events.")] = False
    user: Annotated[
        str | None, CommandLineOption("Let the token read the events that this GitHub user may see.", "LOGIN")
    ] = None
    repository: Annotated[
        str | None,
        CommandLineOption("Let the token read the events about items that may be named in this repository.", "REPO"),
    ] = None
    queues: Annotated[
        tuple[str, ...],
        CommandLineOption("Let a worker with the token take jobs of this kind.", None, "--work", QUEUES),
    ] = ()
    stream: Annotated[bool, CommandLineOption(f"Also publish its events in Redis, as {EVENTS_TOPIC}:NAME.")] = False
    agent: bool = False


class TakeJob(Struct, frozen=True):
    queue: str
    host: str
    wait: float


class CommandLine(Struct, frozen=True):
    """A command as it could be written in a comment, without the leading ``/ecos``."""

    words: tuple[str, ...]


class AskGitHub(Struct, frozen=True):
    ask: str
    installation: int | None


class AwaitItem(Struct, frozen=True):
    await_item: int
    """The item's number."""
    repository_id: int


class UnparkArguments(Struct, frozen=True):
    unpark: str
    verdict: Literal["retry", "drop"]


class EraseTexts(Struct, frozen=True):
    erase: tuple[str, ...]
    why: str


class LeaveThread(Struct, frozen=True):
    """The arguments of the operation by which the operator makes ecos leave an item's thread."""

    leave: str
    """A ``LeaveThreadRequested``, encoded as in the log."""


class ActResult(TypedDict, total=False):
    """The result of a request from the operator's terminal."""

    text: str
    """The answer, in Markdown."""
    done: bool
    reason: str
    """The kind of mistake in a command."""
    cause: str
    """The request's key in the log."""
