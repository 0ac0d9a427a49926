"""The practice's agent is a script that goes by the words of the runner's prompt."""

import json

from bot.cli.trial.example import build_example
from bot.lab.examples.agent import _do_issue, _propose_issues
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

    assert "nobody has made a remark" in _do_issue({}, prompt)
