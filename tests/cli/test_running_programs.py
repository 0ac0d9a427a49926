"""Tests the lines of ``ecos status`` and ``ecos brief`` about what runs now."""

from types import SimpleNamespace

from bot.cli.plans.running_programs import print_gateway_outages, print_running_programs
from bot.features.agents.runs.service.activities import list_running_programs
from bot.record.plain import to_plain
from bot.runner_api import runs
from bot.runner_api.activity import Activity
from tests.features.agents.runs.run_harness import PROFILE, RunHarness


def test_status_names_each_program_and_the_brief_only_an_outage(capsys) -> None:
    harness = RunHarness()
    job = harness.job()
    ledger = SimpleNamespace(state=harness.state)

    def show(activity: Activity) -> list[str]:
        harness.ask(runs.Beat(PROFILE, job.token, 1, activity=activity))
        programs = list_running_programs(harness.state, harness.reports, harness.log_calls.ports.job_board)
        report = {"programs": [*map(to_plain, programs)]}
        capsys.readouterr()
        print_running_programs(ledger, report)
        print_gateway_outages(ledger, report)
        return capsys.readouterr().out.splitlines()

    assert show(Activity("command", 95, "make all")) == [f"{job.item}: running for 1 min 35 s: make all"]
    outage = f"{job.item}: gateway down, agent waiting for 9 s: localhost"
    assert show(Activity("outage", 9, "localhost")) == [outage, f"{outage}. The work goes on when it is back."]
