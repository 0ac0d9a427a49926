"""The rules for links between pull requests and issues."""

from bot.record.link import Link
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.vocabulary import IssueId, ItemKind, Relation


def may_be_parent(parent: IssueId, part: IssueId, state: State) -> bool:
    """A pull request is never the parent of an issue, unless the operator made it a master issue."""
    return not _are_pull_and_issue(parent, part, state) or parent in masters(state)


def has_pull_as_parent(link: Link, state: State) -> bool:
    """Whether ``link`` breaks the rule of :func:`may_be_parent`."""
    return link.relation is Relation.PART_OF and not may_be_parent(link.target, link.source, state)


def ties_pull_to_issue(link: Link, state: State) -> bool:
    """Whether the ``implements`` link counts, and leads from a pull request to an issue."""
    record = state.links[link]
    if not record.confirmed:
        return False
    if record.is_inferred:
        return not _is_outranked(link, state)
    return _are_pull_and_issue(link.source, link.target, state)


def _is_outranked(inferred: Link, state: State) -> bool:
    """Whether somebody with rights states another relation between the ends of the link ``inferred``."""
    others = (
        link
        for relation in Relation
        if relation is not Relation.RELATES
        for link in (
            Link(inferred.source, relation, inferred.target),
            Link(inferred.target, relation, inferred.source),
        )
        if link != inferred and link in state.links
    )
    return any(
        state.links[link].confirmed and not has_pull_as_parent(link, state) for link in others
    )


def _are_pull_and_issue(pull: IssueId, issue: IssueId, state: State) -> bool:
    return _is_of_kind(pull, ItemKind.PULL_REQUEST, state) and _is_of_kind(
        issue, ItemKind.ISSUE, state
    )


def _is_of_kind(item: IssueId, kind: ItemKind, state: State) -> bool:
    known = state.items.get(item)
    return known is not None and known.kind is kind
