"""CONTRIBUTING.md is right: adding a feature takes only its folder and the few edits that the page lists.

The feature in ``tests/example/`` is added to a copy of the project. The tests check that copy in
subprocesses.
"""

import json
import os
import pickle
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record.inbound import TerminalCommandSubmitted
from tests.cli.living import open_live_sandbox
from tests.end_to_end.process import EcosProcess, run_ecos_serve, spawn_ecos, wait_until
from tests.orchestrator.decider import Decider

ROOT = Path(__file__).parents[1]
FOLDER = "bot/features/upkeep/salute"
SLOW = {"ecos-deadline": "60000"}

EDITS = (
    (
        "bot/orchestrator/rules/ruleset.py",
        f"RULES_VERSION = {RULES_VERSION}\n",
        f"RULES_VERSION = {RULES_VERSION + 1}\n",
    ),
    ("CHANGELOG.md", "# Changelog\n", "# Changelog\n\n- `/ecos salute` greets an item.\n"),
)
"""All that a person edits outside of the folder."""
SCENARIOS = {
    "tests/scenarios/comments/salute.txt": """=== a salute
/ecos salute
/ecos salute FLUENCE#20
/ecos salut
/ecos salute twice
=>
""",
    "tests/orchestrator/conversations/salute.txt": """=== a salute, for those who may write
- {by: tom, comment: "WAZAA#29", body: "/ecos salute"}
- {by: anna, comment: "WAZAA#29", body: "/ecos salute\\n/ecos help salute"}
- {by: anna, comment: "WAZAA#30", body: "/ecos salute #29"}
=>
""",
}
"""The feature's own tests, written up to their ``=>``."""
REWRITTEN = ("tests/commands", "tests/record", "tests/scenarios", "tests/orchestrator/test_conversations.py")
"""What ``REWRITE=1`` has something to write for."""
WRITTEN = {
    "docs/reference/commands.md",
    "tests/orchestrator/conversations/commands.txt",
    "tests/orchestrator/conversations/french.txt",
    "tests/record/golden/salute-called.json",
    "tests/record/golden/saluted.json",
    "tests/record/golden/salutes-shown.json",
}
"""What it writes: the list of commands, and how the log spells the new types."""

READ = """
command salute | /ecos salute
command salute fluence#20 | /ecos salute FLUENCE#20
mistake unknown-command, perhaps salute | salut
mistake bad-reference | twice
"""
SAID = """
tom · comment WAZAA#29
  reaction-created on WAZAA#29: eyes
  comment-created on WAZAA#29
    `salute` needs write access in this repository. Ask somebody who has it to write it.
  reaction-created on WAZAA#29: confused
anna · comment WAZAA#29
  reaction-created on WAZAA#29: eyes
  comment-created on WAZAA#29
    Salutes to [WAZAA\\#29] so far: 1.

    `/ecos salute [<item>]` Greet this item, or another.
    It needs write access in this repository.

    ```text
    /ecos salute
    /ecos salute WAZAA#29
    ```
  reaction-created on WAZAA#29: rocket
anna · comment WAZAA#30
  reaction-created on WAZAA#30: eyes
  comment-created on WAZAA#30
    Salutes to [WAZAA\\#29] so far: 2.
  reaction-created on WAZAA#30: rocket
links
"""
REPLAY = """
import pickle, sys
from pathlib import Path
from bot.orchestrator.decide.replay import replay_decisions
from bot.features.feature_list import register_features

register_features()
entries = pickle.loads(Path(sys.argv[1]).read_bytes())
print(*(replayed.outcome.name for replayed in replay_decisions(entries, {}.get)))
"""


@pytest.fixture(scope="module")
def copy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The project with the feature in it, and all that is written by itself."""
    if (ROOT / FOLDER).exists():
        pytest.skip(f"{FOLDER} is there already: somebody tries what the page tells")
    copy = tmp_path_factory.mktemp("salute")
    for name in ("bot", "tests", "docs"):
        shutil.copytree(ROOT / name, copy / name, ignore=shutil.ignore_patterns("__pycache__"))
    for name in ("pyproject.toml", "CHANGELOG.md"):
        shutil.copy(ROOT / name, copy)
    shutil.copytree(copy / "tests/example", copy / FOLDER)
    (copy / FOLDER / "__init__.py").touch()
    for name, old, new in EDITS:
        text = (copy / name).read_text("utf-8")
        assert text.count(old) == 1, f"{name}: {old}"
        (copy / name).write_text(text.replace(old, new), "utf-8")
    for name, text in SCENARIOS.items():
        (copy / name).write_text(text, "utf-8")
    python(copy, *PYTEST, *REWRITTEN, REWRITE="1")
    return copy


PYTEST = ("-m", "pytest", "-q", "-p", "no:cacheprovider")


def python(copy: Path, *arguments: str, **variables: str) -> str:
    """What a process in the copy prints; it must end well."""
    own = {"PYTHONPATH": str(copy), "ECOS_DATA_DIR": str(copy / "data"), "ECOS_LONG": ""}
    ended = subprocess.run(
        [sys.executable, *arguments],
        cwd=copy,
        env=os.environ | own | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout


def files(root: Path) -> dict[str, bytes]:
    found = [file for name in ("bot", "docs", "tests") for file in (root / name).rglob("*")]
    found.append(root / "CHANGELOG.md")
    return {
        file.relative_to(root).as_posix(): file.read_bytes()
        for file in found
        if file.is_file() and file.suffix != ".pyc"
    }


def test_contributing_guide_lists_exactly_the_files_needed_to_add_a_feature() -> None:
    page = (ROOT / "CONTRIBUTING.md").read_text("utf-8")
    told = page.partition("## Add a feature")[2].partition("\n## ")[0]
    folders = {f"{name.rpartition('/')[0]}/" for name in SCENARIOS}

    assert set(re.findall(r"`([\w/]+(?:/|\.\w+))`", told)) == {
        *(name for name, _, _ in EDITS),
        *folders,
        f"{FOLDER}/",
        "bot/cli/index.py",
        "bot/features/",
        "bot/features/agents/runs/service/bindings.py",
        "bot/features/feature_list.py",
        "bot/features/plans/drafts/purposes.py",
        "bot/features/pulls/ci/rerun.py",
        "bot/features/plans/labels/",
        "bot/features/upkeep/mute/",
        "bot/orchestrator/feature.py",
        "bot/runner_api/operations.py",
        "docs/reference/commands.md",
        "tests/promises/surface/",
        "tests/example/",
        "operations.py",
        "feature.py",
        "work.salute",
        "tests/test_contributing.py",
        "tests/features/test_rows.py",
    }
    assert f"REWRITE=1 .venv/bin/pytest -q {' '.join(REWRITTEN)}\n" in told


@pytest.mark.long
def test_new_feature_needs_at_most_two_manual_edits_outside_its_folder(copy: Path) -> None:
    """Its own tests are new files, and what is generated nobody edits."""
    before, after = files(ROOT), files(copy)
    touched = {name for name in after if after[name] != before.get(name)}
    by_hand = {name for name in touched if not name.startswith(f"{FOLDER}/")}
    by_hand -= WRITTEN | SCENARIOS.keys()

    assert by_hand == {name for name, _, _ in EDITS}
    assert len(by_hand) <= 2
    assert touched >= WRITTEN


@pytest.mark.long
def test_new_feature_command_gets_parsing_permission_check_reply_and_help(copy: Path) -> None:
    read, said = ((copy / name).read_text("utf-8").partition("=>") for name in SCENARIOS)

    assert read[2].strip() == READ.strip()
    assert said[2].strip() == SAID.strip()


@pytest.mark.long
def test_project_tests_still_pass_after_adding_example_feature(copy: Path) -> None:
    python(copy, *PYTEST, *REWRITTEN)
    python(copy, *PYTEST, "tests/features/test_rows.py", "tests/state/test_snapshot.py")


@pytest.mark.long
def test_replay_of_log_from_before_new_feature_reports_other_rules_version(copy: Path, tmp_path: Path) -> None:
    """Who saluted before was told that there is no such command."""
    decider, log = Decider(), tmp_path / "log"
    decider.receive_and_decide(TerminalCommandSubmitted("root", ("salute",)))
    log.write_bytes(pickle.dumps(decider.entries))

    assert python(copy, "-c", REPLAY, str(log)) == "OTHER_RULES\n"


@pytest.mark.long
@pytest.mark.anyio
async def test_new_feature_command_works_via_comment_cli_rpc_and_mcp(copy: Path, tmp_path: Path) -> None:
    """Each of them salutes to the same issue, so the count goes up."""
    command = (sys.executable, "-P", "-m", "bot")

    async def ecos(*words: str) -> str:
        run = EcosProcess(await spawn_ecos(environment, *words, command=command), "")
        assert await run.wait_for_exit_code() == 0, run.err
        return run.out.strip()

    async def post(path: str, method: str, params: object) -> Any:
        headers = {"authorization": f"Bearer {token}", "accept": "application/json"}
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        async with httpx2.AsyncClient(trust_env=False, timeout=None) as client:
            answer = await client.post(f"{bot.url}{path}", json=request, headers=headers | SLOW)
        return answer.json()["result"]

    async with open_live_sandbox(tmp_path) as life:
        environment = life.environment | {"PYTHONPATH": str(copy)}
        async with run_ecos_serve(environment, command) as bot:
            life.box.webhook_url = f"{bot.url}/webhooks"
            life.say("anna", "/ecos salute")
            await wait_until(lambda: any("so far: 1." in text for text in life.comments()), bot.process)

            assert await ecos("salute", "WAZAA#29") == "Salutes to gerivdb/WAZAA#29: 2."
            assert json.loads(await ecos("salute", "WAZAA#29", "--json"))["salutes"] == 3
            assert "Greet an issue." in await ecos("help", "salute")

            token = await ecos("agent", "add", "ada", "--repositories", "WAZAA")
            item = {"item": "WAZAA#29"}
            assert (await post("/rpc", "work.salute", item))["salutes"] == 4

            assert "salute" in [tool["name"] for tool in (await post("/mcp", "tools/list", {}))["tools"]]
            called = await post("/mcp", "tools/call", {"name": "salute", "arguments": item})
            assert called["structuredContent"]["salutes"] == 5
