"""What a transfer changes: the item's links, the texts that name it, and what ecos wrote about it.

Ecos's texts about the item then count as naming its new repository. So they are withdrawn if their readers may not know
of that repository.
"""

from operator import attrgetter

from bot.frozen import replace
from bot.record.link import Link, Origin
from bot.state import graph, tables
from bot.state.model import LinkRecord, Proof, State, Statement
from bot.state.pending import TRANSFERRED, PostedReply
from bot.vocabulary import Index, IssueId, RepoId, Visibility

MOST = 5_000
"""How many transferred items are known by their old numbers."""


def follow(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Record, for everything that ecos wrote about ``item``, that the item is now ``to``. This includes roll-ups that
    name the old repository, since they may show the item.
    """
    for action, pending in [*branch.outbox.items()]:
        if item in pending.titles:  # its text may be on GitHub already
            named = replace(
                pending, names=_and(pending.names, to.repo), titles=(*pending.titles, to)
            )
            branch.outbox = branch.outbox.set(action, named)
    for place, spoken in [*branch.spoken.items()]:
        moved = tuple(
            replace(one, names=_and(one.names, to.repo), titles=(*one.titles, to))
            if item in one.titles
            else one
            for one in spoken
        )
        if moved != spoken:
            branch.spoken = branch.spoken.set(place, moved)
            graph.touch(branch, place, index)
    for (place, aspect), own in [*branch.own.items()]:
        if own.comment is not None and item.repo in (place.repo, *own.names):
            kept = replace(own, names=_and(own.names, to.repo))
            branch.own = branch.own.set((place, aspect), kept)
            graph.touch(branch, place, index)
    tables.follow(branch, item, to, index)


def carry(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Move the links of ``item`` to ``to``, with their proofs and declarations, and make mentions of ``item`` resolve
    to ``to``.

    The item's own texts still count only if ecos receives their edits there. Existing data of ``to`` is newer and wins.
    """
    home = branch.repositories.get(to.repo)
    heard = home is not None and home.installation is not None
    texts = {}
    if heard:
        for origin in branch.origins_of.get(item, ()):
            there = replace(origin, item=to)
            if there not in branch.statements and origin in branch.statements:
                texts[origin] = there
    for origin, there in texts.items():
        graph.place(branch, there, _retold(branch.statements[origin], item, to))
    for link in branch.links_of.get(item, ()):
        moved = move_link(link, item, to)
        if moved.source != moved.target:
            _join(branch, moved, _carried(branch, link, texts, item, to), index)
    _lead(branch, item, to, index)


def carry_replies(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Track the replies of ``item`` at ``to``, as one. Those from a hidden repository are deleted on arrival."""
    former = branch.repositories.get(item.repo)
    if former is None or former.snapshot.visibility is not Visibility.PUBLIC:
        return
    replies = branch.spoken.get(item, ())
    names = _and(tuple(repo for one in replies for repo in one.names), item.repo)
    titles = tuple(sorted({title for one in replies for title in one.titles}))
    brought = PostedReply(TRANSFERRED, names, branch.recorded_at, titles)
    branch.spoken = branch.spoken.set(to, (brought, *branch.spoken.get(to, ())))
    graph.touch(branch, to, index)


def move_link(link: Link, item: IssueId, to: IssueId) -> Link:
    source, target = (to if end == item else end for end in (link.source, link.target))
    return Link(source, link.relation, target)


def _retold(statement: Statement, item: IssueId, to: IssueId) -> Statement:
    """``statement`` with ``to`` in place of ``item``."""
    renamed = (replace(one, link=move_link(one.link, item, to)) for one in statement.evidence)
    evidence = tuple(one for one in renamed if one.link.source != one.link.target)
    return replace(statement, evidence=evidence)


def _carried(
    branch: State, link: Link, texts: dict[Origin, Origin], item: IssueId, to: IssueId
) -> LinkRecord:
    """The record of ``link`` with the proofs of ``item`` moved along or dropped; also updates the other statements."""
    record = branch.links[link]
    proofs = list[Proof]()
    for proof in record.proofs:
        if proof.origin.item != item:
            proofs.append(proof)
            statement = branch.statements.get(proof.origin)
            if statement is not None:
                moved = _retold(statement, item, to)
                branch.statements = branch.statements.set(proof.origin, moved)
        elif proof.origin in texts:
            proofs.append(replace(proof, origin=texts[proof.origin]))
    return replace(record, proofs=tuple(proofs))


def _join(branch: State, link: Link, carried: LinkRecord, index: Index) -> None:
    """Merge ``carried`` into what is known of ``link``."""
    known = branch.links.get(link, graph.NO_RECORD)
    proofs = tuple(
        sorted({*known.proofs, *carried.proofs}, key=lambda one: (one.origin, one.words))
    )
    vouched = known.vouched or carried.vouched
    joined = LinkRecord(
        proofs=proofs,
        declaration=known.declaration or carried.declaration,
        declined=graph.proving(tuple(sorted({*known.declined, *carried.declined})), proofs),
        vouched=vouched and graph.still(vouched, proofs),
        native=max(carried.native, known.native, key=attrgetter("heard_at")),
        unlabelled=carried.unlabelled if known is graph.NO_RECORD else known.unlabelled,
    )
    if joined != known:
        graph.put(branch, link, known, joined, index)


def _lead(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Store where ``item`` is now, since texts still name it by its old number."""
    for old in [old for old, there in branch.moved.items() if there == item]:
        branch.moved = branch.moved.set(old, to)
        graph.touch(branch, old, index)
    branch.moved = branch.moved.set(item, to)
    for old in sorted(branch.moved)[:-MOST]:
        branch.moved = branch.moved.delete(old)


def _and(names: tuple[RepoId, ...], repo: RepoId) -> tuple[RepoId, ...]:
    return tuple(sorted({*names, repo}))
