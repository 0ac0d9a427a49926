"""Finds the existing issues that should wait for the work that their plan lines name. Pure.

That work is either a new issue of a draft or another existing item.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Relation
from bot.features.agents.split.dependencies.approval import list_existing_blockers
from bot.features.agents.split.dependency_check import DependencyCheck
from bot.features.agents.split.without_model.plan_lines import PlanLines
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.markdown.blocks import find_line_number
from bot.work.graph import find_reachable


def accept_dependencies_on_new_issues(
    draft: str, plan: IssueId, check: DependencyCheck, audience: Audience
) -> Iterator[tuple[IssueId, comment.WrittenIssue]]:
    """Yield each existing issue with the proposed issue that its plan line waits for, if ``check`` accepts
    that link.
    """
    written = comment.parse_split_draft(draft)
    plan_entries = PLAN_ENTRIES.of(audience.state).get(plan)
    source = audience.words(plan_entries.text) if plan_entries else None
    if plan_entries is None or source is None:
        return
    starts = {str(find_line_number(source, entry.start) + 1): entry.start for entry in plan_entries.entries}
    issues = {
        tuple(starts[line] for line in issue.lines if line in starts): issue
        for issue in (*written.issues, *written.unticked_issues)
    }
    groups = [*filter(None, issues)]
    if not groups:
        return
    for item, group in PlanLines(plan, source, audience).list_issues_waiting_for(groups):
        issue = issues[group]
        repo = resolve_repository_name(issue.repository, audience)
        blockers = list_existing_blockers(issue.key, written, audience)
        if repo is not None and check.accept_dependency_on_new_issue(item, repo, blockers) is None:
            yield item, issue


def list_missing_dependency_links(plan: IssueId, audience: Audience) -> Iterator[tuple[Link, str]]:
    """Yield the dependencies that plan lines state but that their existing issues lack, each with the line's text."""
    plan_entries = PLAN_ENTRIES.of(audience.state).get(plan)
    source = audience.words(plan_entries.text) if plan_entries else None
    if source is None:
        return
    for item, blocker, words in PlanLines(plan, source, audience).list_stated_dependencies():
        if blocker not in find_reachable(item, audience.work.list_awaited_items):
            yield Link(item, Relation.DEPENDS_ON, blocker), words
