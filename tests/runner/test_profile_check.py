"""``ecos run check`` reports which parts of an agent profile work. The agents are shell scripts."""

import asyncio
import json
import os
import re
import shutil
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.lab.runs.lab import TOKEN, USER
from bot.lab.sandbox import acts
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.profiles.check import check_agent, check_push_access

pytestmark = pytest.mark.anyio
long = pytest.mark.long
WRITE = "echo ok > ecos-trial.txt"
REPORT = """echo '{"type": "result", "total_cost_usd": 0.25}'"""


@pytest.mark.parametrize(
    ("script", "verdicts", "words"),
    [
        (f"{WRITE}; {REPORT}", "ok ok ok ok", "$0.25"),
        ("""echo '{"type": "result", "permission_denials": [{"tool_name": "Write"}]}'""", "ok ok failed", "`Write`"),
        ("echo Bad Gateway", "ok failed", "Bad Gateway"),
        pytest.param(WRITE, "ok ok ok ok", "only limits in minutes", marks=long),
        pytest.param(REPORT, "ok ok failed ok", "can call tools", marks=long),
        pytest.param(f"{WRITE}; exit 3", "ok failed ok ok", "code 3", marks=long),
        pytest.param("echo Not logged in >&2; exit 1", "ok failed", "Sign it in", marks=long),
    ],
)
async def test_profile_check_gives_verdicts_for_program_model_tools_and_cost(tmp_path, script, verdicts, words):
    profile = AgentLaunchProfile("a", ("sh", "-c", script), output="claude")
    findings = await check_agent(profile, {"PATH": os.environ["PATH"]}, tmp_path)
    assert [finding.verdict for finding in findings] == verdicts.split()
    assert words in str(findings)


async def test_profile_check_warns_if_an_agent_with_a_limit_in_dollars_reports_no_cost(tmp_path):
    profile = AgentLaunchProfile("a", ("sh", "-c", WRITE), limits={"dollars": 2})
    *_, cost = await check_agent(profile, {"PATH": os.environ["PATH"]}, tmp_path)
    assert (cost.verdict, "limit its minutes" in cost.detail) == ("warning", True)


@pytest.mark.parametrize("work", ["true", WRITE])
async def test_profile_check_blames_the_tool_and_not_the_model_if_the_agent_falls_silent_in_a_call(tmp_path, work):
    call = {"type": "tool_use", "id": "1", "name": "suggest", "input": {}}
    script = f"echo '{json.dumps({'message': {'content': [call]}})}'; {work}; sleep 1h"
    profile = AgentLaunchProfile("a", ("sh", "-c", script), output="claude", silence=1)

    findings = await check_agent(profile, {"PATH": os.environ["PATH"]}, tmp_path)

    assert [(row.subject, row.verdict) for row in findings[1:]] == [("model", "ok"), ("tools", "failed")]
    assert "the agent was silent for 1 s inside its tool `suggest`" in findings[-1].detail
    assert "key" not in findings[-1].detail


async def test_agent_script_of_the_manual_passes_the_profile_check(tmp_path):
    guide = (Path(__file__).parents[2] / "docs/try.md").read_text("utf-8")
    script = tmp_path / "agent.py"
    script.write_text(re.search(r"(?s)```python\n(.*?)```", guide)[1], "utf-8")
    profile = AgentLaunchProfile("mine", (sys.executable, str(script)))

    findings = await check_agent(profile, {"PATH": os.environ["PATH"]}, tmp_path)

    assert [finding.verdict for finding in findings] == ["ok", "ok", "ok", "ok"]


async def test_profile_check_reports_only_the_missing_program_if_the_agent_is_not_installed(tmp_path):
    (finding,) = await check_agent(AgentLaunchProfile("a", ("no-such-agent",)), {}, tmp_path)
    assert (finding.subject, finding.verdict) == ("program", "failed")
    assert "needs the program no-such-agent" in finding.detail


@long
async def test_push_check_fails_for_a_read_only_token(machine, tmp_path):
    world = machine.lab.stage.world
    reader = world.store.logins["stranger"]
    machine.lab.act(acts.SetRole(USER, RepoName("shop", "api"), "stranger", Permission.READ))
    world.store = replace(world.store, user_tokens=world.store.user_tokens.set(TOKEN, reader))
    git = machine.parts.workspaces.git

    finding = await check_push_access(machine.parts.pulls, RepoName("shop", "api"), git, tmp_path)

    assert finding.verdict == "failed"
    assert "git cannot push to shop/api" in finding.detail


@long
@pytest.mark.parametrize(
    ("options", "is_set_up", "push"),
    [
        (["--repository", "shop/api"], False, "ok: the token may push to shop/api"),
        ([], True, "ok: the token may push to shop/"),
        ([], False, "warning: the token shows no repository of your own: name one with --repository"),
    ],
)
async def test_check_command_runs_every_check_and_pushes_nothing(machine, tmp_path, options, is_set_up, push):
    profiles = tmp_path / "mine.yml"
    profiles.write_text(json.dumps({"mine": {"command": ["sh", "-c", WRITE]}}), "utf-8")
    tips = machine.lab.stage.world.store.tips
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "bot", "run", "check", "mine", "--json", "--profiles", profiles),
        *options,
        env=machine.lab.environment() | ({} if is_set_up else {"ECOS_DATA_DIR": str(tmp_path / "no-data")}),
        stdout=asyncio.subprocess.PIPE,
    )
    checks = json.loads((await process.communicate())[0])["checks"]

    assert process.returncode == 0
    assert [check["subject"] for check in checks] == ["program", "model", "tools", "cost", "push"]
    assert f"{checks[-1]['verdict']}: {checks[-1]['detail']}".startswith(push)
    assert machine.lab.stage.world.store.tips == tips


async def test_profile_check_names_the_agent_and_not_only_its_wrapper(tmp_path):
    profile = AgentLaunchProfile("a", ("sh", "-c", WRITE), wrapper=("env",))

    program, *_ = await check_agent(profile, {"PATH": os.environ["PATH"]}, tmp_path)

    assert program.detail == f"sh, isolated by {shutil.which('env')}"
