"""The rules for links between pull requests and issues."""

from bot.basics.vocabulary import IssueId, ItemKind, Relation
from bot.record.link import Link
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, list_commits_pushed_to_pull
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.model import State
from bot.state.repo_settings import find_master_issues


def may_be_parent(parent: IssueId, part: IssueId, state: State) -> bool:
    """Return whether ``parent`` is allowed to be the parent of ``part``.

    A pull request is never the parent of an issue, unless the operator made it a master issue.
    """
    return not _are_pull_and_issue(parent, part, state) or parent in find_master_issues(state)


def has_pull_as_parent(link: Link, state: State) -> bool:
    """Return whether ``link`` would make an issue a part of a pull request, which :func:`may_be_parent` forbids."""
    return link.relation is Relation.PART_OF and not may_be_parent(link.target, link.source, state)


def is_valid_implementation_link(link: Link, state: State) -> bool:
    """Return whether the ``implements`` link is confirmed, still counts, and leads from a pull request to an issue."""
    record = state.links[link]
    if not record.is_confirmed:
        return False
    if record.is_inferred:
        return not _is_overridden_by_stated_link(link, state)
    return _are_pull_and_issue(link.source, link.target, state)


def list_issues_worked_on(pull: IssueId, state: State, *, with_inferred: bool) -> set[IssueId]:
    """List the issues whose work ``pull`` has by a confirmed link or a runner's report, unless it has lost that.

    A report counts without a link, since the description may be read late, or a person may have rewritten it.
    A person's pull request that had a repair stands for itself, unless it has an issue.
    """

    def shows_work(link: Link) -> bool:
        if link.relation is Relation.IMPLEMENTS and is_valid_implementation_link(link, state):
            return with_inferred or not state.links[link].is_inferred
        return link.relation is Relation.CLOSES and state.links[link].is_confirmed

    linked = {link.target for link in state.links_of.get(pull, ()) if link.source == pull and shows_work(link)}
    pushed_commits = PUSHED_COMMITS.of(state)
    # Once an issue was redone elsewhere, ecos no longer checks whether ``pull`` still has its work.
    delivered = {
        issue for issue, _ in list_commits_pushed_to_pull(pull, state) if pushed_commits[issue][-1].pull == pull
    }
    issues = {issue for issue in linked | delivered if not is_work_removed(issue, pull, state)}
    return issues - {pull} or issues


def _is_overridden_by_stated_link(inferred_link: Link, state: State) -> bool:
    """Return whether somebody with triage access states another relation between the two ends of ``inferred_link``."""
    other_links = (
        link
        for relation in Relation
        if relation is not Relation.RELATES
        for link in (
            Link(inferred_link.source, relation, inferred_link.target),
            Link(inferred_link.target, relation, inferred_link.source),
        )
        if link != inferred_link and link in state.links
    )
    return any(state.links[link].is_confirmed and not has_pull_as_parent(link, state) for link in other_links)


def _are_pull_and_issue(pull: IssueId, issue: IssueId, state: State) -> bool:
    return _has_item_kind(pull, ItemKind.PULL_REQUEST, state) and _has_item_kind(issue, ItemKind.ISSUE, state)


def _has_item_kind(item: IssueId, kind: ItemKind, state: State) -> bool:
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.kind is kind
