"""What ``context`` and ``inbox`` say of pull requests. The texts come from GitHub, not from the log."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.comments import says_something
from bot.api.fitting import fitted
from bot.features.claims.repairs.evidence import add_place, describe_failures, shorten_hunks
from bot.features.claims.repairs.rows import PullDetails, ReviewRow
from bot.features.claims.tools.wishes import list_wishes
from bot.github.changes import Review
from bot.github.evidence.failures import Failure, fetch_failures
from bot.github.feedback import FeedbackReader, LineComment, MergeablePull
from bot.github.objects import GHOST, Comment, actor, instant
from bot.messaging.events.formats import timestamp
from bot.record.snapshots import RunKind
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.repairs import get_repair_state, list_flaw_names
from bot.state.feature_tables.runs import CI_RUNS, list_latest_failed_runs
from bot.text.hidden import without_invisible
from bot.vocabulary import Instant, IssueId, IssueRef, ItemKind, ItemState

MOST_PULLS = 5
"""That one answer tells of. Each costs eight requests, and about three for each job that failed."""
MOST_CLOSED = 2
"""Pull requests that were closed unmerged, of which ``context`` has the reviews and comments."""
FRESH = 60_000
"""For so long, ``inbox`` does not ask GitHub again about a pull request of which the log has no news."""
INBOX_SIZE = 6_000
"""Characters. ``context`` has room for more."""
LISTS = ("failed_checks", "reviews")


@dataclass(slots=True)
class Report:
    """``failures``: each with the name of its pull request. ``left_out``: how many entries of a list, or why."""

    pulls: list[PullDetails] = field(default_factory=list)
    failures: list[tuple[str, Failure]] = field(default_factory=list)
    reviews: list[ReviewRow] = field(default_factory=list)
    left_out: dict[str, int | str] = field(default_factory=dict)

    def leave_out(self, missing: dict[str, int | str]) -> None:
        """The counts of several pull requests add up."""
        for name, what in missing.items():
            if isinstance(what, int) and isinstance(before := self.left_out.get(name), int):
                self.left_out[name] = before + what
            elif what:
                self.left_out[name] = what

    def lists(self, size: int) -> JsonObject:
        """Return the lists for an answer of ``size`` characters. No long log or hunk pushes other entries out."""
        checks = describe_failures(self.failures, size)
        shorten_hunks(self.reviews, size)
        return {"failed_checks": checks, "reviews": self.reviews}


@dataclass(frozen=True, slots=True)
class _Feedback:
    pull: MergeablePull | None = None
    failures: Sequence[Failure] = ()
    texts: Sequence[Review | Comment] = ()
    missing: dict[str, int | str] = field(default_factory=dict)


class RecentFeedback:
    """GitHub's answers of the last minute, so that agents can call ``inbox`` as often as they like."""

    def __init__(self) -> None:
        self._answers: dict[IssueId, tuple[Instant, object, _Feedback]] = {}

    async def of(self, caller: Caller, pull: IssueId) -> _Feedback:
        state = caller.state
        now = caller.ports.now()
        version = (
            *(state.items[pull].updated_at, state.heads.get(pull)),
            *(CI_RUNS.of(state).get(pull), get_repair_state(pull, state).verdicts),
        )
        match self._answers.get(pull):
            case (at, known, feedback) if known == version and 0 <= now - at < FRESH:
                return feedback
        feedback = await _read(caller, pull)
        self._answers = {one: a for one, a in self._answers.items() if 0 <= now - a[0] < FRESH}
        self._answers[pull] = now, version, feedback
        return feedback


async def report(
    caller: Caller, items: Sequence[IssueId], recent: RecentFeedback | None = None
) -> Report:
    """About the open pull requests among ``items`` that the caller sees; first those that need repair."""
    state = caller.state
    result = Report()
    pulls = [
        item
        for item in dict.fromkeys(items)
        if item.repo in caller.sees and item in state.items and state.items[item].is_open_pull
    ]
    pulls.sort(key=lambda pull: not list_flaw_names(pull, state))
    if pulls[MOST_PULLS:]:
        result.left_out["pull_request_details"] = len(pulls[MOST_PULLS:])
    read = recent.of if recent else _read
    answers = await asyncio.gather(*(read(caller, pull) for pull in pulls[:MOST_PULLS]))
    for pull, feedback in zip(pulls, answers, strict=False):
        await _add(result, caller, pull, feedback)
    return result


async def _read(caller: Caller, pull: IssueId) -> _Feedback:
    """Fetch what GitHub shows of ``pull``; of a closed one, no checks."""
    state = caller.state
    home = state.repositories.get(pull.repo)
    if home is None or home.installation is None:
        return _Feedback()
    ref = IssueRef(home.snapshot.name, pull.number)
    github = FeedbackReader(caller.access.github.send, home.installation, ref, {})
    shown, reviews, lines, comments = await asyncio.gather(
        github.pull(), github.reviews(), github.unresolved_comments(), github.comments()
    )
    feedback = _Feedback(shown, texts=(*reviews, *lines, *comments), missing=github.missing)
    head = shown.head.sha if shown and shown.head else state.heads.get(pull)
    if not head or not state.items[pull].is_open_pull:
        return feedback
    logged = [run for run in list_latest_failed_runs(state, pull) if run.commit == head]
    workflow_runs = {run.id for run in logged if run.kind is RunKind.WORKFLOW}
    failures = await fetch_failures(github, head, workflow_runs)
    # The log has the names of the failed checks that GitHub does not list for ecos.
    listed = {RunKind.GATE, *(failure.kind for failure in failures)}
    failures += (
        Failure(run.kind, caller.words(run.name)) for run in logged if run.kind not in listed
    )
    return replace(feedback, failures=failures)


async def _add(result: Report, caller: Caller, pull: IssueId, feedback: _Feedback) -> None:
    head = feedback.pull.head if feedback.pull else None
    name = str(caller.name(pull))
    branch = _find_own_branch(pull, feedback)
    commit = head.sha if head else caller.state.heads.get(pull)
    mergeable = feedback.pull.mergeable if feedback.pull else None
    reviews = await _list_reviews(result, caller, pull, feedback)
    result.pulls.append(
        {
            "item": name,
            "branch": branch and without_invisible(branch),
            "branch_origin": await _find_origin(caller, pull),
            "commit": commit,
            "conflicts": None if mergeable is None else not mergeable,
            "verdicts": {row["by"]: row["verdict"] for row in reviews if "verdict" in row},
            "needs_repair": list_flaw_names(pull, caller.state),
        }
    )
    result.reviews += await list_wishes(caller, pull)
    result.reviews += reversed(reviews)
    result.failures += ((name, failure) for failure in feedback.failures)


def _find_own_branch(pull: IssueId, feedback: _Feedback) -> str | None:
    """Whoever owns a fork chooses the names of its branch and files, and their lines, so these are left out."""
    head = feedback.pull.head if feedback.pull else None
    return head.ref if head and head.repo and head.repo.id == pull.repo else None


async def _find_origin(caller: Caller, pull: IssueId) -> str:
    author = caller.state.items[pull].author if pull in caller.state.items else None
    return (await caller.passage(None, author, pull.repo)).origin


async def _list_reviews(
    result: Report, caller: Caller, pull: IssueId, feedback: _Feedback
) -> list[ReviewRow]:
    """Return the reviews and comments that the caller may read, oldest first. ``result`` counts the others."""
    with_path = bool(_find_own_branch(pull, feedback))
    said = (text for text in feedback.texts if _time(text) and _is_feedback(caller, text))
    written = sorted(said, key=lambda text: (_time(text), text.id))
    rows = await asyncio.gather(*(_row(caller, pull, text, with_path) for text in written))
    reviews = [row for row in rows if row]
    result.leave_out({"untrusted_reviews": len(rows) - len(reviews), **feedback.missing})
    for row in reviews:
        if "path" in row:
            row["path_origin"] = await _find_origin(caller, pull)
    return reviews


async def _list_rejections(
    result: Report, caller: Caller, items: Sequence[IssueId]
) -> list[ReviewRow]:
    """Return what was said on the newest pull requests among ``items`` that were closed unmerged, newest first."""
    known = caller.state.items
    closed = [
        item
        for item in items
        if item.repo in caller.sees
        and item in known
        and (known[item].kind, known[item].state) == (ItemKind.PULL_REQUEST, ItemState.CLOSED)
    ]
    newest = sorted(closed, key=lambda pull: known[pull].created_at, reverse=True)[:MOST_CLOSED]
    answers = await asyncio.gather(*(_read(caller, pull) for pull in newest))
    rows: list[ReviewRow] = []
    for pull, feedback in zip(newest, answers, strict=True):
        rows += reversed(await _list_reviews(result, caller, pull, feedback))
    return rows


def _time(text: Review | Comment) -> Instant:
    """0 for a review that is not submitted."""
    at = text.submitted_at if isinstance(text, Review) else text.created_at
    return instant(at) if at else Instant(0)


def _is_feedback(caller: Caller, text: Review | Comment) -> bool:
    has_verdict = isinstance(text, Review) and text.verdict is not None
    return has_verdict or says_something(caller.state, text.user, text.body)


async def _row(
    caller: Caller, pull: IssueId, text: Review | Comment, with_path: bool
) -> ReviewRow | None:
    """``None`` for what the caller may not read."""
    author = actor(text.user, GHOST)
    verdict = text.verdict if isinstance(text, Review) else None
    passage = await caller.comment(pull, text.body or "", author, _time(text))
    if not passage.readable:
        return None
    at = timestamp(_time(text))
    row = ReviewRow(
        pull_request=str(caller.name(pull)),
        by=passage.by,
        origin=passage.origin,
        at=at,
        text=passage.text(),
    )
    if verdict:
        row["verdict"] = verdict.value
    if isinstance(text, LineComment) and with_path:
        add_place(row, text)
    return row


async def for_inbox(caller: Caller, recent: RecentFeedback) -> JsonObject:
    """The fields about the pull requests of the caller's claims; none if there are none."""
    pulls = [claim.pull for claim in caller.claims().values() if claim.pull]
    found = await report(caller, pulls, recent)
    if not found.pulls:
        return {}
    fields = {"pull_requests": found.pulls, **found.lists(INBOX_SIZE), "left_out": found.left_out}
    return fitted(fields, INBOX_SIZE, LISTS, ("text",))


async def add_to_context(
    result: JsonObject, caller: Caller, item: IssueId, size: int
) -> dict[str, int | str]:
    """Adds what there is to say of ``item``, or of the pull requests that close it. Returns what is left out."""
    items = [item, *sorted(find_closing_items(item, caller.state))]
    found = await report(caller, items)
    result["rejections"] = await _list_rejections(found, caller, items)
    shorten_hunks(result["rejections"], size)
    entries = {entry["item"]: entry for entry in result["pull_requests"]}
    detailed = [entries.pop(details["item"], {}) | details for details in found.pulls]
    result |= {"pull_requests": [*detailed, *entries.values()], **found.lists(size)}
    return found.left_out
