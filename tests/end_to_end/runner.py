"""Runs the steps of a composite action as a runner of GitHub Actions would, as far as the action here needs it."""

import asyncio
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.end_to_end.process import ROOT, inherited

ACTION = ROOT / ".github/actions/check/action.yml"
_EXPRESSION = re.compile(r"\$\{\{ *([\w.-]+) *\}\}")


@dataclass(slots=True)
class Runner:
    """``context``: the values of expressions. ``variables``: what each step gets besides its own ``env``."""

    folder: Path
    variables: dict[str, str]
    context: dict[str, str]
    out: str = ""

    @property
    def temp(self) -> Path:
        return self.folder / "temp"

    @property
    def summary(self) -> str:
        return (self.folder / "summary.md").read_text("utf-8")

    async def run(self, given: Mapping[str, Any], *skipped: str) -> int:
        """The exit code of the first step that fails, or 0. ``given``: the inputs that a workflow sets."""
        action = yaml.safe_load(ACTION.read_text("utf-8"))
        assert given.keys() <= action["inputs"].keys()
        for name, row in action["inputs"].items():
            self.context[f"inputs.{name}"] = self._filled(str(given.get(name, row["default"])))
        for step in action["runs"]["steps"]:
            if "run" in step and step["id"] not in skipped:
                code = await self._step(step)
                if code:
                    return code
        return 0

    async def _step(self, step: Mapping[str, Any]) -> int:
        assert step["shell"] == "bash"
        script = self.temp / f"{step['id']}.sh"
        script.write_text(self._filled(step["run"]))
        own = {name: self._filled(value) for name, value in step.get("env", {}).items()}
        process = await asyncio.create_subprocess_exec(
            *("bash", "--noprofile", "--norc", "-eo", "pipefail", str(script)),
            cwd=self.folder,
            env=self._environment() | own,
            stdout=asyncio.subprocess.PIPE,
            stderr=asyncio.subprocess.STDOUT,
        )
        self.out += (await process.communicate())[0].decode()
        return process.returncode or 0

    def _environment(self) -> dict[str, str]:
        return inherited() | {
            "CI": "true",
            "GITHUB_ACTIONS": "true",
            "GITHUB_STEP_SUMMARY": str(self.folder / "summary.md"),
            "GITHUB_WORKSPACE": str(self.folder),
            "RUNNER_TEMP": str(self.temp),
            **self.variables,
        }

    def _filled(self, text: str) -> str:
        return _EXPRESSION.sub(lambda found: self.context[found[1]], text)
