"""Deletes comments by ecos that name something hidden, or explain only mistakes that were corrected.

It deletes whole comments: after an edit, readers could still find the words in the history.
"""

from collections.abc import Iterator

from bot.orchestrator.inputs.changes import Changes
from bot.orchestrator.inputs.correction import corrected_in
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, CleanUp, Withdraw
from bot.record.inbound import (
    CommentDeleted,
    CommentWritten,
    Inbound,
    InstallationChanged,
    ItemTransferred,
    ItemWritten,
    RepositoryChanged,
    SweepDue,
)
from bot.state.model import State
from bot.state.pending import TRANSFERRED_REPLIES_ID
from bot.state.visibility import find_replies_naming_hidden_repos
from bot.vocabulary import Visibility


def refresh(inbound: Inbound, before: Situation, changes: Changes) -> Iterator[Action]:
    """Delete what was transferred with an issue, and replies that do not apply any more."""
    yield from _brought_along(inbound)
    if isinstance(inbound, (SweepDue, RepositoryChanged, InstallationChanged, ItemTransferred)):
        yield from _withdrawals(changes.after)
    elif isinstance(inbound, (CommentWritten, CommentDeleted)):
        item = inbound.item.id
        gone = {*corrected_in(item, changes.after)} - {*corrected_in(item, changes.before)}
        yield from (Withdraw(item, comment) for comment in sorted(gone))


def _brought_along(inbound: Inbound) -> Iterator[CleanUp]:
    """Clean up what ecos wrote on a transferred issue. Replies stay if the former repository was public."""
    if isinstance(inbound, ItemWritten) and inbound.moved_from is not None:
        hidden = inbound.moved_from.visibility is not Visibility.PUBLIC
        yield CleanUp(inbound.item.id, inbound.item.updated_at, hidden)


def _withdrawals(state: State) -> Iterator[Withdraw]:
    """The replies that name something hidden, and those that explain only mistakes that were corrected."""
    for item in sorted(state.spoken):
        if item.repo in state.repositories:
            gone = {*find_replies_naming_hidden_repos(item, state), *corrected_in(item, state)}
            until = {
                one.comment: one.at
                for one in state.spoken[item]
                if one.comment == TRANSFERRED_REPLIES_ID
            }
            yield from (Withdraw(item, comment, until.get(comment)) for comment in sorted(gone))
