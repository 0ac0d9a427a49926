"""An agent's failures are compared by their output, without a list of phrases."""

from pathlib import Path

import pytest

from bot.runner.agents import launch
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.blame.agent_errors import (
    build_agent_failure_signature,
    is_same_error,
)


def describe(function, output, folder, code=1, kind="crashed"):
    root = Path("/state", folder)
    job = launch.LaunchSpec(AgentLaunchProfile("a"), "acme/api", root, root, root / "files", root, {})
    printed = output.replace("HERE", str(root))
    text = f"--- the program: run {root}\n{printed}"
    return function(ProgramEnding(kind, f"exited with code {code}", text, printed=printed), job)


@pytest.mark.parametrize(
    ("first", "second", "is_same"),
    [
        ("", "", True),
        ("401 status code (no body)", "401 status code (no body)", True),
        ("Editing a.py\nTesting\n12:01:07 req_8f3ab2c9d1e0: 502", "12:09:55 req_c01d7e55aa42: 503", True),
        ("connect ECONNREFUSED 127.0.0.1:4000\nBye", "Bye\nconnect ECONNREFUSED 127.0.0.1:4000", True),
        ("I cannot prove this theorem", "KeyError: 'title'", False),
        ("I cannot prove this theorem", "", False),
    ],
)  # fmt: skip
def test_agent_failures_match_if_exit_codes_are_equal_and_last_output_is_similar(first, second, is_same):
    first = describe(build_agent_failure_signature, first, "12")
    assert is_same_error(first, describe(build_agent_failure_signature, second, "trial")) == is_same
    assert not is_same_error(first, describe(build_agent_failure_signature, second, "trial", code=2))


def test_silence_timeouts_count_as_the_same_failure_regardless_of_earlier_output():
    """Kilo retries a closed port without a word, and Qwen Code may report on its event loop meanwhile."""
    outputs = ("", "Read app.py", "[perf] acp agent event loop stall: max=1429ms")
    failures = [describe(build_agent_failure_signature, text, "12", kind="silent") for text in outputs]
    assert all(is_same_error(failures[0], failure) for failure in failures)


def test_silence_inside_a_tool_is_the_same_failure_as_silence_before_the_first_answer():
    """A gateway may go down while a subagent works."""
    details = ("the agent was silent for 10 minutes", "the agent was silent for 10 minutes inside its tool `Agent`")
    failures = [build_agent_failure_signature(ProgramEnding("silent", detail), None) for detail in details]
    assert is_same_error(*failures)
