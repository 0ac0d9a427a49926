"""Finds the existing issues that should wait for what their lines name: new issues of a proposal, or others. Pure."""

from collections.abc import Iterator

from bot.features.drafts.split import comment
from bot.features.drafts.split.dependency_check import DependencyCheck
from bot.features.drafts.split.verify import item_named, repository_named
from bot.features.drafts.split.without_model.by_lines import LineSplitter
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.markdown.blocks import line_at
from bot.vocabulary import IssueId, Relation
from bot.work.graph import find_reachable


def accept_waiting(
    proposal: str, plan: IssueId, check: DependencyCheck, audience: Audience
) -> Iterator[tuple[IssueId, comment.Written]]:
    """Yield each existing issue whose line waits for that of a proposed one, if ``check`` accepts that."""
    written = comment.read(proposal)
    known = PLAN_ENTRIES.of(audience.state).get(plan)
    source = audience.words(known.text) if known else None
    if known is None or source is None:
        return
    starts = {str(line_at(source, entry.start) + 1): entry.start for entry in known.entries}
    issues = {
        tuple(starts[line] for line in issue.lines if line in starts): issue
        for issue in (*written.issues, *written.unticked_issues)
    }
    groups = [*filter(None, issues)]
    if not groups:
        return
    for item, group in LineSplitter(plan, source, {}, audience).list_waiting_items(groups):
        issue = issues[group]
        repo = repository_named(issue.repository, audience)
        blockers = list_blockers(issue.key, written, audience)
        if repo is not None and check.accept_new(item, repo, blockers) is None:
            yield item, issue


def list_unlinked(plan: IssueId, audience: Audience) -> Iterator[tuple[Link, str]]:
    """List what the lines of existing issues wait for while those issues do not, each with the line's words."""
    known = PLAN_ENTRIES.of(audience.state).get(plan)
    source = audience.words(known.text) if known else None
    if source is None:
        return
    for item, blocker, words in LineSplitter(plan, source, {}, audience).list_awaited_items():
        if blocker not in find_reachable(item, audience.work.list_awaited_items):
            yield Link(item, Relation.DEPENDS_ON, blocker), words


def list_blockers(key: str, written: comment.Read, audience: Audience) -> Iterator[IssueId]:
    """List the existing items that the proposed issue ``key`` waits for, also through other proposed ones."""
    needs = written.unticked_needs | {issue.key: issue.needs for issue in written.issues}
    names = [key]
    for name in names:
        if name in needs:
            names += [need for need in needs[name] if need not in names]
        elif item := item_named(name, audience):
            yield item
