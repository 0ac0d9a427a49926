"""Tells the operator which repositories cannot name each other's items, and which are named in public."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import permutations

from bot.features.readers.short_names import find_short_name_references
from bot.record.policy import Policy
from bot.record.text import TextLookup
from bot.state.fold.away import apply_policy
from bot.state.model import Repository, State
from bot.state.visibility import is_in_trust_group, may_readers_know_if_reachable
from bot.vocabulary import ItemState, Relation, RepoId, UserId, Visibility


def list_privacy_warnings(
    state: State, words: TextLookup, policy: Policy | None = None
) -> list[str]:
    """List the warnings for the terminal, each with its remedy. ``policy`` replaces the one in force."""
    if policy is not None:
        state = state.create_branch()
        apply_policy(state, policy)
    return [*_describe_hidden_links(state, words), *_describe_public_trust(state)]


def _describe_hidden_links(state: State, words: TextLookup) -> Iterator[str]:
    """Describe the hidden pairs. Those with the same remedy share a line."""
    # The log does not say which owners are organizations, but those never write an issue.
    people = {item.author.id for item in state.items.values()}
    pairs: defaultdict[str, set[str]] = defaultdict(set)
    for named, where in set(_find_references(state, words)):
        if named in state.repositories and not may_readers_know_if_reachable(state, named, where):
            homes = [state.repositories[named], state.repositories[where]]
            pairs[_choose_remedy(homes, state.policy, people)].add(_join_names(homes, " and "))
    for remedy, names in sorted(pairs.items()):
        yield f"links between {', between '.join(sorted(names))} are hidden on GitHub{remedy}"


def _find_references(state: State, words: TextLookup) -> Iterator[tuple[RepoId, RepoId]]:
    """Find which repository would be named in which, if nothing were hidden."""
    public = {repo for repo, home in state.repositories.items() if _is_public(home)}
    if len(public) == len(state.repositories):
        return
    for link, record in state.links.items():
        if link.source.repo == link.target.repo or not record.is_confirmed:
            continue
        # A public item loses nothing by not showing who uses it or waits for it.
        affected = link.target if link.relation is Relation.PART_OF else link.source
        for named, where in permutations((link.source, link.target)):
            if where.repo in state.repositories and (where.repo not in public or where == affected):
                yield named.repo, where.repo
    for item in state.items.values():
        if item.state is ItemState.OPEN and item.body is not None:
            for named in find_short_name_references(words(item.body) or "", item.id.repo, state):
                yield named.repo, item.id.repo


def _choose_remedy(homes: list[Repository], policy: Policy, people: set[UserId]) -> str:
    """Say why the two repositories are apart, and which line joins them."""
    group = f"[{_join_names(homes)}]"
    trust = f"add `{group}` to `trust` in" if policy.trust else f"add `trust: [{group}]` to"
    trust += " ecosystem.yml"
    if public := [*filter(_is_public, homes)]:
        return f", since {_join_names(public)} is public: to show them to everybody, {trust}"
    owners = {home.snapshot.owner for home in homes}
    is_personal = owners <= people or any(home.readers for home in homes)
    if len(owners) > 1 or not is_personal or any(home.installation is None for home in homes):
        return f": to show them to the readers of both, {trust}"
    if not policy.trust_same_readers:
        return ": to show them where all readers may see them, add `trust_same_readers: true` to ecosystem.yml"
    reason = "their collaborators differ"
    if unread := [home for home in homes if not home.readers]:
        reason = f"GitHub has not shown ecos the collaborators of {_join_names(unread, ' and ')}"
    return f", since {reason}: to show them to the readers of both, {trust}"


def _describe_public_trust(state: State) -> Iterator[str]:
    for group in state.policy.trust:
        homes = [
            home for home in state.repositories.values() if is_in_trust_group(home.snapshot, group)
        ]
        public = _join_names(filter(_is_public, homes))
        private = _join_names(home for home in homes if not _is_public(home))
        if public and private:
            yield (
                f"`trust` joins the private {private} to the public {public}, where everybody can read the titles "
                f"and states of private items: unless you want that, take {public} out of the group"
            )


def _is_public(home: Repository) -> bool:
    return home.snapshot.visibility is Visibility.PUBLIC


def _join_names(homes: Iterable[Repository], separator: str = ", ") -> str:
    return separator.join(sorted(str(home.snapshot.name) for home in homes))
