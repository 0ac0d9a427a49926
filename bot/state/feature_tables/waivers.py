"""The table of the dependencies that a pull request need not wait for. ``features/pulls/checks`` writes it."""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId, TextId
from bot.record.link import Provenance
from bot.record.text import Span
from bot.state.tables import FeatureTable


class Waiver(Record):
    """The permission, given by somebody with the right to merge, to merge a pull request before some of its
    dependencies.
    """

    targets: tuple[IssueId, ...]
    """The dependencies that the pull request need not wait for."""
    by: Provenance
    at: Instant
    reason: Span | None = None
    """The reason, in the words of the person who gave the waiver."""
    body: TextId | None = None
    """The pull request's description at the time of the waiver.

    Until the description changes, its dependency lines that name no item are ignored.
    """

    def covers_dependency(self, target: IssueId, since: Instant) -> bool:
        """Return whether the waiver covers a dependency on ``target`` that began at ``since``."""
        return target in self.targets and since <= self.at


def _update_waiver_after_transfer(waiver: Waiver, item: IssueId, new_item: IssueId) -> Waiver:
    """Return ``waiver`` with the transferred ``item`` replaced by ``new_item`` among its targets."""
    if item not in waiver.targets:
        return waiver
    return replace(waiver, targets=tuple(new_item if target == item else target for target in waiver.targets))


WAIVERS = FeatureTable("waived", IssueId, Waiver, moved=_update_waiver_after_transfer)
