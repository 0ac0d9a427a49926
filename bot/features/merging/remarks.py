"""Finds what people with rights have written on a pull request, and nobody has answered."""

from collections.abc import Iterable
from datetime import datetime

from bot.commands.parser import parse_commands
from bot.errors import Outage
from bot.features.merging.remote_repository import MergeablePull, RemoteRepository
from bot.frozen import dataclass
from bot.github.feedback import LIST_UNAVAILABLE, FeedbackReader
from bot.github.objects import parse_review_verdict, to_actor
from bot.github.own.agent_mark import has_agent_mark
from bot.github.writes.marker import find_marker
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.snapshots import Actor, Verdict
from bot.state.model import State
from bot.vocabulary import IssueRef

_CONVERSATION = 0
"""The thread of the remarks that are on no line."""


@dataclass(frozen=True, slots=True)
class _Remark:
    by: Actor
    at: datetime
    body: str
    thread: int = _CONVERSATION
    """The first comment of its thread, if the remark is on a line."""
    approves: bool = False


def is_by_person(text: str) -> bool:
    """Return whether ``text`` has neither ecos's mark nor an agent's. All three may share one account."""
    return not has_agent_mark(text) and find_marker(text) is None


def has_command(text: str, state: State) -> bool:
    return bool(state.app and parse_commands(text, get_thread_grammar(state, state.app, None)))


async def has_unanswered_remark(pull: MergeablePull, remote: RemoteRepository, state: State) -> bool:
    """Return whether a comment or review of a person with triage rights still waits for an answer. Raises Outage.

    The report of a later repair answers it, and so does a reply of the pull request's author to somebody
    else. Its writer withdraws it by approving, and anybody by resolving its thread.
    """
    remarks = await _fetch_remarks(pull, remote)
    author = to_actor(pull.user)
    writers = sorted({remark.by for remark in remarks}, key=lambda writer: writer.id)
    with_rights = {writer for writer in writers if await remote.may_triage(writer)}
    still_open = _list_open_remarks(
        (remark for remark in remarks if remark.by in {author, *with_rights}), author, state
    )
    return any(remark.by in with_rights for remark in still_open)


def _list_open_remarks(oldest_first: Iterable[_Remark], author: Actor, state: State) -> list[_Remark]:
    still_open: list[_Remark] = []
    for remark in oldest_first:
        if has_agent_mark(remark.body):
            still_open = []
        elif remark.approves:
            still_open = [earlier for earlier in still_open if earlier.by != remark.by]
        elif remark.body.strip() and is_by_person(remark.body) and not has_command(remark.body, state):
            answered = [
                earlier
                for earlier in still_open
                if remark.by == author and earlier.by != author and earlier.thread == remark.thread
            ]
            still_open = [earlier for earlier in still_open if earlier not in answered]
            if not answered:
                still_open.append(remark)
    return still_open


async def _fetch_remarks(pull: MergeablePull, remote: RemoteRepository) -> list[_Remark]:
    """Fetch the comments, the unresolved comments on lines, and the reviews that are not dismissed, oldest first."""
    feedback = FeedbackReader(remote.send, remote.installation, IssueRef(remote.name, pull.number), {})
    remarks = [
        _Remark(to_actor(comment.user), comment.created_at, comment.body or "")
        for comment in await feedback.fetch_comments()
    ]
    remarks += [
        _Remark(to_actor(comment.user), comment.created_at, comment.body or "", comment.in_reply_to_id or comment.id)
        for comment in await feedback.fetch_unresolved_line_comments()
    ]
    for review in await feedback.fetch_reviews():
        verdict = parse_review_verdict(review.state)
        if review.submitted_at and verdict is not Verdict.DISMISSED:
            approves = verdict is Verdict.APPROVED
            remarks.append(_Remark(to_actor(review.user), review.submitted_at, review.body or "", approves=approves))
    if LIST_UNAVAILABLE in feedback.missing.values():
        raise Outage(f"GitHub does not list the comments of {feedback.ref} at present")
    return sorted(remarks, key=lambda remark: remark.at)
