"""The keys of the state that a decision reads because of its inbound, besides those that the texts name."""

from collections.abc import Iterator

from bot.orchestrator.inputs.incoming_text import lane_of, repositories_of
from bot.orchestrator.inputs.needs import NEEDS
from bot.orchestrator.inputs.page_parts import parts
from bot.record.inbound import (
    CommentWritten,
    Inbound,
    InstallationChanged,
    ItemDeleted,
    ItemTransferred,
    ItemWritten,
    RelationChanged,
    SweepDue,
)
from bot.record.listed import PageListed
from bot.state import keys
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.vocabulary import InstallationId, IssueId, Relation, RepoId

DEPENDANTS = 50
"""The most dependents of a changed item that are read. It bounds the size of a decision."""


def keys_read(inbound: Inbound, state: State) -> Iterator[str]:
    """The key of the inbound's item. If a repository changed or left, also all that links to it: it may be hidden."""
    if isinstance(inbound, PageListed):
        for part in parts(inbound):
            yield from keys_read(part, state)
        yield from (keys.make_item_key(pull.item) for pull in inbound.pulls)
        return
    lane = lane_of(inbound)
    if lane is not None:
        yield keys.make_item_key(lane)
        if lane in state.links_of:
            yield from map(keys.make_item_key, _dependants(lane, state)[:DEPENDANTS])
    for one in NEEDS.rows:
        yield from one.keys(inbound, state)
    if not isinstance(inbound, (CommentWritten, ItemWritten)):
        yield from _elsewhere(inbound, state)


def _elsewhere(inbound: Inbound, state: State) -> Iterator[str]:
    """The keys that the rarer inbounds read besides their own item."""
    if isinstance(inbound, RelationChanged):
        yield keys.make_item_key(inbound.link.target)
    if isinstance(inbound, ItemDeleted):
        yield from map(keys.make_item_key, _related(inbound.item, state))
    if isinstance(inbound, SweepDue):
        yield from map(keys.make_item_key, inbound.items)
    if isinstance(inbound, ItemTransferred):
        yield from map(keys.make_item_key, _tells_of(inbound.item, state))
        if inbound.to is not None:
            yield keys.make_item_key(inbound.to.id)
    if isinstance(inbound, InstallationChanged):
        yield from _refused(inbound.installation, state)
    if changed := frozenset(one for one in repositories_of(inbound) if not _scanned(one, state)):
        yield from _showing(changed, state)


def _scanned(repo: RepoId, state: State) -> bool:
    """Whether only a scan has read ``repo``. Then ecos shows nothing of it anywhere."""
    return repo in state.repositories and is_scan_installation(
        state.repositories[repo].installation
    )


def _showing(changed: frozenset[RepoId], state: State) -> Iterator[str]:
    """The keys of the items at which ecos may show something of the ``changed`` repositories."""
    for item, links in state.links_of.items():
        if item.repo in changed:
            yield from (
                keys.make_item_key(end) for one in links for end in (one.source, one.target)
            )
    for (item, _), own in state.own.items():
        if own.names and changed.intersection((item.repo, *own.names)):
            yield keys.make_item_key(item)
    for item, spoken in state.spoken.items():
        if any(one.names and changed.intersection((item.repo, *one.names)) for one in spoken):
            yield keys.make_item_key(item)


def _tells_of(item: IssueId, state: State) -> Iterator[IssueId]:
    """The items at which ecos may have written the title of ``item``."""
    yield from (
        at for at, posted in state.spoken.items() if any(item in one.titles for one in posted)
    )
    for (at, _), own in state.own.items():
        if item.repo in (at.repo, *own.names):
            yield at


def _refused(installation: InstallationId, state: State) -> Iterator[str]:
    """The keys of items with a refused write, which GitHub may allow now that the App's permissions changed."""
    for item in state.refused:
        home = state.repositories.get(item.repo)
        if home is not None and home.installation == installation:
            yield keys.make_item_key(item)


def _related(item: IssueId, state: State) -> Iterator[IssueId]:
    """The other ends of the native relations of ``item``. They may have a free slot once it is gone."""
    for link in state.links_of.get(item, ()):
        native = state.links[link].native
        if native.is_made_by_ecos or native.is_made_by_others:
            yield link.target if link.source == item else link.source


def _dependants(item: IssueId, state: State) -> list[IssueId]:
    """The items that wait for ``item``: a master issue that shows one of them as blocked must be checked too."""
    return [
        link.source
        for link in state.links_of.get(item, ())
        if link.relation is Relation.DEPENDS_ON and link.target == item
    ]
