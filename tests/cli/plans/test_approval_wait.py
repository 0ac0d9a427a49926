"""A person at a terminal sees the results of the default branches before anything is approved."""

from copy import replace

import click
import pytest

from bot.basics.errors import UserMistake
from bot.cli.plans.approval import confirm_base_tests
from bot.runner_api.preflight.report import BaseTest

RUNNING = BaseTest("kilo", "acme/api", "main", is_running=True)
PASSED = BaseTest("kilo", "acme/api", "main", "passed", can_be_compared=True)
FAILED = BaseTest("kilo", "acme/api", "main", "failed")


@pytest.fixture(autouse=True)
def _answer_no(monkeypatch):
    monkeypatch.setattr(click, "confirm", lambda *_, **__: False)


@pytest.mark.parametrize("running", [RUNNING, replace(FAILED, is_running=True)])
def test_base_that_passes_is_shown_and_needs_no_question(running, capsys):
    confirm_base_tests([running], [PASSED])

    assert "acme/api passes on main" in capsys.readouterr().err


@pytest.mark.parametrize(("known", "coming"), [(RUNNING, [FAILED]), (FAILED, [])])
def test_base_with_a_problem_needs_a_yes(known, coming):
    with pytest.raises(UserMistake, match="Nothing was approved"):
        confirm_base_tests([known], coming)


def test_problem_that_was_shown_before_the_wait_is_not_shown_again(capsys):
    with pytest.raises(UserMistake):
        confirm_base_tests([replace(FAILED, is_running=True)], [FAILED])

    assert capsys.readouterr().err.splitlines() == [
        "The result above is from an earlier run. Waiting for a new one. Ctrl-C skips the wait.",
        "The result of acme/api is unchanged.",
    ]


def test_ctrl_c_ends_the_wait_and_needs_a_yes():
    def press_ctrl_c():
        raise KeyboardInterrupt

    with pytest.raises(UserMistake, match="Nothing was approved"):
        confirm_base_tests([RUNNING], iter(press_ctrl_c, None))
