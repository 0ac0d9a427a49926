"""Failures are compared by their output, without a list of phrases."""

from pathlib import Path

import pytest

from bot.runner.agents import launch, supervise
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.blame.failure_comparison import (
    build_agent_failure_signature,
    build_failure_signature,
    contains_base_failure,
    is_same_error,
    keep_stable_lines,
)


def describe(function, output, folder, code=1, kind="crashed"):
    root = Path("/state", folder)
    job = launch.LaunchJob(AgentLaunchProfile("a"), "acme/api", root, root, root / "files", root, {})
    text = f"--- the program: run {root}\n" + output.replace("HERE", str(root))
    return function(supervise.ProgramEnding(kind, f"exited with code {code}", text), job)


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


@pytest.mark.parametrize(
    ("on_work", "is_the_bases"),
    [
        ("FAILED HERE/test_a.py::test_leap\n1 failed, 31 passed in 0.52s", True),
        ("FAILED HERE/test_a.py::test_leap\nFAILED HERE/test_a.py::test_new\n2 failed, 30 passed in 1.0s", True),
        ("FAILED HERE/test_a.py::test_new\n1 failed, 31 passed in 0.52s", False),
        ("", False),
    ],
)  # fmt: skip
def test_failure_is_blamed_on_the_base_branch_only_if_it_includes_the_bases_error_lines(on_work, is_the_bases):
    output = "FAILED HERE/test_a.py::test_leap\n1 failed, 30 passed in 0.47s"
    on_base = describe(build_failure_signature, output, "base")
    assert contains_base_failure(on_base, describe(build_failure_signature, on_work, "12")) == is_the_bases


def test_silence_timeouts_count_as_the_same_failure_regardless_of_earlier_output():
    """Kilo retries a closed port without a word, and Qwen Code may report on its event loop meanwhile."""
    outputs = ("", "Read app.py", "[perf] acp agent event loop stall: max=1429ms")
    failures = [describe(build_agent_failure_signature, text, "12", kind="silent") for text in outputs]
    assert all(is_same_error(failures[0], failure) for failure in failures)


def test_acp_end_of_turn_line_is_ignored_when_failures_are_compared():
    """goose ends its turn as usual after an outage."""
    outputs = ("Network error: Could not connect", "I cannot prove this theorem")
    outage, refusal = (
        describe(build_agent_failure_signature, f"{text}\n--- turn ended: end_turn", "12") for text in outputs
    )
    assert not is_same_error(outage, refusal)


@pytest.mark.parametrize(
    ("first_run", "second_run", "on_work", "is_the_bases"),
    [
        ("", "", "", True),
        ("", "", "SyntaxError: invalid syntax", False),
        ("cannot open /tmp/kqx", "cannot open /tmp/wbz", "cannot open /tmp/hhm", True),
        ("cannot open /tmp/kqx", "cannot open /tmp/wbz", "File app.py\nSyntaxError", False),
    ],
)
def test_equal_exit_code_alone_does_not_blame_a_failure_on_the_base_branch(
    first_run, second_run, on_work, is_the_bases
):
    on_base = keep_stable_lines(
        describe(build_failure_signature, first_run, "base"), describe(build_failure_signature, second_run, "base")
    )
    assert contains_base_failure(on_base, describe(build_failure_signature, on_work, "12")) == is_the_bases
