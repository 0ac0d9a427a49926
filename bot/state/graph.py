"""Updates the graph of linked items: statements in texts, commands and refusals add and remove links.

Each function changes the branch of the state that it is given, and the versions of what it changed. A link is
removed together with its last evidence.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from operator import attrgetter

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, Relation, RepoId, TextId
from bot.record.fact import ItemBodyTextSeen
from bot.record.link import Link, MirrorEnd, Origin
from bot.record.link_facts import LinksInferred
from bot.record.policy import ConfigFileLocation, FileKind
from bot.state import keys, tables
from bot.state.feature_tables.activity import FREEING_TIMES, record_freeing
from bot.state.maintained_aspects import get_maintained_aspects
from bot.state.model import Declaration, LinkRecord, Proof, State, Statement, Vouch
from bot.state.native_relations import NO_NATIVE_RELATION, Native
from bot.state.table import Table
from bot.state.visibility import may_readers_know_if_reachable

MAX_BODY_EDITS_KEPT = 8
"""How many edits of an item's body are kept. The limit applies separately to people's edits and to those of ecos."""

EMPTY_LINK_RECORD = LinkRecord()
"""The record of a link that has no proof and no declaration. It is never stored."""
_GET_ORIGIN = attrgetter("origin")
_GET_WORDS = attrgetter("words")


def replace_statement(branch: State, origin: Origin, statement: Statement, index: Index) -> None:
    """Store ``statement`` for the text at ``origin``, and replace the proofs of links that the text gave before."""
    old_statement = branch.statements.get(origin)
    if statement.evidence or (old_statement is not None and old_statement.evidence):
        for link, new_proofs in _collect_proofs_by_link(origin, old_statement, statement).items():
            _replace_proofs(branch, link, origin, new_proofs, index)
    if old_statement is None:
        _add_origin_to_index(branch, origin)
    branch.statements = branch.statements.set(origin, statement)
    bump_item_version(branch, origin.item, index)


def _collect_proofs_by_link(
    origin: Origin, old_statement: Statement | None, new_statement: Statement
) -> dict[Link, list[Proof]]:
    """Map each link that either statement is about to its proofs in ``new_statement``, which may be none."""
    proofs: dict[Link, list[Proof]] = (
        {old_evidence.link: [] for old_evidence in old_statement.evidence} if old_statement else {}
    )
    for evidence in new_statement.evidence:
        link_proofs = proofs.setdefault(evidence.link, [])
        proof = Proof(origin, evidence.words, new_statement.provenance, new_statement.written_at, evidence.either)
        if proof not in link_proofs:
            link_proofs.append(proof)
    return proofs


def find_inferred_proofs(state: State, pull: IssueId) -> Iterator[tuple[Link, Proof]]:
    """Yield each proof that was inferred from the title or branch name of ``pull``, with its link, overruled or not."""
    for link in state.links_of.get(pull, ()):
        if link.relation is Relation.IMPLEMENTS and link.source == pull:
            yield from ((link, proof) for proof in state.links[link].proofs if proof.clue)


def replace_inferred_links(branch: State, fact: LinksInferred, index: Index) -> None:
    """Replace the proofs that were inferred from the title and the branch name of a pull request."""
    # These proofs can share the description's origin, since no link that it states is also inferred.
    origin = Origin(fact.pull)
    proofs: dict[Link, list[Proof]] = {link: [] for link, _ in find_inferred_proofs(branch, fact.pull)}
    for inference in fact.inferences:
        proof = Proof(origin, inference.words, fact.provenance, fact.at, clue=inference.clue)
        proofs.setdefault(inference.link, []).append(proof)
    for link, new_proofs in proofs.items():
        _replace_proofs(branch, link, origin, new_proofs, index)


def insert_statement(branch: State, origin: Origin, statement: Statement) -> None:
    """Store ``statement`` at ``origin``, which must not have one yet. The caller adds the statement's links."""
    _add_origin_to_index(branch, origin)
    branch.statements = branch.statements.set(origin, statement)


def declare_link(branch: State, link: Link, declaration: Declaration, index: Index) -> None:
    """Record that a command made ``link``, and clear everything by which people had overruled it."""
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    native = replace(record.native, declined=None)
    declared_record = replace(record, declaration=declaration, declined=(), native=native, unlabelled=None)
    store_link_record(branch, link, record, declared_record, index)


def decline_link(branch: State, link: Link, index: Index, *, native_stays: bool) -> None:
    """Record that a command removed ``link``: drop its declaration, and overrule the texts that prove it now.

    A relation that a person made on GitHub is overruled too, unless ``native_stays`` is set.
    """
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    native = record.native if native_stays else replace(record.native, by=None)
    declined_record = LinkRecord(record.proofs, declined=_list_proving_texts(record), native=native)
    store_link_record(branch, link, record, declined_record, index)


def withdraw_declaration(branch: State, link: Link, index: Index) -> None:
    """Drop the declaration of ``link``. Texts and GitHub's own relation go on supporting the link."""
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    store_link_record(branch, link, record, replace(record, declaration=None), index)


def vouch_for_link(branch: State, link: Link, vouching: Vouch, index: Index) -> None:
    """Confirm ``link`` for the texts that ``vouching`` names, as far as they still prove the link."""
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    vouched = narrow_vouch_to_proofs(vouching, record.proofs)
    store_link_record(branch, link, record, replace(record, vouched=vouched), index)


def record_native_relation(branch: State, link: Link, native: Native, index: Index) -> None:
    """Record that a person created GitHub's own relation for ``link``."""
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    store_link_record(branch, link, record, replace(record, native=native, unlabelled=None), index)


def record_native_relation_removed(branch: State, link: Link, removed_at: Instant, index: Index) -> None:
    """Record that a person removed GitHub's own relation for ``link``.

    The texts that prove the link now do not bring the relation back.
    """
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    native = Native(heard_at=removed_at, declined=_list_proving_texts(record))
    store_link_record(branch, link, record, replace(record, native=native), index)


def record_mirror_outcome(branch: State, link: Link, outcome: MirrorEnd, index: Index, refusal: str = "") -> None:
    """Store the outcome of ecos's attempt to mirror ``link`` on GitHub. The outcome ``GONE`` clears the stored one."""
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    made_at = branch.recorded_at if outcome is MirrorEnd.MADE else Instant(0)
    stored_outcome = None if outcome is MirrorEnd.GONE else outcome
    native = replace(record.native, end=stored_outcome, made_at=made_at, refusal=refusal)
    store_link_record(branch, link, record, replace(record, native=native), index)


def record_mirror_undone(branch: State, link: Link, index: Index) -> None:
    """Record that a person undid the relation that ecos made on GitHub for ``link``.

    The relation must then be removed, and only another text or a command brings it back.
    """
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    native = replace(record.native, declined=_list_proving_texts(record))
    store_link_record(branch, link, record, replace(record, native=native), index)


def record_label_undone(branch: State, link: Link, index: Index) -> None:
    """Record that a person undid the "blocked" label that ``link`` led to.

    Only another text or a command brings the label back.
    """
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    store_link_record(branch, link, record, replace(record, unlabelled=_list_proving_texts(record)), index)


def remove_item(branch: State, item: IssueId, index: Index) -> None:
    """Remove an item from the state, with its rows in feature tables, its links, and all proofs from its texts."""
    tables.remove_item_rows(branch, (item,), index)
    _remove_item_from_core_tables(branch, item, index)


def _remove_item_from_core_tables(branch: State, item: IssueId, index: Index) -> None:
    """Remove an item, its links and the proofs from its texts. Its rows in feature tables are already gone."""
    for origin in branch.origins_of.get(item, ()):
        statement = branch.statements.get(origin)
        stated_evidence = statement.evidence if statement else ()
        for evidence in stated_evidence:
            _replace_proofs(branch, evidence.link, origin, [], index)
        branch.statements = _delete_if_present(branch.statements, origin)
    for link in branch.links_of.get(item, ()):
        record = branch.links[link]
        for proof in record.proofs:
            _drop_evidence(branch, proof.origin, link)
        store_link_record(branch, link, record, EMPTY_LINK_RECORD, index)
    for aspect in get_maintained_aspects():
        branch.written_aspects = _delete_if_present(branch.written_aspects, (item, aspect))
    branch.origins_of = _delete_if_present(branch.origins_of, item)
    branch.items = _delete_if_present(branch.items, item)
    FREEING_TIMES.discard(branch, item)  # Removing its dependencies has just written this row.
    branch.in_state_since = _delete_if_present(branch.in_state_since, item)
    branch.state_changed_at = _delete_if_present(branch.state_changed_at, item)
    branch.head_commits = _delete_if_present(branch.head_commits, item)
    branch.head_reported_at = _delete_if_present(branch.head_reported_at, item)
    branch.reply_times = _delete_if_present(branch.reply_times, item)
    branch.reply_limit_noticed_at = _delete_if_present(branch.reply_limit_noticed_at, item)
    branch.posted_replies = _delete_if_present(branch.posted_replies, item)
    branch.mistaken_commands = _delete_if_present(branch.mistaken_commands, item)
    branch.refused_actions = _delete_if_present(branch.refused_actions, item)
    branch.restored_edits = _delete_if_present(branch.restored_edits, item)
    branch.body_edits = _delete_if_present(branch.body_edits, item)
    branch.briefed_items = _delete_if_present(branch.briefed_items, item)
    bump_item_version(branch, item, index)


def record_body_edit(branch: State, new_edit: ItemBodyTextSeen, index: Index) -> None:
    """Add an edit to the short history of an item's body.

    The history has the last edits by people, then the last ones by ecos, each in GitHub's order, and then the
    last edit that ecos planned.
    """
    edits = sorted((*branch.body_edits.get(new_edit.item, ()), new_edit), key=attrgetter("at"))
    edits_by_people = [edit for edit in edits if not edit.ours][-MAX_BODY_EDITS_KEPT:]
    edits_by_ecos = [edit for edit in edits if edit.ours and not edit.planned][-MAX_BODY_EDITS_KEPT:]
    planned_edits = [edit for edit in edits if edit.planned][-1:]
    branch.body_edits = branch.body_edits.set(new_edit.item, (*edits_by_people, *edits_by_ecos, *planned_edits))
    bump_item_version(branch, new_edit.item, index)


def remove_repository(branch: State, repo: RepoId, index: Index) -> None:
    """Remove a repository and its items, even those that were only mentioned, but keep its names.

    This is rare, so it may scan the whole state.
    """
    all_items = {*branch.items, *branch.origins_of, *branch.links_of, *branch.reply_times}
    all_items |= {*branch.reply_limit_noticed_at, *branch.refused_actions}
    all_items |= {item for item, _ in branch.written_aspects}
    all_items |= tables.find_items_in_feature_tables(branch)
    removed_items = {item for item in all_items if item.repo == repo}
    tables.remove_item_rows(branch, removed_items, index)
    for item in sorted(removed_items):
        _remove_item_from_core_tables(branch, item, index)
    branch.repositories = _delete_if_present(branch.repositories, repo)
    for kind in FileKind:
        branch.config_files = _delete_if_present(branch.config_files, ConfigFileLocation(repo, kind))
    bump_version(branch, keys.REPOSITORIES, index)


def _add_origin_to_index(branch: State, origin: Origin) -> None:
    """Add the new ``origin`` to the sorted origins of its item."""
    origins = branch.origins_of.get(origin.item, ())
    position = bisect_left(origins, origin)
    new_origins = (*origins[:position], origin, *origins[position:])
    branch.origins_of = branch.origins_of.set(origin.item, new_origins)


def bump_item_version(branch: State, item: IssueId, index: Index) -> None:
    """Record that the log entry ``index`` changed ``item``, which supersedes decisions that read it earlier.

    This is :func:`bump_version` for an item. It avoids a second call, since nearly every fact needs it.
    """
    branch.versions = branch.versions.set(keys.make_item_key(item), index)


def bump_version(branch: State, key: str, index: Index) -> None:
    """Record that the log entry ``index`` changed ``key``, which supersedes decisions that read it earlier."""
    branch.versions = branch.versions.set(key, index)


def _replace_proofs(branch: State, link: Link, origin: Origin, new_proofs: list[Proof], index: Index) -> None:
    """Replace the proofs of ``link`` that come from the text at ``origin`` with ``new_proofs``.

    A text stays declined or vouched for as long as it proves the link.
    """
    record = branch.links.get(link, EMPTY_LINK_RECORD)
    first = bisect_left(record.proofs, origin, key=_GET_ORIGIN)
    last = bisect_right(record.proofs, origin, lo=first, key=_GET_ORIGIN)
    if first < last:
        # A proof that an edit repeats keeps its time, unless only the new writer has triage rights.
        old_proof = record.proofs[first]
        new_proofs = [
            replace(proof, at=min(old_proof.at, proof.at))
            if old_proof.has_triage_rights or not proof.has_triage_rights
            else proof
            for proof in new_proofs
        ]
    new_proofs.sort(key=_GET_WORDS)
    proofs = (*record.proofs[:first], *new_proofs, *record.proofs[last:])
    if proofs == record.proofs:
        return
    native = record.native
    if native.declined:
        native = replace(native, declined=filter_proving_texts(native.declined, proofs))
    new_record = LinkRecord(
        proofs=proofs,
        declaration=record.declaration,
        declined=filter_proving_texts(record.declined, proofs),
        vouched=record.vouched and narrow_vouch_to_proofs(record.vouched, proofs),
        native=native,
        unlabelled=record.unlabelled and filter_proving_texts(record.unlabelled, proofs),
    )
    store_link_record(branch, link, record, new_record, index)


def narrow_vouch_to_proofs(vouch: Vouch, proofs: tuple[Proof, ...]) -> Vouch | None:
    """Return ``vouch`` with only those of its texts that occur in ``proofs``, or None if none does."""
    texts = filter_proving_texts(vouch.texts, proofs)
    return replace(vouch, texts=texts) if texts else None


def filter_proving_texts(texts: tuple[TextId, ...], proofs: tuple[Proof, ...]) -> tuple[TextId, ...]:
    """Return those of ``texts`` that occur in ``proofs``."""
    if not texts:
        return ()
    proving_texts = {proof.words.text for proof in proofs}
    return tuple(text for text in texts if text in proving_texts)


def _list_proving_texts(record: LinkRecord) -> tuple[TextId, ...]:
    """Return the ids of the texts that currently prove the link, sorted."""
    return tuple(sorted({proof.words.text for proof in record.proofs}))


def store_link_record(branch: State, link: Link, old_record: LinkRecord, record: LinkRecord, index: Index) -> None:
    """Replace the record of ``link``, and update the lists of links at both of its ends.

    The link is deleted if ``record`` has no proof, no declaration and nothing about GitHub's own relation.
    """
    was_stored = old_record is not EMPTY_LINK_RECORD
    should_store = bool(record.proofs) or record.declaration is not None or record.native != NO_NATIVE_RELATION
    if should_store:
        branch.links = branch.links.set(link, record)
    elif was_stored:
        branch.links = branch.links.delete(link)
    if _is_visible_dependency(link, branch) and old_record.is_confirmed and not record.is_confirmed:
        record_freeing(branch, link.source, branch.recorded_at)
    for end in (link.source, link.target):
        if should_store is not was_stored:
            _update_link_index(branch, end, link, should_store)
        bump_item_version(branch, end, index)


def _is_visible_dependency(link: Link, state: State) -> bool:
    """Return whether ``link`` makes a known item wait for one that its readers may know of."""
    return (
        link.relation is Relation.DEPENDS_ON
        and link.source in state.items
        and may_readers_know_if_reachable(state, link.target.repo, link.source.repo)
    )


def _update_link_index(branch: State, end: IssueId, link: Link, should_list: bool) -> None:
    """Add ``link`` to the sorted links of the item ``end`` if ``should_list`` is set, and otherwise remove it
    from them.
    """
    links = branch.links_of.get(end, ())
    position = bisect_left(links, link)
    if should_list:
        branch.links_of = branch.links_of.set(end, (*links[:position], link, *links[position:]))
    elif links == (link,):
        branch.links_of = branch.links_of.delete(end)
    elif links[position : position + 1] == (link,):  # a slice does not list all links of the other end
        branch.links_of = branch.links_of.set(end, (*links[:position], *links[position + 1 :]))


def _drop_evidence(branch: State, origin: Origin, link: Link) -> None:
    """Remove the evidence for ``link`` from the statement at ``origin``."""
    statement = branch.statements.get(origin)
    if statement is None:
        return  # Every proof has a statement, but a slice lacks the statements of other items.
    remaining_evidence = tuple(evidence for evidence in statement.evidence if evidence.link != link)
    branch.statements = branch.statements.set(origin, replace(statement, evidence=remaining_evidence))


def _delete_if_present[Key, Value](table: Table[Key, Value], key: Key) -> Table[Key, Value]:
    """Return ``table`` without ``key``, whether or not it has the key."""
    return table.delete(key) if key in table else table
