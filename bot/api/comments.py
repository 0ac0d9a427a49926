"""Fetches the comments of an item that are worth reading for an agent or a model."""

import re
from collections.abc import Awaitable, Callable

from bot.api.attributed_text import AttributedText, TextTrustChecker
from bot.commands.parser import parse_commands
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github import changes, reader
from bot.github.changes import ChangedComment, Review
from bot.github.feedback import LineComment
from bot.github.objects import NOBODY, Comment, GitHubAccount, to_actor, to_instant
from bot.github.own.agent_mark import has_agent_mark
from bot.github.port import Call, Outcome
from bot.github.writes.marker import find_marker
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.comment import CommentKind, make_comment_id
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.text.hidden_text import strip_hidden_text
from bot.vocabulary import CommentId, InstallationId, Instant, IssueId

Send = Callable[[Call], Awaitable[Outcome]]

MAX_COMMENT_PAGES = 5
"""The most pages, of 100 comments each, that are fetched for one item."""
_REPAIR_WITH_INSTRUCTIONS = re.compile(r"/ecos\s+repair[:,.!]*\s+(?!\S*(?:#|/pull/|/issues/)\d+$)\S", re.IGNORECASE)
"""Matches a repair command that is followed by more than the name of an item."""
_REPAIR_OPENING = re.compile(
    r"/ecos\s+repair[:,.!]*\s+(?:\S*(?:#|/pull/|/issues/)(?P<number>\d+)[:,.!]*\s+)?", re.IGNORECASE
)


@dataclass(frozen=True, slots=True)
class ListedComment:
    """One comment as GitHub lists it."""

    item: IssueId
    id: CommentId
    body: str
    author: Actor
    at: Instant
    editors: tuple[Actor, ...]
    """The bot that edited the comment last, if any. The log lacks the edits before the import, and the newest ones."""

    async def read_passage(self, passages: TextTrustChecker) -> AttributedText:
        return await passages.attribute_comment(self.item, self.body, self.author, self.at, *self.editors)

    async def read_maintainer_text(self, passages: TextTrustChecker) -> str | None:
        """Return the comment's text if only people with rights wrote it, and else None.

        A comment with a marker of ecos does not count, since another installation of ecos may use such a
        person's account.
        """
        if find_marker(self.body) is not None:
            return None
        passage = await self.read_passage(passages)
        text = passage.get_readable_text() if passage.origin == "maintainer" else None
        return (text or "").strip() or None


@dataclass(frozen=True, slots=True)
class CommentThread:
    """The fetched comments of one item."""

    comments: tuple[ListedComment, ...]
    """The comments, the newest first."""
    missing: str | None = None
    """Which comments are missing, or why. It is None if the thread is complete."""


def is_worth_reading(state: State, author: GitHubAccount | None, body: str | None) -> bool:
    """Tell whether an agent should read a text: not what ecos wrote, nor a mere command."""
    words = (body or "").strip()
    if state.app and to_actor(author).id == state.app.user:
        return False
    return bool(words) and not _is_mere_command(words)


def _is_mere_command(text: str) -> bool:
    return text.startswith("/ecos ") and "\n" not in text and not _REPAIR_WITH_INSTRUCTIONS.match(text)


def is_by_person(text: str) -> bool:
    """Return whether ``text`` has neither ecos's mark nor an agent's. All three may share one account."""
    return not has_agent_mark(text) and find_marker(text) is None


def has_command(text: str, state: State) -> bool:
    return bool(state.app and parse_commands(text, get_thread_grammar(state, state.app, None)))


def has_words_of_person(text: str, state: State, repaired: IssueId | None) -> bool:
    """Return whether a person says something in ``text`` besides commands.

    In the thread ``repaired``, the words after a command to repair it count too, since ecos may have refused that.
    """
    if not is_by_person(text):
        return False
    lines = [line for line in strip_hidden_text(text).splitlines() if line.strip()]
    if not has_command(text, state):
        return bool(lines)
    return any(not has_command(line, state) or (repaired and _instructs_repair(line, repaired)) for line in lines)


def _instructs_repair(line: str, item: IssueId) -> bool:
    opening = _REPAIR_WITH_INSTRUCTIONS.match(line.strip()) and _REPAIR_OPENING.match(line.strip())
    return bool(opening and opening["number"] in (None, str(item.number)))


def has_words_for_whole_plan(text: str) -> bool:
    """Return whether a comment on a plan has more than mere commands, and remarks for items that they name."""
    lines = (line.strip() for line in text.splitlines())
    return any(line and not _is_mere_command(line) and not _is_remark_for_named_item(line) for line in lines)


def _is_remark_for_named_item(line: str) -> bool:
    opening = _REPAIR_OPENING.match(line)
    return bool(opening and opening["number"])


def strip_repair_command(text: str) -> str:
    opening = _REPAIR_OPENING.match(text)
    return text[opening.end() :] if opening else text


def get_comment_id(text: Comment | Review) -> CommentId:
    if isinstance(text, Review):
        return make_comment_id(CommentKind.REVIEW, text.id)
    return make_comment_id(
        CommentKind.REVIEW_COMMENT if isinstance(text, LineComment) else CommentKind.COMMENT, text.id
    )


async def fetch_thread(item: IssueId, state: State, send: Send) -> CommentThread:
    """Fetch the comments of ``item``, without those of ecos and mere commands."""
    home = state.repositories.get(item.repo)
    if home is None or home.installation is None:
        return CommentThread(())
    path = f"{reader.build_repository_path(home.snapshot.name)}/issues/{item.number}/comments"
    first = Call(home.installation, "GET", path, (("per_page", "100"),))
    fetched, missing = await _fetch_pages(first, send)
    comments = [comment for comment in fetched if is_worth_reading(state, comment.user, comment.body)]
    editors = await _fetch_editors(home.installation, comments, send)
    listed = (
        ListedComment(
            item,
            CommentId(comment.id),
            comment.body or "",
            to_actor(comment.user),
            to_instant(comment.created_at),
            editors.get(comment.node_id, ()),
        )
        for comment in reversed(comments)
    )
    return CommentThread(tuple(listed), missing)


async def _fetch_pages(call: Call, send: Send) -> tuple[list[ChangedComment], str | None]:
    """Fetch up to ``MAX_COMMENT_PAGES`` pages of comments. Return them with a note about what is missing, if
    anything is.
    """
    comments: list[ChangedComment] = []
    try:
        for _ in range(MAX_COMMENT_PAGES):
            outcome = await send(call)
            comments += reader.parse_if_present(outcome, list[ChangedComment], "comments") or ()
            if (next_call := reader.build_next_page_call(call, outcome)) is None:
                return comments, None
            call = next_call
    except Outage:
        return comments, "GitHub does not list them at present"
    return comments, f"all after the first {len(comments)}"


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
            edits = changes.read_editors(await send(changes.build_editors_call(installation, batch)))
        except Outage:
            editors |= dict.fromkeys(batch, (NOBODY,))
            continue
        for node, edit in edits.items():
            if edit and edit.by and edit.by["type"] == "Bot":
                editors[node] = (Actor(edit.by["id"], edit.by["login"], bot=True),)
    return editors
