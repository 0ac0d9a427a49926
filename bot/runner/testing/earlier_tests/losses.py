"""Says which passing tests a commit has removed, and names them as a run does. Pure."""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass

from bot.runner.testing.earlier_tests.own_tests import OwnTests
from bot.runner.testing.results import SuiteRun
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from bot.toolchains.earlier_suite.selection import EarlierSuite


@dataclass(frozen=True, slots=True)
class Losses:
    """The earlier tests that pass, and that the work no longer has."""

    tests: tuple[WrittenTest, ...] = ()
    """Those whose place no other test takes."""
    gone_names: frozenset[str] = frozenset()
    """The names of all that no longer runs, be it renamed. It is empty unless both runs name each test."""
    excused_count: int = 0
    """How many tests of a run :meth:`excuse` has taken out."""

    def excuse(self, own: OwnTests) -> Losses:
        """Return the losses without the ``own`` tests."""
        tests = tuple(test for test in self.tests if not own.has(test))
        own_names = {
            name
            for name in self.gone_names
            if any(test.has_case(name) for test in own.tests) and not any(test.has_case(name) for test in tests)
        }
        count = len(own_names) if self.gone_names else len(self.tests) - len(tests)
        return replace(self, tests=tests, gone_names=self.gone_names - own_names, excused_count=count)

    def list_names(self) -> tuple[str, ...]:
        return tuple(dict.fromkeys(name for test in self.tests for name in self._name_test(test)))

    def _name_test(self, test: WrittenTest) -> Iterator[str]:
        cases = sorted(filter(test.has_case, self.gone_names)) if test.is_template else []
        yield from cases or [test.label]


def find_losses(suite: EarlierSuite, earlier_run: SuiteRun, own_run: SuiteRun) -> Losses:
    """Find the tests that pass in ``earlier_run``, as far as its reports tell, and that ``own_run`` lacks."""
    if not any(command.checks_something for command in earlier_run.commands):
        return Losses()
    passed_before, passing = _collect_passes(earlier_run), _collect_passes(own_run)
    if passed_before is None or passing is None:
        return Losses(tuple(test for test in suite.lost_tests if not test.is_among(earlier_run.report.failing)))
    gone = passed_before - passing
    # A test is still written, but no longer found, once its class or its file has a name that does not count.
    not_found = (test for test in suite.kept_tests if test.is_among(gone) and not test.is_among(passing))
    return Losses((*(test for test in suite.lost_tests if test.is_among(gone)), *not_found), frozenset(gone))


def _collect_passes(run: SuiteRun) -> set[str] | None:
    """Return the names of the tests that have passed, or ``None`` unless ``run`` names them all."""
    reports = [command.report for command in run.commands if command.report.passed_count]
    # Without counts, a name may be that of a whole package.
    if reports and all(report.counts and len(report.passing) >= report.passed_count for report in reports):
        return {name for report in reports for name in report.passing}
    return None
