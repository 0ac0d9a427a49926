"""Checks the invariants that must hold after a test has killed processes at random.

The checks read the agents' journal, git, GitHub and the operating system. They do not ask ecos.
"""

import json
import os
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.lab.runs.lab import Lab
from tests.runner.git.origin import run_git_command

TIME_LIMIT_TOLERANCE_S = 1.0
"""The seconds by which one agent process may exceed a time limit, since ecos must first notice it and end the
processes.
"""
MAX_REPAIRS = 2


@dataclass(frozen=True)
class Start:
    """One process of the fake agent, with the lines that it wrote to the journal."""

    item: str
    claim: str
    turn: int
    lines: list[dict[str, Any]]

    @property
    def started_at(self) -> float:
        """The time of the process's first journal line, in seconds since the epoch."""
        return float(self.lines[0]["at"])

    @property
    def last_active_at(self) -> float:
        """The time of the process's last journal line, in seconds since the epoch."""
        return float(self.lines[-1]["at"])

    def list_event_values(self, event: str) -> list[Any]:
        """Return the values that the process recorded for one kind of event, such as ``spent`` or ``commit``."""
        return [line["value"] for line in self.lines if line["what"] == event]


def read_agent_processes(journal: Path) -> list[Start]:
    """Read the journal, and group its lines by the agent process that wrote them."""
    lines = defaultdict[tuple[str, str, int, int], list[Any]](list)
    for line in map(json.loads, journal.read_text("utf-8").split("\n")[:-1]):
        lines[line["item"], line["claim"], int(line["turn"]), line["pid"]].append(line)
    return [Start(item, claim, turn, process_lines) for (item, claim, turn, _), process_lines in lines.items()]


def find_processes_in_folder(folder: Path) -> dict[int, str]:
    """Return the command lines, by process id, of the other processes that run in ``folder`` or name it in an
    argument.
    """
    commands = {}
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            command = (entry / "cmdline").read_text("utf-8", "replace").replace("\0", " ")
            if f"{folder}/" in f"{command} {(entry / 'cwd').readlink()}/":
                commands[int(entry.name)] = command
    commands.pop(os.getpid(), None)
    return commands


def find_limit_violations(processes: list[Start], limits: Mapping[str, float]) -> Iterator[str]:
    """Yield a message for each limit that the agents exceeded: attempts, minutes, dollars, concurrency or
    repairs.
    """
    groups = {
        item: [process for process in processes if process.item == item]
        for item in {process.item for process in processes}
    }
    is_single_day = (
        len({moment // 86_400 for process in processes for moment in (process.started_at - 60, process.last_active_at)})
        == 1
    )
    for name, group in (groups | ({"the day": processes} if is_single_day else {})).items():
        limit_prefix = "daily_" if group is processes else ""
        used = {
            "attempts": len({process.claim for process in group if limit_prefix or not process.turn}),
            "minutes": sum(
                max(process.last_active_at - process.started_at - TIME_LIMIT_TOLERANCE_S, 0) for process in group
            )
            / 60,
            "dollars": round(sum(sum(process.list_event_values("spent")) for process in group), 6),
        }
        for unit, amount in used.items():
            if amount > limits.get(limit_prefix + unit, amount):
                yield f"{name} used {amount} {unit} of {limits[limit_prefix + unit]}"
    for current in processes:
        concurrent_items = [
            process.item for process in processes if process.started_at <= current.started_at <= process.last_active_at
        ]
        if concurrent_items.count(current.item) > 1:
            yield f"two agents worked on {current.item} at once"
        repositories = Counter(item.partition("#")[0] for item in concurrent_items)
        if max(repositories.values()) > limits["slots_per_repository"]:
            yield f"too many agents in one repository: {concurrent_items}"
        if current.turn > MAX_REPAIRS:
            yield f"{current.item} had turn {current.turn}"


def find_lost_work(lab: Lab, processes: list[Start], work_folder: Path) -> Iterator[str]:
    """Yield a message for each file or commit of an agent that was lost.

    Each file must be reachable from a git ref or exist in a workspace, and must be merged if its issue is
    closed. The agents' commits are never published, and stay on the machine.
    """
    git_folders = [*lab.folder.glob("github/*"), *work_folder.glob("*/git"), *work_folder.glob("*/*/*/.git")]
    preserved = {path.name for path in work_folder.glob("*/*/*/*.txt")}
    for git_folder in git_folders:
        listed = run_git_command(git_folder, "--git-dir=.", "rev-list", "--all", "--objects")
        preserved.update(listed.split())
        if git_folder.is_relative_to(work_folder):
            stored = run_git_command(git_folder, "--git-dir=.", "cat-file", "--batch-all-objects", "--batch-check")
            preserved.update(stored.split())
    for process in processes:
        for commit_or_file in (*process.list_event_values("commit"), *process.list_event_values("file")):
            if commit_or_file not in preserved:
                yield f"{commit_or_file} of {process.item} is lost"
        if lab.is_closed(process.item) and not process.turn:
            merged = lab.files(process.item.partition("#")[0].partition("/")[2])
            for name in {*process.list_event_values("file")} - merged.keys():
                yield f"{process.item} was merged without {name}"
