"""Defines what a row of the table of toolchains knows about tests."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import BinaryIO

from msgspec import field

from bot.basics.record import Record
from bot.toolchains.project_command import Command
from bot.toolchains.suites.calls import Call, Step
from bot.toolchains.suites.change import Change, CommitFiles, FileRole


class RunCounts(Record):
    """The numbers of tests in a run."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0
    """It includes those that were deselected, or expected to fail."""


class RunReport(Record):
    """What the output of a run says about its tests."""

    counts: RunCounts | None = None
    """It is ``None`` if the output does not say, or says it in more than one way."""
    failing: tuple[str, ...] = ()
    """The names of the failed tests, as far as they are known. A file or package that cannot load is one name."""
    misses_coverage: bool = False
    """Whether the tests cover less of the code than the project demands."""
    passing: tuple[str, ...] = ()
    """The names of the passed tests. It is empty if the program does not name them."""
    has_names: bool = False
    """Whether the run went to its end, and ``failing`` names each test that failed or could not load.

    A test has the same name in each run, and in each folder. Two tests with one name are listed twice.
    """
    counts_by_suite: tuple[RunCounts | None, ...] = ()
    """The numbers of each suite, if the command has run several. A test may have printed one of them."""

    @property
    def suite_count(self) -> int:
        return len(self.counts_by_suite) or 1

    @property
    def passed_count(self) -> int:
        """How many tests are known to have passed."""
        return sum(counts.passed for counts in (self.counts, *self.counts_by_suite) if counts) or len(self.passing)

    @property
    def had_no_test(self) -> bool:
        """Whether it is known that no test ran."""
        return self.counts is not None and self.counts.passed + self.counts.failed == 0


class PrintedResults(Record):
    """What the output of a command says about the runs of one test program."""

    summaries: Sequence[RunCounts | None] = ()
    """The numbers of each run, or ``None`` for a run without numbers."""
    failing: Sequence[str] = ()
    passing: Sequence[str] = ()
    names_each_failure: bool = False
    """Whether ``failing`` has all that failed in the first run, as far as that run went."""
    is_aborted: bool = False
    """Whether the program has stopped before its last test."""


class ReportFormat(Record):
    """The file in which a test program can report each test."""

    suffix: str
    read: Callable[[BinaryIO], RunReport]
    """It raises ValueError for a malformed file."""
    settings_files: tuple[str, ...]
    own_report_pattern: str
    """A regular expression for the arguments or settings with which a project decides on that file itself."""
    path_end: str = ""
    """What follows the path in a name, if paths start at the folder of the settings and not at the command's."""


class OutputReader(Record):
    """Reads the output of one test program, which has no colours and Unix line ends."""

    read_output: Callable[[str], PrintedResults]
    needs_whole_output: bool = False
    """Whether the numbers are wrong if the output's start is missing."""
    end_pattern: str = ""
    """A regular expression for the last lines of a run, after which the output of another suite may follow."""
    subcommand: str = ""
    """The first argument, if the program needs one to run tests."""
    ask_for_names: Callable[[Command, str], Command] = lambda arguments, _report_path: arguments
    """Returns the program's arguments with those that make it run all tests and name them.

    It also takes the path for the file of ``report``, which is empty if no file is wanted.
    """
    shorten_output: Callable[[str], str] = str
    """Removes what those arguments add to the output."""
    report: ReportFormat | None = None
    options_variable: str = ""
    """The environment variable from which the program takes more arguments."""


CallFollower = Callable[[Call, CommitFiles], Iterable[Step]]
"""Says what a call of one program uses."""

SettingsRestorer = Callable[[str, str, Collection[str]], str | None]
"""Takes a file's earlier text, its new text, and patterns for its scripts that the test command runs.

Returns the new text with the earlier test settings, or ``None`` if it has them already.
Raises ValueError for a malformed text.
"""


class InlineTests(Record):
    """Tests that stand in the files of the code or of its documents."""

    are_run: Callable[[CommitFiles, Collection[Call]], bool]
    """Says whether the calls of the test commands run such tests."""
    are_in_file: Callable[[str, Change], bool]
    restore: Callable[[str, Change], str | None]
    """Returns a file's new text with its earlier tests, or ``None`` if it has them already.

    Raises ValueError if they cannot be put back.
    """


class SuiteConventions(Record, eq=False):
    """How a language keeps, configures, starts and reports its tests. Patterns match the end of a path."""

    source_suffixes: tuple[str, ...] = ()
    test_patterns: tuple[str, ...] = ()
    configuration_patterns: tuple[str, ...] = ()
    package_manifests: tuple[str, ...] = ()
    """The names of the files that mark the root of a package, which has its own folders of tests."""
    tools: tuple[str, ...] = ()
    """The programs that check only projects of this language."""
    reach: Mapping[str, Callable[[Call, CommitFiles], Iterable[Call | str]]] = field(default_factory=dict)
    """For a program that may work on several packages, what finds the paths or the calls with which it does."""
    test_call_patterns: tuple[str, ...] = ()
    """Regular expressions for the words with which a script starts tests."""
    low_coverage_patterns: tuple[str, ...] = ()
    """Regular expressions for the output of a run that misses a threshold of coverage."""
    mixed_files: Mapping[str, SettingsRestorer] = field(default_factory=dict)
    """The files that hold test settings among others, by their name."""
    programs: Mapping[str, CallFollower] = field(default_factory=dict)
    readers: Mapping[str, OutputReader] = field(default_factory=dict)
    """The reader for each test program, by the program's name."""
    refine_role: Callable[[str, FileRole, Change, Collection[Call]], FileRole] | None = None
    """Corrects the role that a path suggests, from the file's content and the calls of the test command."""
    inline_tests: InlineTests | None = None
    test_heading_pattern: str = ""
    """A regular expression for the start of one test in a file. It has the group ``name``."""
    name_test_file: Callable[[str, CommitFiles], Iterable[str]] = lambda _path, _files: ()
    """Returns the names, other than its path, under which a run reports that a file of tests cannot load."""
