"""The figures with their definitions, and their values for each worker, each team and all."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from statistics import median
from typing import Literal

from bot.errors import UserMistake
from bot.features.claims.performance.samples import Sample, Samples
from bot.features.claims.performance.slots import plan_work
from bot.frozen import dataclass
from bot.state.feature_tables.attempts import MICROS_PER_DOLLAR
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import HOUR, IssueId

AIM = 0.8
"""The target for utilization, and for the share of time on unblocked work."""
ENOUGH = HOUR
"""The minimum working time for comparing with the target."""

Measured = Mapping[str, Sequence[int]]
Values = dict[str, float | None]
"""By the names of figures. ``None``: no data."""


@dataclass(frozen=True, slots=True)
class Figure:
    name: str
    definition: str
    unit: Literal["count", "ms", "share", "ratio", "dollars"]
    value: Callable[[Measured], float | None]


def _count(
    name: str, definition: str, among: str | None = None, how: Callable[[Sequence[int]], int] = sum
) -> Figure:
    """A count. It has no value if the count ``among`` is zero too."""

    def value(found: Measured) -> int | None:
        return how(found[name]) if among is None or found[among] or found[name] else None

    return Figure(name, definition, "count", value)


def _distinct(values: Sequence[int]) -> int:
    return len({*values})


def _time(name: str, definition: str, of: str, how: Callable[[Sequence[int]], float]) -> Figure:
    return Figure(
        name, definition, "ms", lambda found: round(how(found[of])) if found[of] else None
    )


def _ratio(part: float, whole: float) -> float | None:
    return part / whole if whole else None


def _dollars(found: Measured, among: int = 1) -> float | None:
    return _ratio(sum(found["cost"]) / MICROS_PER_DOLLAR, among) if found["cost"] else None


WORK = (
    _count(
        "claims",
        "issues taken, by a claim or an assignment on GitHub; each counts once",
        how=_distinct,
    ),
    _count(
        "finished", "issues that were closed as completed or merged while held", "worked", _distinct
    ),
    _time("wait", "median time from when an issue last became ready to its claim", "wait", median),
    _time("max-wait", "longest time from ready to claimed", "wait", max),
    _count("lapsed", "claims that expired", "worked"),
    _count(
        "avoided",
        "double work avoided: asked for what another held; once per claim and asker",
        "worked",
    ),
    _count(
        "rework",
        "claims whose pull request was closed unmerged, and finished issues that were reopened",
        "worked",
    ),
    _time("worked", "time for which issues were held, until done or in review", "worked", sum),
    Figure(
        "unblocked",
        f"share of the time worked without an open blocker or part; the aim is over {AIM:.0%}",
        "share",
        lambda found: _ratio(sum(found["unblocked"]), sum(found["worked"])),
    ),
)
RUNNER = (
    _count("attempts", "attempts of `ecos run` that ended, repairs included", "attempts"),
    _count("issues", "issues with such an attempt", "attempts", _distinct),
    Figure(
        "merged",
        "share of these issues whose pull request was merged",
        "share",
        lambda found: _ratio(_distinct(found["merged"]), _distinct(found["issues"])),
    ),
    Figure(
        "utilization",
        f"time with a live agent, of the slot time during which work was ready; the aim is over {AIM:.0%}",
        "share",
        lambda found: _ratio(sum(found["live"]), sum(found["slot-time"])),
    ),
    Figure("cost", "what agents reported, or were charged in its place", "dollars", _dollars),
    Figure(
        "attempts-per-merge",
        "all attempts, for each merged issue",
        "ratio",
        lambda found: _ratio(sum(found["attempts"]), _distinct(found["merged"])),
    ),
    Figure(
        "cost-per-merge",
        "all cost, failed attempts included, for each merged issue",
        "dollars",
        lambda found: _dollars(found, _distinct(found["merged"])),
    ),
)
CREWS = (
    _count("drafts", "drafts begun, automatic updates included; they count for whoever asked"),
    _count("runs", "drafts that a crew worked on", "drafts"),
    _count("tokens", "tokens in and out, of the steps that crews finished", "runs"),
    _count(
        "approved",
        "drafts that a person approved; they count for whoever asked, not who approved",
        "drafts",
    ),
    _count("rejected", "drafts that a person rejected; they count for whoever asked", "drafts"),
)
FIGURES = (*WORK, *RUNNER, *CREWS)
METRICS = {
    "coordination-efficiency": FIGURES,
    "work": WORK,
    "runner": RUNNER,
    "crews": CREWS,
    **{one.name: (one,) for one in FIGURES},
}


def figures_named(words: str) -> list[Figure]:
    """Raises UserMistake."""
    names = [one.strip().lower().replace("_", "-") for one in words.split(",")]
    for name in names:
        if name not in METRICS:
            raise UserMistake(f"--metrics: {name!r} is no metric; choose from {', '.join(METRICS)}")
    return [one for one in FIGURES if any(one in METRICS[name] for name in names)]


@dataclass(frozen=True, slots=True)
class Report:
    """``members``: the workers who held an issue of each team. ``worked``: the total time, whatever the figures."""

    workers: dict[str, Values]
    teams: dict[IssueId, Values]
    members: dict[IssueId, list[str]]
    total: Values
    worked: int


def report(samples: Samples, figures: Sequence[Figure], issue: IssueId | None = None) -> Report:
    """A team's work is what its master issue waits or waited for, by the links at the end of the log."""
    state = samples.state
    found = defaultdict[IssueId, list[Sample]](list)
    for item, some in samples.found.items():
        found[state.moved.get(item, item)] += some
    teams = {
        plan: [one for item in plan_work(plan, state) for one in found[item]]
        for plan in ([issue] if issue else sorted(find_master_issues(state)))
    }
    every = teams[issue] if issue else [one for some in found.values() for one in some]
    workers = defaultdict[str, list[Sample]](list)
    for one in every:
        workers[one[0]].append(one)
    return Report(
        workers={name: _values(workers[name], figures) for name in sorted(workers)},
        teams={plan: _values(some, figures) for plan, some in teams.items()},
        members={
            plan: sorted({by for by, what, _ in some if what == "worked"})
            for plan, some in teams.items()
        },
        total=_values(every, figures),
        worked=sum(value for _, what, value in every if what == "worked"),
    )


def _values(samples: Iterable[Sample], figures: Sequence[Figure]) -> Values:
    found = defaultdict[str, list[int]](list)
    for _, what, value in samples:
        found[what].append(value)
    return {one.name: one.value(found) for one in figures}
