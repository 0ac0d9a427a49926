"""Lists the comments of an item that say something to an agent or a model."""

import re
from collections.abc import Awaitable, Callable

from bot.api.passage import Passage, Passages
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github import changes, reader
from bot.github.changes import ChangedComment
from bot.github.objects import NOBODY, Account, to_actor, to_instant
from bot.github.port import Call, Outcome
from bot.github.writes.marker import find_marker
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.vocabulary import InstallationId, Instant, IssueId

Send = Callable[[Call], Awaitable[Outcome]]

PAGES = 5
"""Of 100 comments each."""
_REPAIR_WITH_WORDS = re.compile(
    r"/ecos\s+repair[:,.!]*\s+(?!\S*(?:#|/pull/|/issues/)\d+$)\S", re.IGNORECASE
)
"""More follows the command than the name of an item."""


@dataclass(frozen=True, slots=True)
class ListedComment:
    """``editors``: the bot that edited it last. The log lacks edits before the import, and the newest."""

    item: IssueId
    body: str
    author: Actor
    at: Instant
    editors: tuple[Actor, ...]

    async def read(self, passages: Passages) -> Passage:
        return await passages.comment(self.item, self.body, self.author, self.at, *self.editors)

    async def read_decision(self, passages: Passages) -> str | None:
        """Return its text if only people with rights wrote it. Another installation of ecos may use their account."""
        if find_marker(self.body) is not None:
            return None
        passage = await self.read(passages)
        text = passage.text() if passage.origin == "maintainer" else None
        return (text or "").strip() or None


@dataclass(frozen=True, slots=True)
class Thread:
    """``comments``: the newest first. ``missing``: which ones it lacks, or why."""

    comments: tuple[ListedComment, ...]
    missing: str | None = None


def says_something(state: State, author: Account | None, body: str | None) -> bool:
    """Tell whether an agent should read a text: not what ecos wrote, nor a mere command."""
    words = (body or "").strip()
    if state.app and to_actor(author).id == state.app.user:
        return False
    if words.startswith("/ecos ") and "\n" not in words:
        return _REPAIR_WITH_WORDS.match(words) is not None
    return bool(words)


async def fetch_thread(item: IssueId, state: State, send: Send) -> Thread:
    """Fetch the comments of ``item``, without those of ecos and mere commands."""
    home = state.repositories.get(item.repo)
    if home is None or home.installation is None:
        return Thread(())
    path = f"{reader.build_repository_path(home.snapshot.name)}/issues/{item.number}/comments"
    first = Call(home.installation, "GET", path, (("per_page", "100"),))
    fetched, missing = await _fetch_pages(first, send)
    comments = [comment for comment in fetched if says_something(state, comment.user, comment.body)]
    editors = await _fetch_editors(home.installation, comments, send)
    listed = (
        ListedComment(
            item,
            comment.body or "",
            to_actor(comment.user),
            to_instant(comment.created_at),
            editors.get(comment.node_id, ()),
        )
        for comment in reversed(comments)
    )
    return Thread(tuple(listed), missing)


async def _fetch_pages(call: Call, send: Send) -> tuple[list[ChangedComment], str | None]:
    found: list[ChangedComment] = []
    try:
        for _ in range(PAGES):
            outcome = await send(call)
            found += reader.parse_if_present(outcome, list[ChangedComment], "comments") or ()
            if (onward := reader.build_next_page_call(call, outcome)) is None:
                return found, None
            call = onward
    except Outage:
        return found, "GitHub does not list them at present"
    return found, f"all after the first {len(found)}"


async def _fetch_editors(
    installation: InstallationId, comments: list[ChangedComment], send: Send
) -> dict[str, tuple[Actor]]:
    """Return the bot that edited a comment last, by node id."""
    editors: dict[str, tuple[Actor]] = {}
    edited = (comment for comment in comments if comment.updated_at > comment.created_at)
    nodes = [comment.node_id for comment in edited if comment.node_id]
    for start in range(0, len(nodes), changes.MAX_NODES_PER_QUERY):
        batch = nodes[start : start + changes.MAX_NODES_PER_QUERY]
        try:
            edits = changes.read_editors(
                await send(changes.build_editors_call(installation, batch))
            )
        except Outage:
            editors |= dict.fromkeys(batch, (NOBODY,))
            continue
        for node, edit in edits.items():
            if edit and edit.by and edit.by["type"] == "Bot":
                editors[node] = (Actor(edit.by["id"], edit.by["login"], bot=True),)
    return editors
