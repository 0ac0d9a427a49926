"""Decides which upstream items ecos follows. These are items in public repositories that it does not serve.

They send no webhooks. ecos reads one only if an open item depends on it, and within the limits below. All
functions are pure.
"""

from collections.abc import Iterator, Sequence
from itertools import islice

from bot.basics.vocabulary import InstallationId, IssueId, IssueRef, Relation
from bot.orchestrator.inputs import name_lookup
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.work.status import build_work_for_readers

MAX_FOLLOWED_ITEMS = 200
"""The maximum number of upstream items that are followed at a time."""
MAX_NEW_ITEMS_PER_TEXT = 20
"""The maximum number of upstream items that one text or command can add."""
MAX_ITEMS_FOR_OUTSIDERS = 50
"""Writers without triage rights can add upstream items only while fewer than this are known, followed or not."""
MAX_ITEMS_PER_OUTSIDER_TEXT = 3
"""The maximum number of upstream items for one text of a writer without triage rights."""


def is_upstream(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is in a known repository that no installation of ecos serves."""
    repository = state.repositories.get(item.repo)
    return repository is not None and repository.installation is None


def list_followed_items(state: State) -> Iterator[IssueId]:
    """Yield the upstream items that an open item depends on."""
    unserved = {repo for repo, repository in state.repositories.items() if repository.installation is None}
    work = build_work_for_readers(state, None)
    if not unserved:
        return
    upstream_items = sorted(linked_item for linked_item in state.links_of if linked_item.repo in unserved)
    for item in upstream_items:
        links = (link for link in work.get_neighbours(item).unconfirmed if link.relation is Relation.DEPENDS_ON)
        dependents = (*work.find_stated_dependents(item), *(link.source for link in links if link.target == item))
        if any(work.is_open(other) and other.repo not in unserved for other in dependents):
            yield item


def select_refs_within_limits(
    refs: Sequence[IssueRef], state: State, *, has_triage_right: bool, already_added: int
) -> list[IssueRef]:
    """Return those of ``refs``, the upstream items that one text names, which the limits allow ecos to follow.

    ``already_added`` is the number of items that this decision has added before. Items that are already
    followed do not count, so reading a text again adds further ones.
    """
    if not refs:
        return []
    followed_items = {*list_followed_items(state)}
    followed_refs = [
        ref for ref in refs if (resolved := name_lookup.look_up_ref(ref, state)) and resolved[1] in followed_items
    ]
    room = min(MAX_NEW_ITEMS_PER_TEXT, MAX_FOLLOWED_ITEMS - len(followed_items) - already_added)
    if not has_triage_right:
        stored_count = sum(is_upstream(item, state) for item in state.items)
        room = min(
            room,
            MAX_ITEMS_PER_OUTSIDER_TEXT - len(followed_refs),
            MAX_ITEMS_FOR_OUTSIDERS - stored_count - already_added,
        )
    return [
        *followed_refs[:MAX_NEW_ITEMS_PER_TEXT],
        *islice((ref for ref in refs if ref not in followed_refs), max(0, room)),
    ]


def pick_reading_installation(state: State, *, scans: bool = False) -> InstallationId | None:
    """Return an installation with which to read upstream items. Any installation can read public repositories."""
    usable = (installation for installation in state.installations if is_scan_installation(installation) is scans)
    return min((installation for installation in usable if not state.is_suspended(installation)), default=None)
