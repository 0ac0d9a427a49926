"""Maintains the current and former names of repositories, and retains data of a removed repository until it returns.

Links from texts are found again when the texts are read again. Commands about links are in none of these
texts, so their effects are retained. All of this data is bounded.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, RepoId, RepoName, TextId
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.policy import Policy
from bot.state import graph
from bot.state.model import LinkRecord, State

MAX_FORMER_NAMES = 16
"""How many former names of one repository are kept."""
MAX_RETAINED_ROWS = 1_000
"""How many links, and how many names, are retained of repositories that were removed and may return."""


def assign_repository_name(branch: State, repository: RepositorySnapshot, former_name: RepoName | None) -> None:
    """Register the current name of ``repository``, even if another repository had that name.

    The repository's former names, including ``former_name``, resolve to it until another repository takes
    them.
    """
    name = repository.name.casefold()
    repo = repository.id
    current_holder = branch.repos_by_name.get(name)
    former_holder = former_name is None or branch.repos_by_former_name.get(former_name.casefold())
    if current_holder == repo and former_holder in (True, repo) and name not in branch.repos_by_former_name:
        return  # Both names are registered already.
    if current_holder is not None and current_holder != repo:
        _remove_from_trust_groups(branch, name)
    old_names = _find_current_names(branch, repo)
    if former_name is not None:
        old_names.add(former_name.casefold())
    if branch.repos_by_name.get(name) != repo:
        _release_current_name(branch, repo)
        branch.repos_by_name = branch.repos_by_name.set(name, repo)
    if name in branch.repos_by_former_name:
        branch.repos_by_former_name = branch.repos_by_former_name.delete(name)
    for old_name in sorted(old_names - {name}):
        if old_name not in branch.repos_by_name:
            branch.repos_by_former_name = branch.repos_by_former_name.set(old_name, repo)
    former_names = sorted(old_name for old_name, holder in branch.repos_by_former_name.items() if holder == repo)
    for old_name in former_names[MAX_FORMER_NAMES:]:
        branch.repos_by_former_name = branch.repos_by_former_name.delete(old_name)


def apply_policy(branch: State, policy: Policy) -> None:
    """Store ``policy`` in the state, with the names in its trust groups updated to today's names.

    So a trust group keeps its repositories, even if another repository gets one of their old names later.
    """
    groups = (tuple(_follow_rename(branch, name) for name in group) for group in policy.trust)
    branch.policy = replace(policy, trust=tuple(groups)) if policy.trust else policy


def _follow_rename(branch: State, name: RepoName) -> RepoName:
    """Return today's name of the trusted repository ``name``. For a pattern, return it with today's login of
    its owner.
    """
    if repository := branch.resolve_repository_name(name):
        return repository.snapshot.name
    if "*" in name.name or "?" in name.name:
        accounts = branch.installations.values()
        logins = {account.login for account in accounts if account.has_or_had_login(name.owner)}
        if len(logins) == 1:
            return RepoName(logins.pop(), name.name)
    return name


def _remove_from_trust_groups(branch: State, name: RepoName) -> None:
    """Remove ``name`` from all trust groups, so that the next repository with this name is not trusted."""
    groups = (tuple(member for member in group if member.casefold() != name) for group in branch.policy.trust)
    branch.policy = replace(branch.policy, trust=tuple(groups))


def retain_repository_data(branch: State, repo: RepoId) -> None:
    """Retain the names of ``repo`` and the effects of commands on its links, since it may return.

    Call this before the repository is removed.
    """
    for name in _find_current_names(branch, repo):
        branch.repos_by_former_name = branch.repos_by_former_name.set(name, repo)
    _release_current_name(branch, repo)
    orphaned_names = [name for name, holder in branch.repos_by_former_name.items() if holder not in branch.repositories]
    if len(orphaned_names) > MAX_RETAINED_ROWS:
        for name in orphaned_names:
            branch.repos_by_former_name = branch.repos_by_former_name.delete(name)
    for link, record in [*branch.links.items()]:
        if (
            repo in (link.source.repo, link.target.repo)
            and (retained := _extract_unrebuildable_link_data(record)) is not None
        ):
            branch.retained_links = branch.retained_links.set(link, retained)
    for link in sorted(branch.retained_links, key=lambda link: (branch.retained_links[link].began_at, link))[
        :-MAX_RETAINED_ROWS
    ]:
        branch.retained_links = branch.retained_links.delete(link)


def discard_repository_data(branch: State, repo: RepoId) -> None:
    """Drop the names and the retained links of ``repo``, which will not return."""
    _release_current_name(branch, repo)
    for name in [name for name, holder in branch.repos_by_former_name.items() if holder == repo]:
        branch.repos_by_former_name = branch.repos_by_former_name.delete(name)
    for link in [*branch.retained_links]:
        if repo in (link.source.repo, link.target.repo):
            branch.retained_links = branch.retained_links.delete(link)


def restore_retained_link(branch: State, link: Link, index: Index) -> None:
    """Restore the retained data of ``link``, whose ends are both known again.

    That data says which texts are overruled, and gives the state of ecos's own relation on GitHub. Declared
    links are restored by facts of their own.

    An overruled text is identified by its origin, since it is read again with its repository. A text that has
    not been read again yet stays overruled.
    """
    retained = branch.retained_links.get(link)
    if retained is None:
        return
    record = branch.links.get(link, graph.EMPTY_LINK_RECORD)
    native = record.native
    if native.by is None and retained.native.by is None and native.heard_at <= retained.native.heard_at:
        native = retained.native
        if native.declined is not None:
            native = replace(native, declined=_map_to_current_texts(native.declined, retained, record))
    declined = tuple(sorted({*record.declined, *_map_to_current_texts(retained.declined, retained, record)}))
    graph.store_link_record(branch, link, record, replace(record, declined=declined, native=native), index)
    reread_origins = {proof.origin for proof in record.proofs}
    unread_proofs = tuple(proof for proof in retained.proofs if proof.origin not in reread_origins)
    branch.retained_links = branch.retained_links.delete(link)
    if unread_proofs:
        remaining_record = LinkRecord(
            unread_proofs, declined=graph.filter_proving_texts(retained.declined, unread_proofs)
        )
        branch.retained_links = branch.retained_links.set(link, remaining_record)


def _extract_unrebuildable_link_data(record: LinkRecord) -> LinkRecord | None:
    """Return the part of ``record`` that reading the texts again cannot rebuild, with its overruled proofs.

    The result is None if there is no such part.
    """
    overruled_texts = {*record.declined, *(record.native.declined or ())}
    proofs = tuple(proof for proof in record.proofs if proof.words.text in overruled_texts)
    retained = replace(record, proofs=proofs, unlabelled=None)
    return None if retained == LinkRecord() else retained


def _map_to_current_texts(texts: tuple[TextId, ...], retained: LinkRecord, record: LinkRecord) -> tuple[TextId, ...]:
    """Return the texts of ``record`` that are now at the origins at which ``texts`` were in the ``retained`` record."""
    origins = {proof.origin for proof in retained.proofs if proof.words.text in texts}
    return tuple(sorted({proof.words.text for proof in record.proofs if proof.origin in origins}))


def _find_current_names(branch: State, repo: RepoId) -> set[RepoName]:
    return {name for name, holder in branch.repos_by_name.items() if holder == repo}


def _release_current_name(branch: State, repo: RepoId) -> None:
    """Remove the current name of ``repo`` from the state, so that another repository can have it."""
    for name in _find_current_names(branch, repo):
        branch.repos_by_name = branch.repos_by_name.delete(name)
