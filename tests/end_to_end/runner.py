"""Runs the steps of a composite action as a GitHub Actions runner would, with only the features that ecos's
action needs.
"""

import asyncio
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.end_to_end.process import ROOT, get_inherited_environment

ACTION_FILE = ROOT / ".github/actions/check/action.yml"
_EXPRESSION = re.compile(r"\$\{\{ *([\w.-]+) *\}\}")


@dataclass(slots=True)
class FakeActionsRunner:
    """A minimal GitHub Actions runner that executes the shell steps of ecos's check action."""

    folder: Path
    variables: dict[str, str]
    """The environment variables that each step gets in addition to its own ``env``."""
    context: dict[str, str]
    """The value of each ``${{ … }}`` expression, by its name."""
    out: str = ""
    """The combined standard output and standard error of the steps that have run."""

    @property
    def temp(self) -> Path:
        """The job's temporary folder, which steps see as ``RUNNER_TEMP``."""
        return self.folder / "temp"

    @property
    def summary(self) -> str:
        """The Markdown that the steps wrote to the job summary."""
        return (self.folder / "summary.md").read_text("utf-8")

    async def run(self, inputs: Mapping[str, Any]) -> int:
        """Run the action's shell steps, and return the exit code of the first step that fails, or 0.

        ``inputs`` are the inputs that a workflow sets. The step that installs ecos is left out.
        """
        action = yaml.safe_load(ACTION_FILE.read_text("utf-8"))
        assert inputs.keys() <= action["inputs"].keys()
        for name, row in action["inputs"].items():
            self.context[f"inputs.{name}"] = self._expand_expressions(str(inputs.get(name, row["default"])))
        for step in action["runs"]["steps"]:
            if "run" in step and step["id"] != "install":
                code = await self._run_step(step)
                if code:
                    return code
        return 0

    async def _run_step(self, step: Mapping[str, Any]) -> int:
        assert step["shell"] == "bash"
        script = self.temp / f"{step['id']}.sh"
        script.write_text(self._expand_expressions(step["run"]))
        step_environment = {name: self._expand_expressions(value) for name, value in step.get("env", {}).items()}
        process = await asyncio.create_subprocess_exec(
            *("bash", "--noprofile", "--norc", "-eo", "pipefail", str(script)),
            cwd=self.folder,
            env=self._build_environment() | step_environment,
            stdout=asyncio.subprocess.PIPE,
            stderr=asyncio.subprocess.STDOUT,
        )
        self.out += (await process.communicate())[0].decode()
        return process.returncode or 0

    def _build_environment(self) -> dict[str, str]:
        return get_inherited_environment() | {
            "CI": "true",
            "GITHUB_ACTIONS": "true",
            "GITHUB_STEP_SUMMARY": str(self.folder / "summary.md"),
            "GITHUB_WORKSPACE": str(self.folder),
            "RUNNER_TEMP": str(self.temp),
            **self.variables,
        }

    def _expand_expressions(self, text: str) -> str:
        return _EXPRESSION.sub(lambda match: self.context[match[1]], text)
