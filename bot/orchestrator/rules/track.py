"""Tracks repositories, installations and items as they are now. Webhooks that are older than the state are ignored."""

from collections.abc import Iterator

from bot.frozen import replace
from bot.orchestrator.inputs.admission import awaits_survey
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.incoming_text import is_imported, is_late, item_of, source_of
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.fact import (
    Fact,
    HeadObserved,
    Imported,
    InstallationObserved,
    InstallationRemoved,
    ItemObserved,
    ItemRemoved,
    ReachChanged,
    RepositoryObserved,
    RepositoryRemoved,
)
from bot.record.inbound import (
    CommentWritten,
    ImportEnded,
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemSnapshot,
    ItemTransferred,
    ItemWritten,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.observed import HeadSeen, VisibilitySeen
from bot.state.model import State
from bot.vocabulary import InstallationId, Instant, ItemState, RepoName, Visibility

_TURNS = (ItemChange.CLOSED, ItemChange.REOPENED)


def track(inbound: Inbound, situation: Situation) -> Decision:
    """Record what the webhook showed and what was fetched."""
    facts = tuple(_facts(inbound, situation))
    return Decision(facts) if facts else NOTHING


def _facts(inbound: Inbound, situation: Situation) -> Iterator[Fact]:
    source = source_of(inbound)
    match inbound:
        case CommentWritten() if not inbound.imported:
            yield from _shown(inbound, source, situation)
        case _ if is_late(inbound, situation.known):
            return
        case ImportEnded(repo, since):
            yield Imported(repo, since)
        case CommentWritten():
            pass  # imported: its item is known already
        case InstallationChanged():
            yield from _installation(inbound, situation)
        case RepositoryChanged(source, RepositoryChange.DELETED) if source.repository:
            yield RepositoryRemoved(source.repository.id)
        case RepositoryChanged() if inbound.readers is not None:
            pass  # its snapshot came from the state, and may be outdated by now
        case ItemDeleted():
            yield ItemRemoved(inbound.item)
        case ItemTransferred():
            # the ``opened`` webhook of the new issue describes it
            home = inbound.repository
            to = inbound.to.id if inbound.to else None
            if home is not None and home.id not in situation.known.repositories:
                yield RepositoryObserved(home, None)
            moved = to is not None
            if inbound.to is not None and to not in situation.known.items:
                yield ItemObserved(replace(inbound.to, body=None))  # that webhook brings its text
            yield ItemRemoved(inbound.item, to, followed=moved, linked=moved, carried=moved)
        case _:
            yield from _shown(inbound, source, situation)
    if situation.observed.items:
        yield from _fetched(situation, source)


def _shown(inbound: Inbound, source: Source | None, situation: Situation) -> Iterator[Fact]:
    """The repository and the item as ``inbound`` shows them."""
    if source is not None and not is_imported(inbound):
        if isinstance(inbound, RepositoryChanged):
            yield from _where(source, situation, reported=True, former=inbound.former)
        else:
            yield from _where(source, situation, reported=False, former=None)
    item = item_of(inbound)
    if item is not None and not _is_echo(inbound, source, situation):
        item = _as_fetched(item, situation)
        yield from _item(item, situation, _since(inbound, item))
        yield from _late_turn(inbound, situation.known)
    if isinstance(inbound, ItemWritten):
        yield from _head(inbound, situation)


def _since(inbound: Inbound, item: ItemSnapshot) -> Instant | None:
    """When ``item`` got its state, if ``inbound`` says so."""
    if not isinstance(inbound, ItemWritten):
        return None
    turned = inbound.change in _TURNS and item.state is inbound.item.state
    return inbound.since or (inbound.item.updated_at if turned else None)


def _late_turn(inbound: Inbound, state: State) -> Iterator[Fact]:
    """A late webhook of a closing or reopening still tells since when the item has its state."""
    if isinstance(inbound, ItemWritten) and inbound.change in _TURNS:
        item = inbound.item
        known = state.items.get(inbound.item.id)
        at = item.updated_at
        if (
            known
            and known.state is item.state
            and state.turned.get(item.id, 0) < at < known.updated_at
        ):
            yield ItemObserved(known, at)


def _is_echo(inbound: Inbound, source: Source | None, situation: Situation) -> bool:
    """Whether ``inbound`` only echoes a write by ecos. Opening or closing an issue is not an echo."""
    if source is None or source.sender.id != situation.me:
        return False
    news = (ItemChange.OPENED, ItemChange.CLOSED)
    return not (isinstance(inbound, ItemWritten) and (inbound.change in news or inbound.relayed))


_STRICTNESS = (Visibility.PUBLIC, Visibility.INTERNAL, Visibility.PRIVATE)


def _where(
    source: Source, situation: Situation, reported: bool, former: RepoName | None
) -> Iterator[Fact]:
    """Track the repository. Only an event about it (``reported``) renames or moves it, since others may be late.

    Its visibility is what GitHub shows now, or else the stricter one.
    """
    repository = source.repository
    installation = source.installation
    assert repository is not None, "only news of an installation concerns no single repository"
    known = situation.known.repositories.get(repository.id)
    same = known and (known.snapshot, known.installation) == (repository, installation)
    if same and not reported and installation in situation.known.installations:
        return
    if known is not None and not reported:
        now = situation.observed.details.get(VisibilitySeen)
        seen = (now.visibility,) if now else (known.snapshot.visibility, repository.visibility)
        repository = replace(
            repository,
            name=known.snapshot.name,
            visibility=max(seen, key=_STRICTNESS.index),
            archived=known.snapshot.archived,
        )
        installation = known.installation or installation
    if installation is not None and installation not in situation.known.installations:
        yield InstallationObserved(installation, repository.owner, repository.name.owner)
    yield from _repository(repository, installation, situation, former)


def _repository(
    repository: RepositorySnapshot,
    installation: InstallationId | None,
    situation: Situation,
    former: RepoName | None = None,
) -> Iterator[Fact]:
    known = situation.known.repositories.get(repository.id)
    if known is not None:
        # not every payload contains the enterprise or the installation; known values stay
        repository = replace(
            repository, enterprise=repository.enterprise or known.snapshot.enterprise
        )
        installation = installation or known.installation
    named = former is None or situation.known.resolve_repository_name(former) is not None
    if (
        not named
        or known is None
        or (known.snapshot, known.installation) != (repository, installation)
    ):
        yield RepositoryObserved(repository, installation, former)


def _item(item: ItemSnapshot, situation: Situation, since: Instant | None) -> Iterator[Fact]:
    if item == situation.known.items.get(item.id):
        return
    kept = replace(
        item,
        title=situation.kept.get(item.title, item.title),
        body=situation.kept.get(item.body, item.body) if item.body is not None else None,
    )
    known = situation.known.items.get(item.id)
    dated = since is not None and since != situation.known.since.get(item.id)
    if known is None or (known.updated_at <= item.updated_at and (known != kept or dated)):
        yield ItemObserved(kept, since)


def _head(written: ItemWritten, situation: Situation) -> Iterator[Fact]:
    """The head commit of an open pull request, unless a newer webhook reported another head or the closing."""
    item = _as_fetched(written.item, situation)
    known = situation.known
    seen = situation.observed.details.get(HeadSeen)
    commit = seen.commit if seen else written.head
    at = written.item.updated_at
    if commit is None or item.state is not ItemState.OPEN or known.heads.get(item.id) == commit:
        return
    before = known.items.get(item.id)
    ended = before is not None and before.state is not ItemState.OPEN and before.updated_at > at
    if not ended and known.headed.get(item.id, 0) <= at:
        yield HeadObserved(item.id, commit, at)


def _as_fetched(item: ItemSnapshot, situation: Situation) -> ItemSnapshot:
    """What GitHub showed when two changes had the same second, else what the webhook showed."""
    for seen in situation.observed.items:
        if seen.item is not None and seen.item.id == item.id:
            return seen.item
    return item


def _fetched(situation: Situation, source: Source | None) -> Iterator[Fact]:
    own = source.repository if source is not None else None
    for seen in situation.observed.items:
        if (
            seen.repository is not None
            and situation.known.resolve_repository_name(seen.ref.repo) is None
        ):
            known = situation.known.repositories.get(seen.repository.id)
            snapshot = known.snapshot if known else seen.repository
            other = seen.ref.repo if seen.ref.repo.folded() != snapshot.name.folded() else None
            # the repository's own webhooks say which installation may write there
            installation = known.installation if known else None
            if source is not None and own is not None and own.id == snapshot.id:
                installation = installation or source.installation
            yield RepositoryObserved(snapshot, installation, other)
        elif (
            home := situation.known.resolve_repository_name(seen.ref.repo)
        ) and home.installation is None:
            # one that GitHub no longer shows is private or deleted; its links stay, in case it comes back
            now = seen.repository or replace(home.snapshot, visibility=Visibility.PRIVATE)
            yield from _repository(now, None, situation)
        if seen.item is not None and _is_fetched_news(seen.item, situation.known):
            yield ItemObserved(seen.item)


def _is_fetched_news(item: ItemSnapshot, state: State) -> bool:
    known = state.items.get(item.id)
    if known is None or not is_upstream(item.id, state):
        return known is None
    return known != item and known.updated_at <= item.updated_at


def _installation(changed: InstallationChanged, situation: Situation) -> Iterator[Fact]:
    gone = changed.change is InstallationChange.DELETED
    if gone:
        yield InstallationRemoved(changed.installation)
    else:
        yield from _account(changed, situation)
        if not awaits_survey(changed, situation.known):
            for repository in changed.added:
                yield from _repository(repository, changed.installation, situation)
        yield from _reach(changed, situation.known)
    for repo in changed.removed:
        home = situation.known.repositories.get(repo)
        # A repository that has moved to another installation stays.
        if home is None or home.installation in (None, changed.installation):
            yield RepositoryRemoved(repo, returns=True)


def _reach(changed: InstallationChanged, state: State) -> Iterator[Fact]:
    """Record which repositories went out of reach, and which returned. Another installation starts afresh."""
    listed = {repository.id for repository in changed.added}
    for repo in sorted({*listed, *changed.out_of_reach}):
        home = state.repositories.get(repo)
        reached = repo in listed
        if home and home.installation == changed.installation and home.is_out_of_reach is reached:
            yield ReachChanged(repo, reached)


def _account(changed: InstallationChanged, situation: Situation) -> Iterator[Fact]:
    """Record the account and whether it is suspended. A webhook older than the state does not change the latter."""
    known = situation.known.installations.get(changed.installation)
    account = changed.account
    suspended = changed.suspended
    at = changed.at
    if known is not None and changed.at < known.at:
        if suspended and not known.suspended:
            # The suspension ended before ecos heard of it. What happened meanwhile is read once its start and its
            # end are both known.
            for was, when in ((True, at), (False, known.at)):
                yield InstallationObserved(changed.installation, known.id, known.login, was, when)
            return
        suspended = known.suspended
        at = known.at
    newer = changed.change is InstallationChange.CHANGED and known is not None and at > known.at
    if known is None or newer or (known.login, known.suspended) != (account.login, suspended):
        yield InstallationObserved(changed.installation, account.id, account.login, suspended, at)
