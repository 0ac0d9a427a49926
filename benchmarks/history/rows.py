"""Defines what became of a case, keeps that in a file, and sums it up."""

import json
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from benchmarks.history.cases import DOUBTFUL, SOUND
from bot.findings.kinds import Verdict

STOPPED, WAITS, FAILED = "stopped", "waits", "failed"


@dataclass(frozen=True, slots=True)
class Row:
    case: str
    repository: str
    label: str
    outcome: str
    """A verdict, ``stopped``, ``waits``, or ``failed`` if the attempt ended before the work was judged."""
    causes: Sequence[str]
    """The findings that lower the verdict, or the ending of an attempt that published nothing."""
    detail: str
    seconds: float

    @property
    def is_break(self) -> bool:
        return self.label not in (SOUND, DOUBTFUL)

    @property
    def is_miss(self) -> bool:
        return self.outcome in (WAITS, FAILED) or (self.outcome == Verdict.NOTHING_FOUND) != (self.label == SOUND)

    def format_json(self) -> str:
        return json.dumps(asdict(self))


def read_rows(file: Path) -> list[Row]:
    lines = file.read_text("utf-8").splitlines() if file.exists() else []
    return [Row(**json.loads(line)) for line in lines]


def summarise_rows(rows: Sequence[Row]) -> dict[str, Any]:
    sound = [row for row in rows if row.label == SOUND]
    groups = {
        SOUND: sound,
        DOUBTFUL: [row for row in rows if row.label == DOUBTFUL],
        "breaks": [row for row in rows if row.is_break],
    }
    return {
        "name": "history",
        "outcomes": {name: Counter(row.outcome for row in group) for name, group in groups.items()},
        "sound_with_nothing_found": round(sum(not row.is_miss for row in sound) / len(sound), 3) if sound else None,
        "breaks_with_nothing_found": sum(row.outcome == Verdict.NOTHING_FOUND for row in groups["breaks"]),
        "repositories_that_wait": sorted({row.repository for row in rows if row.outcome == WAITS}),
        "causes_of_needless_doubt": dict(Counter(cause for row in sound for cause in row.causes).most_common()),
        "misses": {row.case: " ".join((f"{row.label}:", row.outcome, *row.causes)) for row in rows if row.is_miss},
        "seconds": round(sum(row.seconds for row in rows)),
    }
