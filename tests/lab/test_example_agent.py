"""The practice's agent is a script that goes by the words of the runner's prompt."""

from bot.lab.examples.agent import _do_issue
from bot.runner.prompts.task import AttemptSituation, render_prompt


def test_agent_recognises_the_prompt_of_a_repair():
    prompt = render_prompt(AttemptSituation("noor/app#1", turn=True), {"item": "noor/app#1"})

    assert "nobody has made a remark" in _do_issue({}, prompt)
