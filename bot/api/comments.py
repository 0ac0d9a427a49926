"""Fetches the comments of an item that are worth reading for an agent or a model."""

from collections.abc import Awaitable, Callable

from bot.api.attributed_text import AttributedText, TextTrustChecker
from bot.api.feedback import ThreadReader, has_words_for_thread, list_feedback, strip_feedback_for_others
from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import CommentId, InstallationId, Instant, IssueId
from bot.commands.parser import parse_commands
from bot.github import changes
from bot.github.changes import ChangedComment, Review
from bot.github.feedback import LineComment
from bot.github.objects import NOBODY, Comment, to_actor, to_instant
from bot.github.own.agent_mark import has_agent_mark
from bot.github.port import Call, Outcome
from bot.github.reader import build_next_page_call, build_repository_path, parse_if_present
from bot.github.writes.marker import find_marker
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.comment import CommentKind, make_comment_id
from bot.record.snapshots import Actor
from bot.state.model import State

Send = Callable[[Call], Awaitable[Outcome]]
AnyComment = Comment | ChangedComment | Review

MAX_COMMENT_PAGES = 5
"""The most pages, of 100 comments each, that are fetched for one item."""


class ListedComment(Record):
    """One comment as GitHub lists it."""

    item: IssueId
    id: CommentId
    body: str
    author: Actor
    at: Instant
    editors: tuple[Actor, ...]
    """The bot that edited the comment last, if any. The log lacks the edits before the import, and the newest ones."""
    reader: ThreadReader | None = None
    edited_at: Instant | None = None

    async def read_passage(self, passages: TextTrustChecker) -> AttributedText:
        """Return the comment's text with its origin, and without the remarks for other items."""
        passage = await passages.attribute_comment(
            self.item, self.body, self.author, self.at, *self.editors, edited_at=self.edited_at
        )
        passage = passage.remove_foreign_markup()  # A cut could turn what was hidden into text.
        text = strip_feedback_for_others(passage.source or "", self.item, passages.state, self.reader)
        return replace(passage, source=text)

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


class CommentThread(Record):
    """The fetched comments of one item."""

    comments: tuple[ListedComment, ...]
    """The comments, the newest first."""
    missing: str | None = None
    """Which comments are missing, or why. It is None if the thread is complete."""


def is_worth_reading(comment: AnyComment, thread: IssueId, state: State, reader: ThreadReader | None = None) -> bool:
    """Tell whether the agents of ``thread`` should read a text: not what ecos wrote, nor a mere command."""
    if is_by_ecos(comment, state):
        return False
    text = comment.body or ""
    # Only a single command is left out of a thread, and the remarks that requests deliver.
    has_several_lines = "\n" in text.strip() and not list_feedback(text, thread, state)
    return has_several_lines or has_words_for_thread(text, thread, state, reader)


def is_by_ecos(comment: AnyComment, state: State) -> bool:
    return state.app is not None and to_actor(comment.user).id == state.app.user


def is_by_person(text: str) -> bool:
    """Return whether ``text`` has neither ecos's mark nor an agent's. All three may share one account."""
    return not has_agent_mark(text) and find_marker(text) is None


def has_command(text: str, state: State) -> bool:
    return bool(state.app and parse_commands(text, get_thread_grammar(state, state.app, None)))


def has_words_of_person(
    text: str,
    thread: IssueId,
    state: State,
    reader: ThreadReader | None = None,
    *,
    counts_feedback: bool,
    counts_thanks: bool = True,
) -> bool:
    """Return whether a person says something in ``text`` besides commands.

    With ``counts_feedback``, a remark for the item of ``thread`` counts too, since ecos may have refused it.
    """
    return is_by_person(text) and has_words_for_thread(
        text, thread, state, reader, counts_feedback=counts_feedback, counts_thanks=counts_thanks
    )


def find_edit_time(text: AnyComment) -> Instant | None:
    """Return when ``text`` was last edited. GitHub does not list that for a review."""
    return None if isinstance(text, Review) or text.updated_at == text.created_at else to_instant(text.updated_at)


def get_comment_id(text: Comment | Review) -> CommentId:
    if isinstance(text, Review):
        return make_comment_id(CommentKind.REVIEW, text.id)
    return make_comment_id(
        CommentKind.REVIEW_COMMENT if isinstance(text, LineComment) else CommentKind.COMMENT, text.id
    )


async def fetch_thread(item: IssueId, state: State, send: Send, reader: ThreadReader | None = None) -> CommentThread:
    """Fetch the comments of ``item``, without those of ecos, mere commands, and remarks for other items."""
    home = state.repositories.get(item.repo)
    if home is None or home.installation is None:
        return CommentThread(())
    path = f"{build_repository_path(home.snapshot.name)}/issues/{item.number}/comments"
    first = Call(home.installation, "GET", path, (("per_page", "100"),))
    fetched, missing = await _fetch_pages(first, send)
    comments = [comment for comment in fetched if is_worth_reading(comment, item, state, reader)]
    editors = await _fetch_editors(home.installation, comments, send)
    listed = (
        ListedComment(
            item,
            CommentId(comment.id),
            comment.body or "",
            to_actor(comment.user),
            to_instant(comment.created_at),
            editors.get(comment.node_id, ()),
            reader,
            find_edit_time(comment),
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
            comments += parse_if_present(outcome, list[ChangedComment], "comments") or ()
            if (next_call := build_next_page_call(call, outcome)) is None:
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
