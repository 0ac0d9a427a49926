"""The arguments and results that all operations share, and those of the core's operations."""

from typing import Annotated, Any, Literal, NamedTuple, TypedDict, cast

from msgspec import Meta, Struct

from bot.config.messaging import EVENTS_TOPIC, QUEUES
from bot.errors import UserMistake

JsonObject = dict[str, Any]
Item = Annotated[str, Meta(max_length=300, description="REPO#12, owner/repo#12 or its URL")]
SIZES = {"note": 4_000, "question": 4_000, "title": 256, "body": 20_000}
"""Characters, at most."""
LONGEST_WAIT = 600
"""Seconds."""


class Option(NamedTuple):
    """Annotates a field for the terminal. There a required field is an argument, and an annotated one an option.

    ``flag``: if it is not the field's name. ``stdin``: the value ``-`` reads standard input.
    """

    help: str = ""
    metavar: str | None = None
    flag: str | None = None
    choices: tuple[str, ...] = ()
    positional: bool = False
    stdin: bool = False


class Arguments(Struct, frozen=True, forbid_unknown_fields=True):
    """Those of a tool."""


def wait_of(params: object) -> int:
    """The seconds for which a call of a tool may wait for news. They do not count against its deadline."""
    return getattr(params, "wait", 0) if isinstance(params, Arguments) else 0


class Overlap(TypedDict):
    """The ``holder`` of ``item`` changes these ``paths`` of the caller, too."""

    item: str
    holder: str
    paths: list[str]


class ItemRow(TypedDict, total=False):
    """``status``: the stage of the item's claim. ``work_status``: that of the item, with ``reasons``."""

    item: str | None
    title: str | None
    origin: str
    approved_by: str
    labels: list[str]
    url: str
    why: str
    status: str | None
    holder: str | None
    instance: str
    token: int
    last_seen: str
    until: str
    pull_request: str
    needs_repair: list[str]
    work_status: str
    reasons: list[str]
    offered_to: str
    offered_until: str
    overlaps: list[Overlap]


class Outcome(ItemRow, total=False):
    """``reason``: why it is not ``ok``. ``next``: the best item to try instead."""

    ok: bool
    reason: str
    message: str
    next: ItemRow | None


def success(message: str, row: ItemRow) -> Outcome:
    return cast("Outcome", {"ok": True, "message": message, **row})


def failure(error: Exception) -> Outcome:
    """An error in the form of a refusal."""
    reason = "wrong-input" if isinstance(error, UserMistake) else "unavailable"
    return {"ok": False, "reason": reason, "message": str(error)}


def checked(what: str, words: str) -> str:
    """``what``: a key of ``SIZES``. Raises UserMistake."""
    if not words.strip() or len(words) > SIZES[what]:
        raise UserMistake(
            f"nothing was done: a {what} has 1 to {SIZES[what]:,} characters, and this one has {len(words.strip()):,}"
        )
    return words.encode(errors="replace").decode()


class Status(Arguments, frozen=True):
    """Show an issue's status, progress and links."""

    item: Item


class StatusReport(ItemRow):
    """``progress``: done, total and dropped. ``links``: source, relation and target; ``left_out`` counts the rest."""

    ok: bool
    progress: dict[str, int]
    links: list[dict[str, str]]
    left_out: int


class Named(Struct, frozen=True):
    name: str


class JobId(Struct, frozen=True):
    name: Annotated[str, Option(metavar="ID")]


class TokenRow(Struct, frozen=True):
    """A ``Grant`` with names as people write them."""

    name: str
    everything: Annotated[bool, Option("Reads all events.")] = False
    user: Annotated[str | None, Option("Reads what this GitHub user may see.", "LOGIN")] = None
    repository: Annotated[
        str | None, Option("Reads what may be named in this repository.", "REPO")
    ] = None
    queues: Annotated[tuple[str, ...], Option("Takes such jobs.", None, "--work", QUEUES)] = ()
    stream: Annotated[bool, Option(f"Also publish them in Redis, as {EVENTS_TOPIC}:NAME.")] = False
    agent: bool = False


class TakeJob(Struct, frozen=True):
    queue: str
    host: str
    wait: float
    version: str


class Signed(Struct, frozen=True, kw_only=True):
    """``operator``: the login on the bot's machine, for the log."""

    operator: str = ""


class CommandLine(Signed, frozen=True):
    """A command of comments, without ``/ecos``."""

    words: tuple[str, ...]


class AskGitHub(Struct, frozen=True):
    ask: str
    installation: int | None


class Unpark(Signed, frozen=True):
    unpark: str
    verdict: Literal["retry", "drop"]


class EraseTexts(Signed, frozen=True):
    erase: tuple[str, ...]
    why: str


class LeaveThread(Struct, frozen=True):
    """``leave``: a ``ThreadLeft`` as the log spells it."""

    leave: str


class ActResult(TypedDict, total=False):
    """``text``: Markdown. ``reason``: the kind of mistake in a command. ``cause``: its key in the log."""

    text: str
    done: bool
    reason: str
    cause: str
