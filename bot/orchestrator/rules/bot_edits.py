"""Keeps the dependencies of a person's pull request when a bot without rights edits or deletes their text."""

from bot.basics.record import replace
from bot.basics.vocabulary import ItemKind, Relation
from bot.orchestrator.inputs.incoming_text import is_description_edit_by_bot
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import DELETED_TEXT_TIME, LinkEvidenceStated
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemWritten
from bot.record.link import StatedBlocker
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.model import State, Statement


def keep_dependencies_on_bot_edit(
    stated: LinkEvidenceStated, inbound: Inbound, situation: Situation
) -> LinkEvidenceStated:
    """Return ``stated``, plus what the text said before if a bot without rights edited a pull request's text."""
    state = situation.known
    old_statement = state.statements.get(stated.origin)
    if old_statement is None:
        return stated
    if isinstance(inbound, CommentWritten) and stated.origin.comment:
        is_kept = old_statement.states_dependency and _is_pull_comment_edit_by_bot(inbound, state)
        return _repeat_statement(old_statement, stated) if is_kept else stated
    if not isinstance(inbound, ItemWritten) or inbound.replaced is not None:
        return stated  # GitHub sent the replaced description, and ``stated`` is about that one.
    return (
        _add_to_statement(old_statement, stated)
        if is_description_edit_by_bot(inbound, state, situation.own_user)
        else stated
    )


def keep_deleted_dependencies(
    tombstone: LinkEvidenceStated, deleted: CommentDeleted, state: State
) -> LinkEvidenceStated:
    """Return ``tombstone``, with the dependencies of the deleted comment if a bot deleted it.

    The comment's words are erased all the same. Dependencies that an earlier notice of the deletion kept
    stay, since an import does not know who deleted the comment.
    """
    old_statement = state.statements.get(tombstone.origin)
    if old_statement is None or deleted.item.kind is not ItemKind.PULL_REQUEST:
        return tombstone
    remover = deleted.source.sender
    is_by_bot = remover.id != old_statement.provenance.by and is_unregistered_bot(remover, deleted.item.id.repo, state)
    dependencies = tuple(
        evidence
        for evidence in old_statement.evidence
        if evidence.link.relation is Relation.DEPENDS_ON and evidence.link.source == deleted.item.id
    )
    if dependencies and (is_by_bot or old_statement.written_at == DELETED_TEXT_TIME):
        return replace(tombstone, provenance=old_statement.provenance, evidence=dependencies)
    return tombstone


def _is_pull_comment_edit_by_bot(written: CommentWritten, state: State) -> bool:
    item = written.item
    editor = written.source.sender
    is_pull = item.kind is ItemKind.PULL_REQUEST
    return is_pull and written.edited and is_unregistered_bot(editor, item.id.repo, state)


def _repeat_statement(old_statement: Statement, stated: LinkEvidenceStated) -> LinkEvidenceStated:
    """Return ``old_statement`` as a fact with the time of the edit, so that the edit is known to have been read."""
    return LinkEvidenceStated(
        origin=stated.origin,
        text=old_statement.text,
        provenance=old_statement.provenance,
        at=stated.at,
        evidence=old_statement.evidence,
        partly=old_statement.is_partial,
        missing=old_statement.missing_items,
        waits=old_statement.states_dependency,
        blockers=old_statement.blockers,
    )


def _add_to_statement(old_statement: Statement, stated: LinkEvidenceStated) -> LinkEvidenceStated:
    """Return ``old_statement`` as a fact, with the dependencies added that are new in ``stated``.

    Polling shows only the last editor, so a person may have added them.
    """
    known_links = {evidence.link for evidence in old_statement.evidence}
    added = [
        replace(evidence, either=0)
        for evidence in stated.evidence
        if evidence.link.relation is Relation.DEPENDS_ON and evidence.link not in known_links
    ]
    unresolved = _list_unresolved_blockers(stated.blockers)
    if len(unresolved) <= len(_list_unresolved_blockers(old_statement.blockers)):
        unresolved = []
    return replace(
        _repeat_statement(old_statement, stated),
        text=stated.text if unresolved else old_statement.text,
        waits=old_statement.states_dependency or stated.waits,
        evidence=(*old_statement.evidence, *added),
        missing=tuple(dict.fromkeys((*old_statement.missing_items, *stated.missing))),
        blockers=(*old_statement.blockers, *unresolved),
    )


def _list_unresolved_blockers(blockers: tuple[StatedBlocker, ...]) -> list[StatedBlocker]:
    """Return the blockers that lead to no item, each as a blocker of its own and not as one of several alternatives."""
    return [replace(blocker, either=0) for blocker in blockers if not blocker.evidence_end]
