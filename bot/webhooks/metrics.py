"""Defines the counters of ``/metrics``. Their labels come from fixed lists, and never name an issue, person
or repository.
"""

import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache

import structlog
from prometheus_client import CollectorRegistry, Counter, Gauge
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.webhooks.translate import EVENTS

LIMIT_OUTCOMES = frozenset({"refused", "no-memory"})
"""The outcomes of webhooks that were refused because of a limit."""
UNVERIFIED_OUTCOMES = LIMIT_OUTCOMES | {"wrong-method"}
"""Outcomes of webhooks whose signature was not checked."""
LOG_INTERVAL_SECONDS = 60.0
"""The minimum time between two log lines of one kind about refused requests, so that strangers cannot fill the disk."""

_log = structlog.get_logger("ecos.webhooks")


@dataclass(slots=True)
class SignatureCounts:
    """How many webhooks had a valid signature since the start, and how many a wrong one or none."""

    valid: int = 0
    wrong: int = 0
    last_valid: bool = True


@dataclass(frozen=True, slots=True)
class BacklogSize:
    """The number of things of one kind that are waiting, and how many seconds the oldest has waited."""

    what: str
    number: int
    seconds: float


@dataclass(frozen=True, slots=True)
class BacklogAndRefusalCollector(Collector):
    """A Prometheus collector for the backlogs, and for the calls that GitHub refused.

    It looks the values up each time the metrics are read.
    """

    waiting: Callable[[], Iterable[BacklogSize]]
    refused: Callable[[], Mapping[tuple[str, str], int]]

    def collect(self) -> Iterator[Metric]:
        number = GaugeMetricFamily("ecos_waiting", "What waits, by kind.", labels=["what"])
        age = GaugeMetricFamily("ecos_waiting_seconds", "For how long the oldest of each kind waits.", labels=["what"])
        for backlog in self.waiting():
            number.add_metric([backlog.what], backlog.number)
            age.add_metric([backlog.what], backlog.seconds)
        refused = CounterMetricFamily(
            "ecos_github_refused", "Calls that GitHub refused or did not answer, by reason.", labels=["call", "reason"]
        )
        for labels, count in self.refused().items():
            refused.add_metric(labels, count)
        yield from (number, age, refused)


class RequestMetrics:
    """The counters of webhooks and connections of one process, in the registry that its ``/metrics`` shows."""

    def __init__(self, registry: CollectorRegistry, now: Callable[[], float] = time.monotonic) -> None:
        self._now = now
        self._next_log_times = {"limit": now(), "signature": now()}
        self.signatures = SignatureCounts()
        self._connections = Counter(
            "ecos_connections_refused", "Connections that a limit closed, by reason.", ["reason"], registry=registry
        )
        self._webhooks = Counter(
            "ecos_webhooks",
            "Deliveries by event and by how they were answered.",
            ["event", "outcome"],
            registry=registry,
        )
        self._get_webhook_counter = cache(self._webhooks.labels)  # it checks the labels and takes a lock
        self._missing_gauge = Gauge(
            "ecos_webhooks_missing",
            "Deliveries that GitHub lists as sent and that have not come; asked for again.",
            registry=registry,
        )

    def track_missing_deliveries(self, count: Callable[[], int]) -> None:
        """Make the gauge of missing deliveries show the current result of ``count`` whenever the metrics are read."""
        self._missing_gauge.set_function(count)

    def count_webhook(self, event: str, outcome: str) -> None:
        """Count one delivery. An event that ecos does not translate counts as ``other``."""
        self._get_webhook_counter(event if event in EVENTS else "other", outcome).inc()
        if outcome in LIMIT_OUTCOMES:
            self._warn_of_limit(f"webhook {outcome}")
        elif outcome not in UNVERIFIED_OUTCOMES:
            self._count_signature(outcome != "unsigned")

    def count_refused_connection(self, reason: str) -> None:
        """Count one connection that was refused."""
        self._connections.labels(reason).inc()
        self._warn_of_limit(f"connection {reason}")

    def _count_signature(self, valid: bool) -> None:
        """Count a valid or a wrong signature, and occasionally warn of wrong ones."""
        counts = self.signatures
        counts.last_valid = valid
        if valid:
            counts.valid += 1
            return
        counts.wrong += 1
        if self._may_log("signature"):
            _log.warning(
                "webhooks have a wrong signature: if none arrives, compare ECOS_WEBHOOK_SECRET with the App's setting",
                wrong=counts.wrong,
                valid=counts.valid,
            )

    def _warn_of_limit(self, refused: str) -> None:
        if self._may_log("limit"):
            _log.warning("a limit refuses clients, /metrics counts them", refused=refused)

    def _may_log(self, kind: str) -> bool:
        """Return whether a log line of this ``kind`` may be written now, and if so start the pause before the
        next one.
        """
        if self._now() < self._next_log_times[kind]:
            return False
        self._next_log_times[kind] = self._now() + LOG_INTERVAL_SECONDS
        return True
