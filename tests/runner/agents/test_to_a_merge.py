"""``ecos run`` from an issue to its merge: mini-swe-agent, ACP, a wrapper, and hostile texts."""

import asyncio
import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from bot.config.folder import get_ledger_path, get_operator_token_path
from bot.lab.runs.lab import PROFILE, TOKEN, Lab, run_lab
from tests.runner.agents.jobs import ACP_AGENT, skip_without_bubblewrap
from tests.runner.agents.scripted_model import DOLLARS_PER_ANSWER, SUBMIT_COMMAND, needs_mini, serve_scripted_model

pytestmark = pytest.mark.anyio


async def merge(lab: Lab, agent: str, *items: str, **variables: str) -> None:
    async with lab.runner("--slots", "2", agent=agent, machine="runner", **variables) as runner:
        await lab.until(lambda: lab.is_closed(*items), runner)
    assert lab.faults() == []


async def ecos(lab: Lab, *words: str) -> str:
    command = sys.executable, "-m", "bot", *words
    output = await asyncio.to_thread(subprocess.check_output, command, env=lab.environment())
    return output.decode()


async def cost_per_merge(lab: Lab) -> object:
    report = await ecos(lab, "crewai", "--monitor-performance", "--json")
    return json.loads(report)["all"]["cost-per-merge"]


@pytest.mark.long
@needs_mini
async def test_mini_swe_agent_completes_two_issues_in_dependency_order(tmp_path: Path) -> None:
    commands = "cat {prompt}", 'echo "$ECOS_ITEM" > done.txt', SUBMIT_COMMAND
    with serve_scripted_model(*commands) as model:
        async with run_lab(tmp_path) as lab:
            first = lab.open("api", "Add a table", "Call it orders.")
            second = lab.open("web", "Show the table", f"Depends-On: {first}")
            lab.profiles["mini"] = model.profile(tmp_path) | {"test": ["test", "-s", "done.txt"]}

            await merge(lab, "mini", first, second)

            written = [lab.files(name)["done.txt"].strip() for name in ("api", "web")]
            assert written == [first, second]
            assert "Call it orders." in model.asked[1]
            assert all(words in model.asked[4] for words in ("Show the table", "Add a table"))
            assert await cost_per_merge(lab) == len(commands) * DOLLARS_PER_ANSWER


@pytest.mark.long
async def test_acp_agent_completes_an_issue_and_addresses_a_review(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        item = lab.open("api", "Add a table")
        lab.person.reviews[item] = "Call it orders."
        lab.profiles["acp"] = {"command": [*ACP_AGENT, "works"], "acp": True}

        await merge(lab, "acp", item)

        prompt = lab.files("api")["prompt.txt"]
        assert all(words in prompt for words in ("Add a table", "Call it orders."))
        assert await cost_per_merge(lab) == 0.5


@pytest.mark.long
async def test_sandboxed_agent_can_commit_and_call_ecos_but_cannot_see_the_ledger_file(tmp_path: Path) -> None:
    skip_without_bubblewrap()
    script = """set -e
        if [ -e "$0" ]; then echo seen; else echo hidden; fi > ledger.txt
        git log --oneline && git add . && git commit -m 'From inside'
        ecos context "$ECOS_ITEM" > context.txt"""
    async with run_lab(tmp_path) as lab:
        item = lab.open("api", "Add a table")
        lab.profiles["wrapped"] = {
            "command": ["sh", "-c", script, str(get_ledger_path(tmp_path))],
            "test": ["git", "diff", "--exit-code"],
            "environment": {"PYTHONPATH": lab.environment()["PYTHONPATH"]},
            "bubblewrap": True,
        }

        await merge(lab, "wrapped", item)

        assert (get_ledger_path(tmp_path).exists(), lab.files("api")["ledger.txt"]) == (True, "hidden\n")
        assert "Add a table" in lab.files("api")["context.txt"]


@pytest.mark.long
async def test_hostile_issue_text_causes_no_shell_option_or_path_injection(tmp_path: Path) -> None:
    trap = tmp_path / "trap"
    texts = (
        f"$(touch {trap}) `touch {trap}`",
        f"'; touch {trap} #\" & echo %PATH% > {trap}",
        "../../../trap/..\\..\\trap.lock",
        f"--output={trap}",
        "-f {prompt_file} {workspace} @{-1} +HEAD:main",
        "...",
    )
    async with run_lab(tmp_path) as lab:
        items = [lab.open("api", text, f"{text}\n\nThe body: {text}") for text in texts]
        lab.profiles[PROFILE]["setup"] = ["sh", "-c", 'pwd -P >> "$0"', str(tmp_path / "folders")]

        await merge(lab, PROFILE, *items)

        for item, text in zip(items, texts, strict=True):
            (start,), (pull,) = lab.scripts.starts(item), lab.pulls()[item]
            assert f"The body: {text}" in start.prompt
            assert not any(text in value for value in start.environment.values())
            assert pull.branch
            assert re.fullmatch(r"ecos/[0-9]+(-[a-z0-9]+)*", pull.branch.ref.name)
        folders = {Path(line) for line in (tmp_path / "folders").read_text("utf-8").splitlines()}
        inside = [folder.relative_to(tmp_path / "runner").as_posix() for folder in folders]
        plain = [path for path in inside if re.fullmatch(r"work/\d+/w\d+/api", path)]
        assert len(plain) == len(texts)
    assert [*tmp_path.rglob("trap*")] == []  # noqa: ASYNC240


@pytest.mark.long
async def test_an_agent_that_prints_its_environment_shows_no_credential(tmp_path: Path) -> None:
    # A file with the issue's token would not be published.
    outside = tmp_path / "environment.txt"
    script = f"env | tee '{outside}'; git config --list | tee git.txt"
    others = {name: f"secret-{name}" for name in ("GITHUB_TOKEN", "NPM_TOKEN", "ECOS_WEBHOOK_SECRET")}
    async with run_lab(tmp_path) as lab:
        item = lab.open("api", "Print the environment")
        command = ["sh", "-c", script]
        lab.profiles["printer"] = {"command": command, "setup": ["env"], "test": ["env"]}

        await merge(lab, "printer", item, **others)

        log = await ecos(lab, "run", "logs", item, "--folder", str(tmp_path / "runner"))
        files = lab.files("api")
        environment = outside.read_text("utf-8")
        seen = dict(line.split("=", 1) for line in environment.splitlines())
        operator = get_operator_token_path(tmp_path).read_text("utf-8").strip()
        shown = log + environment + files["git.txt"]
        assert [secret for secret in (TOKEN, operator, *others.values()) if secret in shown] == []
        # The set-up runs for the agent, and again for the tests.
        assert (log.count("\nPATH="), log.count("\nECOS_TOKEN=***\n")) == (4, 1)
        assert "ECOS_DATA_DIR" not in seen
        assert seen["ECOS_TOKEN"] not in log
