"""Defines the events of a wish."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.wishes import Wish


@kind("wish-submitted")
class WishSubmitted(FeatureInbound):
    """A person sends a wish for the plan ``item``, which takes wishes, by another way than a command."""

    item: IssueId
    by: Actor
    words: Span

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by.login} sent a wish for {log.format_item(self.item)}"


class Handover(Record):
    """A recipient of a wish, with the pull request that is to be repaired for it, or itself if it has none."""

    recipient: IssueId
    pull: IssueId


@kind("wish-advanced")
class WishAdvanced(FeatureInbound):
    """A wish for the plan ``item`` takes its next step. That counts only if the wish is still as ``before``."""

    item: IssueId
    before: Wish
    after: Wish | None
    """None if the wish is forgotten, since its words are erased or were sent again."""
    handovers: tuple[Handover, ...] = ()
    withdraws_proposal: bool = False
    """Whether the planner has removed all issues of the open proposal."""

    def describe(self, log: LogFormatter) -> str:
        return f"a wish for {log.format_item(self.item)} goes on"
