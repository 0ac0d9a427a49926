"""Says which tests the agents of an issue have added, and a repair may therefore remove or rewrite. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.runner.git.tree_entries import TreeEntry
from bot.runner.testing.comparison import compare_runs
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.second_try import count_as_passed
from bot.toolchains.earlier_suite.lost_tests import WrittenTest


@dataclass(frozen=True, slots=True)
class OwnCommit:
    """What one commit of an issue's agent has done to the tests."""

    tests_before: Sequence[WrittenTest]
    """The tests that the changed files had."""
    tests_after: Sequence[WrittenTest]
    new_tests: Sequence[WrittenTest] = ()
    """Those of ``tests_after`` that are surely no renamed or moved ones."""
    files: Mapping[str, tuple[TreeEntry | None, TreeEntry | None]] = field(default_factory=dict)
    """Each changed file of tests, before and after. ``None`` stands for an absent one."""
    doubtful_files: Sequence[str] = ()
    """Those in which it may have changed what the tests of others demand."""


@dataclass(frozen=True, slots=True)
class OwnTests:
    """The tests that agents have added for one issue, and that nobody else has changed since."""

    tests: frozenset[WrittenTest] = frozenset()
    """Each is without its layout."""
    earlier_files: Mapping[str, TreeEntry | None] = field(default_factory=dict)
    """The files to which they have only added, each as the base, another issue or a person has left it."""

    def has(self, test: WrittenTest) -> bool:
        return test.without_layout in self.tests

    def keep_passing(self, start_run: SuiteRun, own_run: SuiteRun) -> OwnTests:
        """Return only what passed in ``start_run``, before the repair whose run is ``own_run``."""
        if not start_run.is_complete:
            return OwnTests()
        failing = {name for run in start_run.commands for name in run.report.failing}
        gone_names = failing - {name for run in own_run.commands for name in run.report.failing}
        gone_failures = compare_runs(own_run, start_run).new_failures
        if not (gone_names or gone_failures):
            return self
        tests = {test for test in self.tests if not test.is_among(failing)}
        are_all_named = all(failure.run.names_its_failures for failure in gone_failures)
        if not (are_all_named and all(any(test.has_case(name) for test in self.tests) for name in gone_names)):
            # A file that cannot load, or a crash, may have kept any test from running.
            passing = [name for run in start_run.commands for name in run.report.passing]
            tests = {test for test in tests if any(map(test.has_case, passing))}
        return OwnTests(frozenset(tests))

    def excuse_failures(self, run: SuiteRun, written_tests: Sequence[WrittenTest]) -> SuiteRun:
        """Return a ``run`` of the earlier tests as if the own ones among ``written_tests`` had passed."""
        return replace(run, commands=tuple(self._excuse_command(row, written_tests) for row in run.commands))

    def _excuse_command(self, run: CommandRun, written_tests: Sequence[WrittenTest]) -> CommandRun:
        if not run.names_its_failures or run.hides_later_steps:
            return run
        return count_as_passed(run, [name for name in run.report.failing if self._has_name(name, written_tests)])

    def _has_name(self, name: str, written_tests: Sequence[WrittenTest]) -> bool:
        candidates = [test for test in written_tests if test.has_case(name)]
        return bool(candidates) and all(map(self.has, candidates))


def collect_own_tests(commits: Iterable[OwnCommit], entries: Mapping[str, TreeEntry]) -> OwnTests:
    """Follow the tests through an issue's ``commits``, oldest first, up to the files ``entries`` of a repair."""
    own: set[WrittenTest] = set()
    earlier: dict[str, TreeEntry | None] = {}
    latest: dict[str, TreeEntry | None] = {}
    doubtful: set[str] = set()
    for commit in commits:
        before = {test.without_layout for test in commit.tests_before}
        after = {test.without_layout for test in commit.tests_after}
        written = after - before
        if taken := before - after - own:
            # What it has written may be the test of somebody else, in a new form or place.
            own_places = _list_places(own & before) - _list_places(before - own)
            places = own_places | (_list_places(commit.new_tests) - _list_places(taken))
            doubtful |= {test.path for test in taken}
            doubtful |= {test.path for test in written if (test.path, test.name) not in places}
            written = {test for test in written if (test.path, test.name) in places}
        own = (own - (before - after)) | written
        doubtful.update(commit.doubtful_files)
        for path, (old, new) in commit.files.items():
            if path not in latest or latest[path] != old:
                earlier[path] = old
            latest[path] = new
    untouched = (path for path, entry in latest.items() if entry == entries.get(path) and path not in doubtful)
    return OwnTests(frozenset(own), {path: earlier[path] for path in untouched})


def _list_places(tests: Iterable[WrittenTest]) -> set[tuple[str, str]]:
    return {(test.path, test.name) for test in tests}
