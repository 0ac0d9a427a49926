"""The tables of the tests of what a merge would give, of the heads that await one, and of the runners that offer them.

``features/agents/runs`` writes them.
"""

from enum import StrEnum

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId, TextId
from bot.record.merge_tests import MergeTestRegistration
from bot.record.pins import PinTestInstall
from bot.record.snapshots import Actor
from bot.state.feature_tables.branches import find_base, is_same_base
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_TESTS_PER_PULL = 10


class MergeTestOutcome(StrEnum):
    """What a runner found when it tried the result of a merge."""

    PASSED = "passed"
    """Nothing fails that passes on the base."""
    FAILED = "failed"
    CONFLICT = "conflict"
    BASE_FAILS = "base-fails"
    """Nothing could be compared with the base. For a pull request's own test, only old logs have this."""
    NO_COMMAND = "no-command"
    FAULT = "fault"
    """The tests could not run, as when a program is missing. The runner tries again."""


class UncheckedCommand(Record):
    """A test command that fails with and without the work, and names no test that could be compared."""

    digest: str
    """The digest of its words, by which it is recognised in another result."""
    words: TextId


class MergeTestGap(Record):
    """What a test has not compared with the base."""

    commands: tuple[UncheckedCommand, ...] = ()
    outcome: MergeTestOutcome | None = None
    """``BASE_FAILS`` or ``NO_COMMAND``, if it has compared nothing at all."""

    @property
    def keys(self) -> frozenset[str]:
        """What identifies each part of the gap."""
        return frozenset([self.outcome.value] if self.outcome else [command.digest for command in self.commands])

    def is_covered_by(self, announced: MergeTestGap | None) -> bool:
        # A list which warned that nothing may be compared covers any gap.
        return announced is not None and (announced.outcome is not None or self.keys <= announced.keys)


class NamedFailures(Record):
    """The tests that newly fail in the test of a merge, or the commands that name none."""

    names: tuple[TextId, ...]
    """The first few of them."""
    count: int
    sources: tuple[RepoId, ...]
    """The repositories whose code ran. Only a reader who may see them all is shown the names."""


class MergedFiles(Record):
    """The files that ``repo`` has once the later ones of ``commits`` are merged into the first."""

    repo: RepoId
    commits: tuple[str, ...]
    tree: str = ""
    """The id of these files in git, if it is known."""


class MissedBase(Record):
    """Says that ``pull`` goes into the default branch, while tests take its repository from the base ``branch``."""

    pull: IssueId
    branch: str


class MergeTest(Record):
    """One test of what the merge of a pull request would give."""

    outcome: MergeTestOutcome
    files: tuple[MergedFiles, ...]
    """The files of the pull request's own repository, and then those of its siblings."""
    has_unmerged_libraries: bool = field(default=False, name="has_stand_ins")
    entry: Index = Index(0)
    has_old_failures: bool = False
    """Whether a failure was excused, since the base has it too."""
    unchecked_commands: tuple[UncheckedCommand, ...] = ()
    commands_digest: str = ""
    """The digest of the commands that ran, if it is known."""
    commits_before_plan: tuple[tuple[RepoId, str], ...] = ()
    """Those of the request of a failed test, so that the repair is held against the same commits."""
    failures: NamedFailures | None = None
    test_install: PinTestInstall | None = field(default=None, name="trial")
    """The test install of its pins, if the tests have passed with unmerged libraries. Older entries lack it."""
    tried_locks: TextId | None = None
    """The test install's changes to lock files, from which the real move starts."""
    remote_agent: str = ""
    """The agent whose token has reported ``tried_locks``. It is empty for the operator's own runner."""
    proof: TextId | None = None
    """The ``CommitProof`` of the pull request's changes as JSON. Older entries lack it."""
    judges_foreign_commits: bool = False
    """Whether ``proof`` has all that a verdict needs about the commits that no runner made."""
    doubts: tuple[str, ...] = ()
    """A digest for each doubt of ``proof`` that the verdicts on earlier commits do not have."""
    is_only_of_files: bool = False
    """Whether no test command was expected, so that its lack is no gap."""
    unrequested_at: Instant | None = None
    """When it ended, if it was for a ``HeadTestRequest`` and not for a request to merge."""
    lacks_runner: bool = False
    """Whether its fault is that no runner took it."""
    profile: str = ""
    """The profile whose job it was, if test commands ran. Earlier releases did not record it."""
    is_script_outdated: bool = False
    """Whether its conflict is that the pull request's script gives another result on the newest base."""
    needs_no_tests: bool = False
    """Whether commands have checked nothing, which is no gap, since only documents change."""
    base: str | None = None
    """The branch that it has merged into, as ``Branches`` has it. Earlier releases did not record it."""
    has_unchecked_files: bool = False
    """Whether ``proof`` names changed files that were not checked."""
    lacks_python: bool = False
    """Whether one of those needs a newer Python. A later test may find that installed."""
    missed_base: MissedBase | None = None
    """A dependency whose change its siblings lacked. That may be why it has failed."""
    off_base_pulls: tuple[IssueId, ...] = ()
    """The libraries' pull requests that ``test_install`` took to go into a default branch, beside another base."""

    @property
    def head(self) -> str:
        """The pull request's own commit."""
        return self.files[0].commits[-1] if self.files and self.files[0].commits else ""

    @property
    def gap(self) -> MergeTestGap | None:
        if self.is_only_of_files:
            return None
        if self.outcome in (MergeTestOutcome.BASE_FAILS, MergeTestOutcome.NO_COMMAND):
            return MergeTestGap(outcome=self.outcome)
        return MergeTestGap(self.unchecked_commands) if self.unchecked_commands else None


class HeadTestRequest(Record):
    """Says that the commit ``head`` of a trusted pull request is to be tested, although nobody merges it yet."""

    head: str
    at: Instant
    is_asked: bool = False
    """Whether a person has asked for the test. Otherwise a push has requested it."""
    has_check: bool = False
    """Whether GitHub is to show the result."""
    follows_push: bool = False
    """Whether it came right after another push, so that more may follow."""
    entry: Index = Index(0)
    base: str | None = None
    """The branch that it is for, as ``Branches`` has it. Earlier releases did not record it."""
    has_new_base: bool = False
    """Whether the pull request has got another base since ``head`` was pushed."""
    by: Actor | None = None
    """Who has asked for the test on GitHub."""


HEAD_TEST_REQUESTS = FeatureTable("head-test-orders", IssueId, HeadTestRequest)
"""The last request for each pull request. It stays after its test."""
MERGE_TESTS = FeatureTable("merge-tests", IssueId, tuple[MergeTest, ...])
"""The last tests of the merge of each pull request, oldest first."""
DEPENDENT_TESTS = FeatureTable("user-tests", IssueId, tuple[MergeTest, ...])
"""For a library's pull request, the last test of each user outside its merge. The user's files come first."""
MERGE_TEST_REGISTRATIONS = FeatureTable("merge-test-offers", str, MergeTestRegistration, whole=True)
"""The registration of each runner that waits for work, by ``profile/name``. One that has crashed is expected back."""


def list_merge_tests(pull: IssueId, state: State) -> tuple[MergeTest, ...]:
    return MERGE_TESTS.of(state).get(pull, ())


def list_finished_tests(pull: IssueId, state: State) -> list[MergeTest]:
    tests = list_merge_tests(pull, state)
    return [test for test in tests if test.outcome is not MergeTestOutcome.FAULT]


def find_last_test_entry(pull: IssueId, state: State) -> Index:
    """Return the log entry of the newest finished test of the merge of ``pull``, or 0 if there is none."""
    return max((test.entry for test in list_finished_tests(pull, state)), default=Index(0))


def has_fault_since(pull: IssueId, entry: Index, state: State) -> bool:
    """Return whether the last try to test the merge of ``pull`` came after ``entry``, and could not run."""
    fault = find_fault_since(pull, entry, state)
    return fault is not None and not fault.lacks_runner


def find_fault_since(pull: IssueId, entry: Index, state: State) -> MergeTest | None:
    """Return the last try to test ``pull``, if it came after ``entry``, and could not run or found no runner."""
    last = list_merge_tests(pull, state)[-1:]
    return next((test for test in last if test.outcome is MergeTestOutcome.FAULT and test.entry > entry), None)


def list_tests_of_head(pull: IssueId, head: str, state: State, base: str | None = None) -> list[MergeTest]:
    """List the finished tests of ``pull`` at the commit ``head`` on the branch ``base``, newest first.

    By default that is the base which ecos has last read.
    """
    base = find_base(pull, state) if base is None else base
    tests = reversed(list_finished_tests(pull, state))
    return [test for test in tests if test.head == head and is_same_base(test.base, base)]


def find_known_failure(pull: IssueId, head: str, state: State, base: str | None = None) -> MergeTest | None:
    """Return the last failed test of ``pull`` at ``head`` on the branch ``base``, unless one has passed since.

    New commits on that branch do not end it, since only a test shows whether they help.
    """
    answers = (MergeTestOutcome.PASSED, MergeTestOutcome.FAILED)
    last = next((test for test in list_tests_of_head(pull, head, state, base) if test.outcome in answers), None)
    return last if last and last.outcome is MergeTestOutcome.FAILED else None


def find_test_with_proof(pull: IssueId, head: str, state: State) -> MergeTest | None:
    """Return the test of ``pull`` at ``head`` whose findings a person is shown."""
    return next((test for test in list_tests_of_head(pull, head, state) if test.proof), None)


def find_head_test_request(pull: IssueId, state: State) -> HeadTestRequest | None:
    """Return the request for the newest commit and the base of ``pull``, if that is open. It may have had its test."""
    test_request = HEAD_TEST_REQUESTS.of(state).get(pull)
    if test_request is None or test_request.head != state.head_commits.get(pull):
        return None
    if not is_same_base(test_request.base, find_base(pull, state)):
        return None
    return test_request if test_request.is_asked or state.policy.test_pull_requests else None


def has_changed_base(pull: IssueId, head: str, state: State) -> bool:
    """Return whether ``pull`` has got another base since the first request for ``head``."""
    test_request = HEAD_TEST_REQUESTS.of(state).get(pull)
    if test_request is None or test_request.head != head:
        return False
    return test_request.has_new_base or not is_same_base(test_request.base, find_base(pull, state))


def list_tests_of_dependent(dependent: RepoId, state: State) -> list[MergeTest]:
    """List the tests of the repository ``dependent`` with the pull requests of its libraries, newest first."""
    tests = (test for row in DEPENDENT_TESTS.of(state).values() for test in row if test.files[0].repo == dependent)
    return sorted(tests, key=lambda test: test.entry, reverse=True)


def find_last_dependent_test_entry(dependent: RepoId, state: State) -> Index:
    return max((test.entry for test in list_tests_of_dependent(dependent, state)), default=Index(0))
