"""Tells the scripted agent what to do for each issue, and reads what it was given."""

import json
import sys
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from bot.basics.vocabulary import Instant
from bot.lab.runs import agent, check


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One start of the agent. It keeps both sides of any conflict, and then follows these fields in their order.

    ``write``: texts by path; by default it adds a line to a file of the issue's own. ``commit``: a message.
    ``seconds``: how long it works, with output. ``hang``: it then stays silent for ever. ``result``: fields of its
    last line, such as ``total_cost_usd``.
    """

    write: Mapping[str, str] | None = None
    commit: str = ""
    seconds: float = 0
    ask: str = ""
    hang: bool = False
    result: Mapping[str, object] = field(default_factory=dict)
    exit_code: int = 0


@dataclass(frozen=True, slots=True)
class Start:
    at: Instant
    pid: int
    prompt: str
    environment: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Scripts:
    """An issue without a script gets a ``Step()`` each time."""

    folder: Path

    def set(self, item: str, *steps: Step) -> None:
        """One step for each start. The last one is repeated."""
        folder = agent.folder_of(self.folder, item)
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "script.json").write_text(json.dumps([*map(asdict, steps)]), "utf-8")

    def starts(self, item: str) -> list[Start]:
        files = agent.folder_of(self.folder, item).glob("start-*.json")
        return sorted((Start(**json.loads(one.read_bytes())) for one in files), key=lambda one: one.at)

    def set_gateway(self, *, is_up: bool) -> None:
        """Begin or end an outage of the agent's imaginary model."""
        self._set_flag(agent.OUTAGE, is_set=not is_up)

    def pause_agents(self, *, is_paused: bool) -> None:
        """Keep all agents at work, or let them finish."""
        self._set_flag(agent.PAUSE_FILE, is_set=is_paused)

    def _set_flag(self, name: str, *, is_set: bool) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        if is_set:
            (self.folder / name).touch()
        else:
            (self.folder / name).unlink(missing_ok=True)

    def count_refused_starts(self) -> int:
        """Count the starts of the agent during outages."""
        file = self.folder / agent.REFUSED
        return len(file.read_text("utf-8").splitlines()) if file.exists() else 0

    def profile(self) -> dict[str, Any]:
        python = (sys.executable, "-I", "-S")
        command, test = [*python, agent.__file__, str(self.folder)], [*python, check.__file__]
        return {"command": command, "test": test, "output": "claude"}
