"""Folds the facts about approvals and edits into the state, and describes them for `ecos why`."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import (
    BOT_EDITS,
    DESCRIPTION_PLACEHOLDER_TIME,
    BotEdit,
    DescriptionEdit,
    record_description_edit,
)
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

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.comment == DESCRIPTION_PLACEHOLDER_TIME:
            record_description_edit(branch, self.item, DescriptionEdit(self.at, self.by.id), index)
        edits = BOT_EDITS.of(branch).get(self.item, ())
        edit = BotEdit(self.comment, self.by)
        if self.by.bot and edit not in edits:
            BOT_EDITS.put(branch, self.item, (*edits, edit), index)

    def describe(self, log: LogFormatter) -> str:
        edited_part = "the text of" if self.comment == DESCRIPTION_PLACEHOLDER_TIME else "somebody else's comment at"
        return f"{name_actor(self.by)} edited {edited_part} {log.format_item(self.item)}"
