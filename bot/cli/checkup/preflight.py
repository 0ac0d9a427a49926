"""Makes the checks of an approval for all repositories in which work awaits agents."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing

from bot.cli.agents.preflight_client import PreflightClient
from bot.cli.checkup.finding import DoctorFinding, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.output.formatting import print_safe_text
from bot.preflight.texts import (
    describe_base_test,
    describe_command_result,
    describe_finding,
    describe_other_clone,
    describe_settings,
)
from bot.runner_api.preflight import BaseTest, CommandOutcome, PreflightFinding, PreflightRequest, Problem

_SCOPE_PROBLEMS = (Problem.NO_REPO_SCOPE, Problem.PUBLIC_SCOPE_ONLY, Problem.NO_WORKFLOW_SCOPE)
_PROBLEMS_OF_OTHER_CHECKS = (Problem.PAUSED, Problem.APP_PERMISSION)
"""``check_pauses`` and ``check_server`` report these, also while no work awaits agents."""


def check_agent_work(environment: Mapping[str, str], *, test_bases: bool) -> Iterator[DoctorFinding]:
    """Yield what applies to the agents' work and what would stop it, and wait for the tests of the bases."""
    with closing(PreflightClient(environment)) as client:
        preflight = client.check_work(PreflightRequest(test_bases=test_bases))
        yield from (report_ok("agents", line) for text in describe_settings(preflight) for line in text.splitlines())
        for finding in preflight.findings:
            if finding.problem not in _PROBLEMS_OF_OTHER_CHECKS:
                yield report_preflight_finding(finding)
        yield from _report_base_tests(test for test in preflight.base_tests if not test.is_running)
        try:
            if any(test.is_running for test in preflight.base_tests):
                print_safe_text("Testing the default branches. Ctrl-C skips that.", err=True)
            yield from _report_base_tests(client.wait_for_base_tests(preflight))
        except KeyboardInterrupt:
            yield report_skipped("base", "not all tests of the default branches have ended")


def report_preflight_finding(finding: PreflightFinding) -> DoctorFinding:
    """Return a finding of the preflight as one of ``ecos doctor``."""
    subject = "token" if finding.problem in _SCOPE_PROBLEMS else "agents"
    if finding.has_nothing_to_run:
        return report_ok(subject, describe_finding(finding))
    make_finding = report_wrong if finding.problem is Problem.NO_REPO_SCOPE else report_warning
    return make_finding(subject, describe_finding(finding))


def _report_base_tests(tests: Iterable[BaseTest]) -> Iterator[DoctorFinding]:
    for test in tests:
        make_finding = report_warning if test.has_problem else report_ok
        yield make_finding("base", describe_base_test(test))
        if other_clone := describe_other_clone(test):
            yield report_warning("base", other_clone)
        for result in test.commands:
            checks_something = result.outcome in (CommandOutcome.PASSES, CommandOutcome.OLD_FAILURES)
            make_finding = report_ok if checks_something else report_skipped
            yield make_finding("base", f"{test.repository}: {describe_command_result(result)}")
