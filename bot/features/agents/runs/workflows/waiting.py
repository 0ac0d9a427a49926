"""Lists the diffs of workflows that wait for an approval, for comments, the terminal and the dashboard. Pure."""

import re
from collections.abc import Callable, Collection, Iterable
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, TextId
from bot.features.agents.runs.workflows.facts import ShownDiff
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_unapproved_workflows
from bot.state.model import State
from bot.text.equal_diffs import group_equal
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel

_BLOB_IDS = re.compile(r"^index [0-9a-f]+\.\.[0-9a-f]+(?: 100644)?\n", re.MULTILINE)


class EqualDiffs(Record):
    """One change of workflows, with all issues that make it."""

    issues: tuple[IssueId, ...]
    text: str


def list_waiting_issues(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the visible issues whose workflows need an approval, for a plan, an issue or a pull request."""
    state = work.state
    return sorted(
        issue
        for issue, kept in KEPT_WORKFLOWS.of(state).items()
        if work.sees(issue.repo) and find_unapproved_workflows(issue, state)
        if item in (issue, kept.repaired_pull) or issue in find_contained_work(item, work)
    )


def group_diffs(issues: Iterable[IssueId], state: State, get_text: Callable[[TextId], str | None]) -> list[EqualDiffs]:
    """Group the diffs of ``issues``, with those that differ first. An erased diff is left out."""
    rows = KEPT_WORKFLOWS.of(state)
    texts = {issue: _BLOB_IDS.sub("", text) for issue in issues if (text := get_text(rows[issue].diff.text))}
    # Line numbers count here: the same lines elsewhere may belong to another job, with other secrets.
    groups = sorted(group_equal(texts, texts.get), key=len)
    return [EqualDiffs(tuple(group), texts[group[0]].removesuffix("\n")) for group in groups]


def identify_diff(issue: IssueId, state: State) -> ShownDiff:
    return ShownDiff(issue, KEPT_WORKFLOWS.of(state)[issue].diff.digest)


def name_version(issue: IssueId, state: State) -> str:
    """Return the name by which a form or the terminal says which diff of which issue it has shown."""
    return sha256(f"{issue.repo}#{issue.number} {identify_diff(issue, state).digest}".encode()).hexdigest()[:40]


def find_shown_diffs(item: IssueId, versions: Collection[str], work: WorkModel) -> tuple[ShownDiff, ...]:
    """Return the diffs of ``item`` that have these ``versions``, or nothing if one of them no longer waits."""
    issues = [issue for issue in list_waiting_issues(item, work) if name_version(issue, work.state) in versions]
    return tuple(identify_diff(issue, work.state) for issue in issues) if len(issues) == len(versions) else ()
