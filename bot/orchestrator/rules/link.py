"""Turns what people write in issues, pull requests and comments into links, each with the words that prove it.

It also notes the entries of the lists in an issue's description.
"""

from collections.abc import Iterable, Iterator
from operator import attrgetter, itemgetter

from bot.frozen import replace
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.blockers import note_blockers
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.entries import note_entries
from bot.orchestrator.inputs.incoming_text import IncomingText, item_of, source_of, spoken_in
from bot.orchestrator.inputs.moved_description import pass_on_confirmations
from bot.orchestrator.inputs.situation import ReadText, Situation
from bot.orchestrator.inputs.text_limits import shortfall
from bot.orchestrator.inputs.texts_to_reread import REVEALED
from bot.orchestrator.rules.bot_edits import keep_deleted_dependencies, keep_dependencies
from bot.orchestrator.say.audience import other_end
from bot.record.fact import DELETED_TEXT_TIME, EvidenceStated, Fact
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
    Guess,
    Link,
    LinkDeclared,
    LinkRestored,
    LinkVouched,
    Origin,
    Provenance,
)
from bot.record.text import Span
from bot.state import keys
from bot.state.events import get_item_state
from bot.state.model import State
from bot.text.links import LinkStatement, in_pull_request
from bot.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation
from bot.work.pulls import has_pull_as_parent


def link(inbound: Inbound, situation: Situation) -> Decision:
    """Record the evidence of each new text, and restore the commands' effects on links that are back."""
    if isinstance(inbound, SweepDue):
        return Decision(tuple(_restored(situation.known)))
    if not situation.heard and not isinstance(inbound, CommentDeleted):
        return NOTHING
    source = source_of(inbound)
    written_in = spoken_in(inbound)
    if source is None or source.repository is None or written_in is None:
        return NOTHING
    # the webhook of a deleted comment may be the first that brings a new body
    facts = _withdraw_comment(inbound, situation) if isinstance(inbound, CommentDeleted) else []
    edited = isinstance(inbound, CommentWritten) and inbound.edited
    moved = written_in.id != source.repository.id
    known = situation.known.repositories.get(written_in.id)
    where = known.snapshot if known is not None else written_in
    for heard in situation.heard:
        if not heard.stands:
            continue
        origin = heard.incoming.origin
        reading = heard.reading
        named = [*_named(heard, inbound, where, situation.known)] if reading.claims else []
        evidence = tuple(_evidence(named, heard.incoming, situation.known))
        missing = tuple(_missing(named, origin.item, situation.known))
        waits = reading.unread or bool(reading.awaited) or reading.has_order
        if isinstance(inbound, TextDue) and inbound.for_entries:
            evidence = tuple(_mentions(evidence, origin, situation.known))
        part = bool(shortfall(heard, where, situation))
        known_there = origin in situation.known.statements or heard.incoming.displaced
        if evidence or part or missing or waits or known_there or (edited and origin.comment):
            right = situation.right(heard.incoming.by.id, source.repository.id)
            if moved:
                right_there = situation.right(heard.incoming.by.id, written_in.id)
                right = max(right, right_there, key=attrgetter("value"))
            before = situation.known.statements.get(origin)
            if isinstance(inbound, TextDue) and before is not None:
                # its links count with the author's earlier right, if that was higher
                right = max(right, before.provenance.right, key=attrgetter("value"))
                earlier = _still_meant(before.evidence, heard, situation.known)
                earlier = _drop_bare_numbers(inbound, earlier, evidence)
                evidence = _added(earlier, evidence, origin, situation.known)
            provenance = Provenance(heard.incoming.by.id, heard.incoming.by.login, right)
            blockers = note_blockers(heard, evidence, where, situation.known)
            incoming = heard.incoming
            stated = EvidenceStated(
                origin=origin,
                text=incoming.text,
                provenance=provenance,
                at=incoming.at,
                evidence=evidence,
                partly=part,
                missing=missing,
                waits=waits,
                blockers=blockers,
            )
            stated = keep_dependencies(stated, inbound, situation)
            facts.append(stated)
            if moved and not origin.comment:
                facts += pass_on_confirmations(origin.item, origin.item, stated, situation.known)
        if not origin.comment:
            facts += note_entries(heard, where, situation)
    return Decision(tuple(facts)) if facts else NOTHING


def _mentions(found: Iterable[Evidence], origin: Origin, known: State) -> Iterator[Evidence]:
    """Downgrade links to newly named items to plain mentions, so that nothing new is mirrored on GitHub."""
    statement = known.statements.get(origin)
    old_evidence = statement.evidence if statement else ()
    already_named = {other_end(old.link, origin.item) for old in old_evidence}
    for one in found:
        other = other_end(one.link, origin.item)
        if one.link.relation is Relation.RELATES or other not in already_named:
            yield Evidence(Link(origin.item, Relation.RELATES, other), one.words)


def _still_meant(
    before: tuple[Evidence, ...], heard: ReadText, known: State
) -> tuple[Evidence, ...]:
    """``before`` without an entry's "depends on" and "closes" links, which earlier versions gave to the plan.

    A link that ecos copied to GitHub stays: only an edit may remove it there.
    """
    outline = heard.reading.outline
    ends = {one.end for one in (*outline.aside, *outline.numbers)} if outline else ()
    wrong = (Relation.DEPENDS_ON, Relation.CLOSES)
    return tuple(
        evidence
        for evidence in before
        if evidence.words.end not in ends
        or evidence.link.relation not in wrong
        or known.links[evidence.link].native.is_made_by_ecos
    )


def _drop_bare_numbers(
    due: TextDue, before: tuple[Evidence, ...], now: tuple[Evidence, ...]
) -> tuple[Evidence, ...]:
    """Drop the links that took ``vault #7`` for this repository's ``#7`` while ``vault`` was hidden."""
    if due.source.delivery != REVEALED:
        return before

    def is_local(evidence: Evidence) -> bool:
        return evidence.link.source.repo == evidence.link.target.repo

    elsewhere = {evidence.words.end for evidence in now if not is_local(evidence)}
    return tuple(old for old in before if not (is_local(old) and old.words.end in elsewhere))


def _restored(known: State) -> Iterator[Fact]:
    """The facts that restore commands about links of a repository that is accessible again, if both ends are known.

    A link that somebody declined since then stays declined.
    """
    for link, kept in sorted(known.away.items(), key=itemgetter(0)):
        if link.source not in known.items or link.target not in known.items:
            continue
        record = known.links.get(link)
        declaration = kept.declaration
        if declaration is not None and not (record is not None and record.declined):
            yield LinkDeclared(link, declaration.origin, declaration.provenance, declaration.at)
        if kept.vouched is not None:
            yield LinkVouched(link, kept.vouched.provenance, kept.vouched.texts)
        yield LinkRestored(link)


def _added(
    before: tuple[Evidence, ...], now: tuple[Evidence, ...], origin: Origin, known: State
) -> tuple[Evidence, ...]:
    """The evidence of a text that is read again: ``before``, plus what ``now`` adds.

    Names that were read before keep their item, whichever they refer to today. In an issue they keep their relation
    too, since another one could be copied to GitHub; a pull request's check must follow today's reading.
    """
    meant = {one.words.end: other_end(one.link, origin.item) for one in before}
    same = [one for one in now if meant.get(one.words.end) == other_end(one.link, origin.item)]
    if known.items[origin.item].kind is ItemKind.PULL_REQUEST:
        renewed = {one.words.end for one in same}
        before = (*same, *(one for one in before if one.words.end not in renewed))
    return (*before, *(one for one in now if one.words.end not in meant))


def _withdraw_comment(inbound: CommentDeleted, situation: Situation) -> list[Fact]:
    """Return a tombstone for the deleted comment, so that a late ``created`` webhook does not bring it back."""
    origin = Origin(inbound.item.id, inbound.comment)
    sender = inbound.source.sender
    remover = Provenance(sender.id, sender.login, Permission.NONE)
    tombstone = EvidenceStated(origin, None, remover, DELETED_TEXT_TIME, ())
    return [keep_deleted_dependencies(tombstone, inbound, situation.known)]


def _claims(heard: ReadText, inbound: Inbound, known: State) -> tuple[LinkStatement, ...]:
    """Closing keywords count where GitHub reads them: in the description of a pull request."""
    item = item_of(inbound)
    claims = heard.reading.claims
    item = item or known.items.get(heard.incoming.origin.item)
    if item is None or item.kind is not ItemKind.PULL_REQUEST:
        return claims
    return in_pull_request(claims) if heard.incoming.origin == Origin(item.id) else claims


def _named(
    heard: ReadText, inbound: Inbound, where: RepositorySnapshot, known: State
) -> Iterator[tuple[LinkStatement, IssueId]]:
    """The statements with their items, known or not. Items outside the ecosystem count only as dependencies."""
    awaited = heard.reading.awaited
    for claim in _claims(heard, inbound, known):
        found = name_lookup.look_up(claim.mention, where, known)
        if found is None or found[1] == heard.incoming.origin.item:
            continue
        required = (
            claim.relation is Relation.RELATES and not claim.guess and claim.mention in awaited
        )
        upstream = found[1] in known.items and (claim.waits or required)
        if upstream or name_lookup.foreign(claim.mention, where, known) is None:
            yield (
                _without_pull_as_parent(claim, heard.incoming.origin.item, found[1], known),
                found[1],
            )


def _without_pull_as_parent(
    claim: LinkStatement, item: IssueId, named: IssueId, known: State
) -> LinkStatement:
    """Return ``claim``, or a plain mention if it would make a pull request the parent of an issue."""
    source, target = (named, item) if claim.inverse else (item, named)
    if has_pull_as_parent(Link(source, claim.relation, target), known):
        return replace(claim, relation=Relation.RELATES, inverse=False)
    return claim


def _missing(
    named: list[tuple[LinkStatement, IssueId]], item: IssueId, known: State
) -> Iterable[IssueId]:
    """The items that were looked for and not found, as long as that may matter."""
    if get_item_state(known, item) is not ItemState.OPEN:
        return ()
    absent = (one for _, one in named if one not in known.items)
    return dict.fromkeys(one for one in absent if keys.make_item_key(one) in known.versions)


def _evidence(
    named: list[tuple[LinkStatement, IssueId]], incoming: IncomingText, known: State
) -> Iterator[Evidence]:
    """If two names mean one item, a statement wins over a guess, and a guess over a plain mention."""
    item = incoming.origin.item
    found = dict[tuple[Link, int], Evidence]()
    typed = {other for claim, other in named if claim.relation is not Relation.RELATES}
    for claim, other in named:
        plain = claim.relation is Relation.RELATES
        if incoming.text is None or other not in known.items or (plain and other in typed):
            continue
        source, target = (other, item) if claim.inverse else (item, other)
        new = Evidence(
            Link(source, claim.relation, target),
            Span(incoming.text, claim.start, claim.end),
            Guess(claim.guess.relation, claim.guess.inverse) if claim.guess else None,
            claim.either,
            claim.known_to_github if claim.relation is Relation.CLOSES else None,
        )
        old = found.setdefault((new.link, new.either), new)
        if (new.guess and not old.guess) or (new.keyword and not old.keyword):
            found[new.link, new.either] = new
    yield from found.values()
