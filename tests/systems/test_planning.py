"""A planner's checkouts and answer, and paths among the arguments of ``ecos split``, on every system."""

import asyncio
import json
import shutil
import sys
from pathlib import Path

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.plans.sentence_argument import is_sentence_argument
from bot.features.feature_list import register_features
from bot.lab.runs.lab import OWNER, USER, run_lab, shop
from bot.lab.sandbox import acts
from bot.system.event_loop import new_event_loop

AGENT = """
import json, sys
from pathlib import Path
files = sorted(path.as_posix() for top in ("api", "ecos-input") for path in Path(top).rglob("*") if path.is_file())
Path(sys.argv[1]).write_text(json.dumps([str(Path.cwd()), files]))
Path("api/README.md").chmod(0o400)
issue = dict(key="N1", repository="api", title="Keep cards in a table", body="Add a table.\\n\\n- A test shows it.")
issue.update(skills=[], needs=[], quote="Store the cards", lines=["T1"])
Path("ecos-answer.json").write_text(json.dumps(dict(issues=[issue], left_out=[])), "utf-16")
"""


async def check_planning(folder: Path) -> None:
    home = folder / "Zoé's 計画"
    (home / "ecos").mkdir(parents=True)
    (home / "my tasks.md").write_bytes(b"# Cards\r\n\r\n- [ ] Store the cards\r\n")
    (home / "mes règles.md").write_text("Rien ne se perd.", "utf-16")
    (home / "agent.py").write_text(AGENT, "utf-8")
    profiles = {"mine": {"command": [sys.executable, str(home / "agent.py"), str(home / "seen")]}}
    (home / "ecos/profiles.yml").write_text(json.dumps(profiles), "utf-8")
    places = ("XDG_CONFIG_HOME", "XDG_STATE_HOME", "APPDATA", "LOCALAPPDATA")
    async with run_lab(folder, shop("api")) as lab:
        api = RepoName(OWNER, "api")
        # The search for quotes runs only if somebody could see less than the agent.
        lab.act(acts.ChangeVisibility(USER, api, Visibility.PUBLIC))
        for path in ("docs/mes idées.md", ".env", ".env.example", "deploy/secrets/db.yml"):
            lab.act(acts.WriteFile(USER, api, path, "x\n"))
        await lab.stage.rest()
        words = ("split", str(home / "my tasks.md"), "--repository", "api", "--agent", "mine", "--yes")
        async with lab.command(*words, tell=print, variables=dict.fromkeys(places, str(home))) as running:
            exit_code, output = await running

    assert (exit_code, "Keep cards in a table" in output) == (0, True), output
    workspace, files = json.loads((home / "seen").read_bytes())
    assert files == [
        "api/.env.example",
        "api/README.md",
        "api/docs/mes idées.md",
        "ecos-input/mes_règles.md",
        "ecos-input/numbered-plan.txt",
    ]
    assert not await asyncio.to_thread(Path(workspace).exists)


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_planner_gets_checkouts_without_credentials_which_are_deleted_afterwards(tmp_path: Path) -> None:
    register_features()
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(check_planning(tmp_path))


def test_paths_of_this_system_are_no_sentences_and_forbidden_signs_do_no_harm(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("plans").mkdir()
    plan = Path("plans", "add dark mode to web.md")
    plan.touch()
    paths = (plan, plan.absolute(), f'"{plan.absolute()}"', tmp_path / "old cards", Path("plans", "old cards"))
    sentences = ('web: show <b> | "*" here', "nul is no name", "add it " * 500, "plans/old is stale, rewrite it")

    assert [path for path in paths if is_sentence_argument(str(path))] == []
    assert all(map(is_sentence_argument, sentences))
    with pytest.raises(UserMistake, match="Did you mean"):
        is_sentence_argument("plans/add dark mode to web")
