"""What runners said last about each issue. It has the output of agents, so it stays in memory, never in the log."""

from bot.frozen import dataclass
from bot.text.fingerprints import Fingerprint
from bot.vocabulary import IssueId

KEPT = 1_000
"""Issues."""


@dataclass(frozen=True, slots=True)
class Report:
    """Of the attempt with ``token``. ``time`` and ``cost`` are as in its ``Booking``, but newer."""

    item: IssueId
    token: int
    time: int
    cost: int | None
    output: str
    fingerprints: tuple[Fingerprint, ...] = ()


class Reports:
    """``changes`` grows whenever a report differs from the one before."""

    def __init__(self) -> None:
        self._newest: dict[IssueId, Report] = {}
        self.changes = 0

    def get(self, item: IssueId) -> Report | None:
        return self._newest.get(item)

    def get_fingerprints(self, item: IssueId) -> tuple[Fingerprint, ...]:
        report = self.get(item)
        return report.fingerprints if report else ()

    def put(self, report: Report) -> None:
        self.changes += self._newest.pop(report.item, None) != report
        self._newest[report.item] = report
        if len(self._newest) > KEPT:
            del self._newest[next(iter(self._newest))]
