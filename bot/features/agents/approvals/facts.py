"""Folds the facts about approvals and edits into the state, and describes them for `ecos why`."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.kind import Fact, kind
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import (
    APPROVALS,
    BOT_EDITS,
    DESCRIPTION_PLACEHOLDER_TIME,
    BotEdit,
    DescriptionEdit,
    TextApproved,
    record_description_edit,
)
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("text-edited")
class TextEdited(Fact):
    """Somebody edited the text of an item, or a bot edited somebody else's comment on it."""

    item: IssueId
    by: Actor
    at: Instant
    comment: Instant = DESCRIPTION_PLACEHOLDER_TIME
    """When the edited comment was created, which identifies it.

    For the item's own text it is ``DESCRIPTION_PLACEHOLDER_TIME``.
    """


def _fold_text_approved(branch: State, fact: TextApproved, index: Index, now: Instant) -> None:
    APPROVALS.put(branch, fact.item, fact.approval, index)


def _fold_text_edited(branch: State, fact: TextEdited, index: Index, now: Instant) -> None:
    if fact.comment == DESCRIPTION_PLACEHOLDER_TIME:
        record_description_edit(branch, fact.item, DescriptionEdit(fact.at, fact.by.id), index)
    edits = BOT_EDITS.of(branch).get(fact.item, ())
    edit = BotEdit(fact.comment, fact.by)
    if fact.by.bot and edit not in edits:
        BOT_EDITS.put(branch, fact.item, (*edits, edit), index)


def _describe_text_approved(fact: TextApproved, log: LogFormatter) -> str:
    return f"{fact.approval.by.login} approved the text of {log.format_item(fact.item)} for agents"


def _describe_text_edited(fact: TextEdited, log: LogFormatter) -> str:
    edited_part = "the text of" if fact.comment == DESCRIPTION_PLACEHOLDER_TIME else "somebody else's comment at"
    return f"{fact.by.login} edited {edited_part} {log.format_item(fact.item)}"


FOLDS = (FactFold(TextApproved, _fold_text_approved), FactFold(TextEdited, _fold_text_edited))
LOG_DESCRIPTIONS = (
    LogDescription(TextApproved, _describe_text_approved),
    LogDescription(TextEdited, _describe_text_edited),
)
