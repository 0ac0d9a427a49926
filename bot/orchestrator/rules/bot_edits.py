"""Keeps the dependencies of a person's pull request when a bot without rights edits or deletes their text."""

from bot.frozen import replace
from bot.orchestrator.inputs.incoming_text import is_bots_edit
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import DELETED_TEXT_TIME, EvidenceStated
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemWritten
from bot.record.link import StatedBlocker
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.model import State, Statement
from bot.vocabulary import ItemKind, Relation


def keep_dependencies(
    stated: EvidenceStated, inbound: Inbound, situation: Situation
) -> EvidenceStated:
    """Return ``stated``, with what the text said before if ``inbound`` is such an edit."""
    known = situation.known
    before = known.statements.get(stated.origin)
    if before is None:
        return stated
    if isinstance(inbound, CommentWritten) and stated.origin.comment:
        is_kept = before.waits and _is_bots_edit_of_comment(inbound, known)
        return _repeat_statement(before, stated) if is_kept else stated
    if not isinstance(inbound, ItemWritten) or inbound.replaced is not None:
        return stated  # GitHub sent the replaced description, and ``stated`` is about that one.
    return (
        _add_to_statement(before, stated) if is_bots_edit(inbound, known, situation.me) else stated
    )


def keep_deleted_dependencies(
    tombstone: EvidenceStated, deleted: CommentDeleted, known: State
) -> EvidenceStated:
    """Return ``tombstone``, with the comment's dependencies if a bot deleted it. Its words are erased all the same.

    What an earlier notice of the deletion kept stays: an import does not know who deleted the comment.
    """
    before = known.statements.get(tombstone.origin)
    if before is None or deleted.item.kind is not ItemKind.PULL_REQUEST:
        return tombstone
    remover = deleted.source.sender
    is_by_bot = remover.id != before.provenance.by and is_unregistered_bot(
        remover, deleted.item.id.repo, known
    )
    dependencies = tuple(
        evidence
        for evidence in before.evidence
        if evidence.link.relation is Relation.DEPENDS_ON and evidence.link.source == deleted.item.id
    )
    if dependencies and (is_by_bot or before.at == DELETED_TEXT_TIME):
        return replace(tombstone, provenance=before.provenance, evidence=dependencies)
    return tombstone


def _is_bots_edit_of_comment(written: CommentWritten, known: State) -> bool:
    item = written.item
    editor = written.source.sender
    is_pull = item.kind is ItemKind.PULL_REQUEST
    return is_pull and written.edited and is_unregistered_bot(editor, item.id.repo, known)


def _repeat_statement(before: Statement, stated: EvidenceStated) -> EvidenceStated:
    """Return ``before`` with the time of the edit, so that the edit is known to have been read."""
    return EvidenceStated(
        origin=stated.origin,
        text=before.text,
        provenance=before.provenance,
        at=stated.at,
        evidence=before.evidence,
        partly=before.partly,
        missing=before.missing,
        waits=before.waits,
        blockers=before.blockers,
    )


def _add_to_statement(before: Statement, stated: EvidenceStated) -> EvidenceStated:
    """Return ``before`` with the dependencies that are new in ``stated``.

    Polling shows only the last editor, so a person may have added them.
    """
    known_links = {evidence.link for evidence in before.evidence}
    added = [
        replace(evidence, either=0)
        for evidence in stated.evidence
        if evidence.link.relation is Relation.DEPENDS_ON and evidence.link not in known_links
    ]
    unresolved = _list_unresolved(stated.blockers)
    if len(unresolved) <= len(_list_unresolved(before.blockers)):
        unresolved = []
    return replace(
        _repeat_statement(before, stated),
        text=stated.text if unresolved else before.text,
        waits=before.waits or stated.waits,
        evidence=(*before.evidence, *added),
        missing=tuple(dict.fromkeys((*before.missing, *stated.missing))),
        blockers=(*before.blockers, *unresolved),
    )


def _list_unresolved(blockers: tuple[StatedBlocker, ...]) -> list[StatedBlocker]:
    return [replace(blocker, either=0) for blocker in blockers if not blocker.evidence_end]
