"""What pages show of checks and branches: whether a pull request can be merged, and what is required."""

from collections import Counter
from dataclasses import dataclass

from bot.lab.sandbox.model.check_records import CONCLUSIONS, CheckRun, CommitStatus, Required
from bot.lab.sandbox.model.commits import ancestry, found
from bot.lab.sandbox.model.merging import PASSED, missing_on, required_in
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.store import Store

_WORDS = {
    "success": "successful",
    "failure": "failing",
    "timed_out": "timed out",
    "action_required": "action required",
    "in_progress": "in progress",
}
_STATES = {"success": "passed", "pending": "running"}
_ICONS = ("failed", "running", "neutral", "passed")


@dataclass(frozen=True, slots=True)
class Row:
    """One check: a ``run``, a ``status``, or neither if it is required and not written yet. ``icon``: its icon."""

    name: str
    run: CheckRun | None
    icon: str
    said: str
    required: bool
    status: CommitStatus | None = None


@dataclass(frozen=True, slots=True)
class Checklist:
    """``counts``: such as "1 failing, 2 successful". ``blocked``: why it cannot be merged, one sentence each."""

    head: str
    rows: tuple[Row, ...]
    heading: str
    counts: str
    blocked: tuple[str, ...]
    queued: bool


@dataclass(frozen=True, slots=True)
class Branch:
    """What the page of a repository shows of the default branch; ``checks``: the names that may be required."""

    files: tuple[tuple[str, str], ...]
    required: tuple[Required, ...]
    checks: tuple[str, ...]
    pulls: tuple[Issue, ...]
    pushed: tuple[str, ...]
    """The branches that have unmerged commits and no open pull request."""
    conclusions: tuple[str, ...] = CONCLUSIONS


def branch_of(store: Store, repo: Repository) -> Branch:
    commit = found(store, repo, repo.default_branch)
    files = {} if commit is None else commit.files
    items = sorted(store.issues_in(repo.id), key=lambda item: item.at.number)
    names = {run.name for run in store.checks.values() if run.repo == repo.id}
    for statuses in store.statuses.values():
        names.update(status.context for status in statuses if status.repo == repo.id)
    merged = {item.branch.head for item in items if item.branch and item.merged_at}
    merged.update(ancestry(store, commit.sha) if commit else ())
    pushed = (
        ref.name
        for ref, tip in store.tips.items()
        if ref.repo == repo.id and ref.fork is None
        if tip not in merged and not any(store.open_from(ref))
    )
    return Branch(
        tuple((path, text.decode("utf-8", "replace")) for path, text in sorted(files.items())),
        required_in(store, repo.id),
        tuple(sorted(names)),
        tuple(item for item in items if item.open and item.branch is not None),
        tuple(sorted(pushed)),
    )


def checklist(store: Store, pull: Issue) -> Checklist | None:
    """None for an issue."""
    if pull.branch is None:
        return None
    sha, repo = pull.branch.head, pull.at.repo
    required = {one.check for one in required_in(store, repo) if pull.branch.into == store.default_branch(repo)}
    lacking = missing_on(store, pull.branch)
    rows = [_row(run, run.name in required) for run in store.checks_of(sha)]
    rows += [_status_row(status, required) for status in store.statuses_of(sha)]
    rows += [Row(one.check, None, "running", one.why, True) for one in lacking if one.why == "expected"]
    rows.sort(key=lambda row: (_ICONS.index(row.icon), row.name))
    counts = Counter(row.said for row in rows)
    icons = {row.icon for row in rows}
    heading = "All checks have passed"
    if not rows:
        heading = "No checks yet"
    elif "failed" in icons:
        heading = "Some checks were not successful"
    elif "running" in icons:
        heading = "Some checks haven’t completed yet"
    return Checklist(
        sha,
        tuple(rows),
        heading,
        ", ".join(f"{count} {word}" for word, count in counts.items()),
        tuple(f"Required check “{one.check}” is {one.why}." for one in lacking),
        any(one.pull == pull.at for one in store.queues.get(repo, ())),
    )


def _row(run: CheckRun, required: bool) -> Row:
    state = run.conclusion or run.status
    if run.conclusion is None:
        icon = "running"
    elif run.conclusion in PASSED:
        icon = "passed" if run.conclusion == "success" else "neutral"
    else:
        icon = "failed"
    return Row(run.name, run, icon, _WORDS.get(state, state), required)


def _status_row(status: CommitStatus, required: set[str]) -> Row:
    icon, said = _STATES.get(status.state, "failed"), _WORDS.get(status.state, status.state)
    return Row(status.context, None, icon, said, any(map(status.is_of, required)), status)
