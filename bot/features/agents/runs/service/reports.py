"""Keeps the latest progress report that a runner sent for each issue.

Reports contain the output of agents, so they never enter the log.
"""

from pathlib import Path

from cachetools import FIFOCache

from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.runs.service.saved_outputs import SavedOutputs
from bot.features.agents.runs.service.transcript_store import TranscriptLimits, TranscriptStore
from bot.record.inbound import CommentWritten
from bot.record.payload import Payload, Received, TextsErased
from bot.record.text import CREW_COMMENT_ID
from bot.runner_api.activity import Activity
from bot.text.fingerprints import MAX_FINGERPRINTS, Fingerprint

MAX_STORED_REPORTS = 1_000
"""The number of issues whose latest report is kept."""


class Report(Record):
    """A runner's latest progress report on the attempt with ``token``, including its agent's output.

    ``time`` and ``cost`` mean the same as in the attempt's ``AttemptBooking``, but are more recent.
    """

    item: IssueId
    token: int
    time: int
    cost: int | None
    output: str
    fingerprints: tuple[Fingerprint, ...] = ()
    is_erased: bool = False
    """Whether ``output`` is only kept to recognize it, if the runner sends it again."""
    activity: Activity | None = None
    fingerprint_offset: int = 0
    """Where ``fingerprints`` belong among those of the attempt. A stored report has them all."""


class ReportStore:
    """Holds the latest report for each issue in memory, and drops the oldest report when it is full."""

    def __init__(self) -> None:
        self._latest_by_issue = FIFOCache[IssueId, Report](MAX_STORED_REPORTS)
        self._items_with_known_secrets = FIFOCache[IssueId, None](MAX_STORED_REPORTS)
        """The issues of whose attempt this process has missed no fingerprint."""
        self._saved_outputs: SavedOutputs | None = None
        self.transcripts: TranscriptStore | None = None
        self.change_count = 0
        """A counter that grows whenever a report differs from the previous one for its issue."""

    def save_outputs_in(self, folder: Path, now: Instant) -> None:
        """Keep the output of each report, and transcripts, in ``folder`` from now on."""
        self._saved_outputs = SavedOutputs(folder)
        self._saved_outputs.remove_old(now)
        self.transcripts = TranscriptStore(folder / "transcripts", TranscriptLimits())
        self.transcripts.prune(now)

    def read_output(self, item: IssueId) -> str:
        """Return the output of the latest report on ``item``, which may have come before a restart."""
        if (report := self.get(item)) and report.output:
            return "" if report.is_erased else report.output
        return self._saved_outputs.read(item) if self._saved_outputs else ""

    def on_entry_folded(self, payload: Payload | None) -> None:
        """Erase saved output together with the texts of its issue, and delete what was in use at its erasure."""
        for store in (self._saved_outputs, self.transcripts):
            if store:
                store.eraser.retry_pending()
        inbound = payload.inbound if isinstance(payload, Received) else None
        if self.transcripts and isinstance(inbound, CommentWritten):
            self.transcripts.note_comment(inbound.item.id, inbound.comment)
        place = payload.place if isinstance(payload, TextsErased) else None
        if place is None or place.comment == CREW_COMMENT_ID:
            return
        for item, report in [*self._latest_by_issue.items()]:
            if item.repo == place.repo and (not place.number or item.number == place.number):
                self._latest_by_issue[item] = replace(report, is_erased=True)
        for store in (self._saved_outputs, self.transcripts):
            if store:
                store.erase(place)

    def get(self, item: IssueId) -> Report | None:
        return self._latest_by_issue.get(item)

    def get_activity(self, item: IssueId, token: int) -> Activity | None:
        report = self.get(item)
        return report.activity if report and report.token == token else None

    def note_start(self, item: IssueId) -> None:
        """Note that a runner has got its spec from this process. It sends its fingerprints before its agent starts."""
        self._items_with_known_secrets[item] = None

    def count_fingerprints(self, item: IssueId) -> int:
        report = self.get(item)
        return len(report.fingerprints) if report else 0

    def get_fingerprints(self, item: IssueId) -> tuple[Fingerprint, ...]:
        """Return the fingerprints of the attempt at ``item``. Raises Outage if some were lost in a restart."""
        if item not in self._items_with_known_secrets:
            raise Outage("nothing was posted, since ecos has just restarted and cannot mask secrets yet: try again")
        report = self.get(item)
        return report.fingerprints if report else ()

    def put(self, report: Report) -> None:
        previous = self._latest_by_issue.pop(report.item, None)
        known = previous.fingerprints if previous and previous.token == report.token else ()
        start, page = report.fingerprint_offset, report.fingerprints
        is_last_page = len(page) < MAX_FINGERPRINTS
        if is_last_page and start <= len(known):
            self._items_with_known_secrets[report.item] = None
        later_pages = () if is_last_page else known[start + len(page) :]
        report = replace(report, fingerprints=known[:start] + page + later_pages, fingerprint_offset=0)
        if previous and previous.is_erased and previous.output == report.output:
            report = replace(report, is_erased=True)
        if self._saved_outputs and report.output != (previous.output if previous else ""):
            self._saved_outputs.write(report.item, report.output)
        self.change_count += previous != report
        self._latest_by_issue[report.item] = report
