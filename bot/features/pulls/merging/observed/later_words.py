"""Stops a merge if somebody has asked for changes after the request. Its coroutines raise Outage."""

from datetime import UTC, datetime

from bot.api.comments import has_command, is_by_person
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository, find_remote_repository
from bot.features.pulls.merging.request.candidate import Halt, MergeCandidate
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.github.changes import ChangedComment, ListEndpoint, Review
from bot.github.objects import GitHubAccount, parse_review_stance, to_actor, to_instant
from bot.record.snapshots import ReviewStance
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeNote, MergeRequest, MergeStage
from bot.state.feature_tables.repairs import get_repair_state, is_agent_pull
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.work.plan_feedback import list_plan_feedback_above

MIN_WAIT_FOR_COMMAND = Duration(30_000)
"""How long any new command holds up a merge. ecos can learn that a thread has changed before it reads the comment."""
MAX_WAIT_FOR_COMMAND = Duration(20 * 60_000)
"""How long a command that ecos has not carried out yet holds up a merge. Its webhook may never come."""


class _Text(Record):
    """A comment or review, as GitHub lists it."""

    thread: IssueId
    user: GitHubAccount | None
    written_at: datetime | None
    body: str | None


def is_overruled(pull: IssueId, merge_request: MergeRequest, state: State) -> bool:
    """Return whether ecos has read a later review or ``/ecos repair``. Its own repairs and tests do not count."""
    has_later_plan_feedback = any(
        feedback.at > merge_request.informed_at and feedback.written >= merge_request.informed_second
        for _, feedback in list_plan_feedback_above([pull], state)
    )
    return has_later_plan_feedback or any(
        request.is_by_person
        and request.at > merge_request.informed_at
        and request.written >= merge_request.informed_second
        for request in get_repair_state(pull, state).requests
    )


async def judge_unread_words(candidate: MergeCandidate, remote: RemoteRepository) -> Halt | None:
    """Look on GitHub for what polling has not brought yet: stop for a review, and wait for a command."""
    pull = candidate.requested.pull
    state = candidate.audience.state
    since = candidate.request.informed_second
    if is_agent_pull(pull, state):  # An earlier review that ecos has yet to read will start a repair.
        unread_since = max(state.items[pull].updated_at + 1, candidate.now - MAX_WAIT_FOR_COMMAND)
        since = min(since, Instant(unread_since))
    endpoint = ListEndpoint("reviews", f"pulls/{pull.number}/reviews", Review, size=100)
    reviews = [
        review
        for review in await remote.fetch_list(endpoint) or ()
        if review.submitted_at and to_instant(review.submitted_at) >= since
    ]
    last_stances = {
        to_actor(review.user): stance
        for review in sorted(reviews, key=lambda review: review.id)
        if (stance := parse_review_stance(review.state))
    }
    for reviewer, stance in last_stances.items():
        if stance is ReviewStance.CHANGES_REQUESTED and await remote.may_triage(reviewer):
            return Halt(MergeStage.CHANGES_REQUESTED)
    texts = [_Text(pull, review.user, review.submitted_at, review.body) for review in reviews]
    for text in (*texts, *await _fetch_recent_comments(candidate, remote)):
        if _may_be_unread_command(text, candidate) and await remote.may_triage(to_actor(text.user)):
            return Halt(MergeStage.WAITING, MergeNote(MergeCause.UNREAD_COMMAND, items=(text.thread,)))
    return None


async def _fetch_recent_comments(candidate: MergeCandidate, remote: RemoteRepository) -> list[_Text]:
    """Fetch the recent comments on the pull request, its lines, its issues and its plan."""
    pull = candidate.requested.pull
    state = candidate.audience.state
    plans = (item for item, request in MERGE_REQUESTS.of(state).items() if request == candidate.request)
    shared_run_plans = (member.plan for member in list_pull_members(pull, state).values())
    threads = {pull, *list_issues_of_pull(pull, state), *plans, *shared_run_plans}
    return await _fetch_comments(pull, threads, candidate.now - MAX_WAIT_FOR_COMMAND, remote, state=state)


async def has_unread_command(pull: IssueId, remote: RemoteRepository, state: State, before: Instant) -> bool:
    """Return whether ``pull`` or one of its issues has a command from ``before`` that polling has not brought yet."""
    threads = {item for item in (pull, *list_issues_of_pull(pull, state)) if item in state.items}
    since = state.recorded_at - MAX_WAIT_FOR_COMMAND
    for text in await _fetch_comments(pull, threads, since, remote, state=state):
        if (
            text.written_at
            and state.items[text.thread].updated_at < to_instant(text.written_at) < before
            and _is_command_of_person(text, state)
            and await remote.may_triage(to_actor(text.user))
        ):
            return True
    return False


def _is_command_of_person(text: _Text, state: State) -> bool:
    return bool(text.body and is_by_person(text.body) and has_command(text.body, state))


async def _fetch_comments(
    pull: IssueId, threads: set[IssueId], since: int, remote: RemoteRepository, *, state: State
) -> list[_Text]:
    """Fetch the comments in ``threads`` and on the lines of ``pull``, from the time ``since`` on, and a few earlier."""
    since -= since % MAX_WAIT_FOR_COMMAND  # An unchanged address gets a 304, which costs no rate limit.
    query = (("since", f"{datetime.fromtimestamp(since // 1_000, UTC):%Y-%m-%dT%H:%M:%SZ}"),)
    on_lines = ListEndpoint("comments", f"pulls/{pull.number}/comments", ChangedComment, query, size=100)
    comments = [(pull, comment) for comment in await remote.fetch_list(on_lines) or ()]
    in_threads = ListEndpoint("comments", "issues/comments", ChangedComment, query, size=100)
    for repo in sorted({thread.repo for thread in threads}):
        home = find_remote_repository(repo, state, remote.send)
        for comment in (await home.fetch_list(in_threads) if home else None) or ():
            thread = IssueId(repo, int(comment.issue_url.rpartition("/")[2]))
            if thread in threads:
                comments.append((thread, comment))
    return [_Text(thread, comment.user, comment.created_at, comment.body) for thread, comment in comments]


def _may_be_unread_command(text: _Text, candidate: MergeCandidate) -> bool:
    state = candidate.audience.state
    thread = state.items.get(text.thread)
    if not (thread and text.written_at and text.body):
        return False
    written_at = to_instant(text.written_at)
    is_unread = thread.updated_at < written_at
    is_later = written_at >= candidate.request.informed_second
    # The comment that made the request has exactly its time.
    if written_at == candidate.request.at or not (is_unread or is_later):
        return False
    wait = MAX_WAIT_FOR_COMMAND if is_unread else MIN_WAIT_FOR_COMMAND
    return candidate.now < written_at + wait and _is_command_of_person(text, state)
