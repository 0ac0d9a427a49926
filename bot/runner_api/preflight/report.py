"""Defines the request for a preflight and its result, whose commands and paths only the operator may see."""

from collections.abc import Sequence
from enum import StrEnum
from hashlib import sha256
from typing import Literal

from bot.api.arguments import Arguments
from bot.basics.record import Record, replace
from bot.runner_api.runs import ProfileLimits


class PreflightRequest(Arguments, frozen=True):
    """Check the repositories of ``plan`` and of its proposed issues, or else all where work awaits agents."""

    plan: str | None = None
    test_bases: bool = True
    """Whether to start the tests of the base branches."""
    repository: str | None = None
    """The only repository to check, for an issue that is about to be filed there."""


class Problem(StrEnum):
    """What a preflight can find. The texts have a sentence and a remedy for each."""

    NO_AGENT = "no-agent"
    OTHER_VERSION = "other-version"
    AGENT_NOT_ALLOWED = "agent-not-allowed"
    PAUSED = "paused"
    DAILY_LIMIT = "daily-limit"
    BROKEN_PROFILE = "broken-profile"
    BROKEN_REVIEWER = "broken-reviewer"
    UNLISTED_VARIABLE = "unlisted-variable"
    UNSET_VARIABLE = "unset-variable"
    REFUSED_VARIABLE = "refused-variable"
    NO_SCRIPT = "no-script"
    NO_TESTS = "no-tests"
    NO_PUSH = "no-push"
    NO_BASE = "no-base"
    NO_REPO_SCOPE = "no-repo-scope"
    PUBLIC_SCOPE_ONLY = "public-scope-only"
    NO_WORKFLOW_SCOPE = "no-workflow-scope"
    APP_PERMISSION = "app-permission"
    REVIEW_REQUIRED = "review-required"
    SIGNATURES_REQUIRED = "signatures-required"
    FORBIDDING_RULE = "forbidding-rule"
    NO_MERGE_METHOD = "no-merge-method"
    NOT_ADOPTED = "not-adopted"
    OUTSIDE_DEPENDENTS = "outside-users"
    STEP_BETWEEN = "step-between"
    WRITE_LIMIT = "write-limit"
    LOW_DISK = "low-disk"
    ON_BATTERY = "on-battery"
    NOT_CHECKED = "not-checked"


class CommandSource(StrEnum):
    """Where a repository without a test command can get one."""

    PROPOSAL = "proposal"
    PROGRAM = "program"
    """ecos would propose one if the programs in the finding's ``detail`` were installed."""
    SEARCH = "search"
    """ecos proposes none, but there may be tests, for which an agent can find one. ``detail`` may name a file."""
    NONE = "none"


class PreflightObstacle(Record):
    """One thing that may stop the work or its merge."""

    problem: Problem
    subject: str = ""
    """The repository, owner, profile, folder or proposed issue that has the problem."""
    detail: str = ""
    """A name, number or error that the problem's sentence quotes."""
    has_only_documents: bool = False
    """Whether a repository without tests has no code either, so that it needs none."""
    command_source: CommandSource = CommandSource.PROPOSAL

    @property
    def has_nothing_to_run(self) -> bool:
        """Whether a repository without a test command has nothing that one could run."""
        return self.has_only_documents or self.command_source is CommandSource.NONE

    @property
    def is_advice(self) -> bool:
        """Whether it is a mere note, since the work gets to its merge all the same."""
        return self.problem in (Problem.NOT_ADOPTED, Problem.REFUSED_VARIABLE) or self.has_nothing_to_run


class ExpectedAgent(Record):
    """A profile that the bot knows, with the limits that are in force."""

    profile: str
    limits: ProfileLimits
    is_connected: bool


class ExpectedBase(Record):
    """The branch of ``repository`` from which new work will start, and into which it will be merged."""

    repository: str
    branch: str


class ExpectedReviewer(Record):
    """The profile ``reviewer`` will review the work of ``profile``."""

    profile: str
    reviewer: str


class CommandLines(Record):
    """A repository's commands as a person reads and types them: each on one line, with its folder and variables."""

    setup: tuple[str, ...] = ()
    test: tuple[str, ...] = ()

    def compute_version(self) -> str:
        return sha256(ascii((self.setup, self.test)).encode()).hexdigest()


class ExpectedCommands(Record):
    """The commands with which a profile sets up and tests its work in a repository, without secrets."""

    profile: str
    repository: str
    setup: tuple[str, ...]
    test: tuple[str, ...]
    lines: CommandLines = CommandLines()
    profile_file: str = ""
    """The file of the profile, if that has commands which count before the accepted ones."""
    is_remote: bool = False
    """Whether they are those of a machine that has only an agent's token."""


class CommandChange(Record):
    """The commands that the operator wants for ``repository``."""

    profile: str
    repository: str
    version: str | None
    """The version of the lines that they replace, or None if that does not matter."""
    typed: CommandLines


class SearchRequest(Arguments, frozen=True):
    """Let the agent of ``profile`` look for commands, ask how far it is, or stop it and forget its answer."""

    action: Literal["start", "read", "discard"]
    profile: str
    repository: str
    is_done_by_caller: bool = False
    """Whether the caller takes the job itself, and shows its result."""


class CommandSearch(Record):
    """An agent's search for the commands of ``repository``, whose answer no person has accepted yet."""

    profile: str
    repository: str
    is_running: bool = True
    lines: CommandLines = CommandLines()
    note: str = ""
    """The agent's own words."""
    fault: str = ""
    """Why it has given no answer."""
    remote_profile: str | None = None
    """The profile's name on the machine that has answered, if that has only an agent's token."""


class ProposedCommands(Record):
    """The test commands that ecos proposes for repositories that have none."""

    commands: dict[str, str]
    """The set-up and the tests of each repository, with one command on each line."""
    unfitting: tuple[str, ...]
    """The repositories for which ecos knows no command."""
    file: str
    """The user's file of accepted commands."""
    version: str
    """A hash of ``commands``."""


class CommandOutcome(StrEnum):
    """How a set-up or test command does on a base branch."""

    PASSES = "passes"
    OLD_FAILURES = "old-failures"
    """It names the tests that fail, or its type errors. So a new failure can be told from them."""
    CHECKS_NOTHING = "checks-nothing"
    """It fails, and names no test that could be compared."""
    NO_TEST = "no-test"
    SET_UP_FAILS = "set-up-fails"
    NOT_RUN = "not-run"


class CommandResult(Record):
    """The result of one command on a base branch, without secrets."""

    command: str
    is_set_up: bool
    outcome: CommandOutcome
    passed_count: int = 0
    failed_count: int = 0
    output: str = ""
    """How a failing command has ended, and the last lines that it wrote."""
    ending: str = ""
    """The words that say how a failing command has ended."""
    first_failures: tuple[str, ...] = ()
    """The names of the first few failed tests or type errors."""
    is_idle: bool = False
    """Whether its failure is a mere note, since tests or a build check the work."""
    missing_program: str = ""
    """The program that it has not found."""
    is_unproven: bool = False
    """Whether it is a proposal that had never worked before this run."""
    hidden_cause: str = ""
    """If bubblewrap hides its program: the message that says how to show it."""

    @property
    def fails_as_a_whole(self) -> bool:
        has_only_failures = self.outcome is CommandOutcome.OLD_FAILURES and not self.passed_count
        return has_only_failures or self.outcome is CommandOutcome.CHECKS_NOTHING


class BaseTest(Record):
    """A run of a profile's set-up and tests on a repository's base branch."""

    profile: str
    repository: str
    branch: str
    outcome: Literal["passed", "failed", "not-run", "no-test"] | None = None
    """How the last run on this commit ended, if one has."""
    is_running: bool = False
    detail: str = ""
    """The first command that failed, or why nothing could be run."""
    log: str = ""
    """The file with the commands' output."""
    commands: tuple[CommandResult, ...] = ()
    can_be_compared: bool = False
    """Whether work can be held against this run. Its failures then hold nothing up."""
    uncovered_folders: tuple[str, ...] = ()
    """The folders of the projects that no test command covers. The root's is ``.``."""
    fails_only_proposals: bool = False
    """Whether nothing can be compared, but no work waits, since all that fails is a proposal that never worked."""
    tests_of_other_clone: tuple[str, ...] = ()
    """The files of tests that have an absolute path through a folder with the repository's name."""
    missing_programs: tuple[str, ...] = ()
    """The programs for whose lack commands fail."""
    local_file: str = ""
    """The path in the checkout of a local file that cannot be supplied. ``detail`` then says why."""
    is_for_documents: bool = False
    """Whether the work that is to be approved changes only documents in the repository."""
    unlisted_env_files: tuple[str, ...] = ()
    """If commands fail: the files such as ``.env`` that the base ignores and has an example of, and no run gets."""
    profiles_file: str = ""
    """The file in which the user would list those."""

    def lacks_program_of(self, result: CommandResult) -> bool:
        """Return whether ``missing_programs`` has the cause for which ``result`` fails."""
        return result.missing_program in self.missing_programs

    @property
    def hidden_causes(self) -> list[str]:
        """The message for each program that bubblewrap hides from a proposed command."""
        return [*dict.fromkeys(row.hidden_cause for row in self.commands if row.hidden_cause)]

    @property
    def unchecked_commands(self) -> list[CommandResult]:
        """The commands that fail without any test that passes, so that work will be "not checked"."""
        return [row for row in self.commands if row.fails_as_a_whole and not row.is_idle]

    @property
    def stops_work(self) -> bool:
        """Whether no work can be tested in the repository until a person acts."""
        can_go_on = self.can_be_compared or self.fails_only_proposals
        return self.outcome == "not-run" or (self.outcome == "failed" and not can_go_on)

    @property
    def has_problem(self) -> bool:
        """Whether the work stops, or will not be checked in full."""
        if self.is_for_documents:  # They miss no tests that the repository has never had.
            has_own_gap = not self.fails_only_proposals and not all(row.is_unproven for row in self.unchecked_commands)
            return self.stops_work or has_own_gap
        return (
            self.stops_work or self.outcome == "no-test" or self.fails_only_proposals or bool(self.unchecked_commands)
        )


class LaterResults(Record):
    """What runners do or have done after the quick checks."""

    base_tests: tuple[BaseTest, ...] = ()
    """The tests whose runner is still there, and will notice when the cause of a problem has gone."""
    searches: tuple[CommandSearch, ...] = ()


class Preflight(Record):
    """What will apply to the work in some repositories, and what may stop it."""

    repositories: tuple[str, ...] = ()
    agents: tuple[ExpectedAgent, ...] = ()
    """The connected profiles or, if there is none, those that have run before."""
    commands: tuple[ExpectedCommands, ...] = ()
    findings: tuple[PreflightObstacle, ...] = ()
    base_tests: tuple[BaseTest, ...] = ()
    is_machine_checked: bool = False
    """Whether profiles, tests and disk were looked at. That needs a runner which may take the job."""
    reviewers: tuple[ExpectedReviewer, ...] = ()
    scripts: tuple[str, ...] = ()
    """The profiles that the work names as its scripts."""
    bases: tuple[ExpectedBase, ...] = ()
    document_repositories: tuple[str, ...] = ()
    """Those of ``repositories`` in which the work is known to change only documents."""

    def limit_to_documents(self, repositories: Sequence[str]) -> Preflight:
        """Return the preflight for work that changes only documents in ``repositories``, and so needs no tests."""
        needless = {(Problem.NO_TESTS, repository) for repository in repositories}
        findings = tuple(row for row in self.findings if (row.problem, row.subject) not in needless)
        limited = replace(self, findings=findings, document_repositories=tuple(repositories))
        return replace(limited, base_tests=tuple(map(limited.fit_base_test, self.base_tests)))

    def fit_base_test(self, test: BaseTest) -> BaseTest:
        """Return ``test``, which serves all work in its repository, as it concerns the work that was checked."""
        return replace(test, is_for_documents=test.repository in self.document_repositories)

    def find_base_test(self, expected: ExpectedCommands) -> BaseTest | None:
        key = expected.profile, expected.repository
        return next((test for test in self.base_tests if (test.profile, test.repository) == key), None)
