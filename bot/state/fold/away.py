"""The current and former names of repositories, and the data kept for an unreachable repository until it returns.

Links from texts are found again when the texts are read again. Commands about links are in none of these texts, so
their effects are kept. All of this data is bounded.
"""

from bot.frozen import replace
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.policy import Policy
from bot.state import graph
from bot.state.model import LinkRecord, State
from bot.vocabulary import Index, RepoId, RepoName, TextId

NAMES = 16
"""How many former names of one repository are kept."""
MOST = 1_000
"""How many links, and how many names, are kept of repositories that are out of reach."""


def call(branch: State, repository: RepositorySnapshot, other: RepoName | None) -> None:
    """Give ``repository`` its current name, even if another repository had it. Its former names, including ``other``,
    resolve to it until another repository takes them.
    """
    name = repository.name.folded()
    repo = repository.id
    bearer = branch.names.get(name)
    former_holder = other is None or branch.former.get(other.folded())
    if bearer == repo and former_holder in (True, repo) and name not in branch.former:
        return  # Both names are registered already.
    if bearer is not None and bearer != repo:
        _distrust(branch, name)
    old_names = _borne(branch, repo)
    if other is not None:
        old_names.add(other.folded())
    if branch.names.get(name) != repo:
        _unname(branch, repo)
        branch.names = branch.names.set(name, repo)
    if name in branch.former:
        branch.former = branch.former.delete(name)
    for old_name in sorted(old_names - {name}):
        if old_name not in branch.names:
            branch.former = branch.former.set(old_name, repo)
    former_names = sorted(old_name for old_name, holder in branch.former.items() if holder == repo)
    for old_name in former_names[NAMES:]:
        branch.former = branch.former.delete(old_name)


def entrust(branch: State, policy: Policy) -> None:
    """Apply ``policy``. Its trust groups keep their repositories, even if another one gets such a name later."""
    groups = (tuple(_follow_rename(branch, name) for name in group) for group in policy.trust)
    branch.policy = replace(policy, trust=tuple(groups)) if policy.trust else policy


def _follow_rename(branch: State, name: RepoName) -> RepoName:
    """Return today's name of a trusted repository, or a pattern with today's login of its owner."""
    if known := branch.meant(name):
        return known.snapshot.name
    if "*" in name.name or "?" in name.name:
        accounts = branch.installations.values()
        logins = {account.login for account in accounts if account.called(name.owner)}
        if len(logins) == 1:
            return RepoName(logins.pop(), name.name)
    return name


def _distrust(branch: State, name: RepoName) -> None:
    """Remove ``name`` from all trust groups, so that the next repository with this name is not trusted."""
    groups = (tuple(one for one in group if one.folded() != name) for group in branch.policy.trust)
    branch.policy = replace(branch.policy, trust=tuple(groups))


def keep(branch: State, repo: RepoId) -> None:
    """Before ``repo`` is removed, keep its names and the effects of commands on its links: it may return."""
    for name in _borne(branch, repo):
        branch.former = branch.former.set(name, repo)
    _unname(branch, repo)
    lost = [name for name, one in branch.former.items() if one not in branch.repositories]
    if len(lost) > MOST:
        for name in lost:
            branch.former = branch.former.delete(name)
    for link, record in [*branch.links.items()]:
        if repo in (link.source.repo, link.target.repo) and (kept := _declared(record)) is not None:
            branch.away = branch.away.set(link, kept)
    for link in sorted(branch.away, key=lambda link: (branch.away[link].since, link))[:-MOST]:
        branch.away = branch.away.delete(link)


def forget(branch: State, repo: RepoId) -> None:
    """Drop all that is kept for ``repo``, which will not return."""
    _unname(branch, repo)
    for name in [name for name, one in branch.former.items() if one == repo]:
        branch.former = branch.former.delete(name)
    for link in [*branch.away]:
        if repo in (link.source.repo, link.target.repo):
            branch.away = branch.away.delete(link)


def restore(branch: State, link: Link, index: Index) -> None:
    """Restore the kept data of ``link``, whose ends are both known again: which texts are overruled, and the state of
    ecos's own relation on GitHub. Declared links are restored by facts of their own.

    An overruled text is identified by its origin, since it is read again with its repository. A text that has not been
    read again yet stays overruled.
    """
    kept = branch.away.get(link)
    if kept is None:
        return
    record = branch.links.get(link, graph.NO_RECORD)
    native = record.native
    if native.by is None and kept.native.by is None and native.heard_at <= kept.native.heard_at:
        native = kept.native
        if native.declined is not None:
            native = replace(native, declined=_now(native.declined, kept, record))
    declined = tuple(sorted({*record.declined, *_now(kept.declined, kept, record)}))
    graph.put(branch, link, record, replace(record, declined=declined, native=native), index)
    here = {proof.origin for proof in record.proofs}
    rest = tuple(proof for proof in kept.proofs if proof.origin not in here)
    branch.away = branch.away.delete(link)
    if rest:
        left = LinkRecord(rest, declined=graph.proving(kept.declined, rest))
        branch.away = branch.away.set(link, left)


def _declared(record: LinkRecord) -> LinkRecord | None:
    """The part of ``record`` that reading the texts again cannot rebuild, with its overruled proofs."""
    overruled = {*record.declined, *(record.native.declined or ())}
    proofs = tuple(proof for proof in record.proofs if proof.words.text in overruled)
    kept = replace(record, proofs=proofs, unlabelled=None)
    return None if kept == LinkRecord() else kept


def _now(texts: tuple[TextId, ...], kept: LinkRecord, record: LinkRecord) -> tuple[TextId, ...]:
    """The texts of ``record`` that now have the origins which ``texts`` had in ``kept``."""
    places = {proof.origin for proof in kept.proofs if proof.words.text in texts}
    return tuple(sorted({proof.words.text for proof in record.proofs if proof.origin in places}))


def _borne(branch: State, repo: RepoId) -> set[RepoName]:
    return {name for name, one in branch.names.items() if one == repo}


def _unname(branch: State, repo: RepoId) -> None:
    """Take the name from ``repo``, so that another repository can have it."""
    for name in _borne(branch, repo):
        branch.names = branch.names.delete(name)
