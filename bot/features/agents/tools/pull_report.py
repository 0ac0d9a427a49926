"""Reports the checks, reviews and conflicts of pull requests for the tools ``context`` and ``inbox``.

The texts come from GitHub, not from the log.
"""

import asyncio
from collections.abc import Sequence
from copy import replace
from typing import TypedDict

from msgspec import Struct, field

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.comments import find_edit_time, get_comment_id, is_worth_reading
from bot.api.feedback import ThreadReader, strip_feedback_for_others
from bot.api.result_truncation import truncate_result
from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemKind, ItemState
from bot.features.agents.repairs.evidence import add_comment_location, describe_failed_checks, shorten_hunks
from bot.features.agents.tools.comment_handover import CommentHandover
from bot.features.agents.tools.repair_instructions import list_comments_passed_to_others, list_repair_instructions
from bot.features.pulls.ci.job_starts import fetch_why_unstarted
from bot.github.changes import Review
from bot.github.ci import CheckAnnotation
from bot.github.evidence.failures import CiFailure, fetch_failures
from bot.github.feedback import FeedbackReader, LineComment, MergeablePull
from bot.github.objects import Comment, to_actor, to_instant
from bot.github.own.agent_mark import has_agent_mark
from bot.messaging.events.formats import format_timestamp
from bot.record.snapshots import GHOST, RunKind
from bot.runner_api.agent_tools import ContextReport, PullEntry
from bot.runner_api.pull_rows import FailedCheck, PullDetails, ReviewRow
from bot.state.feature_tables.ci_runs import CI_RUNS, list_latest_failed_runs
from bot.state.feature_tables.claims import CLAIMS, find_closing_items
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_flaw_names
from bot.state.feature_tables.repairs import get_repair_state, is_persons_pull
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.text.hidden_text import strip_invisible_characters

MAX_REPORTED_PULLS = 5
"""The maximum number of open pull requests that one answer describes in detail.

Each costs eight requests to GitHub, and about three more for each job that failed.
"""
MAX_REJECTED_PULLS = 2
"""The maximum number of pull requests that were closed unmerged and whose reviews and comments ``context`` shows."""
FEEDBACK_CACHE_MS = 60_000
"""How long ``inbox`` reuses GitHub's answer about a pull request, as long as the log has no news of it."""
MAX_INBOX_REPORT_CHARS = 6_000
"""The size of the report on pull requests in ``inbox``. The tool ``context`` has room for more."""
SHORTENABLE_LISTS = ("failed_checks", "reviews")


class FeedbackLists(TypedDict):
    """The lists of failed checks and reviews in the results of the tools ``context`` and ``inbox``."""

    failed_checks: list[FailedCheck]
    reviews: list[ReviewRow]


class Report(Struct):
    """The details, failed checks and reviews that were collected about some pull requests."""

    pulls: list[PullDetails] = field(default_factory=list)
    failures: list[tuple[str, CiFailure]] = field(default_factory=list)
    """The failed checks, each with the name of its pull request."""
    reviews: list[ReviewRow] = field(default_factory=list)
    sources: list[tuple[ReviewRow, Review | Comment, IssueId]] = field(default_factory=list)
    """Each row that is from GitHub, with what it was made from and its pull request."""
    left_out: dict[str, int | str] = field(default_factory=dict)
    """For each list, how many entries were left out, or why entries are missing."""

    def record_left_out(self, missing: dict[str, int | str]) -> None:
        """Record in ``left_out`` what is missing from each list. The counts of several pull requests add up."""
        for list_name, count_or_reason in missing.items():
            if isinstance(count_or_reason, int) and isinstance(earlier_count := self.left_out.get(list_name), int):
                self.left_out[list_name] = earlier_count + count_or_reason
            elif count_or_reason:
                self.left_out[list_name] = count_or_reason

    def build_lists(self, size: int) -> FeedbackLists:
        """Return the lists of failed checks and reviews for an answer of ``size`` characters.

        Long logs and diff hunks are shortened, so that they do not push other entries out.
        """
        checks = describe_failed_checks(self.failures, size)
        shorten_hunks(self.reviews, size)
        return {"failed_checks": checks, "reviews": self.reviews}


class _PullFeedback(Record):
    """What GitHub shows about one pull request: its mergeability, failed checks, reviews and comments."""

    pull: MergeablePull | None = None
    failures: Sequence[CiFailure] = ()
    texts: Sequence[Review | Comment] = ()
    missing: dict[str, int | str] = field(default_factory=dict)


class FeedbackCache:
    """Caches GitHub's answers about pull requests for a minute, so that agents can call ``inbox`` as often as
    they like.
    """

    def __init__(self) -> None:
        self._entries: dict[IssueId, tuple[Instant, object, _PullFeedback]] = {}

    async def get_or_fetch(self, caller: Caller, pull: IssueId) -> _PullFeedback:
        """Return the feedback on ``pull`` from the cache, or fetch it if the entry is too old or the log has
        news of it.
        """
        state = caller.state
        now = caller.ports.now()
        version = (
            *(state.items[pull].updated_at, state.head_commits.get(pull)),
            *(CI_RUNS.of(state).get(pull), get_repair_state(pull, state).stances),
        )
        match self._entries.get(pull):
            case (fetched_at, cached_version, feedback) if (
                cached_version == version and 0 <= now - fetched_at < FEEDBACK_CACHE_MS
            ):
                return feedback
        feedback = await _fetch_feedback(caller, pull)
        self._entries = {
            cached_pull: entry
            for cached_pull, entry in self._entries.items()
            if 0 <= now - entry[0] < FEEDBACK_CACHE_MS
        }
        self._entries[pull] = now, version, feedback
        return feedback


async def build_pull_report(
    caller: Caller, items: Sequence[IssueId], feedback_cache: FeedbackCache | None = None, reader: IssueId | None = None
) -> Report:
    """Return a report on the open pull requests among ``items`` that the caller sees. Those that need repair
    come first.

    ``reader`` is the issue whose agent gets the report. Without it, that is the issue whose repair is under way.
    """
    state = caller.state
    result = Report()
    pulls = [
        item
        for item in dict.fromkeys(items)
        if item.repo in caller.sees and item in state.items and state.items[item].is_open_pull
    ]
    pulls.sort(key=lambda pull: not list_flaw_names(pull, state))
    if pulls[MAX_REPORTED_PULLS:]:
        result.left_out["pull_request_details"] = len(pulls[MAX_REPORTED_PULLS:])
    fetch_feedback = feedback_cache.get_or_fetch if feedback_cache else _fetch_feedback
    feedbacks = await asyncio.gather(*(fetch_feedback(caller, pull) for pull in pulls[:MAX_REPORTED_PULLS]))
    for pull, feedback in zip(pulls, feedbacks, strict=False):
        await _add_pull_to_report(result, caller, pull, feedback, reader or _find_repairing_issue(pull, state))
    return result


def _find_repairing_issue(pull: IssueId, state: State) -> IssueId | None:
    issue = find_issue_for_repair(pull, state)
    claim = CLAIMS.of(state).get(issue) if issue else None
    return issue if claim and claim.is_repairing else None


def _open_reader(caller: Caller, pull: IssueId) -> FeedbackReader | None:
    repository = caller.state.repositories.get(pull.repo)
    if repository is None or repository.installation is None:
        return None
    ref = IssueRef(repository.snapshot.name, pull.number)
    return FeedbackReader(caller.access.github.send, repository.installation, ref, {})


async def _fetch_texts(github: FeedbackReader) -> list[Review | Comment]:
    reviews, line_comments, comments = await asyncio.gather(
        github.fetch_reviews(), github.fetch_unresolved_line_comments(), github.fetch_comments()
    )
    return [*reviews, *line_comments, *comments]


async def list_maintainer_texts(caller: Caller, pull: IssueId, reader: IssueId) -> list[Review | Comment]:
    """List the maintainers' reviews and comments on ``pull`` that ``context`` would give the agent of ``reader``."""
    github = _open_reader(caller, pull)
    texts = _drop_texts_for_others(caller, pull, reader, await _fetch_texts(github) if github else [])
    report = Report()
    await _list_reviews(report, caller, pull, _PullFeedback(texts=texts), ThreadReader(reader, caller.get_stored_text))
    return [text for row, text, _ in report.sources if row["origin"] == "maintainer"]


def _drop_texts_for_others(
    caller: Caller, pull: IssueId, reader: IssueId, texts: Sequence[Review | Comment]
) -> list[Review | Comment]:
    line_comments = [text for text in texts if isinstance(text, LineComment)]
    passed_on = list_comments_passed_to_others(caller, pull, reader, line_comments)
    return [text for text in texts if text not in passed_on]


async def _fetch_feedback(caller: Caller, pull: IssueId) -> _PullFeedback:
    """Fetch the reviews, comments and failed checks of ``pull`` from GitHub. For a closed one, no checks are
    fetched.
    """
    state = caller.state
    if (github := _open_reader(caller, pull)) is None:
        return _PullFeedback()
    github_pull, texts = await asyncio.gather(github.fetch_pull(), _fetch_texts(github))
    feedback = _PullFeedback(github_pull, texts=texts, missing=github.missing)
    head = github_pull.head.sha if github_pull and github_pull.head else state.head_commits.get(pull)
    if not head or not state.items[pull].is_open_pull:
        return feedback
    logged_failures = [run for run in list_latest_failed_runs(state, pull) if run.commit == head]
    workflow_runs = {run.id for run in logged_failures if run.kind is RunKind.WORKFLOW}
    failures = await fetch_failures(github, head, workflow_runs)
    if github_pull and github_pull.mergeable is None:  # Only a read has GitHub look for conflicts.
        feedback = replace(feedback, pull=await github.fetch_pull() or github_pull)
    # The log has the names of the failed checks that GitHub does not list for ecos.
    listed_kinds = {RunKind.GATE, *(failure.kind for failure in failures)}
    failures += (
        CiFailure(run.kind, caller.get_stored_text(run.name))
        for run in logged_failures
        if run.kind not in listed_kinds and run.started
    )
    return replace(feedback, failures=[failure for failure in failures if await _has_started(failure)])


async def _has_started(failure: CiFailure) -> bool:
    """Return whether the failed check ran at all. One that did not says nothing about the code."""

    async def get_annotations(_: object) -> list[CheckAnnotation]:
        return [*failure.annotations]

    return failure.job is None or await fetch_why_unstarted([failure.job], get_annotations) is None


async def _add_pull_to_report(
    result: Report, caller: Caller, pull: IssueId, feedback: _PullFeedback, reader: IssueId | None
) -> None:
    line_comments = {get_comment_id(text): text for text in feedback.texts if isinstance(text, LineComment)}
    if reader:
        feedback = replace(feedback, texts=_drop_texts_for_others(caller, pull, reader, feedback.texts))
    head = feedback.pull.head if feedback.pull else None
    name = str(caller.format_item_name(pull))
    branch = _find_branch_unless_fork(pull, feedback)
    commit = head.sha if head else caller.state.head_commits.get(pull)
    mergeable = feedback.pull.mergeable if feedback.pull else None
    thread_reader = ThreadReader(reader, caller.get_stored_text) if reader else None
    reviews = await _list_reviews(result, caller, pull, feedback, thread_reader)
    result.pulls.append(
        {
            "item": name,
            "branch": branch and strip_invisible_characters(branch),
            "branch_origin": await _find_author_origin(caller, pull),
            "commit": commit,
            "conflicts": None if mergeable is None else not mergeable,
            "verdicts": {row["by"]: row["verdict"] for row in reviews if "verdict" in row},
            "needs_repair": list_flaw_names(pull, caller.state),
        }
    )
    result.reviews += await list_repair_instructions(caller, pull, reader, line_comments)
    result.reviews += reversed(reviews)
    result.failures += ((name, failure) for failure in (*feedback.failures, *_list_failed_merge_test(caller, pull)))


def _list_failed_merge_test(caller: Caller, pull: IssueId) -> list[CiFailure]:
    """Return the last test of the merge of a person's ``pull`` as a failed check, if that failed on its head."""
    state = caller.state
    tests = list_finished_tests(pull, state) if is_persons_pull(pull, state) else []
    if not (tests and (failures := tests[-1].failures)):
        return []
    is_current = state.head_commits.get(pull) in tests[-1].files[0].commits
    if not (is_current and all(may_show_code(state, repo, pull.repo) for repo in failures.sources)):
        return []
    names = filter(None, map(caller.get_stored_text, failures.names))
    summary = "\n".join((f"Newly failing ({failures.count}):", *names))
    return [CiFailure(RunKind.GATE, "ecos's test of the merge", summary=summary)]


def _find_branch_unless_fork(pull: IssueId, feedback: _PullFeedback) -> str | None:
    """Return the name of the pull request's branch, or None if the branch is in a fork or unknown.

    Whoever owns a fork chooses the names of its branch and files, and their lines, so these are left out of
    the report.
    """
    head = feedback.pull.head if feedback.pull else None
    return head.ref if head and head.repo and head.repo.id == pull.repo else None


async def _find_author_origin(caller: Caller, pull: IssueId) -> str:
    """Return the ``origin`` of the pull request's author, such as ``maintainer``, which says how far to trust them."""
    author = caller.state.items[pull].author if pull in caller.state.items else None
    return (await caller.attribute_text(None, author, pull.repo)).origin


async def _list_reviews(
    result: Report, caller: Caller, pull: IssueId, feedback: _PullFeedback, reader: ThreadReader | None = None
) -> list[ReviewRow]:
    """Return the reviews and comments that the caller may read, the oldest first. The others are counted in
    ``result``.
    """
    with_path = bool(_find_branch_unless_fork(pull, feedback))
    feedback_texts = (
        text for text in feedback.texts if _get_submission_time(text) and _is_feedback(caller, pull, text, reader)
    )
    sorted_texts = sorted(feedback_texts, key=lambda text: (_get_submission_time(text), text.id))
    rows = await asyncio.gather(*(_build_review_row(caller, pull, text, with_path, reader) for text in sorted_texts))
    reviews = [row for row in rows if row]
    result.sources += ((row, text, pull) for row, text in zip(rows, sorted_texts, strict=True) if row)
    result.record_left_out({"untrusted_reviews": len(rows) - len(reviews), **feedback.missing})
    for row in reviews:
        if "path" in row:
            row["path_origin"] = await _find_author_origin(caller, pull)
    return reviews


async def _list_rejected_pull_reviews(result: Report, caller: Caller, items: Sequence[IssueId]) -> list[ReviewRow]:
    """Return the reviews and comments of the newest pull requests among ``items`` that were closed unmerged.

    The newest come first.
    """
    snapshots = caller.state.items
    closed_pulls = [
        item
        for item in items
        if item.repo in caller.sees
        and item in snapshots
        and (snapshots[item].kind, snapshots[item].state) == (ItemKind.PULL_REQUEST, ItemState.CLOSED)
    ]
    newest_pulls = sorted(closed_pulls, key=lambda pull: snapshots[pull].created_at, reverse=True)[:MAX_REJECTED_PULLS]
    feedbacks = await asyncio.gather(*(_fetch_feedback(caller, pull) for pull in newest_pulls))
    rows: list[ReviewRow] = []
    for pull, feedback in zip(newest_pulls, feedbacks, strict=True):
        rows += reversed(await _list_reviews(result, caller, pull, feedback))
    return rows


def _get_submission_time(text: Review | Comment) -> Instant:
    """Return when a review or comment was written, or 0 for a review that is not submitted."""
    time_text = text.submitted_at if isinstance(text, Review) else text.created_at
    return to_instant(time_text) if time_text else Instant(0)


def _is_feedback(caller: Caller, pull: IssueId, text: Review | Comment, reader: ThreadReader | None) -> bool:
    has_stance = isinstance(text, Review) and text.stance is not None
    return has_stance or is_worth_reading(text, pull, caller.state, reader)


async def _build_review_row(
    caller: Caller, pull: IssueId, text: Review | Comment, with_path: bool, reader: ThreadReader | None
) -> ReviewRow | None:
    """Return the row for one review or comment, or None if the caller may not read it."""
    author = to_actor(text.user, GHOST)
    stance = text.stance if isinstance(text, Review) else None
    passage = await caller.attribute_comment(
        pull, text.body or "", author, _get_submission_time(text), edited_at=find_edit_time(text)
    )
    if not passage.readable:
        return None
    passage = replace(passage, source=strip_feedback_for_others(text.body or "", pull, caller.state, reader))
    written_at = format_timestamp(_get_submission_time(text))
    row = ReviewRow(
        pull_request=str(caller.format_item_name(pull)),
        by=passage.by,
        origin=passage.origin,
        at=written_at,
        text=passage.get_readable_text(),
    )
    if stance:
        row["verdict"] = stance.value
    if isinstance(text, LineComment) and with_path:
        add_comment_location(row, text)
    return row


async def build_inbox_pull_fields(caller: Caller, feedback_cache: FeedbackCache) -> JsonObject:
    """Return the fields of ``inbox`` about the pull requests of the caller's claims, or no fields if there are none."""
    pulls = [claim.pull for claim in caller.list_own_claims().values() if claim.pull]
    pull_report = await build_pull_report(caller, pulls, feedback_cache)
    if not pull_report.pulls:
        return {}
    fields = {
        "pull_requests": pull_report.pulls,
        **pull_report.build_lists(MAX_INBOX_REPORT_CHARS),
        "left_out": pull_report.left_out,
    }
    return truncate_result(fields, MAX_INBOX_REPORT_CHARS, SHORTENABLE_LISTS, ("text",))


async def add_pull_report_to_context(
    result: ContextReport, caller: Caller, item: IssueId, size: int, handover: CommentHandover
) -> dict[str, int | str]:
    """Add to a ``context`` result the report on ``item``, or on the pull requests that close it.

    Returns what was left out of each list.
    """
    items = [item, *sorted(find_closing_items(item, caller.state))]
    pull_report = await build_pull_report(caller, items, reader=item if items[1:] else caller.grant.only)
    for row, source, pull in pull_report.sources:
        handover.offer(row, get_comment_id(source), source.body or "", pull)
    result["rejections"] = await _list_rejected_pull_reviews(pull_report, caller, items)
    for row, source, pull in pull_report.sources:
        author = to_actor(source.user, GHOST)
        # A runner with an App's token has no account by which its own reports could be known.
        if not (author.bot and has_agent_mark(source.body or "")):
            thread = pull if caller.state.items[pull].is_open_pull else item
            handover.note_author(row.get("text"), thread, author, _get_submission_time(source), find_edit_time(source))
    shorten_hunks(result["rejections"], size)
    entries = {entry["item"]: entry for entry in result["pull_requests"]}
    detailed_entries: list[PullEntry] = [
        {**entries.pop(details["item"], {}), **details} for details in pull_report.pulls
    ]
    result["pull_requests"] = [*detailed_entries, *entries.values()]
    feedback = pull_report.build_lists(size)
    result["failed_checks"] = feedback["failed_checks"]
    result["reviews"] = feedback["reviews"]
    return pull_report.left_out
