"""Upstream items: items in public repositories that ecos does not serve. They send no webhooks.

ecos reads one only if an open item depends on it, and within these limits. Pure.
"""

from collections.abc import Iterator, Sequence
from itertools import islice

from bot.orchestrator.inputs import name_lookup
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.vocabulary import InstallationId, IssueId, IssueRef, Relation
from bot.work.status import build_work_for_readers

MOST = 200
PER_TEXT = 20
"""The most items that are followed at a time, and the most that one text or command can add."""
OUTSIDERS_MOST = 50
OUTSIDERS_PER_TEXT = 3
"""The limits for writers without triage rights. The first counts all known upstream items, followed or not."""


def is_upstream(item: IssueId, state: State) -> bool:
    home = state.repositories.get(item.repo)
    return home is not None and home.installation is None


def followed(state: State) -> Iterator[IssueId]:
    """The upstream items that an open item depends on."""
    unserved = {
        repo for repo, repository in state.repositories.items() if repository.installation is None
    }
    work = build_work_for_readers(state, None)
    if not unserved:
        return
    upstream_items = sorted(
        linked_item for linked_item in state.links_of if linked_item.repo in unserved
    )
    for item in upstream_items:
        links = (
            link
            for link in work.get_neighbours(item).unconfirmed
            if link.relation is Relation.DEPENDS_ON
        )
        dependents = (
            *work.find_stated_dependents(item),
            *(link.source for link in links if link.target == item),
        )
        if any(work.is_open(other) and other.repo not in unserved for other in dependents):
            yield item


def admitted(
    wanted: Sequence[IssueRef], state: State, *, by_right: bool, taken: int
) -> list[IssueRef]:
    """The ``wanted`` items of one text that are within the limits. ``taken``: how many this decision already added.

    Items that are already followed do not count, so reading a text again adds further ones.
    """
    if not wanted:
        return []
    known = {*followed(state)}
    old = [ref for ref in wanted if (found := name_lookup.find(ref, state)) and found[1] in known]
    room = min(PER_TEXT, MOST - len(known) - taken)
    if not by_right:
        stored = sum(is_upstream(one, state) for one in state.items)
        room = min(room, OUTSIDERS_PER_TEXT - len(old), OUTSIDERS_MOST - stored - taken)
    return [*old[:PER_TEXT], *islice((ref for ref in wanted if ref not in old), max(0, room))]


def reader_of(state: State, *, scans: bool = False) -> InstallationId | None:
    """An installation for these requests: any can read public repositories."""
    usable = (one for one in state.installations if is_scan_installation(one) is scans)
    return min((one for one in usable if not state.is_suspended(one)), default=None)
