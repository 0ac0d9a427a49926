"""The import-linter contracts of .importlinter pass, and each of them detects a violation.

Every violation is planted in a copy of the project. The unchanged copy passes, so a failure is caused by the
planted violation.
"""

import shutil
import subprocess
import sys
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.cli.index import COMMANDS_BY_NAME

ROOT = Path(__file__).parents[1]

LINT = Path(sys.executable).with_name("lint-imports")


@dataclass(frozen=True, slots=True)
class Breach:
    """Lines added to ``file``, and the contract (its id) that must break."""

    file: str
    line: str
    contract: str
    also: str = ""
    """A second file that ``line`` imports and that may not exist yet."""


BREACHES = {
    "a clock in text": Breach("bot/text/clock.py", "import time", "pure"),
    "a clock through another package": Breach(
        "bot/orchestrator/hidden.py", "import bot.cluster.wait", "pure", also="bot/cluster/wait.py"
    ),
    "random numbers in commands": Breach("bot/commands/luck.py", "import random", "pure"),
    "a clock in the simulation": Breach("bot/lab/simulation/now.py", "import time", "simulation"),
    "a socket in the world of the sandbox": Breach("bot/lab/sandbox/leak.py", "import socket", "pure"),
    "state looks up to the orchestrator": Breach("bot/state/up.py", "import bot.orchestrator", "layers"),
    "the log's format imports the list of features": Breach(
        "bot/record/codec.py", "import bot.features.feature_list", "layers"
    ),
    "the server imports the lab": Breach("bot/app/wiring.py", "import bot.lab.sandbox.world", "lab"),
    "siblings meet": Breach("bot/state/sideways.py", "import bot.commands", "layers"),
    "an undeclared package": Breach("bot/utils.py", "", "layers"),
    "a cycle": Breach("bot/text/ring.py", "import bot.text.ring_too", "cycles", also="bot/text/ring_too.py"),
    "one rule knows another": Breach("bot/orchestrator/rules/new.py", "import bot.orchestrator.rules.link", "rules"),
    "a rule of sessions imports their documents": Breach(
        "bot/features/agents/sessions/rules.py", "import bot.features.agents.sessions.yjs.service", "tools"
    ),
    "the core knows a feature by name": Breach(
        "bot/api/favourite.py", "import bot.features.upkeep.mute.feature", "layers"
    ),
    "one feature knows another": Breach(
        "bot/features/upkeep/undo/nosy.py", "import bot.features.upkeep.mute.feature", "upkeep"
    ),
    "a merge knows its review": Breach(
        "bot/features/pulls/merging/nosy.py", "import bot.features.oversight.review.data", "features"
    ),
    "the reader knows githubkit": Breach("bot/github/reader.py", "import githubkit", "githubkit"),
    "the server's routes import the real client": Breach("bot/api/shortcut.py", "import bot.github.client", "shells"),
    "the orchestrator opens the ledger": Breach("bot/orchestrator/shortcut.py", "import bot.log.ledger", "shells"),
    "the auditor asks the state": Breach("bot/lab/audit/auditor.py", "import bot.state", "auditor"),
    "the runner reads the state": Breach("bot/runner/peek.py", "import bot.state", "client"),
    "the runner imports a feature": Breach(
        "bot/runner/peek.py", "import bot.features.agents.runs.operations", "runner"
    ),
    "the runner imports a feature by a detour": Breach(
        "bot/runner/peek.py", "import bot.dashboard.detour", "runner", also="bot/dashboard/detour.py"
    ),
    "an everyday command imports the lab": Breach("bot/cli/plans/graph.py", "import bot.lab.sandbox.world", "lab"),
    "the auditor asks by a detour": Breach(
        "bot/lab/audit/auditor.py", "import bot.cli.detour", "auditor", also="bot/cli/detour.py"
    ),
    "a part of the auditor asks the state": Breach("bot/lab/audit/believer.py", "import bot.state.views", "auditor"),
    "another file imports msgspec": Breach("bot/state/spelling.py", "import msgspec", "msgspec"),
    "a second file knows CrewAI": Breach("bot/crews/shell.py", "import crewai", "crewai"),
    "the bot imports what runs in a crew's process": Breach(
        "bot/crews/shell.py", "import bot.crews.worker.tasks", "crews"
    ),
    "a clock in a crew's budget": Breach("bot/crews/run_budget.py", "import time", "pure"),
}
BODY_OF_THE_SECOND = {
    "a clock through another package": "import asyncio",
    "a cycle": "import bot.text.ring",
    "the runner imports a feature by a detour": "import bot.features.upkeep.mute.feature",
    "the auditor asks by a detour": "import bot.orchestrator",
}


@pytest.fixture(scope="module")
def copy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    tmp_path = tmp_path_factory.mktemp("project")
    shutil.copytree(ROOT / "bot", tmp_path / "bot", ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(ROOT / ".importlinter", tmp_path)
    return tmp_path


def lint(project: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [LINT, "--no-cache", "--no-logo", *arguments], cwd=project, capture_output=True, text=True, check=False
    )


def append(file: Path, line: str, undo: ExitStack) -> None:
    if file.exists():
        undo.callback(file.write_bytes, file.read_bytes())
    else:
        undo.callback(file.unlink)
    with file.open("a", encoding="utf-8") as writing:
        writing.write(f"\n{line}\n")


@pytest.mark.long
def test_all_import_linter_contracts_pass(copy: Path) -> None:
    result = lint(copy)

    assert result.returncode == 0, result.stdout


@pytest.mark.long
@pytest.mark.parametrize("name", BREACHES)
def test_import_linter_detects_planted_contract_violation(copy: Path, name: str) -> None:
    breach = BREACHES[name]
    with ExitStack() as undo:
        append(copy / breach.file, breach.line, undo)
        if breach.also:
            append(copy / breach.also, BODY_OF_THE_SECOND.get(name, ""), undo)

        result = lint(copy, "--contract", breach.contract)

    assert result.returncode == 1, result.stdout
    assert "0 kept, 1 broken" in result.stdout, "the contract could not be checked at all"


@pytest.mark.slow
def test_commands_other_than_demo_sandbox_and_simulate_load_nothing_of_the_lab() -> None:
    """``doctor`` and ``orchestrate`` import the trial and the simulated GitHub only when these are needed."""
    lab_commands = ("demo", "sandbox", "simulate")
    modules = {entry.import_path for name, entry in COMMANDS_BY_NAME.items() if name not in lab_commands}
    program = f"import sys, bot.cli.main, bot.cli.group, {', '.join(sorted(modules))}; print(*sys.modules)"

    loaded = subprocess.check_output([sys.executable, "-c", program], encoding="utf-8").split()

    assert "bot.cli.plans.graph" in loaded
    assert [name for name in loaded if name.startswith("bot.lab")] == []
