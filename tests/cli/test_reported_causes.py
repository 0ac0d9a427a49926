"""A terminal gets a cause once, however many repositories, commands and attempts it stops."""

from copy import replace

from bot.cli.agents.run_screen import print_event
from bot.cli.plans.approval import _show_preflight
from bot.record.clients import AgentAttemptEnding
from bot.runner.parts import RunnerEvent
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandOutcome,
    CommandResult,
    Preflight,
    PreflightObstacle,
    Problem,
)
from bot.runner_api.preflight.reported_causes import ReportedCauses

CAUSE = "bubblewrap hides the program uv"
NOT_RUN = BaseTest("kilo", "acme/api", "main", outcome="not-run", detail=CAUSE)
HIDDEN = CommandResult("uv run pytest", False, CommandOutcome.CHECKS_NOTHING, hidden_cause=CAUSE)
UNPROVEN = BaseTest("kilo", "acme/web", "main", outcome="failed", commands=(HIDDEN, HIDDEN), fails_only_proposals=True)


def test_approval_prints_a_cause_once_and_names_each_repository(capsys):
    other = replace(NOT_RUN, repository="acme/docs", detail="the disk is full")
    obstacle = PreflightObstacle(Problem.BROKEN_PROFILE, "kilo", CAUSE)

    _show_preflight(Preflight(findings=(obstacle,), base_tests=(NOT_RUN, UNPROVEN, other)), ReportedCauses())

    output = capsys.readouterr().err
    assert [output.count(words) for words in (CAUSE, "the disk is full", "for the cause above")] == [1, 1, 2]
    assert all(name in output for name in ("acme/api", "acme/web", "acme/docs"))


def test_repository_with_other_results_keeps_them():
    told = ReportedCauses()
    told.record(CAUSE)

    assert (
        told.shorten(replace(UNPROVEN, commands=(HIDDEN, CommandResult("npm test", False, CommandOutcome.PASSES))))
        is None
    )


def test_runner_prints_a_fault_of_the_machine_once_and_each_failure_of_the_work(capsys):
    told = ReportedCauses()
    for item in ("acme/api#1", "acme/web#1"):
        ended = RunnerEvent(event="ended", item=item, ending=AgentAttemptEnding.NO_PROGRAM)
        print_event(str, told, replace(ended, machine_fault=CAUSE, detail=f"{CAUSE}. The work is kept in {item}"))
        print_event(str, told, replace(ended, ending=AgentAttemptEnding.TESTS_FAILED, detail="a test fails"))

    output = capsys.readouterr().out
    assert [output.count(words) for words in (CAUSE, "a test fails", "acme/web#1  it waits")] == [1, 2, 1]
