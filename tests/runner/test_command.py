"""``ecos run`` without a bot: what a new user is told, and the logs."""

import json
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from unittest.mock import AsyncMock

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.main import main
from bot.cli.plans.planning_agent import check_planning_agent
from bot.runner.agents.log import ProgramLog
from bot.runner.folder import Folder

Run = Callable[..., tuple[int, str]]
ELSEWHERE = {"ECOS_URL": "http://127.0.0.1:1", "ECOS_TOKEN": "ecos_00"}
"""No test gets as far as calling it."""


@pytest.fixture
def run(tmp_path: Path, capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Run:
    monkeypatch.chdir(tmp_path)
    profiles = {"mine": {"command": [sys.executable]}, "lost": {"command": ["no-such-agent"]}}
    profiles["untested"] = {"command": [sys.executable], "test": ["no-such-tests"]}
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/profiles.yml").write_text(json.dumps(profiles), "utf-8")
    places = dict.fromkeys(("ECOS_DATA_DIR", "XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(tmp_path))
    places["ECOS_BUBBLEWRAP"] = "no"

    def run(*arguments: str, **variables: str) -> tuple[int, str]:
        return main(("run", *arguments), places | variables), "".join(capfd.readouterr())

    return run


@pytest.mark.parametrize(
    ("line", "variables", "code", "words"),
    [
        ("", {}, 2, "Name a profile with --agent: "),
        ("--agent mien", {}, 2, "mine"),
        ("api#1 --agent mine --slots 0", {}, 2, "--slots"),
        ("api#1 --agent mine", {}, 1, ": `ecos serve`"),
        ("status", {}, 1, ": `ecos serve`"),
        ("status", {}, 1, "start it: `ecos up`"),
        ("stauts", {}, 2, "'stauts' is neither an issue nor a command: check, logs, pause"),
        ("set mine --minutes 0", {}, 2, "Invalid value for '--minutes'"),
        ("set mine --attempts 0", {}, 2, "Invalid value for '--attempts'"),
        ("set mine --daily-dollars 1e9", {}, 2, "Invalid value for '--daily-dollars'"),
        ("set mine --daily-dollars nan", {}, 2, "'--daily-dollars': nan is not a number"),
        ("set mine", {}, 2, "Name what to change"),
        ("--agent lost", ELSEWHERE | {"GH_TOKEN": "ghp_0"}, 2, "needs the program no-such-agent"),
        ("--agent untested", ELSEWHERE | {"GH_TOKEN": "ghp_0"}, 2, "the program no-such-tests"),
        (
            "--agent mine",
            ELSEWHERE | {"GH_TOKEN": "ghp_0", "UV_INDEX_A_PASSWORD": "pw"},
            2,
            "UV_INDEX_A_PASSWORD, which",
        ),
        ("logs api#1", {}, 1, "No agent has run for api#1"),
        ("logs api#1", {}, 1, "on the runner's machine"),
    ],
)
def test_run_command_errors_have_the_right_exit_code_and_a_helpful_message(
    run: Run, line: str, variables: dict[str, str], code: int, words: str
) -> None:
    ended, said = run(*line.split(), **variables)

    assert ended == code
    assert words in said


def test_split_with_an_agent_that_this_machine_lacks_points_to_the_planner(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.cli.agents.local_jobs.connect_as_operator", lambda _: AsyncMock())
    places = dict.fromkeys(("ECOS_DATA_DIR", "XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(tmp_path))

    with pytest.raises(Misconfigured, match=r"(?s)no profile 'builder'.*ECOS_PLANNER"):
        check_planning_agent(places, "builder")


def test_run_command_without_a_github_token_says_how_to_sign_in(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "")

    assert run("--agent", "mine", **ELSEWHERE) == (
        2,
        "`ecos run` needs your token for github.com: run `gh auth login`, or set GH_TOKEN\n",
    )


@pytest.mark.skipif(sys.platform == "win32", reason="needs a shell")
def test_run_command_rejects_git_older_than_2_32(run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "git").write_bytes(b"#!/bin/sh\n[ $1 = version ] && echo git version 2.30.2\n")
    (tmp_path / "git").chmod(0o700)
    monkeypatch.setenv("PATH", str(tmp_path))

    code, said = run("--agent", "lost", GH_TOKEN="ghp_0", **ELSEWHERE)

    assert (code, said) == (2, "This needs git 2.32 or newer on the PATH: install it.\n")


def test_logs_are_found_by_any_name_of_the_issue(run: Run, tmp_path: Path) -> None:
    folder = Folder(tmp_path / "ecos/run")
    with folder.reserve_runner_name("mine"):
        for item in ("acme/Api#12", "acme/my-api#12", "acme/api#112"):
            folder.get_issue_files(item).log.write_bytes(f"\x1b[2Jof {item}\n".encode())
    Path(f"{folder.get_issue_files('acme/api#12').log}.1").write_bytes(b"older\n")

    for name in ("API#12", "acme/api#12", "https://github.com/acme/api/issues/12"):
        assert run("logs", name) == (0, "older\nof acme/Api#12\n")
    assert run("logs", "112", "--json") == (0, '"of acme/api#112"\n')
    assert run("logs", "12") == (1, "12 may be acme/api#12 or acme/my-api#12: name one\n")


@pytest.mark.long
def test_logs_command_with_follow_option_prints_new_lines(tmp_path: Path) -> None:
    folder = Folder(tmp_path)
    with folder.reserve_runner_name("mine"), closing(ProgramLog(folder.get_issue_files("acme/api#1").log)) as log:
        log.append_text("first")
        command = [sys.executable, "-m", "bot", "run", "logs", "1", "-f", "--folder", str(tmp_path)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as process:
            try:
                assert process.stdout
                assert process.stdout.readline() == "first\n"
                log.append_text("second")
                assert process.stdout.readline() == "second\n"
            finally:
                process.kill()


def test_concurrent_runners_get_distinct_names_and_a_freed_name_is_reused(tmp_path: Path) -> None:
    folder = Folder(tmp_path)
    with (
        folder.reserve_runner_name("a") as first,
        folder.reserve_runner_name("a") as second,
        folder.reserve_runner_name("b") as other,
    ):
        assert len({first, second, other}) == 3
    with folder.reserve_runner_name("a") as again:
        assert again == first


@pytest.mark.long
def test_runner_imports_neither_the_state_nor_the_orchestrator_package() -> None:
    code = (
        "import sys, bot; bot.system.lazy_imports.disable_lazy_imports(); import bot.runner.slots; print(*sys.modules)"
    )

    loaded = subprocess.check_output([sys.executable, "-c", code], encoding="utf-8").split()

    assert "bot.runner.attempt.executor" in loaded
    assert [name for name in loaded if name.startswith(("bot.state", "bot.orchestrator"))] == []


def test_runner_folder_path_is_resolved_only_after_it_is_created(tmp_path, monkeypatch):
    """The Store's Python tells where it has put a folder only after it was made."""
    named, real = tmp_path / "ecos" / "run", tmp_path / "LocalCache" / "run"
    monkeypatch.setattr(Path, "resolve", lambda path: real if path.exists() else path)
    assert Folder(named).create().work_folder == real / "work"
