"""Lists the state keys that a decision reads because of its inbound, besides the keys of items that its texts name."""

from collections.abc import Iterator

from bot.basics.vocabulary import InstallationId, IssueId, Relation, RepoId
from bot.orchestrator.inputs.decision_needs import DECISION_NEEDS
from bot.orchestrator.inputs.incoming_text import get_changed_repositories, get_ordering_item
from bot.orchestrator.inputs.page_parts import split_page
from bot.record.import_pages import PageListed
from bot.record.inbound import (
    CommentWritten,
    Inbound,
    InstallationChanged,
    ItemDeleted,
    ItemRefreshSweepDue,
    ItemTransferred,
    ItemWritten,
    RelationChanged,
)
from bot.state import keys
from bot.state.imports import is_scan_installation
from bot.state.model import State

MAX_DEPENDENTS_READ = 50
"""The maximum number of dependents of a changed item that a decision reads. It bounds the size of a decision."""


def list_inbound_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys that the decision on ``inbound`` reads, beginning with the key of the inbound's item.

    If a repository changed or was removed, the keys of all items that link to it are included, since it may
    now be hidden.
    """
    if isinstance(inbound, PageListed):
        for part in split_page(inbound):
            yield from list_inbound_keys(part, state)
        yield from (keys.make_item_key(pull.item) for pull in inbound.pulls)
        return
    lane = get_ordering_item(inbound)
    if lane is not None:
        yield keys.make_item_key(lane)
        if lane in state.links_of:
            yield from map(keys.make_item_key, _list_dependents(lane, state)[:MAX_DEPENDENTS_READ])
    for feature_needs in DECISION_NEEDS.rows:
        yield from feature_needs.keys(inbound, state)
    if not isinstance(inbound, (CommentWritten, ItemWritten)):
        yield from _list_extra_keys(inbound, state)


def _list_extra_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the keys that an inbound other than a written comment or item reads, besides the key of its own item."""
    if isinstance(inbound, RelationChanged):
        yield keys.make_item_key(inbound.link.target)
    if isinstance(inbound, ItemDeleted):
        yield from map(keys.make_item_key, _list_natively_related(inbound.item, state))
    if isinstance(inbound, ItemRefreshSweepDue):
        yield from map(keys.make_item_key, inbound.items)
    if isinstance(inbound, ItemTransferred):
        yield from map(keys.make_item_key, _list_items_showing_title(inbound.item, state))
        if inbound.to is not None:
            yield keys.make_item_key(inbound.to.id)
    if isinstance(inbound, InstallationChanged):
        yield from _list_refused_write_keys(inbound.installation, state)
    if changed := frozenset(repo for repo in get_changed_repositories(inbound) if not _is_only_scanned(repo, state)):
        yield from _list_keys_showing_repos(changed, state)


def _is_only_scanned(repo: RepoId, state: State) -> bool:
    """Return whether only a scan has read ``repo``. Then ecos shows nothing of it anywhere."""
    return repo in state.repositories and is_scan_installation(state.repositories[repo].installation)


def _list_keys_showing_repos(changed: frozenset[RepoId], state: State) -> Iterator[str]:
    """Yield the keys of the items at which ecos may show something of the ``changed`` repositories."""
    for item, links in state.links_of.items():
        if item.repo in changed:
            yield from (keys.make_item_key(end) for link in links for end in (link.source, link.target))
    for (item, _), own_text in state.written_aspects.items():
        if own_text.names and changed.intersection((item.repo, *own_text.names)):
            yield keys.make_item_key(item)
    for item, replies in state.posted_replies.items():
        if any(reply.names and changed.intersection((item.repo, *reply.names)) for reply in replies):
            yield keys.make_item_key(item)


def _list_items_showing_title(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the items at which ecos may have written the title of ``item``."""
    yield from (
        thread for thread, replies in state.posted_replies.items() if any(item in reply.titles for reply in replies)
    )
    for (own_thread, _), own_text in state.written_aspects.items():
        if item.repo in (own_thread.repo, *own_text.names):
            yield own_thread


def _list_refused_write_keys(installation: InstallationId, state: State) -> Iterator[str]:
    """Yield the keys of items with a refused write, which GitHub may allow now that the App's permissions changed."""
    for item in state.refused_actions:
        repository = state.repositories.get(item.repo)
        if repository is not None and repository.installation == installation:
            yield keys.make_item_key(item)


def _list_natively_related(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the items that GitHub's own relations connect with ``item``.

    They may have room for another such relation once ``item`` is gone.
    """
    for link in state.links_of.get(item, ()):
        native = state.links[link].native
        if native.is_made_by_ecos or native.is_made_by_others:
            yield link.target if link.source == item else link.source


def _list_dependents(item: IssueId, state: State) -> list[IssueId]:
    """Return the items that depend on ``item``.

    They are read because a master issue that shows one of them as blocked must be checked too.
    """
    return [
        link.source
        for link in state.links_of.get(item, ())
        if link.relation is Relation.DEPENDS_ON and link.target == item
    ]
