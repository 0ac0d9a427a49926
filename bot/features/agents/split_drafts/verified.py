"""Defines a draft that has passed verification, and how an issue is taken out of it."""

from collections.abc import Sequence
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import FactId, IssueId, RepoId
from bot.crews.split_draft import (
    LeftOut,
    ProposedDependency,
    ProposedIssue,
)
from bot.features.agents.split_drafts.flaws import DraftProblem
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_readers_know


class CheckedIssue(Record):
    """A proposed issue that has passed verification, and may be filed in ``repo``."""

    issue: ProposedIssue
    repo: RepoId
    after: tuple[str, ...]
    """The keys of the proposed issues that it depends on."""
    waits_for: tuple[IssueId, ...]
    """The existing items that it depends on."""
    skipped_lines: tuple[FactId, ...] = ()
    """The plan's lines of the dropped issues that this one needed. It waits for what those lines require."""
    further_repos: tuple[RepoId, ...] = ()
    """The other repositories that get the same issue."""

    @property
    def repos(self) -> tuple[RepoId, ...]:
        return self.repo, *self.further_repos


class VerifiedDraft(Record):
    """The result of verifying a draft: the issues that may be filed, what is left out, and the problems."""

    issues: tuple[CheckedIssue, ...]
    """The issues that may be filed, each after those that it needs."""
    left_out: tuple[LeftOut, ...]
    """Every open line that none of the issues covers, and then the other parts that the model leaves out."""
    problems: tuple[DraftProblem, ...]
    dependencies: tuple[ProposedDependency, ...] = ()
    """The proposed dependencies. Only their reasons are verified here; ``dependency_check.py`` does the rest."""
    proposed_count: int = 0
    """The number of issues before any was dropped."""
    title: str = ""
    """The title that is proposed for the plan, if it has no flaw."""


def drop_issue(key: str, issues: Sequence[CheckedIssue], audience: Audience) -> list[CheckedIssue]:
    """Return the verified ``issues`` without the one called ``key``. Those that needed it inherit its blockers."""
    dropped = next(checked for checked in issues if checked.issue.key == key)
    remaining: list[CheckedIssue] = []
    for heir in issues:
        if key in heir.after:
            after = tuple(dict.fromkeys(need for need in (*heir.after, *dropped.after) if need != key))
            visible_blockers = (
                blocker
                for blocker in dropped.waits_for
                if all(may_readers_know(audience.state, blocker.repo, repo) for repo in heir.repos)
            )
            items = tuple(dict.fromkeys((*heir.waits_for, *visible_blockers)))
            issue = replace(heir.issue, needs=(*after, *map(str, map(audience.render_short_name, items))))
            remaining.append(replace(heir, issue=issue, after=after, waits_for=items))
        elif heir is not dropped:
            remaining.append(heir)
    return remaining
