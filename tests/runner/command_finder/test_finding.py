"""The user's agent finds a repository's commands within its limits, and only a person accepts them."""

import json
import os
import re
import shlex
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.features.oversight.preflight.operations import SEARCH
from bot.lab.runs.lab import PROFILE, TOKEN
from bot.runner_api import runs
from bot.runner_api.operations import SET
from bot.runner_api.preflight.report import SearchRequest
from bot.runner_api.run_listing import Set
from tests.end_to_end.process import ecos, spawn_ecos
from tests.runner.planning_harness import Planner, open_planner

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ANSWER = json.dumps({"test": [{"run": ["sh", "check.sh"], "folder": "web"}], "note": "Only web has a check."})
ASK = ("run", "tests", "shop/api", "--ask-agent")


@dataclass
class Finder:
    planner: Planner

    @property
    def accepted_file(self):
        return self.planner.lab.folder / "config/ecos/tests.yml"

    def build_environment(self):
        """Write the scripted agent into the user's profiles, and return the variables for ``ecos``."""
        folder = self.planner.lab.folder
        self.accepted_file.parent.mkdir(parents=True, exist_ok=True)
        profile = {"command": self.planner.machine.parts.profile.command}
        self.accepted_file.with_name("profiles.yml").write_text(json.dumps({PROFILE: profile}))
        homes = {"XDG_CONFIG_HOME": str(folder / "config"), "XDG_STATE_HOME": str(folder / "state")}
        return self.planner.lab.environment() | homes

    async def find(self):
        machine = self.planner.machine
        await machine.parts.bot.call(SEARCH, SearchRequest("start", PROFILE, "shop/api"))
        await machine.do_jobs("command_search")
        (search,) = await machine.parts.bot.call(SEARCH, SearchRequest("read", PROFILE, "shop/api"))
        return search


@pytest.fixture
async def finder(tmp_path):
    async with open_planner(tmp_path, "") as planner:
        planner.write_file("api", "web/check.sh", 'test "$CI" = true\n')
        yield Finder(planner)


@pytest.mark.long
async def test_agent_script_of_the_manual_answers_with_commands(finder):
    guide = (Path(__file__).parents[3] / "docs/try.md").read_text("utf-8")
    script = finder.planner.lab.folder / "agent.py"
    script.write_text(re.search(r"(?s)```python\n(.*?)```", guide)[1], "utf-8")
    finder.planner.machine.configure(command=(sys.executable, str(script)))

    assert (await finder.find()).lines.test


async def test_agent_corrects_its_answer_without_a_token_and_within_the_daily_limit(finder):
    planner = finder.planner
    bot = planner.machine.parts.bot
    await bot.call(SET, Set(PROFILE, runs.ProfileLimits(daily_attempts=1)))
    planner.script(ANSWER.replace('"web"', '"elsewhere"'), ANSWER)
    planner.machine.configure(wrapper=("env", "WRAPPED=yes"), test=(("missing-program",),))

    found = await finder.find()

    assert found.lines.test == ("cd web && CI=true sh check.sh",)
    assert "> $.test[0] has a folder that git does not track" in planner.prompts[1]
    variables = (planner.records / "env").read_text("utf-8")
    assert "WRAPPED=yes" in variables
    assert "ECOS_TOKEN" not in variables
    assert TOKEN not in variables
    assert (planner.account.today.attempts, planner.account.jobs) == (1, ())
    assert planner.account.today.time > 0
    assert "has reached a daily limit" in (await finder.find()).fault
    assert len(planner.prompts) == 2


@pytest.mark.guard
async def test_no_option_accepts_a_models_commands(finder):
    finder.planner.script(ANSWER)
    environment = finder.build_environment()

    assert "never accepts a model's commands" in (await ecos(environment, *ASK, "--accept"))[2]
    assert not finder.planner.prompts
    code, output, errors = await ecos(environment, *ASK)

    assert code == 1
    assert "cd web && CI=true sh check.sh" in output
    assert not finder.accepted_file.exists()
    assert shlex.split(errors.splitlines()[-1])[-4:] == ["--test", "cd web && CI=true sh check.sh", "--setup", "none"]


@pytest.mark.long
async def test_agents_commands_that_a_person_types_unchanged_and_that_fail_make_no_work_wait(finder):
    finder.planner.script(ANSWER.replace("check.sh", "absent.sh"))
    environment = finder.build_environment()
    errors = (await ecos(environment, *ASK))[2]

    _, output, _ = await ecos(environment, *shlex.split(errors.splitlines()[-1])[-9:])

    assert ".githooks" in finder.planner.prompts[0]
    assert "no work waits for them" in output


@pytest.mark.long
async def test_agent_learns_the_failure_and_accepted_commands_are_tried_on_the_base(finder):
    finder.planner.script(ANSWER)
    environment = finder.build_environment()
    code, output, _ = await ecos(environment, *ASK[:3], "--setup", "sh -c 'echo no $0; exit 1' luck", "--test", "true")
    assert code == 1
    assert "| no luck" in output

    keyboard, terminal = os.openpty()
    os.write(keyboard, b"y\n")
    process = await spawn_ecos(environment, *ASK, stdin=terminal)
    shown, _ = await process.communicate()
    os.close(keyboard)
    os.close(terminal)

    assert "> no luck" in finder.planner.prompts[0]
    assert process.returncode == 0
    assert "shop/api passes on main" in shown.decode()
    assert "luck" not in finder.accepted_file.read_text()
