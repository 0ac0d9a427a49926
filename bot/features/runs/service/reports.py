"""Keeps the latest progress report that a runner sent for each issue.

Reports contain the output of agents, so they stay in memory and never enter the log.
"""

from bot.bounded_cache import BoundedCache
from bot.frozen import dataclass
from bot.text.fingerprints import Fingerprint
from bot.vocabulary import IssueId

MAX_STORED_REPORTS = 1_000
"""The number of issues whose latest report is kept."""


@dataclass(frozen=True, slots=True)
class Report:
    """A runner's latest progress report on the attempt with ``token``, including its agent's output.

    ``time`` and ``cost`` mean the same as in the attempt's ``AttemptBooking``, but are more recent.
    """

    item: IssueId
    token: int
    time: int
    cost: int | None
    output: str
    fingerprints: tuple[Fingerprint, ...] = ()


class ReportStore:
    """Holds the latest report for each issue in memory, and drops the oldest report when it is full."""

    def __init__(self) -> None:
        self._latest_by_issue = BoundedCache[IssueId, Report](MAX_STORED_REPORTS)
        self.change_count = 0
        """A counter that grows whenever a report differs from the previous one for its issue."""

    def get(self, item: IssueId) -> Report | None:
        return self._latest_by_issue.get(item)

    def get_fingerprints(self, item: IssueId) -> tuple[Fingerprint, ...]:
        report = self.get(item)
        return report.fingerprints if report else ()

    def put(self, report: Report) -> None:
        self.change_count += self._latest_by_issue.pop(report.item) != report
        self._latest_by_issue.put(report.item, report)
