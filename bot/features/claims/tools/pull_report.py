"""What ``context`` and ``inbox`` say of open pull requests. The texts come from GitHub, not from the log."""

import asyncio
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.fitting import fitted
from bot.features.claims.repairs.rows import FailedCheck, PullDetails, ReviewRow
from bot.github import ci
from bot.github.changes import Review
from bot.github.feedback import FeedbackReader, LineComment, MergeablePull
from bot.github.objects import GHOST, Account, Comment, actor, instant
from bot.messaging.events.formats import timestamp
from bot.record.snapshots import RunKind
from bot.state.feature_tables.claims import closers
from bot.state.feature_tables.repairs import flaws, repair_of
from bot.state.feature_tables.runs import RUNS, failing
from bot.text.hidden import without_invisible
from bot.vocabulary import Instant, IssueId, IssueRef

MOST_PULLS = 5
"""That one answer tells of. Each costs up to seven requests."""
FRESH = 60_000
"""For so long, ``inbox`` does not ask GitHub again about a pull request of which the log has no news."""
INBOX_SIZE = 6_000
"""Characters. ``context`` has room for more."""
LISTS = ("failed_checks", "reviews")


@dataclass(slots=True)
class Report:
    """``left_out``: how many entries of a list, or why."""

    pulls: list[PullDetails] = field(default_factory=list)
    failed_checks: list[FailedCheck] = field(default_factory=list)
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
        """One long summary must not push the other checks out of an answer of ``size`` characters."""
        for check in self.failed_checks:
            if check["text"] and len(check["text"]) > size // 8:
                check["text"], check["cut"] = check["text"][: size // 8], True
        return {"failed_checks": self.failed_checks, "reviews": self.reviews}


@dataclass(frozen=True, slots=True)
class _Feedback:
    pull: MergeablePull | None = None
    checks: Sequence[ci.Check] = ()
    statuses: Sequence[ci.Status] = ()
    texts: Sequence[Review | Comment] = ()
    missing: dict[str, int | str] = field(default_factory=dict)


class RecentFeedback:
    """GitHub's answers of the last minute, so that agents can call ``inbox`` as often as they like."""

    def __init__(self) -> None:
        self._answers: dict[IssueId, tuple[Instant, object, _Feedback]] = {}

    async def of(self, caller: Caller, pull: IssueId) -> _Feedback:
        state, now = caller.state, caller.ports.now()
        version = (
            *(state.items[pull].updated_at, state.heads.get(pull)),
            *(RUNS.of(state).get(pull), repair_of(pull, state).verdicts),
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
    state, result = caller.state, Report()
    pulls = [
        item
        for item in dict.fromkeys(items)
        if item.repo in caller.sees and item in state.items and state.items[item].is_open_pull
    ]
    pulls.sort(key=lambda pull: not flaws(pull, state))
    if pulls[MOST_PULLS:]:
        result.left_out["pull_request_details"] = len(pulls[MOST_PULLS:])
    read = recent.of if recent else _read
    answers = await asyncio.gather(*(read(caller, pull) for pull in pulls[:MOST_PULLS]))
    for pull, feedback in zip(pulls, answers, strict=False):
        await _add(result, caller, pull, feedback)
    return result


async def _read(caller: Caller, pull: IssueId) -> _Feedback:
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
    if not (head := shown.head.sha if shown and shown.head else state.heads.get(pull)):
        return feedback
    checks, statuses = await asyncio.gather(github.checks(head), github.statuses(head))
    return replace(feedback, checks=checks, statuses=statuses)


async def _add(result: Report, caller: Caller, pull: IssueId, feedback: _Feedback) -> None:
    """Whoever owns a fork chooses the names of its branch and files, so these are left out."""
    head, name = feedback.pull.head if feedback.pull else None, str(caller.name(pull))
    branch = head.ref if head and head.repo and head.repo.id == pull.repo else None
    commit = head.sha if head else caller.state.heads.get(pull)
    mergeable = feedback.pull.mergeable if feedback.pull else None
    said = (text for text in feedback.texts if _time(text) and _is_feedback(caller, text))
    written = sorted(said, key=lambda text: (_time(text), text.id))
    rows = await asyncio.gather(*(_row(caller, pull, text, bool(branch)) for text in written))
    reviews = [row for row in rows if row]
    result.leave_out({"untrusted_reviews": len(rows) - len(reviews), **feedback.missing})
    author = caller.state.items[pull].author if pull in caller.state.items else None
    origin = (await caller.passage(None, author, pull.repo)).origin
    for row in reviews:
        if "path" in row:
            row["path_origin"] = origin
    result.pulls.append(
        {
            "item": name,
            "branch": branch and without_invisible(branch),
            "branch_origin": origin,
            "commit": commit,
            "conflicts": None if mergeable is None else not mergeable,
            "verdicts": {row["by"]: row["verdict"] for row in reviews if "verdict" in row},
            "needs_repair": flaws(pull, caller.state),
        }
    )
    result.reviews += reversed(reviews)
    for title, summary, url in _failures(caller, pull, commit, feedback):
        passage = await caller.passage(summary, None, pull.repo)
        result.failed_checks.append(
            {
                "pull_request": name,
                "origin": passage.origin,
                "name": title and without_invisible(title),
                "text": passage.cleaned(),
                "url": url and without_invisible(url),
            }
        )


def _time(text: Review | Comment) -> Instant:
    """0 for a review that is not submitted."""
    at = text.submitted_at if isinstance(text, Review) else text.created_at
    return instant(at) if at else Instant(0)


def _is_feedback(caller: Caller, text: Review | Comment) -> bool:
    has_verdict = isinstance(text, Review) and text.verdict is not None
    return has_verdict or says_something(caller, text.user, text.body)


def says_something(caller: Caller, author: Account | None, body: str | None) -> bool:
    """Not what ecos wrote, nor a mere command."""
    app, words = caller.state.app, (body or "").strip()
    if app and actor(author).id == app.user:
        return False
    return bool(words) and (not words.startswith("/ecos ") or "\n" in words)


async def _row(
    caller: Caller, pull: IssueId, text: Review | Comment, with_path: bool
) -> ReviewRow | None:
    """``None`` for what the caller may not read."""
    author, verdict = actor(text.user, GHOST), text.verdict if isinstance(text, Review) else None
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
        row["path"], row["line"] = without_invisible(text.path), text.line
    return row


def _failures(
    caller: Caller, pull: IssueId, commit: str | None, feedback: _Feedback
) -> Iterator[tuple[str | None, str | None, str | None]]:
    """The name, summary and address of each. The log has the names of those that GitHub does not list for ecos."""
    listed = set[RunKind]()
    for check in feedback.checks:
        if ci.FAILED.get(check.conclusion or "") and not ci.is_gate(check.name):
            listed.add(RunKind.WORKFLOW if check.app and check.app.is_actions else RunKind.CHECK)
            output = check.output or ci.Output()
            parts = (part for part in (output.title, output.summary) if part and part != check.name)
            yield check.name, "\n\n".join(parts) or None, check.html_url
    for status in feedback.statuses:
        if ci.FAILED.get(status.state) and not ci.is_gate(status.context):
            listed.add(RunKind.STATUS)
            yield status.context, status.description, status.target_url
    for run in failing(caller.state, pull):
        if run.commit == commit and run.kind not in (*listed, RunKind.GATE):
            yield caller.words(run.name), None, None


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
    found = await report(caller, [item, *sorted(closers(item, caller.state))])
    entries = {entry["item"]: entry for entry in result["pull_requests"]}
    detailed = [entries.pop(details["item"], {}) | details for details in found.pulls]
    result |= {"pull_requests": [*detailed, *entries.values()], **found.lists(size)}
    return found.left_out
