"""The sandbox's agent is a script that goes by the words of the runner's prompt."""

import json
import subprocess
import sys

import pytest

from bot.cli.trial.example import build_example
from bot.lab.examples import agent
from bot.lab.examples.agent import _do_issue, _propose_issues
from bot.lab.examples.example import TEST_ARGUMENTS, load_example
from bot.runner.prompts.task import AttemptSituation, render_prompt


def test_agent_knows_repositories_whose_folders_have_other_names():
    example = build_example(1, "ecos-a", "ecos-b")
    checkouts = [{"repository": name, "folder": f"noor_{name}"} for name in example["files"]]
    prompt = json.dumps({"plan": {"title": example["sentence"]}, "open_lines": {}, "checkouts": checkouts}, indent=1)

    assert [issue["repository"] for issue in _propose_issues(example, prompt)["issues"]] == [
        "ecos-a",
        "ecos-a",
        "ecos-b",
    ]


def test_agent_recognises_the_prompt_of_a_repair():
    prompt = render_prompt(AttemptSituation("noor/app#1", "main", is_repair=True), {"item": "noor/app#1"})

    assert _do_issue({}, {}, prompt).startswith("Already done")


def work_on_tutorial(edits, folder, monkeypatch):
    """Let the agent do the tutorial's issues, and return the names of its files. The tests must pass after each.

    ``edits`` has the changed fields of an issue by its index, or None if the issue is unticked.
    """
    monkeypatch.setattr(agent, "SECONDS_PER_FILE", 0)
    example = load_example("harvest")
    checkouts = {"app": folder, "core": folder / "core"}
    checkouts["core"].mkdir()
    for repository, files in example["files"].items():
        for name, text in files.items():
            (checkouts[repository] / name).write_text(text)
    for index, issue in enumerate(example["issues"]):
        if (edit := edits.get(index, {})) is None:
            continue
        filed = issue | edit
        monkeypatch.chdir(checkouts[filed["repository"]])
        monkeypatch.setenv("ECOS_ITEM", f"noor/{filed['repository']}#{index}")
        agent.answer_prompt(
            example,
            f"\n## The issue\n> {filed['title']}\n> - {filed['criterion']}\n"
            "\n## Questions and answers\n> Kilograms.\n"
            "\n## Summary\nWrite it to the file `summary.md`. \nCover the whole change",
        )
        tests = subprocess.run([sys.executable, *TEST_ARGUMENTS], capture_output=True, text=True, check=False)
        assert tests.returncode == 0, tests.stderr
    return {path.relative_to(folder).as_posix() for path in folder.rglob("*.*")}


@pytest.mark.parametrize("field", ["title", "criterion"])
def test_agent_does_the_tutorials_work_for_reworded_issues(field, tmp_path, monkeypatch):
    files = work_on_tutorial({index: {field: "My own words"} for index in range(3)}, tmp_path, monkeypatch)

    assert {"core/test_harvests.py", "core/test_months.py", "test_chart.py"} <= files
    assert not {"harvests.py", "months.py"} & files


@pytest.mark.parametrize(
    "edits",
    [
        {0: None},
        {1: None},
        {0: None, 1: None},
        {0: {"title": "Mine", "criterion": "Mine too."}},
        {1: {"repository": "app"}},
    ],
    ids=["first unticked", "second unticked", "both unticked", "first rewritten", "second moved"],
)
def test_later_issues_of_the_tutorial_pass_without_the_work_of_an_earlier_one(edits, tmp_path, monkeypatch):
    assert "test_chart.py" in work_on_tutorial(edits, tmp_path, monkeypatch)
