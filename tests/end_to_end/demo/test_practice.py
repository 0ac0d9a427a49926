"""``ecos sandbox --up`` takes the tutorial's repositories, or local clones, from a sentence to a merge."""

import re
import shlex
import signal
import sys
from pathlib import Path

import pytest

from bot.cli.main import main
from tests.end_to_end.beside import wait_for_output
from tests.end_to_end.demo.visitor import Visitor
from tests.end_to_end.demo.visitor import client as client
from tests.end_to_end.demo.visitor import terminal as terminal
from tests.end_to_end.process import ROOT, get_fork_client_command

COMMIT = "git -c user.name=Noor -c user.email=noor@example.org commit -q"


def approve_sentence(client, printed: str, sentence: str) -> Visitor:
    visitor = Visitor(client, client.get(re.search(r"Dashboard: (\S+)", printed)[1]))
    visitor.press("Plan it", text=sentence)
    visitor.press("Propose issues", text=sentence)
    visitor.wait_for(">Approve</button>")
    visitor.press("Approve")
    return visitor


def merge_plan(visitor: Visitor) -> None:
    visitor.follow("Merge")
    visitor.press("Turn merging on")
    visitor.press("Merge")
    visitor.wait_for("Merged 2 of 2 pull requests")


@pytest.mark.long
def test_practice_mends_a_remark_moves_the_pin_and_leaves_nothing(client, terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "up.txt"
    line = f"/usr/bin/env ECOS_DATA_DIR={tmp_path}/home/real {ecos} sandbox --up --port 0"
    with terminal.run_in_background(line, output) as practice:
        printed = wait_for_output("ecos runs until", output, practice)
        visitor = approve_sentence(client, printed, re.search("dashboard's box: (.+)", printed)[1])
        visitor.wait_for("grams or kilograms")
        visitor.press("Answer", after="grams or kilograms", text="Kilograms.")
        visitor.wait_for("3 of 3 ready for review")
        assert "Worth a look:\n  app#1 " in terminal.run(f"{ecos} plan core#1").stdout

        visitor.follow("Review the plan")
        visitor.send_remark("page.py", 3, "WIDTH = 20", "Keep the width.")
        visitor.wait_for_repair()
        checkout = terminal.run(f"{ecos} checkout core#1")
        assert checkout.returncode == 0, checkout.stderr
        assert "WIDTH = 40" in next(terminal.folder.rglob("page.py")).read_text()
        merge_plan(visitor)
        assert "moved its pins" in visitor.page.text

        practice.send_signal(signal.SIGINT)
        assert practice.wait() == 0

    assert [*(tmp_path / "home").iterdir(), *(tmp_path / "tmp").iterdir()] == []
    assert {path.stem for path in (tmp_path / "state/ecos").iterdir()} == {"demos"}


@pytest.mark.long
def test_agent_script_of_the_manual_takes_a_full_and_a_shallow_clone_to_a_merge(client, terminal, tmp_path):
    guide = (ROOT / "docs/try.md").read_text().partition("## Practise on your own code")[2]
    blocks = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", guide))
    config = tmp_path / "home/.config/ecos"
    config.mkdir(parents=True)
    (config / "agent.py").write_text(blocks["python"])
    (config / "profiles.yml").write_text(blocks["yaml"].replace("python3", sys.executable))
    terminal.run(f"""
        git init -q -b trunk lib; cd lib; mkdir -p .github/workflows
        echo 'on: [push, pull_request]' > .github/workflows/ci.yml; git add .; {COMMIT} -m One; git tag v1.0
        echo real > code.txt; git add .; {COMMIT} -m Two; cd ..
        git clone -q --depth 1 "file://$PWD/lib" tool
    """).check_returncode()
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "up.txt"
    # Without a terminal, nobody is there to turn the planner and the reviewer on.
    line = f"/usr/bin/env ECOS_PLANNER=mine ECOS_REVIEWER=mine {ecos} sandbox --up lib tool --agent mine --port 0"
    with terminal.run_in_background(line, output) as practice:
        printed = wait_for_output("ecos runs until", output, practice)
        visitor = approve_sentence(client, printed, "add a greeting to lib and tool")
        visitor.wait_for("2 of 2 ready for review")
        terminal.run(f"mkdir result; cd result; {ecos} checkout lib#1").check_returncode()
        visitor.follow("Review the plan")
        visitor.wait_for("All open work has a pull request")
        merge_plan(visitor)

    copies = [path.parent for path in (terminal.folder / "result").rglob("code.txt")]
    assert [(copy / "GREETING.md").exists() for copy in copies] == [True, True]
    assert terminal.run("git -C lib log --all --format=%s; git -C lib status --short").stdout == "Two\nOne\n"


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        (["."], "need --up"),
        (["--up", "--story", "first"], "leave out --story"),
        (["--up", ".", "."], "name folders with different names"),
        pytest.param(["--up", ".", "--port", "0"], "name the top folder of a git clone", marks=pytest.mark.long),
    ],
)
def test_wrong_arguments_are_refused_with_advice(arguments, error, tmp_path: Path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    assert main(["sandbox", *arguments], {}) == 2
    assert error in capsys.readouterr().err
