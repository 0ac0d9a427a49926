"""Makes the checks of an approval for all repositories in which work awaits agents."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing

from bot.cli.agents.preflight_client import PreflightClient
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.checkup.profiles import list_missing_agent_variables
from bot.cli.output.formatting import print_safe_text
from bot.runner_api.preflight.report import BaseTest, CommandOutcome, PreflightObstacle, PreflightRequest, Problem
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.preflight.texts import (
    describe_base_test,
    describe_command_result,
    describe_obstacle,
    describe_other_clone,
    describe_settings,
)

_SCOPE_PROBLEMS = (Problem.NO_REPO_SCOPE, Problem.PUBLIC_SCOPE_ONLY, Problem.NO_WORKFLOW_SCOPE)
_PROBLEMS_OF_OTHER_CHECKS = (Problem.PAUSED, Problem.APP_PERMISSION, Problem.OTHER_VERSION)
"""``check_pauses`` and ``check_server`` report these, also while no work awaits agents."""


def check_agent_work(
    environment: Mapping[str, str], reported_causes: ReportedCauses, *, test_bases: bool
) -> Iterator[Diagnosis]:
    """Yield what applies to the agents' work and what would stop it, and wait for the tests of the bases."""
    with closing(PreflightClient(environment)) as client:
        preflight = client.check_work(PreflightRequest(test_bases=test_bases))
        yield from (report_ok("agents", line) for text in describe_settings(preflight) for line in text.splitlines())
        reported = list_missing_agent_variables(environment)
        for obstacle in preflight.findings:
            is_told = obstacle in reported or reported_causes.is_repeated_by(obstacle)
            if obstacle.problem not in _PROBLEMS_OF_OTHER_CHECKS and not is_told:
                yield report_preflight_obstacle(obstacle)
        yield from _report_base_tests((test for test in preflight.base_tests if not test.is_running), reported_causes)
        try:
            if any(test.is_running for test in preflight.base_tests):
                print_safe_text("Testing the base branches. Ctrl-C skips that.", err=True)
            yield from _report_base_tests(client.wait_for_base_tests(preflight), reported_causes)
        except KeyboardInterrupt:
            yield report_skipped("base", "not all tests of the base branches have ended")


def report_preflight_obstacle(obstacle: PreflightObstacle) -> Diagnosis:
    """Return an obstacle of the preflight as a diagnosis of ``ecos doctor``."""
    subject = "token" if obstacle.problem in _SCOPE_PROBLEMS else "agents"
    if obstacle.has_nothing_to_run or obstacle.problem is Problem.NOT_ADOPTED:
        return report_ok(subject, describe_obstacle(obstacle))
    make_diagnosis = report_wrong if obstacle.problem is Problem.NO_REPO_SCOPE else report_warning
    return make_diagnosis(subject, describe_obstacle(obstacle))


def _report_base_tests(tests: Iterable[BaseTest], reported_causes: ReportedCauses) -> Iterator[Diagnosis]:
    for test in tests:
        if sentence := reported_causes.shorten(test):
            yield report_skipped("base", sentence)
            continue
        make_diagnosis = report_warning if test.has_problem else report_ok
        yield make_diagnosis("base", describe_base_test(test))
        if other_clone := describe_other_clone(test):
            yield report_warning("base", other_clone)
        for result in test.commands:
            checks_something = result.outcome in (CommandOutcome.PASSES, CommandOutcome.OLD_FAILURES)
            make_diagnosis = report_ok if checks_something else report_skipped
            yield make_diagnosis("base", f"{test.repository}: {describe_command_result(result)}")
