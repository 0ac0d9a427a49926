"""The graph of linked items: how statements, declarations and refusals add and remove links.

Each function changes the branch that it is given, and the versions of what it changed. A link is removed with its last
evidence.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from operator import attrgetter

from bot.frozen import replace
from bot.record.fact import BodySeen
from bot.record.link import Link, LinksInferred, MirrorEnd, Origin
from bot.record.policy import FileKind, FilePlace
from bot.state import keys, tables
from bot.state.kept import kept
from bot.state.model import Declaration, LinkRecord, Proof, State, Statement, Vouch
from bot.state.native import NOT_NATIVE, Native
from bot.state.table import Key, Table, Value
from bot.vocabulary import Index, Instant, IssueId, Relation, RepoId, TextId

BODIES = 8
"""How many edits of a body are kept, for people and for ecos each."""

NO_RECORD = LinkRecord()
"""The record of a link without proof or declaration; never stored."""
_ORIGIN = attrgetter("origin")
_WORDS = attrgetter("words")


def state_evidence(branch: State, origin: Origin, statement: Statement, index: Index) -> None:
    """Replace what the text at ``origin`` proves."""
    before = branch.statements.get(origin)
    if statement.evidence or (before is not None and before.evidence):
        for link, fresh in _proofs(origin, before, statement).items():
            _prove(branch, link, origin, fresh, index)
    if before is None:
        _list_origin(branch, origin)
    branch.statements = branch.statements.set(origin, statement)
    touch(branch, origin.item, index)


def _proofs(origin: Origin, before: Statement | None, now: Statement) -> dict[Link, list[Proof]]:
    """The proofs in ``now``, for each link that either statement is about."""
    proofs: dict[Link, list[Proof]] = {one.link: [] for one in before.evidence} if before else {}
    for evidence in now.evidence:
        fresh = proofs.setdefault(evidence.link, [])
        proof = Proof(origin, evidence.words, now.provenance, now.at, evidence.either)
        if proof not in fresh:
            fresh.append(proof)
    return proofs


def inferred_proofs(state: State, pull: IssueId) -> Iterator[tuple[Link, Proof]]:
    """List the proofs from the title and the branch of ``pull``, overruled or not, each with its link."""
    for link in state.links_of.get(pull, ()):
        if link.relation is Relation.IMPLEMENTS and link.source == pull:
            yield from ((link, proof) for proof in state.links[link].proofs if proof.clue)


def infer_links(branch: State, fact: LinksInferred, index: Index) -> None:
    """Replace what the title and the branch of a pull request prove."""
    # These proofs can share the description's origin, since no link that it states is also inferred.
    origin = Origin(fact.pull)
    proofs: dict[Link, list[Proof]] = {link: [] for link, _ in inferred_proofs(branch, fact.pull)}
    for inference in fact.inferences:
        proof = Proof(origin, inference.words, fact.provenance, fact.at, clue=inference.clue)
        proofs.setdefault(inference.link, []).append(proof)
    for link, fresh in proofs.items():
        _prove(branch, link, origin, fresh, index)


def place(branch: State, origin: Origin, statement: Statement) -> None:
    """Store ``statement`` at ``origin``, which has none yet; the caller adds its links."""
    _list_origin(branch, origin)
    branch.statements = branch.statements.set(origin, statement)


def declare(branch: State, link: Link, declaration: Declaration, index: Index) -> None:
    record = branch.links.get(link, NO_RECORD)
    native = replace(record.native, declined=None)
    declared = replace(record, declaration=declaration, declined=(), native=native, unlabelled=None)
    put(branch, link, record, declared, index)


def decline(branch: State, link: Link, index: Index, *, native_stays: bool) -> None:
    """Drop the declaration, and overrule the texts that prove ``link`` now; also a person's relation on GitHub, unless
    ``native_stays``.
    """
    record = branch.links.get(link, NO_RECORD)
    native = record.native if native_stays else replace(record.native, by=None)
    declined = LinkRecord(record.proofs, declined=_texts(record), native=native)
    put(branch, link, record, declined, index)


def vouch(branch: State, link: Link, vouching: Vouch, index: Index) -> None:
    """Confirm the texts that ``vouching`` vouches for, as far as they still prove ``link``."""
    record = branch.links.get(link, NO_RECORD)
    vouched = still(vouching, record.proofs)
    put(branch, link, record, replace(record, vouched=vouched), index)


def relate(branch: State, link: Link, native: Native, index: Index) -> None:
    """Note that a person made GitHub's own relation."""
    record = branch.links.get(link, NO_RECORD)
    put(branch, link, record, replace(record, native=native, unlabelled=None), index)


def unrelate(branch: State, link: Link, at: Instant, index: Index) -> None:
    """Note that a person removed GitHub's own relation: texts that prove the link now do not bring it back."""
    record = branch.links.get(link, NO_RECORD)
    native = Native(heard_at=at, declined=_texts(record))
    put(branch, link, record, replace(record, native=native), index)


def mirrored(branch: State, link: Link, end: MirrorEnd, index: Index, refusal: str = "") -> None:
    """Store the outcome of ecos's attempt to mirror ``link`` on GitHub; ``GONE`` clears it."""
    record = branch.links.get(link, NO_RECORD)
    made_at = branch.recorded_at if end is MirrorEnd.MADE else Instant(0)
    kept = None if end is MirrorEnd.GONE else end
    native = replace(record.native, end=kept, made_at=made_at, refusal=refusal)
    put(branch, link, record, replace(record, native=native), index)


def unmirror(branch: State, link: Link, index: Index) -> None:
    """Record that a person undid the relation that ecos made on GitHub. It must be removed, and only another text or a
    command brings it back.
    """
    record = branch.links.get(link, NO_RECORD)
    native = replace(record.native, declined=_texts(record))
    put(branch, link, record, replace(record, native=native), index)


def unlabel(branch: State, link: Link, index: Index) -> None:
    """Record that a person undid the label that ``link`` led to. It returns as in :func:`unmirror`."""
    record = branch.links.get(link, NO_RECORD)
    put(branch, link, record, replace(record, unlabelled=_texts(record)), index)


def remove_item(branch: State, item: IssueId, index: Index) -> None:
    """Remove an item, with its links and all that its texts prove."""
    tables.forget(branch, (item,), index)
    _remove_item(branch, item, index)


def _remove_item(branch: State, item: IssueId, index: Index) -> None:
    for origin in branch.origins_of.get(item, ()):
        statement = branch.statements.get(origin)
        stated_evidence = statement.evidence if statement else ()
        for evidence in stated_evidence:
            _prove(branch, evidence.link, origin, [], index)
        branch.statements = _dropped(branch.statements, origin)
    for link in branch.links_of.get(item, ()):
        record = branch.links[link]
        for proof in record.proofs:
            _drop_evidence(branch, proof.origin, link)
        put(branch, link, record, NO_RECORD, index)
    for aspect in kept():
        branch.own = _dropped(branch.own, (item, aspect))
    branch.origins_of = _dropped(branch.origins_of, item)
    branch.items = _dropped(branch.items, item)
    branch.since = _dropped(branch.since, item)
    branch.turned = _dropped(branch.turned, item)
    branch.heads = _dropped(branch.heads, item)
    branch.headed = _dropped(branch.headed, item)
    branch.replies = _dropped(branch.replies, item)
    branch.limited = _dropped(branch.limited, item)
    branch.spoken = _dropped(branch.spoken, item)
    branch.mistaken = _dropped(branch.mistaken, item)
    branch.refused = _dropped(branch.refused, item)
    branch.restores = _dropped(branch.restores, item)
    branch.bodies = _dropped(branch.bodies, item)
    branch.briefed = _dropped(branch.briefed, item)
    touch(branch, item, index)


def see_body(branch: State, seen: BodySeen, index: Index) -> None:
    """Keep the last edits by people, then the last ones by ecos, each in GitHub's order, and its last planned one."""
    known = sorted((*branch.bodies.get(seen.item, ()), seen), key=attrgetter("at"))
    people = [one for one in known if not one.ours][-BODIES:]
    ours = [one for one in known if one.ours and not one.planned][-BODIES:]
    planned = [one for one in known if one.planned][-1:]
    branch.bodies = branch.bodies.set(seen.item, (*people, *ours, *planned))
    touch(branch, seen.item, index)


def remove_repository(branch: State, repo: RepoId, index: Index) -> None:
    """Remove a repository and its items, even those only mentioned, but not its names. Rare, so it may scan all."""
    ends = {*branch.items, *branch.origins_of, *branch.links_of, *branch.replies}
    ends |= {*branch.limited, *branch.refused}
    ends |= {item for item, _ in branch.own}
    ends |= tables.items_in(branch)
    gone = {item for item in ends if item.repo == repo}
    tables.forget(branch, gone, index)
    for item in sorted(gone):
        _remove_item(branch, item, index)
    branch.repositories = _dropped(branch.repositories, repo)
    for kind in FileKind:
        branch.files = _dropped(branch.files, FilePlace(repo, kind))
    bump(branch, keys.REPOSITORIES, index)


def _list_origin(branch: State, origin: Origin) -> None:
    """Add the new ``origin`` to the sorted origins of its item."""
    origins = branch.origins_of.get(origin.item, ())
    at = bisect_left(origins, origin)
    listed = (*origins[:at], origin, *origins[at:])
    branch.origins_of = branch.origins_of.set(origin.item, listed)


def touch(branch: State, item: IssueId, index: Index) -> None:
    """:func:`bump` for an item, without a second call: nearly every fact needs it."""
    branch.versions = branch.versions.set(keys.item_key(item), index)


def bump(branch: State, key: str, index: Index) -> None:
    branch.versions = branch.versions.set(key, index)


def _prove(branch: State, link: Link, origin: Origin, fresh: list[Proof], index: Index) -> None:
    """Replace all that ``origin`` proves of ``link``. Texts stay declined or vouched for while they prove it."""
    record = branch.links.get(link, NO_RECORD)
    first = bisect_left(record.proofs, origin, key=_ORIGIN)
    last = bisect_right(record.proofs, origin, lo=first, key=_ORIGIN)
    if first < last:
        # A proof that an edit repeats keeps its time, unless only the new writer has triage rights.
        old = record.proofs[first]
        fresh = [
            replace(proof, at=min(old.at, proof.at))
            if old.by_right or not proof.by_right
            else proof
            for proof in fresh
        ]
    fresh.sort(key=_WORDS)
    proofs = (*record.proofs[:first], *fresh, *record.proofs[last:])
    if proofs == record.proofs:
        return
    native = record.native
    if native.declined:
        native = replace(native, declined=proving(native.declined, proofs))
    proved = LinkRecord(
        proofs=proofs,
        declaration=record.declaration,
        declined=proving(record.declined, proofs),
        vouched=record.vouched and still(record.vouched, proofs),
        native=native,
        unlabelled=record.unlabelled and proving(record.unlabelled, proofs),
    )
    put(branch, link, record, proved, index)


def still(vouch: Vouch, proofs: tuple[Proof, ...]) -> Vouch | None:
    """``vouch`` with only the texts that still prove its link; ``None`` if none does."""
    texts = proving(vouch.texts, proofs)
    return replace(vouch, texts=texts) if texts else None


def proving(texts: tuple[TextId, ...], proofs: tuple[Proof, ...]) -> tuple[TextId, ...]:
    """The ``texts`` that occur in ``proofs``."""
    if not texts:
        return ()
    proving = {proof.words.text for proof in proofs}
    return tuple(text for text in texts if text in proving)


def _texts(record: LinkRecord) -> tuple[TextId, ...]:
    """The texts that currently prove the link."""
    return tuple(sorted({proof.words.text for proof in record.proofs}))


def put(branch: State, link: Link, before: LinkRecord, record: LinkRecord, index: Index) -> None:
    """Replace ``before`` with ``record``, in the table and in the lists of both ends."""
    known = before is not NO_RECORD
    kept = bool(record.proofs) or record.declaration is not None or record.native != NOT_NATIVE
    if kept:
        branch.links = branch.links.set(link, record)
    elif known:
        branch.links = branch.links.delete(link)
    for end in (link.source, link.target):
        if kept is not known:
            _list(branch, end, link, kept)
        touch(branch, end, index)


def _list(branch: State, end: IssueId, link: Link, kept: bool) -> None:
    links = branch.links_of.get(end, ())
    at = bisect_left(links, link)
    if kept:
        branch.links_of = branch.links_of.set(end, (*links[:at], link, *links[at:]))
    elif links == (link,):
        branch.links_of = branch.links_of.delete(end)
    elif links[at : at + 1] == (link,):  # a slice does not list all links of the other end
        branch.links_of = branch.links_of.set(end, (*links[:at], *links[at + 1 :]))


def _drop_evidence(branch: State, origin: Origin, link: Link) -> None:
    statement = branch.statements.get(origin)
    if statement is None:
        return  # Every proof has a statement, but a slice lacks the statements of other items.
    rest = tuple(evidence for evidence in statement.evidence if evidence.link != link)
    branch.statements = branch.statements.set(origin, replace(statement, evidence=rest))


def _dropped(table: Table[Key, Value], key: Key) -> Table[Key, Value]:
    return table.delete(key) if key in table else table
