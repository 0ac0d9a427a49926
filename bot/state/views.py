"""The state as plain rows for people: what ``ecos status`` and ``ecos parked`` print.

Values only, no sentences; texts by reference. Nothing is hidden, so the reader must be allowed to see everything. What
a thread may show is decided elsewhere.
"""

from collections import Counter
from collections.abc import Mapping

from bot.frozen import dataclass
from bot.record import codec
from bot.record.action import ActionId
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, MirrorEnd, Origin, Provenance
from bot.record.text import Span
from bot.state.cycles import all_cycles
from bot.state.kept import own_comment
from bot.state.keys import item_key
from bot.state.model import LinkRecord, State
from bot.vocabulary import CommentId, Index, Instant, IssueId, IssueRef, Relation, Term


@dataclass(frozen=True, slots=True)
class Reason:
    """Who states or confirms a link: with ``words`` at ``origin``, or by command where there are none."""

    provenance: Provenance
    origin: Origin | None
    words: Span | None


@dataclass(frozen=True, slots=True)
class LinkRow:
    """A link in effect, seen from one end: ``outward`` if that end is the source. ``ref``: the current name of the
    other end.

    ``seen`` is ``None`` while ecos does not know the other end. ``native``: who made the relation on GitHub itself;
    ``unmirrored``: why GitHub does not show it.
    """

    relation: Relation
    outward: bool
    other: IssueId
    ref: IssueRef | None
    seen: ItemSnapshot | None
    confirmed: bool
    reasons: tuple[Reason, ...]
    native: Provenance | None
    unmirrored: MirrorEnd | None


@dataclass(frozen=True, slots=True)
class PendingRow:
    """An action of the outbox. ``due`` is ``None`` for at once."""

    action: ActionId
    kind: str
    item: IssueId
    cause: str
    attempts: int
    attempting: bool
    due: Instant | None


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """A cause without a decision, received with entry ``received``; ``parked`` says why it waits for a person."""

    cause: str
    received: Index
    parked: str | None


@dataclass(frozen=True, slots=True)
class ItemStatus:
    """One item. ``comment`` is the one that ecos keeps there; ``changed`` the last entry that changed anything here."""

    item: IssueId
    ref: IssueRef | None
    seen: ItemSnapshot | None
    links: tuple[LinkRow, ...]
    waiting: tuple[WaitingRow, ...]
    pending: tuple[PendingRow, ...]
    comment: CommentId | None
    changed: Index


@dataclass(frozen=True, slots=True)
class Cycle:
    """``path`` ends where it began."""

    relation: Relation
    path: tuple[IssueId, ...]


@dataclass(frozen=True, slots=True)
class Overview:
    """Figures for the whole state, as of entry ``applied``. ``links``: how many are in effect, ``confirmed``: how many
    of them are confirmed. ``outbox``: by kind.

    ``saved``: edits of roll-ups that a later edit made unnecessary. ``suspended``: the accounts where GitHub refuses
    all requests. ``missed``: causes whose webhooks did not arrive. ``installed``: the repositories with ecos that it
    reaches; ``imported``: those that are fully read.
    """

    applied: Index
    recorded_at: Instant
    term: Term
    policy_hash: str
    installations: int
    repositories: int
    items: int
    links: int
    confirmed: int
    waiting: int
    parked: int
    outbox: tuple[tuple[str, int], ...]
    saved: int
    suspended: tuple[str, ...]
    missed: tuple[str, ...]
    installed: int
    imported: int
    circles: tuple[Cycle, ...]


def overview(state: State) -> Overview:
    standing = [record for record in state.links.values() if record.stands]
    stuck = sum(waiting.parked is not None for waiting in state.waiting.values())
    homes = state.repositories.items()
    installed = {repo for repo, home in homes if home.installation and not home.is_out_of_reach}
    kinds = Counter(codec.kind_of(type(pending.action)) for pending in state.outbox.values())
    return Overview(
        applied=state.applied,
        recorded_at=state.recorded_at,
        term=state.term,
        policy_hash=state.policy_hash,
        installations=len(state.installations),
        repositories=len(state.repositories),
        items=len(state.items),
        links=len(standing),
        confirmed=sum(record.confirmed for record in standing),
        waiting=len(state.waiting) - stuck,
        parked=stuck,
        outbox=tuple(sorted(kinds.items())),
        saved=state.saved,
        suspended=tuple(sorted(one.login for one in state.installations.values() if one.suspended)),
        missed=tuple(sorted(state.missed)),
        installed=len(installed),
        imported=len(installed.difference(state.imports)),
        circles=tuple(Cycle(relation, path) for relation, path in all_cycles(state)),
    )


def item_status(state: State, item: IssueId, concerns: Mapping[str, IssueId]) -> ItemStatus:
    """All about ``item``. ``concerns``: cause → its item, from the log, since the state keeps no inbounds."""
    return ItemStatus(
        item=item,
        ref=ref_of(state, item),
        seen=state.items.get(item),
        links=tuple(_link(state, link, item) for link in state.links_at(item)),
        waiting=tuple(row for row in waiting(state) if concerns.get(row.cause) == item),
        pending=tuple(row for row in pending(state) if row.item == item),
        comment=own_comment(item, state),
        changed=state.version(item_key(item)),
    )


def waiting(state: State) -> tuple[WaitingRow, ...]:
    """The causes without a decision, oldest first."""
    rows = [
        WaitingRow(cause, known.received, known.parked) for cause, known in state.waiting.items()
    ]
    return tuple(sorted(rows, key=lambda row: row.received))


def parked(state: State) -> tuple[WaitingRow, ...]:
    """The causes that wait for a person, oldest first."""
    return tuple(row for row in waiting(state) if row.parked is not None)


def pending(state: State) -> tuple[PendingRow, ...]:
    """The outbox in its order."""
    rows = sorted(state.outbox.items(), key=lambda row: row[1].place)
    return tuple(
        PendingRow(
            action=action,
            kind=codec.kind_of(type(known.action)),
            item=known.action.item,
            cause=known.cause,
            attempts=known.attempts,
            attempting=known.attempting,
            due=known.settle_at or known.retry_at,
        )
        for action, known in rows
    )


def ref_of(state: State, item: IssueId) -> IssueRef | None:
    """The current ``owner/name#number`` of ``item``."""
    repository = state.repositories.get(item.repo)
    return None if repository is None else IssueRef(repository.snapshot.name, item.number)


def _link(state: State, link: Link, item: IssueId) -> LinkRow:
    outward = link.source == item
    other = link.target if outward else link.source
    record = state.links[link]
    return LinkRow(
        relation=link.relation,
        outward=outward,
        other=other,
        ref=ref_of(state, other),
        seen=state.items.get(other),
        confirmed=record.confirmed,
        reasons=_reasons(record),
        native=record.native.by,
        unmirrored=record.native.unmirrored,
    )


def _reasons(record: LinkRecord) -> tuple[Reason, ...]:
    declaration = record.declaration
    declared = (Reason(declaration.provenance, declaration.origin, None),) if declaration else ()
    proved = (Reason(proof.provenance, proof.origin, proof.words) for proof in record.live)
    vouched = (Reason(record.vouched.provenance, None, None),) if record.vouched else ()
    return (*declared, *vouched, *proved)
