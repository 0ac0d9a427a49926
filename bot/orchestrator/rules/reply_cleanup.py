"""Deletes comments by ecos that name something hidden, or explain only mistakes that were corrected.

It deletes whole comments: after an edit, readers could still find the words in the history.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Visibility
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.correction import find_obsolete_replies
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, CleanUpAfterTransfer, WithdrawOwnComment
from bot.record.inbound import (
    CommentDeleted,
    CommentWritten,
    Inbound,
    InstallationChanged,
    ItemRefreshSweepDue,
    ItemTransferred,
    ItemWritten,
    RepositoryChanged,
)
from bot.state.model import State
from bot.state.pending import TRANSFERRED_REPLIES_ID
from bot.state.visibility import find_replies_naming_hidden_repos


def clean_up_replies(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the actions that delete what ecos wrote on a transferred issue, and its replies that no longer apply."""
    yield from _clean_up_transferred_issue(inbound)
    if isinstance(inbound, (ItemRefreshSweepDue, RepositoryChanged, InstallationChanged, ItemTransferred)):
        yield from _list_reply_withdrawals(changes.after)
    elif isinstance(inbound, (CommentWritten, CommentDeleted)):
        item = inbound.item.id
        obsolete = {*find_obsolete_replies(item, changes.after)} - {*find_obsolete_replies(item, changes.before)}
        yield from (WithdrawOwnComment(item, comment) for comment in sorted(obsolete))


def _clean_up_transferred_issue(inbound: Inbound) -> Iterator[CleanUpAfterTransfer]:
    """Clean up what ecos wrote on a transferred issue. Replies stay if the former repository was public."""
    if isinstance(inbound, ItemWritten) and inbound.moved_from is not None:
        hidden = inbound.moved_from.visibility is not Visibility.PUBLIC
        yield CleanUpAfterTransfer(inbound.item.id, inbound.item.updated_at, hidden)


def _list_reply_withdrawals(state: State) -> Iterator[WithdrawOwnComment]:
    """Yield an action to delete each reply that names something hidden, or explains only mistakes that were
    corrected.
    """
    for item in sorted(state.posted_replies):
        if item.repo in state.repositories:
            obsolete = {*find_replies_naming_hidden_repos(item, state), *find_obsolete_replies(item, state)}
            until = {
                reply.comment: reply.at
                for reply in state.posted_replies[item]
                if reply.comment == TRANSFERRED_REPLIES_ID
            }
            yield from (WithdrawOwnComment(item, comment, until.get(comment)) for comment in sorted(obsolete))
