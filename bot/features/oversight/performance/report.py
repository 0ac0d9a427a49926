"""Defines the performance metrics, and computes their values for each worker, for each team and in total."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from statistics import median
from typing import Literal

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import HOUR, IssueId
from bot.features.oversight.performance.samples import Sample, SampleCollector
from bot.features.oversight.performance.slots import list_work_of_plan
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR
from bot.state.repo_settings import find_master_issues

TARGET_SHARE = 0.8
"""The target for utilization, and for the share of time on unblocked work."""
MIN_TIME_TO_COMPARE = HOUR
"""The minimum working time that is needed to compare a value with the target."""

MeasurementsByName = Mapping[str, Sequence[int]]
"""The values of samples, grouped by the name of what was measured."""
MetricValues = dict[str, float | None]
"""The value of each metric by its name. ``None`` means that there is no data."""


class PerformanceMetric(Record):
    """A performance metric: its name, its definition for users, its unit, and the function that computes it."""

    name: str
    definition: str
    unit: Literal["count", "ms", "share", "ratio", "dollars"]
    value: Callable[[MeasurementsByName], float | None]


def _define_count_metric(
    name: str, definition: str, among: str | None = None, how: Callable[[Sequence[int]], int] = sum
) -> PerformanceMetric:
    """Return a metric that counts the samples called ``name``, using the function ``how``.

    If ``among`` is given, the metric has no value when there are no samples of either ``name`` or ``among``.
    """

    def compute_value(measurements: MeasurementsByName) -> int | None:
        return how(measurements[name]) if among is None or measurements[among] or measurements[name] else None

    return PerformanceMetric(name, definition, "count", compute_value)


def _count_distinct(values: Sequence[int]) -> int:
    return len({*values})


def _define_duration_metric(
    name: str, definition: str, sample_name: str, aggregate: Callable[[Sequence[int]], float]
) -> PerformanceMetric:
    """Return a metric in milliseconds that applies ``aggregate`` to the samples called ``sample_name``."""
    return PerformanceMetric(
        name,
        definition,
        "ms",
        lambda measurements: round(aggregate(measurements[sample_name])) if measurements[sample_name] else None,
    )


def _divide_or_none(part: float, whole: float) -> float | None:
    return part / whole if whole else None


def _compute_dollars(measurements: MeasurementsByName, divisor: int = 1) -> float | None:
    """Return the total cost in dollars divided by ``divisor``, or ``None`` without a cost or a divisor."""
    return _divide_or_none(sum(measurements["cost"]) / MICROS_PER_DOLLAR, divisor) if measurements["cost"] else None


WORK_METRICS = (
    _define_count_metric(
        "claims", "issues taken, by a claim or an assignment on GitHub; each counts once", how=_count_distinct
    ),
    _define_count_metric(
        "finished", "issues that were closed as completed or merged while held", "worked", _count_distinct
    ),
    _define_duration_metric("wait", "median time from when an issue last became ready to its claim", "wait", median),
    _define_duration_metric("max-wait", "longest time from ready to claimed", "wait", max),
    _define_count_metric("lapsed", "claims that expired", "worked"),
    _define_count_metric(
        "avoided", "double work avoided: asked for what another held; once per claim and asker", "worked"
    ),
    _define_count_metric(
        "rework", "claims whose pull request was closed unmerged, and finished issues that were reopened", "worked"
    ),
    _define_duration_metric(
        "worked",
        "time for which issues were held, until done or in review; an expired claim until its last sign of life",
        "worked",
        sum,
    ),
    PerformanceMetric(
        "unblocked",
        f"share of the time worked without an open blocker or part; the aim is over {TARGET_SHARE:.0%}",
        "share",
        lambda measurements: _divide_or_none(sum(measurements["unblocked"]), sum(measurements["worked"])),
    ),
)
RUNNER_METRICS = (
    _define_count_metric("attempts", "attempts of `ecos run` that ended, repairs included", "attempts"),
    _define_count_metric("issues", "issues with such an attempt", "attempts", _count_distinct),
    PerformanceMetric(
        "merged",
        "share of these issues whose pull request was merged",
        "share",
        lambda measurements: _divide_or_none(
            _count_distinct(measurements["merged"]), _count_distinct(measurements["issues"])
        ),
    ),
    PerformanceMetric(
        "utilization",
        f"time with a live agent, of the slot time during which work was ready; the aim is over {TARGET_SHARE:.0%}",
        "share",
        lambda measurements: _divide_or_none(sum(measurements["live"]), sum(measurements["slot-time"])),
    ),
    PerformanceMetric("cost", "what agents reported, or were charged in its place", "dollars", _compute_dollars),
    PerformanceMetric(
        "attempts-per-merge",
        "all attempts, for each merged issue",
        "ratio",
        lambda measurements: _divide_or_none(sum(measurements["attempts"]), _count_distinct(measurements["merged"])),
    ),
    PerformanceMetric(
        "cost-per-merge",
        "all cost, failed attempts included, for each merged issue",
        "dollars",
        lambda measurements: _compute_dollars(measurements, _count_distinct(measurements["merged"])),
    ),
)
REVIEW_METRICS = (
    _define_duration_metric("review-time", "time in which an agent reviewed issues or plans", "review-time", sum),
    PerformanceMetric(
        "review-cost",
        "the part of the cost that went into these reviews",
        "dollars",
        lambda measurements: _compute_dollars({"cost": measurements["review-cost"]}),
    ),
)
CREW_METRICS = (
    _define_count_metric("drafts", "drafts begun, automatic updates included; they count for whoever asked"),
    _define_count_metric("runs", "drafts that a crew worked on", "drafts"),
    _define_count_metric("tokens", "tokens in and out, of the steps that crews finished", "runs"),
    _define_count_metric(
        "approved", "drafts that a person approved; they count for whoever asked, not who approved", "drafts"
    ),
    _define_count_metric("rejected", "drafts that a person rejected; they count for whoever asked", "drafts"),
)
ALL_METRICS = (*WORK_METRICS, *RUNNER_METRICS, *REVIEW_METRICS, *CREW_METRICS)
METRICS_BY_NAME = {
    "coordination-efficiency": ALL_METRICS,
    "work": WORK_METRICS,
    "runner": RUNNER_METRICS,
    "reviews": REVIEW_METRICS,
    "crews": CREW_METRICS,
    **{metric.name: (metric,) for metric in ALL_METRICS},
}
"""The metrics that each name in the option ``--metrics`` selects. A name stands for a group or for one metric."""


def parse_metric_names(text: str) -> list[PerformanceMetric]:
    """Return the metrics that the comma-separated names in ``text`` select. Raise ``UserMistake`` for an
    unknown name.
    """
    names = [word.strip().lower().replace("_", "-") for word in text.split(",")]
    for name in names:
        if name not in METRICS_BY_NAME:
            raise UserMistake(f"--metrics: {name!r} is no metric; choose from {', '.join(METRICS_BY_NAME)}")
    return [metric for metric in ALL_METRICS if any(metric in METRICS_BY_NAME[name] for name in names)]


class Report(Record):
    """The values of the performance metrics for each worker, for each team and in total."""

    workers: dict[str, MetricValues]
    teams: dict[IssueId, MetricValues]
    members: dict[IssueId, list[str]]
    """For each team's master issue, the workers who held one of the team's issues."""
    total: MetricValues
    worked: int
    """The total working time in milliseconds, whichever metrics were chosen."""


def build_performance_report(
    samples: SampleCollector, metrics: Sequence[PerformanceMetric], issue: IssueId | None = None
) -> Report:
    """Compute ``metrics`` from ``samples``, for all work or only for the team of the master issue ``issue``.

    A team's work is what its master issue waits or waited for, according to the links at the end of the log.
    """
    state = samples.state
    samples_by_item = defaultdict[IssueId, list[Sample]](list)
    for item, item_samples in samples.samples_by_item.items():
        samples_by_item[state.transferred_to.get(item, item)] += [
            (samples.get_newest_name(worker), measurement, value) for worker, measurement, value in item_samples
        ]
    teams = {
        plan: [sample for item in list_work_of_plan(plan, state) for sample in samples_by_item[item]]
        for plan in ([issue] if issue else sorted(find_master_issues(state)))
    }
    all_samples = (
        teams[issue] if issue else [sample for item_samples in samples_by_item.values() for sample in item_samples]
    )
    workers = defaultdict[str, list[Sample]](list)
    for sample in all_samples:
        workers[sample[0]].append(sample)
    return Report(
        workers={name: _compute_metric_values(workers[name], metrics) for name in sorted(workers)},
        teams={plan: _compute_metric_values(team_samples, metrics) for plan, team_samples in teams.items()},
        members={
            plan: sorted({worker for worker, measurement, _ in team_samples if measurement == "worked"})
            for plan, team_samples in teams.items()
        },
        total=_compute_metric_values(all_samples, metrics),
        worked=sum(value for _, measurement, value in all_samples if measurement == "worked"),
    )


def _compute_metric_values(samples: Iterable[Sample], metrics: Sequence[PerformanceMetric]) -> MetricValues:
    measurements = defaultdict[str, list[int]](list)
    for _, measurement, value in samples:
        measurements[measurement].append(value)
    return {metric.name: metric.value(measurements) for metric in metrics}
