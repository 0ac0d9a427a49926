"""The results of a benchmark: medians with minimum and maximum, and ratios of paired repetitions."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from statistics import median
from typing import Any

Measures = dict[str, float]
"""One repetition of one row: maps the name of a measure, with its unit, to the figure."""


@dataclass(slots=True)
class Rows:
    """Repetitions by row. All rows are measured in turn, so that their repetitions can be paired."""

    samples: dict[str, list[Measures]] = field(default_factory=dict)

    def add(self, row: str, measures: Measures) -> None:
        self.samples.setdefault(row, []).append(measures)

    def ratio(self, row: str, other: str, measure: str) -> dict[str, float] | None:
        """Each repetition of ``row`` divided by the one of ``other`` next to it; ``None`` if there is no pair."""
        mine, theirs = self.samples.get(row, []), self.samples.get(other, [])
        pairs = zip(mine, theirs, strict=False)
        quotients = [a[measure] / b[measure] for a, b in pairs if measure in a and b.get(measure, 0) > 0]
        return spread(quotients) if quotients else None

    def table(self, rows: Iterable[str]) -> dict[str, Any]:
        return {row: _row(self.samples[row]) for row in rows if row in self.samples}


def spread(figures: Iterable[float]) -> dict[str, float]:
    known = sorted(figures)
    return {"median": _short(median(known)), "min": _short(known[0]), "max": _short(known[-1])}


def _row(samples: list[Measures]) -> dict[str, dict[str, float]]:
    names = dict.fromkeys(name for sample in samples for name in sample)
    return {name: spread(sample[name] for sample in samples if name in sample) for name in names}


def _short(figure: float) -> float:
    return round(figure, 3 if abs(figure) < 100 else 0)


def percentile(ordered: list[float], share: float) -> float:
    """The figure at or below which a ``share`` of all lies. ``ordered`` ascends and is not empty."""
    return ordered[min(len(ordered) - 1, int(share * len(ordered)))]
