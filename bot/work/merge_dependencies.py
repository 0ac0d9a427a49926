"""Finds what must be done before a pull request may be merged."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Relation
from bot.record.link import Origin
from bot.state.feature_tables.shared_runs import (
    find_joined_pull,
)
from bot.work.closing import determine_how_pull_closes_issues, list_issues_pull_is_said_to_close
from bot.work.dependencies import Dependency
from bot.work.references import BlockerReference
from bot.work.status import WorkModel


def find_merge_dependencies(pull: IssueId, work: WorkModel) -> Iterator[tuple[Dependency, IssueId | None]]:
    """Yield the dependencies that must be met before ``pull`` is merged, whether or not they are done.

    Each comes with the issue from which it is inherited, if any. Unlike the status of the pull request,
    this includes the dependencies of the issues that it closes, and its author's unconfirmed ones. It
    excludes issues that the merge will close, unless somebody else stated that dependency.
    """
    neighbours = work.get_neighbours(pull)
    unconfirmed_links = [link for link in neighbours.unconfirmed if link.source == pull]
    issues_to_close = {
        issue for issue, closer in determine_how_pull_closes_issues(pull, work).items() if closer.closes_issue
    }
    for issue in list_issues_pull_is_said_to_close(pull, work):
        dependencies = [
            dependency for dependency in _list_merge_gating_dependencies(issue, work) if dependency.item != pull
        ]
        if find_joined_pull(issue, work.state) == pull:
            # A sub-plan cannot be closed before the merge that finishes its work.
            dependencies = [
                dependency
                for dependency in dependencies
                if not issues_to_close.issuperset(work.list_leaf_items(dependency.item))
            ]
        yield from ((dependency, issue) for dependency in dependencies if dependency.item not in issues_to_close)
    unconfirmed_dependencies = {link.target: link for link in unconfirmed_links if link.relation is Relation.DEPENDS_ON}
    for dependency in (
        *work.build_dependencies_from_links(pull, unconfirmed_dependencies),
        *_list_merge_gating_dependencies(pull, work),
    ):
        if dependency.item not in issues_to_close or (
            dependency.of == pull and _is_stated_by_other_than_pull_author(dependency, work)
        ):
            yield dependency, None


def list_unresolved_merge_blocker_references(pull: IssueId, work: WorkModel) -> list[BlockerReference]:
    """List the unresolved references to blockers of ``pull`` and of the issues that it closes, waived or not."""
    items = (pull, *list_issues_pull_is_said_to_close(pull, work))
    references = dict.fromkeys(
        reference for item in items for reference in work.find_possibly_unresolved_blocker_references(item)
    )
    return [reference for reference in references if reference.is_unresolved(work.sees) and not reference.by_sequence]


def has_merge_blocker_in_unreachable_repo(pull: IssueId, work: WorkModel) -> bool:
    """Return whether ``pull`` has an unmet dependency that is hidden while a repository is out of reach."""
    if not work.unreachable_repos:
        return False
    visible_dependencies = {dependency.item for dependency, _ in find_merge_dependencies(pull, work)}
    hidden_dependencies = (
        dependency
        for dependency, _ in find_merge_dependencies(pull, work.model_with_unreachable_repos)
        if dependency.item not in visible_dependencies
    )
    return any(
        not work.model_with_unreachable_repos.is_dependency_met(pull, dependency) for dependency in hidden_dependencies
    )


def _list_merge_gating_dependencies(item: IssueId, work: WorkModel) -> list[Dependency]:
    """List the own and inherited dependencies of ``item`` that can block a merge: all but those from a
    plan's order.
    """
    return [dependency for dependency in work.list_distinct_dependencies(item) if not dependency.sequence]


def _is_stated_by_other_than_pull_author(dependency: Dependency, work: WorkModel) -> bool:
    """Return whether somebody other than the pull request's author states ``dependency``, outside the
    description.
    """
    record = work.state.links[dependency.link]
    author = work.state.items[dependency.of].author
    sources = (
        record.declaration,
        *(proof for proof in record.confirming_proofs if proof.origin != Origin(dependency.of)),
    )
    return any(source.provenance.by != author.id for source in sources if source is not None)
