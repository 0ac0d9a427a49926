"""The counters of ``/metrics``. Labels come from closed lists: never an issue, a person or a repository."""

import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache

import structlog
from prometheus_client import CollectorRegistry, Counter, Gauge
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.webhooks.translate import EVENTS

LIMITED = frozenset({"refused", "no-memory"})
"""Outcomes of webhooks that a limit caused."""
UNCHECKED = LIMITED | {"wrong-method"}
"""Outcomes of webhooks whose signature was not checked."""
LOG_PAUSE = 60.0
"""Seconds between two log lines of one kind about refused requests: strangers must not fill the disk."""

_log = structlog.get_logger("ecos.webhooks")


@dataclass(slots=True)
class Signatures:
    """How many webhooks had a valid signature since the start, and how many a wrong one or none."""

    valid: int = 0
    wrong: int = 0
    last_valid: bool = True


@dataclass(frozen=True, slots=True)
class Waiting:
    """So many things of one kind, the oldest of which waits for so long."""

    what: str
    number: int
    seconds: float


@dataclass(frozen=True, slots=True)
class WorkMeters(Collector):
    """What waits, and what GitHub refused: looked up each time the metrics are read."""

    waiting: Callable[[], Iterable[Waiting]]
    refused: Callable[[], Mapping[tuple[str, str], int]]

    def collect(self) -> Iterator[Metric]:
        number = GaugeMetricFamily("ecos_waiting", "What waits, by kind.", labels=["what"])
        age = GaugeMetricFamily(
            "ecos_waiting_seconds", "For how long the oldest of each kind waits.", labels=["what"]
        )
        for one in self.waiting():
            number.add_metric([one.what], one.number)
            age.add_metric([one.what], one.seconds)
        refused = CounterMetricFamily(
            "ecos_github_refused",
            "Calls that GitHub refused or did not answer, by reason.",
            labels=["call", "reason"],
        )
        for labels, count in self.refused().items():
            refused.add_metric(labels, count)
        yield from (number, age, refused)


class Meters:
    """The counters of one process, in the registry that its ``/metrics`` shows."""

    def __init__(
        self, registry: CollectorRegistry, now: Callable[[], float] = time.monotonic
    ) -> None:
        self._now = now
        self._log_again = {"limit": now(), "signature": now()}
        self.signatures = Signatures()
        self._connections = Counter(
            "ecos_connections_refused",
            "Connections that a limit closed, by reason.",
            ["reason"],
            registry=registry,
        )
        self._webhooks = Counter(
            "ecos_webhooks",
            "Deliveries by event and by how they were answered.",
            ["event", "outcome"],
            registry=registry,
        )
        self._webhook = cache(self._webhooks.labels)  # it checks the labels and takes a lock
        self._missing = Gauge(
            "ecos_webhooks_missing",
            "Deliveries that GitHub lists as sent and that have not come; asked for again.",
            registry=registry,
        )

    def missing(self, count: Callable[[], int]) -> None:
        """Show the current result of ``count`` whenever the metrics are read."""
        self._missing.set_function(count)

    def webhook(self, event: str, outcome: str) -> None:
        """Count one delivery. An event without translation counts as ``other``."""
        self._webhook(event if event in EVENTS else "other", outcome).inc()
        if outcome in LIMITED:
            self._log_limit(f"webhook {outcome}")
        elif outcome not in UNCHECKED:
            self._signed(outcome != "unsigned")

    def connection(self, reason: str) -> None:
        """Count one connection that was refused."""
        self._connections.labels(reason).inc()
        self._log_limit(f"connection {reason}")

    def _signed(self, valid: bool) -> None:
        known = self.signatures
        known.last_valid = valid
        if valid:
            known.valid += 1
            return
        known.wrong += 1
        if self._may_log("signature"):
            _log.warning(
                "webhooks have a wrong signature: if none arrives, compare ECOS_WEBHOOK_SECRET with the App's setting",
                wrong=known.wrong,
                valid=known.valid,
            )

    def _log_limit(self, refused: str) -> None:
        if self._may_log("limit"):
            _log.warning("a limit refuses clients, /metrics counts them", refused=refused)

    def _may_log(self, kind: str) -> bool:
        """Whether the last line of this ``kind`` is long enough ago."""
        if self._now() < self._log_again[kind]:
            return False
        self._log_again[kind] = self._now() + LOG_PAUSE
        return True
