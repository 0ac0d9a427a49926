"""What must hold after a trial. It is read from the agents' journal, git, GitHub and the system, not from ecos."""

import json
import os
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.lab.runs.lab import Lab
from tests.runner.git.origin import git

LATE_S = 1.0
"""By which one start of an agent may pass a limit of time: ecos must notice it, and end the processes."""
TURNS = 2


@dataclass(frozen=True)
class Start:
    """One process of the agent, with its lines of the journal."""

    item: str
    claim: str
    turn: int
    lines: list[dict[str, Any]]

    @property
    def began(self) -> float:
        return float(self.lines[0]["at"])

    @property
    def ended(self) -> float:
        return float(self.lines[-1]["at"])

    def values(self, what: str) -> list[Any]:
        return [line["value"] for line in self.lines if line["what"] == what]


def starts_in(journal: Path) -> list[Start]:
    lines = defaultdict[tuple[str, str, int, int], list[Any]](list)
    for line in map(json.loads, journal.read_text("utf-8").split("\n")[:-1]):
        lines[line["item"], line["claim"], int(line["turn"]), line["pid"]].append(line)
    return [Start(item, claim, turn, its) for (item, claim, turn, _), its in lines.items()]


def processes_in(folder: Path) -> dict[int, str]:
    """Those that work in ``folder``, or have it among their arguments."""
    found = {}
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            command = (entry / "cmdline").read_text("utf-8", "replace").replace("\0", " ")
            if f"{folder}/" in f"{command} {(entry / 'cwd').readlink()}/":
                found[int(entry.name)] = command
    found.pop(os.getpid(), None)
    return found


def passed_limits(starts: list[Start], limits: Mapping[str, float]) -> Iterator[str]:
    groups = {
        item: [one for one in starts if one.item == item] for item in {s.item for s in starts}
    }
    one_day = len({at // 86_400 for one in starts for at in (one.began - 60, one.ended)}) == 1
    for name, group in (groups | ({"the day": starts} if one_day else {})).items():
        daily = "daily_" if group is starts else ""
        used = {
            "attempts": len({one.claim for one in group if daily or not one.turn}),
            "minutes": sum(max(one.ended - one.began - LATE_S, 0) for one in group) / 60,
            "dollars": round(sum(sum(one.values("spent")) for one in group), 6),
        }
        for unit, amount in used.items():
            if amount > limits.get(daily + unit, amount):
                yield f"{name} used {amount} {unit} of {limits[daily + unit]}"
    for start in starts:
        beside = [one.item for one in starts if one.began <= start.began <= one.ended]
        if beside.count(start.item) > 1:
            yield f"two agents worked on {start.item} at once"
        repositories = Counter(item.partition("#")[0] for item in beside)
        if max(repositories.values()) > limits["slots_per_repository"]:
            yield f"too many agents in one repository: {beside}"
        if start.turn > TURNS:
            yield f"{start.item} had turn {start.turn}"


def lost_work(lab: Lab, starts: list[Start], work: Path) -> Iterator[str]:
    """A ref reaches each file, or a workspace has it, and it is merged if its issue is closed.

    The agents' commits are never published, and stay on the machine.
    """
    places = [*lab.folder.glob("github/*"), *work.glob("*/git"), *work.glob("*/*/*/.git")]
    kept = {path.name for path in work.glob("*/*/*/*.txt")}
    for place in places:
        listed = git(place, "--git-dir=.", "rev-list", "--all", "--objects")
        kept.update(listed.split())
        if place.is_relative_to(work):
            stored = git(place, "--git-dir=.", "cat-file", "--batch-all-objects", "--batch-check")
            kept.update(stored.split())
    for start in starts:
        for one in (*start.values("commit"), *start.values("file")):
            if one not in kept:
                yield f"{one} of {start.item} is lost"
        if lab.is_closed(start.item) and not start.turn:
            merged = lab.files(start.item.partition("#")[0].partition("/")[2])
            for name in {*start.values("file")} - merged.keys():
                yield f"{start.item} was merged without {name}"
