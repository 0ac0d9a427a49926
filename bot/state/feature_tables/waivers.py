"""Dependencies that a pull request need not wait for. ``features/checks`` writes the table."""

from bot.frozen import dataclass, replace
from bot.record.link import Provenance
from bot.record.text import Span
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Waiver:
    """Somebody with the right to merge lets a pull request merge before ``targets``. ``reason``: in their words.

    ``body``: the description at that time. Until it changes, its dependency lines that name no item are ignored.
    """

    targets: tuple[IssueId, ...]
    by: Provenance
    at: Instant
    reason: Span | None = None
    body: TextId | None = None

    def covers(self, target: IssueId, since: Instant) -> bool:
        """Whether the waiver covers a dependency on ``target`` that began at ``since``."""
        return target in self.targets and since <= self.at


def _moved(waiver: Waiver, item: IssueId, to: IssueId) -> Waiver:
    if item not in waiver.targets:
        return waiver
    return replace(waiver, targets=tuple(to if one == item else one for one in waiver.targets))


WAIVED = FeatureTable("waived", IssueId, Waiver, moved=_moved)
