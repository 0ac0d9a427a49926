"""Tracks repositories, installations and items as they are now. Webhooks that are older than the state are ignored."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import InstallationId, Instant, ItemState, RepoName, Visibility
from bot.orchestrator.inputs.admission import must_await_survey
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.edit_conflict import keep_first_body
from bot.orchestrator.inputs.incoming_text import get_inbound_item, get_inbound_source, is_imported, is_stale_import
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.upstream import is_upstream
from bot.record.fact import (
    Fact,
    InstallationObserved,
    InstallationRemoved,
    ItemObserved,
    ItemRemoved,
    PullHeadObserved,
    RepositoryAccessChanged,
    RepositoryImportCompleted,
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
from bot.record.observed import PullHeadSeen, VisibilitySeen
from bot.state.model import State

_CLOSE_OR_REOPEN = (ItemChange.CLOSED, ItemChange.REOPENED)


def track_snapshots(inbound: Inbound, situation: Situation) -> Decision:
    """Record the repositories, installations and items as the webhook showed them, and as they were fetched."""
    facts = tuple(_list_tracking_facts(inbound, situation))
    return Decision(facts) if facts else EMPTY_DECISION


def _list_tracking_facts(inbound: Inbound, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that bring the state up to date with ``inbound``, and with what was fetched for it."""
    source = get_inbound_source(inbound)
    match inbound:
        case CommentWritten() if not inbound.imported:
            yield from _record_repository_and_item(inbound, source, situation)
        case _ if is_stale_import(inbound, situation.known):
            return
        case ImportEnded(repo, since):
            yield RepositoryImportCompleted(repo, since)
        case CommentWritten():
            pass  # imported: its item is known already
        case InstallationChanged():
            yield from _record_installation(inbound, situation)
        case RepositoryChanged(source, RepositoryChange.DELETED) if source.repository:
            yield RepositoryRemoved(source.repository.id)
        case RepositoryChanged() if inbound.readers is not None:
            pass  # its snapshot came from the state, and may be outdated by now
        case ItemDeleted():
            yield ItemRemoved(inbound.item)
        case ItemTransferred():
            # the ``opened`` webhook of the new issue describes it
            new_repository = inbound.repository
            new_item = inbound.to.id if inbound.to else None
            if new_repository is not None and new_repository.id not in situation.known.repositories:
                yield RepositoryObserved(new_repository, None)
            has_destination = new_item is not None
            if inbound.to is not None and new_item not in situation.known.items:
                yield ItemObserved(replace(inbound.to, body=None))  # that webhook brings its text
            yield ItemRemoved(
                inbound.item, new_item, followed=has_destination, linked=has_destination, carried=has_destination
            )
        case _:
            yield from _record_repository_and_item(inbound, source, situation)
    if situation.observed.items:
        yield from _record_fetched_items(situation, source)


def _record_repository_and_item(inbound: Inbound, source: Source | None, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that record the repository and the item as ``inbound`` shows them."""
    if source is not None and not is_imported(inbound):
        if isinstance(inbound, RepositoryChanged):
            yield from _record_source_repository(
                source, situation, is_repository_event=True, former_name=inbound.former
            )
        else:
            yield from _record_source_repository(source, situation, is_repository_event=False, former_name=None)
    item = get_inbound_item(inbound)
    if item is not None and not _is_echo(inbound, source, situation):
        item = _prefer_fetched_snapshot(item, situation)
        yield from _record_item(item, situation, _get_state_change_time(inbound, item))
        yield from _record_late_state_change(inbound, situation.known)
    if isinstance(inbound, ItemWritten):
        yield from _record_head_commit(inbound, situation)


def _get_state_change_time(inbound: Inbound, item: ItemSnapshot) -> Instant | None:
    """Return when ``item`` got its present state (such as open or closed), if ``inbound`` says so."""
    if not isinstance(inbound, ItemWritten):
        return None
    has_changed_state = inbound.change in _CLOSE_OR_REOPEN and item.state is inbound.item.state
    return inbound.since or (inbound.item.updated_at if has_changed_state else None)


def _record_late_state_change(inbound: Inbound, state: State) -> Iterator[Fact]:
    """Record since when an item has its state, if a late webhook of its closing or reopening tells that."""
    if isinstance(inbound, ItemWritten) and inbound.change in _CLOSE_OR_REOPEN:
        item = inbound.item
        known_item = state.items.get(inbound.item.id)
        changed_at = item.updated_at
        if (
            known_item
            and known_item.state is item.state
            and state.state_changed_at.get(item.id, 0) < changed_at < known_item.updated_at
        ):
            yield ItemObserved(known_item, changed_at)


def _is_echo(inbound: Inbound, source: Source | None, situation: Situation) -> bool:
    """Return whether ``inbound`` only echoes a write by ecos. Opening, closing and reopening are no echoes."""
    if source is None or source.sender.id != situation.own_user:
        return False
    real_changes = (ItemChange.OPENED, *_CLOSE_OR_REOPEN)
    return not (isinstance(inbound, ItemWritten) and (inbound.change in real_changes or inbound.relayed))


_VISIBILITIES_BY_STRICTNESS = (Visibility.PUBLIC, Visibility.INTERNAL, Visibility.PRIVATE)


def _record_source_repository(
    source: Source, situation: Situation, is_repository_event: bool, former_name: RepoName | None
) -> Iterator[Fact]:
    """Yield the facts that record the repository and the installation of ``source``.

    Only an event about the repository itself (``is_repository_event``) renames or moves it, since other
    events may be late. For those, its visibility is what GitHub shows now, or else the stricter of the known
    and the reported one.
    """
    repository = source.repository
    installation = source.installation
    assert repository is not None, "only news of an installation concerns no single repository"
    known_repository = situation.known.repositories.get(repository.id)
    is_unchanged = known_repository and (known_repository.snapshot, known_repository.installation) == (
        repository,
        installation,
    )
    if is_unchanged and not is_repository_event and installation in situation.known.installations:
        return
    if known_repository is not None and not is_repository_event:
        fetched_visibility = situation.observed.details.get(VisibilitySeen)
        visibilities = (
            (fetched_visibility.visibility,)
            if fetched_visibility
            else (known_repository.snapshot.visibility, repository.visibility)
        )
        repository = replace(
            repository,
            name=known_repository.snapshot.name,
            visibility=max(visibilities, key=_VISIBILITIES_BY_STRICTNESS.index),
            archived=known_repository.snapshot.archived,
            has_pull_requests=known_repository.snapshot.has_pull_requests,
        )
        installation = known_repository.installation or installation
    if installation is not None and installation not in situation.known.installations:
        yield InstallationObserved(installation, repository.owner, repository.name.owner)
    yield from _record_repository(repository, installation, situation, former_name)


def _record_repository(
    repository: RepositorySnapshot,
    installation: InstallationId | None,
    situation: Situation,
    former_name: RepoName | None = None,
) -> Iterator[Fact]:
    """Yield the fact that records ``repository``, if it is new or changed, or if ``former_name`` is not known yet."""
    known_repository = situation.known.repositories.get(repository.id)
    if known_repository is not None:
        # not every payload contains the enterprise or the installation; known values stay
        repository = replace(repository, enterprise=repository.enterprise or known_repository.snapshot.enterprise)
        installation = installation or known_repository.installation
    is_former_name_known = former_name is None or situation.known.resolve_repository_name(former_name) is not None
    if (
        not is_former_name_known
        or known_repository is None
        or (known_repository.snapshot, known_repository.installation) != (repository, installation)
    ):
        yield RepositoryObserved(repository, installation, former_name)


def _record_item(item: ItemSnapshot, situation: Situation, since: Instant | None) -> Iterator[Fact]:
    """Yield the fact that records ``item``, if it is new, or changed and not older than the known version."""
    if item == situation.known.items.get(item.id):
        return
    deduplicated = replace(
        item,
        title=situation.kept.get(item.title, item.title),
        body=situation.kept.get(item.body, item.body) if item.body is not None else None,
    )
    known_item = situation.known.items.get(item.id)
    has_new_state_time = since is not None and since != situation.known.in_state_since.get(item.id)
    if known_item is None or (
        known_item.updated_at <= item.updated_at and (known_item != deduplicated or has_new_state_time)
    ):
        if known_item is not None and known_item.body != deduplicated.body:
            yield from keep_first_body(known_item, situation.known)
        yield ItemObserved(deduplicated, since)


def _record_head_commit(written: ItemWritten, situation: Situation) -> Iterator[Fact]:
    """Record the head commit of an open pull request, unless a newer webhook reported another head or the closing."""
    item = _prefer_fetched_snapshot(written.item, situation)
    state = situation.known
    fetched_head = situation.observed.details.get(PullHeadSeen)
    commit = fetched_head.commit if fetched_head else written.head
    updated_at = written.item.updated_at
    if commit is None or item.state is not ItemState.OPEN or state.head_commits.get(item.id) == commit:
        return
    known_item = state.items.get(item.id)
    was_closed_later = (
        known_item is not None and known_item.state is not ItemState.OPEN and known_item.updated_at > updated_at
    )
    if not was_closed_later and state.head_reported_at.get(item.id, 0) <= updated_at:
        yield PullHeadObserved(item.id, commit, updated_at)


def _prefer_fetched_snapshot(item: ItemSnapshot, situation: Situation) -> ItemSnapshot:
    """Return the snapshot of ``item`` that was fetched from GitHub if there is one, or else the webhook's ``item``.

    The item is fetched when two changes had the same second.
    """
    for fetched in situation.observed.items:
        if fetched.item is not None and fetched.item.id == item.id:
            return fetched.item
    return item


def _record_fetched_items(situation: Situation, source: Source | None) -> Iterator[Fact]:
    """Yield the facts that record the items and repositories which were fetched from GitHub while gathering."""
    source_repository = source.repository if source is not None else None
    for fetched in situation.observed.items:
        if fetched.repository is not None and situation.known.resolve_repository_name(fetched.ref.repo) is None:
            known_repository = situation.known.repositories.get(fetched.repository.id)
            snapshot = known_repository.snapshot if known_repository else fetched.repository
            former_name = fetched.ref.repo if fetched.ref.repo.casefold() != snapshot.name.casefold() else None
            # the repository's own webhooks say which installation may write there
            installation = known_repository.installation if known_repository else None
            if source is not None and source_repository is not None and source_repository.id == snapshot.id:
                installation = installation or source.installation
            yield RepositoryObserved(snapshot, installation, former_name)
        elif (
            upstream_repository := situation.known.resolve_repository_name(fetched.ref.repo)
        ) and upstream_repository.installation is None:
            # one that GitHub no longer shows is private or deleted; its links stay, in case it comes back
            current_snapshot = fetched.repository or replace(
                upstream_repository.snapshot, visibility=Visibility.PRIVATE
            )
            yield from _record_repository(current_snapshot, None, situation)
        if fetched.item is not None and _should_record_fetched_item(fetched.item, situation.known):
            yield ItemObserved(fetched.item)


def _should_record_fetched_item(item: ItemSnapshot, state: State) -> bool:
    """Return whether the fetched ``item`` is unknown, or is an upstream item that has changed since its known
    version.
    """
    known_item = state.items.get(item.id)
    if known_item is None or not is_upstream(item.id, state):
        return known_item is None
    return known_item != item and known_item.updated_at <= item.updated_at


def _record_installation(changed: InstallationChanged, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that record the change of an installation, and the repositories that it gained or lost."""
    is_deleted = changed.change is InstallationChange.DELETED
    if is_deleted:
        yield InstallationRemoved(changed.installation)
    else:
        yield from _record_account(changed, situation)
        if not must_await_survey(changed, situation.known):
            for repository in changed.added:
                yield from _record_repository(repository, changed.installation, situation)
        yield from _record_reach_changes(changed, situation.known)
    for repo in changed.removed:
        known_repository = situation.known.repositories.get(repo)
        # A repository that has moved to another installation stays.
        if known_repository is None or known_repository.installation in (None, changed.installation):
            yield RepositoryRemoved(repo, returns=True)


def _record_reach_changes(changed: InstallationChanged, state: State) -> Iterator[Fact]:
    """Record which repositories went out of reach, and which returned.

    A repository that belongs to another installation is skipped, since it starts afresh there.
    """
    listed = {repository.id for repository in changed.added}
    for repo in sorted({*listed, *changed.out_of_reach}):
        known_repository = state.repositories.get(repo)
        is_in_reach = repo in listed
        if (
            known_repository
            and known_repository.installation == changed.installation
            and known_repository.is_out_of_reach is is_in_reach
        ):
            yield RepositoryAccessChanged(repo, is_in_reach)


def _record_account(changed: InstallationChanged, situation: Situation) -> Iterator[Fact]:
    """Record the account of an installation, and whether the installation is suspended.

    A webhook that is older than the state does not change whether it is suspended.
    """
    known_account = situation.known.installations.get(changed.installation)
    account = changed.account
    suspended = changed.suspended
    changed_at = changed.at
    if known_account is not None and changed.at < known_account.at:
        if suspended and not known_account.suspended:
            # The suspension ended before ecos heard of it. What happened meanwhile is read once its start and its
            # end are both known.
            for was_suspended, observed_at in ((True, changed_at), (False, known_account.at)):
                yield InstallationObserved(
                    changed.installation, known_account.id, known_account.login, was_suspended, observed_at
                )
            return
        suspended = known_account.suspended
        changed_at = known_account.at
    is_newer_change = (
        changed.change is InstallationChange.CHANGED and known_account is not None and changed_at > known_account.at
    )
    if (
        known_account is None
        or is_newer_change
        or (known_account.login, known_account.suspended) != (account.login, suspended)
    ):
        yield InstallationObserved(changed.installation, account.id, account.login, suspended, changed_at)
