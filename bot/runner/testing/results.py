"""Defines the result of running a repository's set-up and test commands on one commit."""

from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass, field

from bot.runner.agents.log import TAIL_CHARACTERS
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.run_reports import add_reports
from bot.toolchains.suites.conventions import RunReport


@dataclass(frozen=True, slots=True)
class CommandRun:
    """The result of one test command, or the failure of a set-up command that has never worked."""

    command: ProjectCommand
    label: str
    """The command as people see it, without secrets."""
    has_passed: bool
    """Whether the command succeeded, or found no test."""
    report: RunReport = field(default_factory=RunReport)
    detail: str = ""
    """A sentence that says how it ended. It may be shown on GitHub."""
    output: str = ""
    """What it wrote, without secrets. A remembered result has only the end."""
    is_timed_out: bool = False
    hides_later_steps: bool = False
    """Whether the command has checks after its failed tests, so that nothing is known about those."""
    error_lines: tuple[str, ...] = ()
    """The first lines of ``output`` that say why tests fail."""
    is_unproven: bool = False
    """Whether the command is a proposal that had never worked before this run."""
    is_set_up: bool = False
    is_lint: bool = False
    """Whether it is a linter, formatter or type checker. That is looked up only if some command has failed."""
    misses_stand_ins: bool = False
    """Whether it is a type checker that has seen a library's old version, while the tests had its unmerged library."""
    identities: Mapping[str, str] = field(default_factory=dict)
    """What stays the same if a failed test moves, for those that are named after their line."""
    missing_program: str = ""
    """The program that the command has not found, if no test has failed."""
    is_skipped: bool = False
    """Whether this is the base's failure of a proposal that has never worked, since only documents differ."""

    @classmethod
    def from_unproven_set_up(cls, failure: SetUpFailure) -> CommandRun:
        return cls(
            failure.command,
            failure.label,
            has_passed=False,
            detail=failure.detail + failure.cause,
            output=failure.printed,
            is_unproven=True,
            is_set_up=True,
            missing_program=failure.missing_program,
        )

    @property
    def is_settled(self) -> bool:
        """Whether a second try could tell nothing new."""
        return self.has_passed or self.is_skipped or bool(self.missing_program)

    @property
    def names_its_failures(self) -> bool:
        """Whether the command has failed, and it is known which tests are the cause."""
        return not self.has_passed and self.report.has_names and bool(self.report.failing)

    @property
    def checks_something(self) -> bool:
        """Whether anything has passed in this run: the command itself, or one of the tests that it names."""
        if self.has_passed:
            return not self.report.had_no_test
        return self.names_its_failures and self.report.passed_count > 0

    @property
    def can_be_compared(self) -> bool:
        """Whether a later run can be told to be worse. That includes tests that pass in a command that fails."""
        report = self.report
        has_known_passes = bool(report.passing or (report.has_names and report.passed_count))
        return self.checks_something or self.names_its_failures or (has_known_passes and not self.is_timed_out)

    def name_test(self, name: str) -> str:
        """Return the name under which people see one of this command's tests."""
        return f"{name} (in {self.command.folder})" if self.command.folder else name


@dataclass(frozen=True, slots=True)
class SuiteRun:
    """The result of the set-up and of all test commands."""

    commands: tuple[CommandRun, ...] = ()
    """It is empty after a ``set_up_failure``."""
    set_up_failure: SetUpFailure | None = None
    unsteady: tuple[str, ...] = ()
    """The tests, or the commands that name none, which failed in one of two tries."""
    lacks_links: bool = False
    """Whether no test has run, since a set-up command that has never worked kept the stand-ins from being linked."""

    @property
    def failed_commands(self) -> list[CommandRun]:
        return [run for run in self.commands if not run.has_passed]

    @property
    def has_passed(self) -> bool:
        return not (self.set_up_failure or self.failed_commands)

    @property
    def is_complete(self) -> bool:
        """Whether the tests have started, and have ended by themselves."""
        return not (self.set_up_failure or any(run.is_timed_out and not run.is_skipped for run in self.commands))

    @property
    def is_set_up_settled(self) -> bool:
        """Whether each set-up command has worked, or is a proposal whose second try could tell nothing new."""
        return not self.set_up_failure and all(run.is_settled for run in self.commands if run.is_set_up)

    @property
    def is_settled(self) -> bool:
        """Whether a second try could tell nothing new."""
        if self.set_up_failure:
            return bool(self.set_up_failure.missing_program)
        return all(run.is_settled for run in self.commands)

    @property
    def missing_programs(self) -> tuple[str, ...]:
        """The programs to install. What the tests lack does not count if a failed set-up should have brought it."""
        causes = [run for run in self.commands if run.is_set_up] or self.commands
        programs = [cause.missing_program for cause in (self.set_up_failure, *causes) if cause]
        return tuple(dict.fromkeys(filter(None, programs)))

    @property
    def can_be_compared(self) -> bool:
        """Whether other runs can be held against this one."""
        return self.has_passed or any(run.can_be_compared for run in self.commands)

    def list_idle_commands(self) -> list[CommandRun]:
        """List the failed linters and set-up commands, if tests or a build check the work all the same."""
        if not any(run.checks_something and not run.is_lint for run in self.commands):
            return []
        return [run for run in self.failed_commands if run.is_lint or run.is_set_up]

    @property
    def report(self) -> RunReport:
        """What all commands together say about their tests."""
        return add_reports([run.report for run in self._test_runs])

    @property
    def failure_count(self) -> int:
        """How many failed tests ``report_without_failed`` leaves out."""
        return sum(run.report.counts.failed for run in self._test_runs if run.report.counts and not run.has_passed)

    @property
    def report_without_failed(self) -> RunReport:
        """The ``report`` without the failed tests of failed commands. Those that remain were ignored."""
        return add_reports([run.report if run.has_passed else _omit_failed(run.report) for run in self._test_runs])

    @property
    def output(self) -> str:
        """The end of what the test commands wrote."""
        return "".join(run.output[-TAIL_CHARACTERS:] for run in self.commands)[-TAIL_CHARACTERS:]

    @property
    def _test_runs(self) -> list[CommandRun]:
        return [run for run in self.commands if not run.is_set_up]


def _omit_failed(report: RunReport) -> RunReport:
    has_passed_tests = report.counts is not None and report.counts.passed > 0
    return RunReport(replace(report.counts, failed=0) if report.counts and has_passed_tests else None)
