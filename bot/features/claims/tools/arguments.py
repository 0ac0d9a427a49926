"""The tools of agents. ``/rpc``, MCP and the terminal offer these same ones; a docstring is a tool's description.

Each returns one JSON object. ``"ok": false`` in it is a refusal, which ``message`` explains.
"""

from typing import Annotated, Any

from msgspec import Meta

from bot.api.arguments import Arguments as Arguments  # noqa: PLC0414 used as tools.Arguments
from bot.api.arguments import Item
from bot.errors import UserMistake
from bot.features.sessions.tools import arguments as session_tools
from bot.messaging.jsonrpc import Method

Plan = Annotated[str, Meta(max_length=300, description="only work for this issue")]
Repository = Annotated[str, Meta(max_length=200, description="only work in this repository")]
Labels = Annotated[tuple[str, ...], Meta(max_length=20)]
Token = Annotated[int, Meta(ge=1, le=2**53, description="from next or claim")]
DurationText = Annotated[str, Meta(max_length=20, description="longest silence: 30m, 2h, 3d")]


class Ready(Arguments, frozen=True):
    """List the issues that can start now, the best first, and who works on others."""

    plan: Plan | None = None
    repository: Repository | None = None
    limit: Annotated[int, Meta(ge=1, le=100)] = 10
    label: Labels = ()
    without_label: Labels = ()


class Next(Arguments, frozen=True):
    """Claim the best ready issue. Keep the token that it returns."""

    plan: Plan | None = None
    repository: Repository | None = None
    lasting: DurationText | None = None
    label: Labels = ()
    without_label: Labels = ()


class Claim(Arguments, frozen=True):
    """Claim an issue before you work on it. With your token: check that you still hold it."""

    item: Item
    lasting: DurationText | None = None
    token: Token | None = None


class Context(Arguments, frozen=True):
    """Read an issue with its plan, blockers, decisions, notes and pull requests."""

    item: Item
    size: Annotated[int, Meta(ge=2_000, le=1_000_000, description="characters")] = 16_000
    untrusted: Annotated[bool, Meta(description="add texts of people without rights")] = False


class Note(Arguments, frozen=True):
    """Leave a note for whoever works on the issue next."""

    item: Item
    text: str
    token: Token | None = None


class Discovered(Arguments, frozen=True):
    """File a new issue that you found, linked to the one that you work on."""

    title: str
    body: str = ""
    item: Item | None = None
    token: Token | None = None


class Release(Arguments, frozen=True):
    """Give up your claim, so that others can take the issue."""

    item: Item
    token: Token | None = None
    note: str = ""


class Done(Arguments, frozen=True):
    """Close the issue that you hold. Name your pull request, if you have one: then it waits for the merge."""

    item: Item
    token: Token | None = None
    note: str = ""
    pull_request: Item | None = None


class Inbox(Arguments, frozen=True):
    """List your claims and offers, and what happened to them since you last looked."""

    after: Annotated[str, Meta(max_length=40, description="an event's id, or 0")] | None = None


Result = dict[str, Any]
READING = (Ready, Context, session_tools.SessionShow, session_tools.SessionList)
"""They change nothing, except that each call is a sign of life."""
TOOLS: dict[str, Method[Any, Result]] = {
    one.__name__.lower(): Method(f"work.{one.__name__.lower()}", one, Result, one in READING)
    for one in (Ready, Next, Claim, Context, Note, Discovered, Release, Done, Inbox)
} | {
    f"session_{name}": Method(
        f"session.{name}", one, Result, one in READING, one in session_tools.LOCAL
    )
    for one in session_tools.ALL
    for name in [one.__name__.removeprefix("Session").lower()]
}
FINAL = (Done, session_tools.SessionErase, session_tools.SessionClose)
"""They cannot be taken back."""


def failure(error: Exception) -> Result:
    """An error in the form of a refusal."""
    reason = "wrong-input" if isinstance(error, UserMistake) else "unavailable"
    return {"ok": False, "reason": reason, "message": str(error)}
