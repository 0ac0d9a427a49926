"""Warns the operator of links that are hidden between repositories, and of private items that are shown in public."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import permutations

from bot.basics.vocabulary import ItemState, Relation, RepoId, UserId, Visibility
from bot.features.upkeep.readers.short_names import find_short_name_references
from bot.record.policy import Policy
from bot.record.text import TextLookup
from bot.state.fold.repository_history import apply_policy
from bot.state.model import Repository, State
from bot.state.visibility import is_in_trust_group, may_readers_know_if_reachable


def list_privacy_warnings(state: State, words: TextLookup, policy: Policy | None = None) -> list[str]:
    """Return the warnings about hidden links and public trust groups, each with its remedy, for the terminal.

    If ``policy`` is given, it is used in place of the policy in force.
    """
    if policy is not None:
        state = state.create_branch()
        apply_policy(state, policy)
    return [*_describe_hidden_links(state, words), *_describe_public_trust(state)]


def _describe_hidden_links(state: State, words: TextLookup) -> Iterator[str]:
    """Describe the pairs of repositories whose links are hidden on GitHub. Pairs with the same remedy share a line."""
    # The log does not say which owners are organizations, but those never write an issue.
    people = {item.author.id for item in state.items.values()}
    pairs: defaultdict[str, set[str]] = defaultdict(set)
    for named_repo, naming_repo in set(_find_cross_repository_references(state, words)):
        if named_repo in state.repositories and not may_readers_know_if_reachable(state, named_repo, naming_repo):
            repositories = [state.repositories[named_repo], state.repositories[naming_repo]]
            pairs[_choose_remedy(repositories, state.policy, people)].add(_join_repository_names(repositories, " and "))
    for remedy, names in sorted(pairs.items()):
        yield f"links between {', between '.join(sorted(names))} are hidden on GitHub{remedy}"


def _find_cross_repository_references(state: State, words: TextLookup) -> Iterator[tuple[RepoId, RepoId]]:
    """Yield each pair of a repository and the repository in which ecos would name its items, if nothing were hidden."""
    public = {repo for repo, repository in state.repositories.items() if _is_public(repository)}
    if len(public) == len(state.repositories):
        return
    for link, record in state.links.items():
        if link.source.repo == link.target.repo or not record.is_confirmed:
            continue
        # A public item loses nothing by not showing who uses it or waits for it.
        affected = link.target if link.relation is Relation.PART_OF else link.source
        for named_item, naming_item in permutations((link.source, link.target)):
            if naming_item.repo in state.repositories and (naming_item.repo not in public or naming_item == affected):
                yield named_item.repo, naming_item.repo
    for item in state.items.values():
        if item.state is ItemState.OPEN and item.body is not None:
            for named_item in find_short_name_references(words(item.body) or "", item.id.repo, state):
                yield named_item.repo, item.id.repo


def _choose_remedy(repositories: list[Repository], policy: Policy, people: set[UserId]) -> str:
    """Return the end of a warning: why links between two repositories are hidden, and which policy line would
    show them.
    """
    group = f"[{_join_repository_names(repositories)}]"
    trust_advice = f"add `{group}` to `trust` in" if policy.trust else f"add `trust: [{group}]` to"
    trust_advice += " ecosystem.yml"
    if public := [*filter(_is_public, repositories)]:
        return f", since {_join_repository_names(public)} is public: to show them to everybody, {trust_advice}"
    owners = {repository.snapshot.owner for repository in repositories}
    is_personal = owners <= people or any(repository.readers for repository in repositories)
    if len(owners) > 1 or not is_personal or any(repository.installation is None for repository in repositories):
        return f": to show them to the readers of both, {trust_advice}"
    if not policy.trust_same_readers:
        return ": to show them where all readers may see them, add `trust_same_readers: true` to ecosystem.yml"
    reason = "their collaborators differ"
    if unread := [repository for repository in repositories if not repository.readers]:
        reason = f"GitHub has not shown ecos the collaborators of {_join_repository_names(unread, ' and ')}"
    return f", since {reason}: to show them to the readers of both, {trust_advice}"


def _describe_public_trust(state: State) -> Iterator[str]:
    """Yield a warning for each ``trust`` group that has both private and public repositories."""
    for group in state.policy.trust:
        repositories = [
            repository for repository in state.repositories.values() if is_in_trust_group(repository.snapshot, group)
        ]
        public = _join_repository_names(filter(_is_public, repositories))
        private = _join_repository_names(repository for repository in repositories if not _is_public(repository))
        if public and private:
            yield (
                f"`trust` joins the private {private} to the public {public}, where everybody can read the titles "
                f"and states of private items: unless you want that, take {public} out of the group"
            )


def _is_public(repository: Repository) -> bool:
    return repository.snapshot.visibility is Visibility.PUBLIC


def _join_repository_names(repositories: Iterable[Repository], separator: str = ", ") -> str:
    return separator.join(sorted(str(repository.snapshot.name) for repository in repositories))
