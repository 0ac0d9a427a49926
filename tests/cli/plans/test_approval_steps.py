"""An approval shows the steps for a person, and asks about one at which the agents' night would end."""

from unittest.mock import Mock

import click
import pytest

from bot.basics.errors import UserMistake
from bot.cli.plans import approval
from bot.features.agents.split_drafts.comment import WrittenIssue
from bot.features.plans.drafts.commands import Approve
from bot.runner_api.preflight.report import Preflight, PreflightObstacle, Problem

STEP_BETWEEN = PreflightObstacle(Problem.STEP_BETWEEN, "N2", "N3")
QUESTION = "Approve it with that manual task?"


class ScriptedApproval:
    """Approves a proposal whose issue N2 is a step for a person, and keeps the questions and what was sent."""

    def __init__(self, monkeypatch):
        self.monkeypatch = monkeypatch
        self.confirm = Mock()
        self.send = Mock(return_value=0)
        issues = (
            WrittenIssue("N1", "Add totals", "acme/api", (), (), (), ""),
            WrittenIssue("N2", "Get the key", "acme/api", (), ("N1",), (), "", is_manual=True),
        )
        lines = tuple(map(approval._describe_issue, issues))
        split = approval._ProposedSplit(
            draft="d1", plan="acme/api#1", preselected=None, issues=lines, waits=(), fault=None, planner="", scripts=()
        )
        monkeypatch.setattr(click, "confirm", self.confirm)
        monkeypatch.setattr(approval, "parse_command_words", lambda *_: Approve())
        monkeypatch.setattr(approval, "_find_split", lambda *_: split)
        monkeypatch.setattr(approval, "read_bot_address", lambda _: None)

    def run(self, *findings, answer=False, has_terminal=True):
        client = Mock(check_work=lambda _: Preflight(findings=findings))
        self.monkeypatch.setattr(approval, "PreflightClient", lambda _: client)
        self.monkeypatch.setattr(approval, "has_terminal", lambda: has_terminal)
        self.confirm.return_value = answer
        approval.approve_draft(self.send, {}, (), together=None)

    @property
    def questions(self):
        return [call.args[0] for call in self.confirm.call_args_list]


@pytest.fixture
def approving(monkeypatch):
    return ScriptedApproval(monkeypatch)


def test_no_to_a_step_between_two_issues_approves_nothing(approving):
    with pytest.raises(UserMistake, match="Nothing was approved"):
        approving.run(STEP_BETWEEN, answer=False)

    assert (approving.questions, approving.send.called) == ([QUESTION], False)


def test_yes_to_a_step_between_two_issues_approves_the_proposal(approving):
    approving.run(STEP_BETWEEN, answer=True)

    assert (approving.questions, approving.send.called) == ([QUESTION], True)


def test_script_is_warned_of_a_step_between_two_issues_and_not_asked(approving, capsys):
    approving.run(STEP_BETWEEN, has_terminal=False)

    assert (approving.questions, approving.send.called) == ([], True)
    assert "Warning: Agents will stop at" in capsys.readouterr().err


def test_other_finding_needs_no_question(approving):
    approving.run(PreflightObstacle(Problem.ON_BATTERY))

    assert (approving.questions, approving.send.called) == ([], True)


def test_list_of_proposed_issues_marks_only_the_step_for_a_person(approving, capsys):
    approving.run()

    assert "  acme/api: Add totals\n  acme/api: Get the key (N2, manual task)\n" in capsys.readouterr().err
