"""Converts the state to plain rows for people, which ``ecos status`` and ``ecos parked`` print.

The rows hold only values and no sentences, and they refer to texts by id. Nothing is hidden, so the reader
must be allowed to see everything. What a thread may show is decided elsewhere.
"""

from collections import Counter
from collections.abc import Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, IssueRef, Relation, Term
from bot.record import codec
from bot.record.action import ActionId
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, MirrorEnd, Origin, Provenance
from bot.record.text import Span
from bot.state.cycles import find_all_cycles
from bot.state.keys import make_item_key
from bot.state.maintained_aspects import find_maintained_comment
from bot.state.model import LinkRecord, State


class LinkReason(Record):
    """Who states or confirms a link, and where."""

    provenance: Provenance
    origin: Origin | None
    words: Span | None
    """The words at ``origin`` that state the link, or None if a command states or confirms it."""


class LinkRow(Record):
    """A link that is in effect, as seen from one of its two items."""

    relation: Relation
    outward: bool
    """Whether the item from which the link is seen is its source."""
    other: IssueId
    ref: IssueRef | None
    """The current name of the item at the other end."""
    seen: ItemSnapshot | None
    """The snapshot of the item at the other end, or None while ecos does not know that item."""
    confirmed: bool
    reasons: tuple[LinkReason, ...]
    native: Provenance | None
    """Who made the relation on GitHub itself, if anybody did."""
    unmirrored: MirrorEnd | None
    """Why GitHub does not show the link, if it should and does not."""


class PendingRow(Record):
    """An action in the outbox, as a row for display."""

    action: ActionId
    kind: str
    item: IssueId
    cause: str
    attempts: int
    attempting: bool
    due: Instant | None
    """When the action is due, or None if it is due at once."""


class WaitingRow(Record):
    """A cause that has no decision yet, as a row for display."""

    cause: str
    received: Index
    """The index of the log entry with which the cause was received."""
    parked: str | None
    """Why the cause waits for a person, or None if it does not."""


class ItemStatus(Record):
    """What ``ecos status`` shows about one item: its links, and the causes and actions that are pending for it."""

    item: IssueId
    ref: IssueRef | None
    seen: ItemSnapshot | None
    """The snapshot of the item, or None if ecos does not know it."""
    links: tuple[LinkRow, ...]
    waiting: tuple[WaitingRow, ...]
    pending: tuple[PendingRow, ...]
    comment: CommentId | None
    """The comment that ecos keeps up to date at the item, if any."""
    changed: Index
    """The index of the last log entry that changed anything about the item."""


class LinkCycle(Record):
    """A cycle of links that all have the same relation."""

    relation: Relation
    path: tuple[IssueId, ...]
    """The items along the cycle. The last one is the same as the first."""


class StateOverview(Record):
    """Summary figures for the whole state, as of the log entry ``applied``."""

    applied: Index
    recorded_at: Instant
    term: Term
    policy_hash: str
    installations: int
    repositories: int
    items: int
    links: int
    """The number of links that are in effect."""
    confirmed: int
    """The number of links in effect that are confirmed."""
    waiting: int
    parked: int
    outbox: tuple[tuple[str, int], ...]
    """The number of pending actions of each kind."""
    saved: int
    """The number of edits of roll-ups that a later edit made unnecessary."""
    suspended: tuple[str, ...]
    """The logins of the accounts for which GitHub refuses all requests."""
    missed: tuple[str, ...]
    """The causes whose webhooks did not arrive."""
    installed: int
    """The number of repositories in which ecos is installed and which it can reach."""
    imported: int
    """The number of the ``installed`` repositories that are fully read."""
    circles: tuple[LinkCycle, ...]


def build_overview(state: State) -> StateOverview:
    """Return the summary figures for the whole state."""
    links_in_effect = [record for record in state.links.values() if record.is_in_effect]
    parked_count = sum(waiting.parked is not None for waiting in state.waiting_causes.values())
    repositories = state.repositories.items()
    installed = {
        repo for repo, repository in repositories if repository.installation and not repository.is_out_of_reach
    }
    action_counts = Counter(codec.get_kind_name(type(pending.action)) for pending in state.outbox.values())
    return StateOverview(
        applied=state.applied_index,
        recorded_at=state.recorded_at,
        term=state.term,
        policy_hash=state.policy_hash,
        installations=len(state.installations),
        repositories=len(state.repositories),
        items=len(state.items),
        links=len(links_in_effect),
        confirmed=sum(record.is_confirmed for record in links_in_effect),
        waiting=len(state.waiting_causes) - parked_count,
        parked=parked_count,
        outbox=tuple(sorted(action_counts.items())),
        saved=state.saved_edit_count,
        suspended=tuple(sorted(account.login for account in state.installations.values() if account.suspended)),
        missed=tuple(sorted(state.missed_deliveries)),
        installed=len(installed),
        imported=len(installed.difference(state.imports)),
        circles=tuple(LinkCycle(relation, path) for relation, path in find_all_cycles(state)),
    )


def build_item_status(state: State, item: IssueId, item_by_cause: Mapping[str, IssueId]) -> ItemStatus:
    """Return everything that ``ecos status`` shows about ``item``.

    ``item_by_cause`` gives the item that each waiting cause is about. It comes from the log, since the state
    keeps no inbounds.
    """
    return ItemStatus(
        item=item,
        ref=get_issue_ref(state, item),
        seen=state.items.get(item),
        links=tuple(_build_link_row(state, link, item) for link in state.list_links_in_effect(item)),
        waiting=tuple(row for row in list_waiting_causes(state) if item_by_cause.get(row.cause) == item),
        pending=tuple(row for row in list_pending_actions(state) if row.item == item),
        comment=find_maintained_comment(item, state),
        changed=state.get_version(make_item_key(item)),
    )


def list_waiting_causes(state: State) -> tuple[WaitingRow, ...]:
    """Return the causes that have no decision yet, oldest first."""
    rows = [
        WaitingRow(cause, waiting_cause.received, waiting_cause.parked)
        for cause, waiting_cause in state.waiting_causes.items()
    ]
    return tuple(sorted(rows, key=lambda row: row.received))


def list_parked_causes(state: State) -> tuple[WaitingRow, ...]:
    """Return the causes that wait for a person, oldest first."""
    return tuple(row for row in list_waiting_causes(state) if row.parked is not None)


def list_pending_actions(state: State) -> tuple[PendingRow, ...]:
    """Return the actions of the outbox, in their order."""
    rows = sorted(state.outbox.items(), key=lambda row: row[1].place)
    return tuple(
        PendingRow(
            action=action,
            kind=codec.get_kind_name(type(pending_action.action)),
            item=pending_action.action.item,
            cause=pending_action.cause,
            attempts=pending_action.attempts,
            attempting=pending_action.attempting,
            due=pending_action.settle_at or pending_action.retry_at,
        )
        for action, pending_action in rows
    )


def get_issue_ref(state: State, item: IssueId) -> IssueRef | None:
    """Return the current ``owner/name#number`` of ``item``, or None if its repository is unknown."""
    repository = state.repositories.get(item.repo)
    return None if repository is None else IssueRef(repository.snapshot.name, item.number)


def _build_link_row(state: State, link: Link, item: IssueId) -> LinkRow:
    outward = link.source == item
    other = link.target if outward else link.source
    record = state.links[link]
    return LinkRow(
        relation=link.relation,
        outward=outward,
        other=other,
        ref=get_issue_ref(state, other),
        seen=state.items.get(other),
        confirmed=record.is_confirmed,
        reasons=_list_link_reasons(record),
        native=record.native.by,
        unmirrored=record.native.mirror_failure,
    )


def _list_link_reasons(record: LinkRecord) -> tuple[LinkReason, ...]:
    """Return who states the link: first by command, then by vouching, then in texts that are not overruled."""
    declaration = record.declaration
    declared = (LinkReason(declaration.provenance, declaration.origin, None),) if declaration else ()
    proved = (LinkReason(proof.provenance, proof.origin, proof.words) for proof in record.active_proofs)
    vouched = (LinkReason(record.vouched.provenance, None, None),) if record.vouched else ()
    return (*declared, *vouched, *proved)
