"""Turns what people write in issues, pull requests and comments into links, each with the words that prove it."""

from collections.abc import Iterator
from operator import attrgetter, itemgetter

from bot.orchestrator import name_lookup
from bot.orchestrator.decision import NOTHING, Decision
from bot.orchestrator.incoming_text import IncomingText, item_of, source_of, spoken_in
from bot.orchestrator.situation import ReadText, Situation
from bot.orchestrator.text_limits import shortfall
from bot.record.fact import GONE, EvidenceStated, Fact
from bot.record.inbound import (
    CommentDeleted,
    CommentWritten,
    Inbound,
    RepositorySnapshot,
    SweepDue,
    TextDue,
)
from bot.record.link import (
    Evidence,
    Link,
    LinkDeclared,
    LinkRestored,
    LinkVouched,
    Origin,
    Provenance,
)
from bot.record.text import Span
from bot.state.model import State
from bot.text.links import Claim, in_pull_request
from bot.vocabulary import IssueId, ItemKind, Permission, Relation, TextId


def link(inbound: Inbound, situation: Situation) -> Decision:
    """State what each new text proves now, and restore what people had stated of links that are back."""
    if isinstance(inbound, SweepDue):
        return Decision(tuple(_restored(situation.known)))
    if not situation.heard and not isinstance(inbound, CommentDeleted):
        return NOTHING
    source, written_in = source_of(inbound), spoken_in(inbound)
    if source is None or source.repository is None or written_in is None:
        return NOTHING
    # the webhook of a deleted comment may be the first that brings a new body
    facts = [_withdrawn(inbound)] if isinstance(inbound, CommentDeleted) else []
    edited = isinstance(inbound, CommentWritten) and inbound.edited
    known = situation.known.repositories.get(written_in.id)
    where = known.snapshot if known is not None else written_in
    for heard in situation.heard:
        if not heard.stands:
            continue
        claims = heard.reading.claims and _claims(heard, inbound, situation.known)
        evidence = tuple(_evidence(claims, heard.incoming, where, situation)) if claims else ()
        origin = heard.incoming.origin
        part = bool(shortfall(heard, where, situation))
        known_there = origin in situation.known.statements
        if evidence or part or known_there or (edited and origin.comment):
            right = situation.right(heard.incoming.by.id, source.repository.id)
            before = situation.known.statements.get(origin)
            if isinstance(inbound, TextDue) and before is not None:
                # its links count with the author's earlier right, if that was higher
                right = max(right, before.provenance.right, key=attrgetter("value"))
                evidence = _added(before.evidence, evidence)
            provenance = Provenance(heard.incoming.by.id, heard.incoming.by.login, right)
            facts.append(
                EvidenceStated(
                    origin, heard.incoming.text, provenance, heard.incoming.at, evidence, part
                )
            )
    return Decision(tuple(facts)) if facts else NOTHING


def _restored(known: State) -> Iterator[Fact]:
    """What people had stated by command about the links of a repository that is accessible again, if both ends are
    known.

    If somebody declined the link since then, that counts.
    """
    for link, kept in sorted(known.away.items(), key=itemgetter(0)):
        if link.source not in known.items or link.target not in known.items:
            continue
        record = known.links.get(link)
        if (said := kept.declaration) is not None and not (record is not None and record.declined):
            yield LinkDeclared(link, said.origin, said.provenance, said.at)
        if kept.vouched is not None:
            yield LinkVouched(link, kept.vouched.provenance, kept.vouched.texts)
        yield LinkRestored(link)


def _added(before: tuple[Evidence, ...], now: tuple[Evidence, ...]) -> tuple[Evidence, ...]:
    """What a text that is read again proved before, and what ``now`` adds.

    Words that were read before keep their meaning, whichever item their names refer to today.
    """
    known = {one.words for one in before}
    return (*before, *(one for one in now if one.words not in known))


def _withdrawn(inbound: CommentDeleted) -> EvidenceStated:
    """Keep a record that the comment was deleted, so that its late ``created`` does not bring it back."""
    origin = Origin(inbound.item.id, inbound.comment)
    sender = inbound.source.sender
    remover = Provenance(sender.id, sender.login, Permission.NONE)
    return EvidenceStated(origin, None, remover, GONE, ())


def _claims(heard: ReadText, inbound: Inbound, known: State) -> tuple[Claim, ...]:
    """Closing keywords count where GitHub reads them: in the description of a pull request."""
    item, claims = item_of(inbound), heard.reading.claims
    item = item or known.items.get(heard.incoming.origin.item)
    if item is None or item.kind is not ItemKind.PULL_REQUEST:
        return claims
    return in_pull_request(claims) if heard.incoming.origin == Origin(item.id) else claims


def _evidence(
    claims: tuple[Claim, ...],
    incoming: IncomingText,
    where: RepositorySnapshot,
    situation: Situation,
) -> Iterator[Evidence]:
    if incoming.text is None:
        return
    typed = set()
    found: list[tuple[Link, Claim]] = []
    for claim in claims:
        target = _target(claim, where, situation)
        if target is None or target == incoming.origin.item:
            continue
        ends = (incoming.origin.item, target)
        source, other = reversed(ends) if claim.inverse else ends
        found.append((Link(source, claim.relation, other), claim))
        if claim.relation is not Relation.RELATES:
            typed.add(target)
    yield from _distinct(found, typed, incoming.text)


def _distinct(
    found: list[tuple[Link, Claim]], typed: set[IssueId], text: TextId
) -> Iterator[Evidence]:
    """Two names may mean one item: a typed link then replaces the plain mention, and each link is proved once."""
    proved = set()
    for proven, claim in found:
        plain = proven.relation is Relation.RELATES
        if proven in proved or (plain and proven.target in typed):
            continue
        proved.add(proven)
        yield Evidence(proven, Span(text, claim.start, claim.end))


def _target(claim: Claim, where: RepositorySnapshot, situation: Situation) -> IssueId | None:
    """The item that is meant, if it exists: the state knows it, or it was fetched and tracked just before."""
    found = name_lookup.look_up(claim.mention, where, situation.known)
    return found[1] if found and found[1] in situation.known.items else None
