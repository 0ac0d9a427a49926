"""Turns what people write in issues, pull requests and comments into links, each with the words that prove it.

It also notes the entries of the lists in an issue's description.
"""

from collections.abc import Iterable, Iterator
from operator import attrgetter, itemgetter

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation, RepoId
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.blockers import list_stated_blockers
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.entries import record_plan_entries
from bot.orchestrator.inputs.incoming_text import (
    IncomingText,
    get_inbound_item,
    get_inbound_source,
    get_repository_written_in,
)
from bot.orchestrator.inputs.moved_description import transfer_link_confirmations
from bot.orchestrator.inputs.situation import Situation, TextUpdate
from bot.orchestrator.inputs.text_limits import list_truncation_notices
from bot.orchestrator.inputs.texts_to_reread import REVEALED_DELIVERY
from bot.orchestrator.rules.bot_edits import keep_deleted_dependencies, keep_dependencies_on_bot_edit
from bot.orchestrator.say.audience import get_other_end
from bot.record.fact import DELETED_TEXT_TIME, Fact, LinkEvidenceStated
from bot.record.inbound import (
    CommentDeleted,
    CommentWritten,
    Inbound,
    ItemRefreshSweepDue,
    RepositorySnapshot,
    TextRereadDue,
)
from bot.record.link import Evidence, GuessedRelation, Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand, LinkMentionConfirmed, RetainedLinkDataRestored
from bot.record.text import Span
from bot.state import keys
from bot.state.events import get_item_state
from bot.state.model import State
from bot.text.links import LinkStatement, apply_github_closing_keywords
from bot.work.pulls import has_pull_as_parent


def record_links(inbound: Inbound, situation: Situation) -> Decision:
    """Record the links that each new text states, with their evidence, and the plan entries of each new description.

    On a sweep, restore the effects of commands on links whose repository is accessible again.
    """
    if isinstance(inbound, ItemRefreshSweepDue):
        return Decision(tuple(_restore_retained_links(situation.known)))
    if not situation.heard and not isinstance(inbound, CommentDeleted):
        return EMPTY_DECISION
    source = get_inbound_source(inbound)
    written_in = get_repository_written_in(inbound)
    if source is None or source.repository is None or written_in is None:
        return EMPTY_DECISION
    # the webhook of a deleted comment may be the first that brings a new body
    facts = _record_comment_deletion(inbound, situation) if isinstance(inbound, CommentDeleted) else []
    was_transferred = written_in.id != source.repository.id
    repository = situation.known.repositories.get(written_in.id)
    where = repository.snapshot if repository is not None else written_in
    for update in situation.heard:
        if not update.stands:
            continue
        item = update.incoming.origin.item
        is_description = not update.incoming.origin.comment
        if stated := _build_statement(update, inbound, where, (source.repository.id, written_in.id), situation):
            facts.append(stated)
            if was_transferred and is_description:
                facts += transfer_link_confirmations(item, item, stated, situation.known)
        if is_description:
            facts += record_plan_entries(update, where, situation)
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _build_statement(
    update: TextUpdate, inbound: Inbound, where: RepositorySnapshot, repos: Iterable[RepoId], situation: Situation
) -> LinkEvidenceStated | None:
    """Return what one text states about links, or None if there is nothing to record.

    Its author has their highest right in ``repos``: where the item is, and where it was before a transfer.
    """
    origin = update.incoming.origin
    parsed = update.parsed
    resolved_claims = [*_resolve_link_statements(update, inbound, where, situation.known)] if parsed.claims else []
    evidence = tuple(_build_evidence(resolved_claims, update.incoming, situation.known))
    missing = tuple(_list_missing_items(resolved_claims, origin.item, situation.known))
    waits = parsed.unread or bool(parsed.dependency_mentions) or parsed.has_sequence
    if isinstance(inbound, TextRereadDue) and inbound.for_entries:
        evidence = tuple(_downgrade_to_mentions(evidence, origin, situation.known))
    is_partly_read = bool(list_truncation_notices(update, where, situation))
    has_statement = origin in situation.known.statements or update.incoming.displaced
    is_edited_comment = isinstance(inbound, CommentWritten) and inbound.edited and origin.comment
    if not (evidence or is_partly_read or missing or waits or has_statement or is_edited_comment):
        return None
    right = max((situation.get_permission(update.incoming.by.id, repo) for repo in repos), key=attrgetter("value"))
    old_statement = situation.known.statements.get(origin)
    if isinstance(inbound, TextRereadDue) and old_statement is not None:
        # its links count with the author's earlier right, if that was higher
        right = max(right, old_statement.provenance.right, key=attrgetter("value"))
        old_evidence = _drop_misattributed_links(old_statement.evidence, update, situation.known)
        old_evidence = _drop_bare_numbers(inbound, old_evidence, evidence)
        evidence = _merge_reread_evidence(old_evidence, evidence, origin, situation.known)
    provenance = Provenance(update.incoming.by.id, update.incoming.by.login, right)
    blockers = list_stated_blockers(update, evidence, where, situation.known)
    incoming = update.incoming
    stated = LinkEvidenceStated(
        origin=origin,
        text=incoming.text,
        provenance=provenance,
        at=incoming.at,
        evidence=evidence,
        partly=is_partly_read,
        missing=missing,
        waits=waits,
        blockers=blockers,
    )
    return keep_dependencies_on_bot_edit(stated, inbound, situation)


def _downgrade_to_mentions(new_evidence: Iterable[Evidence], origin: Origin, state: State) -> Iterator[Evidence]:
    """Downgrade links to newly named items to plain mentions, so that nothing new is mirrored on GitHub."""
    statement = state.statements.get(origin)
    old_evidence = statement.evidence if statement else ()
    already_named = {get_other_end(old.link, origin.item) for old in old_evidence}
    for evidence in new_evidence:
        other = get_other_end(evidence.link, origin.item)
        if evidence.link.relation is Relation.RELATES or other not in already_named:
            yield Evidence(Link(origin.item, Relation.RELATES, other), evidence.words)


def _drop_misattributed_links(
    old_evidence: tuple[Evidence, ...], update: TextUpdate, state: State
) -> tuple[Evidence, ...]:
    """Return ``old_evidence`` without an entry's "depends on" and "closes" links, which old versions gave to the plan.

    A link that ecos copied to GitHub stays, since only an edit may remove it there.
    """
    outline = update.parsed.outline
    ends = {span.end for span in (*outline.aside, *outline.numbers)} if outline else ()
    misattributed_relations = (Relation.DEPENDS_ON, Relation.CLOSES)
    return tuple(
        evidence
        for evidence in old_evidence
        if evidence.words.end not in ends
        or evidence.link.relation not in misattributed_relations
        or state.links[evidence.link].native.is_made_by_ecos
    )


def _drop_bare_numbers(
    due: TextRereadDue, old_evidence: tuple[Evidence, ...], new_evidence: tuple[Evidence, ...]
) -> tuple[Evidence, ...]:
    """Drop the links that took ``vault #7`` for this repository's ``#7`` while ``vault`` was hidden."""
    if due.source.delivery != REVEALED_DELIVERY:
        return old_evidence

    def is_local(evidence: Evidence) -> bool:
        return evidence.link.source.repo == evidence.link.target.repo

    cross_repo_ends = {evidence.words.end for evidence in new_evidence if not is_local(evidence)}
    return tuple(old for old in old_evidence if not (is_local(old) and old.words.end in cross_repo_ends))


def _restore_retained_links(state: State) -> Iterator[Fact]:
    """Yield the facts that restore commands about the links of a repository that is accessible again.

    A link is restored only if both of its ends are known. A link that somebody declined since then stays
    declined.
    """
    for link, retained in sorted(state.retained_links.items(), key=itemgetter(0)):
        if link.source not in state.items or link.target not in state.items:
            continue
        record = state.links.get(link)
        declaration = retained.declaration
        if declaration is not None and not (record is not None and record.declined):
            yield LinkAddedByCommand(
                link, declaration.origin, declaration.provenance, declaration.at, declaration.draft
            )
        if retained.vouched is not None:
            yield LinkMentionConfirmed(link, retained.vouched.provenance, retained.vouched.texts)
        yield RetainedLinkDataRestored(link)


def _merge_reread_evidence(
    old_evidence: tuple[Evidence, ...], new_evidence: tuple[Evidence, ...], origin: Origin, state: State
) -> tuple[Evidence, ...]:
    """Return the evidence of a text that is read again: ``old_evidence``, plus what ``new_evidence`` adds.

    Names that were read before keep their item, whichever item they refer to today. In an issue they keep
    their relation too, since another relation could be copied to GitHub. In a pull request they do not, since
    its check must follow today's parser.
    """
    item_by_end = {evidence.words.end: get_other_end(evidence.link, origin.item) for evidence in old_evidence}
    same_item_evidence = [
        evidence
        for evidence in new_evidence
        if item_by_end.get(evidence.words.end) == get_other_end(evidence.link, origin.item)
    ]
    if state.items[origin.item].kind is ItemKind.PULL_REQUEST:
        renewed_ends = {evidence.words.end for evidence in same_item_evidence}
        old_evidence = (
            *same_item_evidence,
            *(evidence for evidence in old_evidence if evidence.words.end not in renewed_ends),
        )
    return (*old_evidence, *(evidence for evidence in new_evidence if evidence.words.end not in item_by_end))


def _record_comment_deletion(inbound: CommentDeleted, situation: Situation) -> list[Fact]:
    """Return a tombstone for the deleted comment, so that a late ``created`` webhook does not bring it back."""
    origin = Origin(inbound.item.id, inbound.comment)
    sender = inbound.source.sender
    remover = Provenance(sender.id, sender.login, Permission.NONE)
    tombstone = LinkEvidenceStated(origin, None, remover, DELETED_TEXT_TIME, ())
    return [keep_deleted_dependencies(tombstone, inbound, situation.known)]


def _list_link_statements(update: TextUpdate, inbound: Inbound, state: State) -> tuple[LinkStatement, ...]:
    """Return the links that the text states.

    Closing keywords count only where GitHub reads them, which is in the description of a pull request.
    """
    item = get_inbound_item(inbound)
    claims = update.parsed.claims
    item = item or state.items.get(update.incoming.origin.item)
    if item is None or item.kind is not ItemKind.PULL_REQUEST:
        return claims
    return apply_github_closing_keywords(claims) if update.incoming.origin == Origin(item.id) else claims


def _resolve_link_statements(
    update: TextUpdate, inbound: Inbound, where: RepositorySnapshot, state: State
) -> Iterator[tuple[LinkStatement, IssueId]]:
    """Yield each link that the text states, with the id of the item that it names, whether that item is known or not.

    Items outside the ecosystem count only as dependencies.
    """
    dependencies = update.parsed.dependency_mentions
    for claim in _list_link_statements(update, inbound, state):
        resolved = name_lookup.look_up_mention(claim.mention, where, state)
        if resolved is None or resolved[1] == update.incoming.origin.item:
            continue
        is_required_by_entry = claim.relation is Relation.RELATES and not claim.guess and claim.mention in dependencies
        is_known_dependency = resolved[1] in state.items and (claim.is_dependency or is_required_by_entry)
        if is_known_dependency or name_lookup.find_foreign_ref(claim.mention, where, state) is None:
            yield (_downgrade_if_pull_is_parent(claim, update.incoming.origin.item, resolved[1], state), resolved[1])


def _downgrade_if_pull_is_parent(
    claim: LinkStatement, item: IssueId, named_item: IssueId, state: State
) -> LinkStatement:
    """Return ``claim``, or a plain mention if it would make a pull request the parent of an issue."""
    source, target = (named_item, item) if claim.inverse else (item, named_item)
    if has_pull_as_parent(Link(source, claim.relation, target), state):
        return replace(claim, relation=Relation.RELATES, inverse=False)
    return claim


def _list_missing_items(
    resolved_claims: list[tuple[LinkStatement, IssueId]], item: IssueId, state: State
) -> Iterable[IssueId]:
    """Return the named items that were looked for and not found. They matter only while ``item`` is open."""
    if get_item_state(state, item) is not ItemState.OPEN:
        return ()
    absent = (other for _, other in resolved_claims if other not in state.items)
    return dict.fromkeys(other for other in absent if keys.make_item_key(other) in state.versions)


def _build_evidence(
    resolved_claims: list[tuple[LinkStatement, IssueId]], incoming: IncomingText, state: State
) -> Iterator[Evidence]:
    """Yield the evidence for each link from or to a known item that the text names.

    If two names mean the same item, a statement wins over a guess, and a guess wins over a plain mention.
    """
    item = incoming.origin.item
    evidence_by_link = dict[tuple[Link, int], Evidence]()
    items_with_relation = {other for claim, other in resolved_claims if claim.relation is not Relation.RELATES}
    for claim, other in resolved_claims:
        is_plain_mention = claim.relation is Relation.RELATES
        if incoming.text is None or other not in state.items or (is_plain_mention and other in items_with_relation):
            continue
        source, target = (other, item) if claim.inverse else (item, other)
        new = Evidence(
            Link(source, claim.relation, target),
            Span(incoming.text, claim.start, claim.end),
            GuessedRelation(claim.guess.relation, claim.guess.inverse) if claim.guess else None,
            claim.either,
            claim.is_recognized_as_closing_by_github if claim.relation is Relation.CLOSES else None,
        )
        old = evidence_by_link.setdefault((new.link, new.either), new)
        if (new.guess and not old.guess) or (new.keyword and not old.keyword):
            evidence_by_link[new.link, new.either] = new
    yield from evidence_by_link.values()
