"""Updates the state when an item is transferred: its links, the texts that name it, and what ecos wrote about it.

After a transfer, ecos's texts about the item count as naming its new repository. So they are withdrawn if
their readers may not know of that repository.
"""

from operator import attrgetter

from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId, RepoId, Visibility
from bot.record.link import Link, Origin
from bot.state import graph, tables
from bot.state.model import LinkRecord, Proof, State, Statement
from bot.state.pending import TRANSFERRED_REPLIES_ID, PostedReply, list_recent_replies

MAX_REMEMBERED_TRANSFERS = 5_000
"""The maximum number of transferred items that can still be found by their old numbers."""


def follow_transfer(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Record, in everything that ecos wrote about ``item``, that the item is now ``new_item``.

    This includes roll-ups that name the old repository, since they may show the item.
    """
    for action_id, pending in [*branch.outbox.items()]:
        if item in pending.titles:  # its text may be on GitHub already
            updated_pending = replace(
                pending, names=_add_repository(pending.names, new_item.repo), titles=(*pending.titles, new_item)
            )
            branch.outbox = branch.outbox.set(action_id, updated_pending)
    for place, replies in [*branch.posted_replies.items()]:
        updated_replies = tuple(
            replace(reply, names=_add_repository(reply.names, new_item.repo), titles=(*reply.titles, new_item))
            if item in reply.titles
            else reply
            for reply in replies
        )
        if updated_replies != replies:
            branch.posted_replies = branch.posted_replies.set(place, updated_replies)
        if list_recent_replies(updated_replies) != list_recent_replies(replies):
            graph.bump_item_version(branch, place, index)
    for (place, aspect), own in [*branch.written_aspects.items()]:
        if own.comment is not None and item.repo in (place.repo, *own.names):
            updated_own = replace(own, names=_add_repository(own.names, new_item.repo))
            branch.written_aspects = branch.written_aspects.set((place, aspect), updated_own)
            graph.bump_item_version(branch, place, index)
    tables.update_references_after_transfer(branch, item, new_item, index)


def transfer_links(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Move the links of ``item`` to ``new_item``, with their proofs and declarations, and make mentions of
    ``item`` resolve to ``new_item``.

    The item's own texts still count only if ecos receives their edits in the new repository. Existing data of
    ``new_item`` is newer and wins.
    """
    repository = branch.repositories.get(new_item.repo)
    receives_webhooks = repository is not None and repository.installation is not None
    new_origins = {}
    if receives_webhooks:
        for origin in branch.origins_of.get(item, ()):
            new_origin = replace(origin, item=new_item)
            if new_origin not in branch.statements and origin in branch.statements:
                new_origins[origin] = new_origin
    for origin, new_origin in new_origins.items():
        graph.insert_statement(branch, new_origin, _retarget_statement(branch.statements[origin], item, new_item))
    for link in branch.links_of.get(item, ()):
        moved_link = move_link(link, item, new_item)
        if moved_link.source != moved_link.target:
            _merge_link_record(branch, moved_link, _transfer_proofs(branch, link, new_origins, item, new_item), index)
    _record_redirect(branch, item, new_item, index)


def transfer_replies(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Track all of ecos's replies on ``item`` as one combined reply on ``new_item``, and a second for old titles.

    Only replies from a public repository are tracked, since those from a hidden repository are deleted on
    arrival.
    """
    old_repository = branch.repositories.get(item.repo)
    if old_repository is None or old_repository.snapshot.visibility is not Visibility.PUBLIC:
        return
    replies = branch.posted_replies.get(item, ())
    names = _add_repository(tuple(repo for reply in replies for repo in reply.names), item.repo)
    titles = tuple(sorted({title for reply in list_recent_replies(replies) for title in reply.titles}))
    combined = [PostedReply(TRANSFERRED_REPLIES_ID, names, branch.recorded_at, titles)]
    if old_titles := {title for reply in replies if reply.is_old for title in reply.titles}:
        combined.append(replace(combined[0], titles=tuple(sorted(old_titles)), is_old=True))
    branch.posted_replies = branch.posted_replies.set(new_item, (*combined, *branch.posted_replies.get(new_item, ())))
    graph.bump_item_version(branch, new_item, index)


def move_link(link: Link, item: IssueId, new_item: IssueId) -> Link:
    """Return ``link`` with ``new_item`` in place of ``item`` at either end."""
    source, target = (new_item if end == item else end for end in (link.source, link.target))
    return Link(source, link.relation, target)


def _retarget_statement(statement: Statement, item: IssueId, new_item: IssueId) -> Statement:
    """Return ``statement`` with ``new_item`` in place of ``item``, without evidence that would link an item
    to itself.
    """
    moved_evidence = (replace(piece, link=move_link(piece.link, item, new_item)) for piece in statement.evidence)
    evidence = tuple(piece for piece in moved_evidence if piece.link.source != piece.link.target)
    return replace(statement, evidence=evidence)


def _transfer_proofs(
    branch: State, link: Link, new_origins: dict[Origin, Origin], item: IssueId, new_item: IssueId
) -> LinkRecord:
    """Return the record of ``link``, with the proofs in the texts of ``item`` moved to ``new_origins`` or dropped.

    As a side effect, the statements of other items that prove the link are updated to name ``new_item``.
    """
    record = branch.links[link]
    proofs = list[Proof]()
    for proof in record.proofs:
        if proof.origin.item != item:
            proofs.append(proof)
            statement = branch.statements.get(proof.origin)
            if statement is not None:
                moved_statement = _retarget_statement(statement, item, new_item)
                branch.statements = branch.statements.set(proof.origin, moved_statement)
        elif proof.origin in new_origins:
            proofs.append(replace(proof, origin=new_origins[proof.origin]))
    return replace(record, proofs=tuple(proofs))


def _merge_link_record(branch: State, link: Link, transferred: LinkRecord, index: Index) -> None:
    """Merge the ``transferred`` record into the record that the state already has for ``link``."""
    existing = branch.links.get(link, graph.EMPTY_LINK_RECORD)
    proofs = tuple(sorted({*existing.proofs, *transferred.proofs}, key=lambda proof: (proof.origin, proof.words)))
    vouched = existing.vouched or transferred.vouched
    merged = LinkRecord(
        proofs=proofs,
        declaration=existing.declaration or transferred.declaration,
        declined=graph.filter_proving_texts(tuple(sorted({*existing.declined, *transferred.declined})), proofs),
        vouched=vouched and graph.narrow_vouch_to_proofs(vouched, proofs),
        native=max(transferred.native, existing.native, key=attrgetter("heard_at")),
        unlabelled=transferred.unlabelled if existing is graph.EMPTY_LINK_RECORD else existing.unlabelled,
    )
    if merged != existing:
        graph.store_link_record(branch, link, existing, merged, index)


def _record_redirect(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Record that ``item`` is now ``new_item``, since texts still name it by its old number."""
    for old_item in [old_item for old_item, current_item in branch.transferred_to.items() if current_item == item]:
        branch.transferred_to = branch.transferred_to.set(old_item, new_item)
        graph.bump_item_version(branch, old_item, index)
    branch.transferred_to = branch.transferred_to.set(item, new_item)
    for old_item in sorted(branch.transferred_to)[:-MAX_REMEMBERED_TRANSFERS]:
        branch.transferred_to = branch.transferred_to.delete(old_item)


def _add_repository(names: tuple[RepoId, ...], repo: RepoId) -> tuple[RepoId, ...]:
    """Return ``names`` with ``repo`` added, sorted and without duplicates."""
    return tuple(sorted({*names, repo}))
