"""Dependencies that a pull request need not wait for. ``features/checks`` writes the table."""

from bot.frozen import dataclass, replace
from bot.record.link import Provenance
from bot.record.text import Span
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Waiver:
    """Somebody with the right to merge lets a pull request merge before ``targets``. ``reason``: in their words.

    ``body``: the description at that time. Until it changes, its lines that name nothing do not count.
    """

    targets: tuple[IssueId, ...]
    by: Provenance
    at: Instant
    reason: Span | None = None
    body: TextId | None = None

    def covers(self, target: IssueId, since: Instant) -> bool:
        """Whether a dependency on ``target`` is waived that exists ``since`` then."""
        return target in self.targets and since <= self.at


def _moved(waiver: Waiver, item: IssueId, to: IssueId) -> Waiver:
    if item not in waiver.targets:
        return waiver
    return replace(waiver, targets=tuple(to if one == item else one for one in waiver.targets))


WAIVED = FeatureTable("waived", IssueId, Waiver, moved=_moved)
