"""The table of people's requests that ecos merge pull requests. ``features/pulls/merging`` writes it."""

from collections.abc import Mapping
from enum import StrEnum

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import ChangeReach, Index, Instant, IssueId, PinKind, RepoId
from bot.record.pins import PinTestInstall
from bot.record.policy import MergeMethod
from bot.record.snapshots import Actor, hash_branch_name
from bot.state.check_judge import UnstartedChecks
from bot.state.feature_tables.merge_tests import MergeTestGap, MissedBase, NamedFailures
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.state.tables import FeatureTable

ALREADY_READY = Instant(1)
"""The ``ready_at`` of a pull request that was no draft when its merge was requested."""


class MergeStage(StrEnum):
    """The progress of one pull request in a request to merge. Each member after ``MERGED`` says why it was
    not merged.
    """

    WAITING = "waiting"
    MERGED = "merged"
    NEW_COMMIT = "new-commit"
    RETARGETED = "retargeted"
    CLOSED = "closed"
    DRAFT = "draft"
    CHANGES_REQUESTED = "changes-requested"
    CONFLICT = "conflict"
    CHECKS_FAILED = "checks-failed"
    BEHIND = "behind"
    PROTECTED = "protected"
    PUSHERS_UNKNOWN = "pushers-unknown"
    NO_RIGHT = "no-right"
    FORBIDDEN = "forbidden"
    REFUSED = "refused"
    DEPENDENCY = "dependency"
    CANCELLED = "cancelled"
    EXPIRED = "expired"
    MOVED = "moved"
    TURNED_OFF = "turned-off"


class MergeCause(StrEnum):
    """Why a pull request waits or has stopped, more exactly than its stage says."""

    CHECKS_FAILED = "checks-failed"
    CHECKS_UNFINISHED = "checks-unfinished"
    CHECKS_RUNNING = "checks-running"
    CHECKS_MISSING = "checks-missing"
    CHECKS_SKIPPED = "checks-skipped"
    CHECKS_TO_RERUN = "checks-to-rerun"
    CHECKS_UNREADABLE = "checks-unreadable"
    REQUIRED_CHECKS_OPEN = "required-checks-open"
    REQUIRED_CHECKS_FAILED = "required-checks-failed"
    WORKFLOW_INVALID = "workflow-invalid"
    UNSTABLE = "unstable"
    DROPPED_WORK = "dropped-work"
    TURN = "turn"
    DEPENDENCY_STOPPED = "dependency-stopped"
    QUEUED = "queued"
    TEST_DUE = "test-due"
    TEST_FAULT = "test-fault"
    """The test could not run, which is a wait. With a ``gap`` or with ``has_doubts``, it is a stop."""
    TEST_FAILED = "test-failed"
    TEST_CONFLICT = "test-conflict"
    """Its test has met a conflict. With an item, it conflicts with that pull request, in the files of the names."""
    PINS_FAILED = "pins-failed"
    """The test install of its pins has failed."""
    PINS_CHANGED = "pins-changed"
    """A new test install of its pins has found something that the request's list did not show."""
    BRANCH_UNREAD = "branch-unread"
    """ecos has yet to read it. If a rate limit delays that, the note's only name is the time at which that ends."""
    WORK_REMOVED = "work-removed"
    UNREAD_COMMAND = "unread-command"
    NO_WRITE_RIGHT = "no-write-right"
    NO_WORKFLOW_RIGHT = "no-workflow-right"
    GITHUB_REFUSED = "github-refused"
    DEPENDENT_PENDING = "dependent-pending"
    DEPENDENT_STOPPED = "dependent-stopped"
    DEPENDENT_DROPPED = "dependent-dropped"
    DEPENDENT_BROKEN = "dependent-broken"
    BRANCH_PENDING = "branch-pending"
    BRANCH_RED = "branch-red"
    BRANCH_UNTESTED = "branch-untested"
    REPAIR_PENDING = "repair-pending"
    """A repair waits or runs. A stop of the note's item calls it off."""
    REMOVED_COMMIT = "removed-commit"
    """It has commits that a forced push has removed from its base. The names are that branch, and the newest ones."""
    REMOVED_COMMIT_AND_MERGES = "removed-commit-and-merges"
    """The same in a branch with merge commits, whose own changes a rebase would lose."""
    ARCHIVED = "archived"
    NO_METHOD = "no-method"
    """The settings of its repository and the rules of its base have no method in common."""
    NOT_REBASEABLE = "not-rebaseable"
    """GitHub cannot rebase it, and allows no other method."""
    UNSIGNED_COMMITS = "unsigned-commits"
    """A rule requires signatures, and the commits of the names have none that is verified."""
    PIN_VOIDS_APPROVAL = "pin-voids-approval"
    """A rule will ask for a new approval after the commit that moves its pins."""


class GitHubOnly(StrEnum):
    """Why a person must merge a pull request on GitHub. The call with which ecos merges is refused for it."""

    STACK = "stack"
    QUEUE = "queue"


class UntestedReason(StrEnum):
    """Why ecos will not test what a merge gives."""

    UNTRUSTED = "untrusted"
    """The pull request comes from a fork, or from an author without write rights."""
    WORKSPACE = "workspace"
    NO_COMMAND = "no-command"
    NO_RUNNER = "no-runner"


class AnnouncedMergeTest(Record):
    """What the requester was told: that ``profile`` tests the merge if something has moved, or why none does."""

    profile: str = ""
    untested: UntestedReason | None = None
    is_unwrapped: bool = False
    """Unused. It is in the requests of earlier releases."""
    comes_late: bool = False
    """Whether the test waits for the merge of a dependency whose code ``profile`` may not run."""
    gap: MergeTestGap | None = None
    """What the last test has not compared. The request covers a test with this gap, and with no other."""
    commands_digest: str = ""
    """The digest of the commands of ``profile``, if it is known. A pass with other commands does not count."""
    file_checker: str = ""
    """Where there is no test command, the profile that checks the changed files if its runner is there."""
    doubts: tuple[str, ...] = ()
    """Those of the last test, which the list has shown. The request covers no others."""

    @property
    def job_owner(self) -> str:
        return self.profile or self.file_checker


class MergeTestRequest(Record):
    """The test that a merge waits for."""

    heads: tuple[tuple[IssueId, str], ...]
    """The unmerged dependencies in order, and last the pull request itself, each with its commit."""
    after: Index
    """The log entry of the pull request's last test, which is outdated. Any newer one ends the request for the test."""
    commits_before_plan: tuple[tuple[RepoId, str], ...] = ()
    """The base branches that the plan's merges have moved, each with the commit that it had before."""
    missed_base: MissedBase | None = None
    """A dependency that is not among ``heads``, since the pull request will lack its change after both merges."""


class OutsideDependent(Record):
    """A repository that uses the library of a pull request, and that has none in the same merge."""

    repo: RepoId
    follows_branch: bool = False
    """Whether it gets the change with the merge. Otherwise a pin keeps its version."""
    tester: str = ""
    """The profile that tests it before the merge, if one can."""
    gap: MergeTestGap | None = None
    """What its last test has not compared. A request covers a test with this gap."""
    failed_at: Index = Index(0)
    """The log entry of the test in which it has failed with this change. A request that has one goes ahead."""
    failures: NamedFailures | None = None


class DependentTestRequest(Record):
    """The test of a user outside the merge, for which a library's pull request waits."""

    user: RepoId
    tester: str
    libraries: tuple[RepoId, ...]
    """The changed libraries that it gets, and those through which it gets them."""
    heads: tuple[tuple[IssueId, str], ...]
    """Their unmerged pull requests in order, each with its commit."""
    after: Index
    """The log entry of the user's last test. Any newer one ends the request for the test."""


class MergeNote(Record):
    """The reason for which a pull request waits or has stopped, with all that its message names."""

    cause: MergeCause
    names: tuple[str, ...] = ()
    """Words that others wrote, such as the names of checks or GitHub's reason."""
    items: tuple[IssueId, ...] = ()
    commit: str = ""
    test: MergeTestRequest | None = None
    running_checks: tuple[str, ...] = ()
    """The checks that still run, if ``names`` are those that have not come."""
    gap: MergeTestGap | None = None
    """What the test has not compared, although the list did not name it."""
    failures: NamedFailures | None = None
    """What fails in the test, if its runner has named that."""
    user_test: DependentTestRequest | None = None
    users: tuple[OutsideDependent, ...] = ()
    """The users outside the merge whose tests have stopped it."""
    unstarted: UnstartedChecks | None = None
    """Those of the checks in ``names`` that never started."""
    has_doubts: bool = False
    """Whether the test of the head ``commit`` has found something worth a look that the list did not show."""
    awaits_github: bool = False
    """With ``BRANCH_UNREAD``: whether GitHub has yet to say if the pull request can be merged."""
    is_tested_again: bool = False
    """Whether a foreseen stop rests on a failed test that a request runs again, of this pull request or another."""
    github_only: GitHubOnly | None = None
    """Why a person must merge it: at once with ``GITHUB_REFUSED``, and otherwise after this wait."""
    missed_base: str = ""
    """With ``TEST_FAILED``: the base that its test had of the repository of the item, which does not go there."""

    @property
    def started_names(self) -> tuple[str, ...]:
        """The ``names`` without the checks that never started."""
        return tuple(name for name in self.names if not (self.unstarted and name in self.unstarted.names))


class UnawaitedChecks(Record):
    """The checks that the merge of a pull request does without, as its list names them."""

    without_ci: bool = False
    """Whether the request has ``--without-ci``."""
    failed: tuple[str, ...] = ()
    unstarted: UnstartedChecks | None = None
    without_result: tuple[str, ...] = ()
    """The checks that still run, were skipped, or have not come."""
    of_dependencies: tuple[str, ...] = ()
    """The checks that have not passed on the base branches into which its dependencies were merged."""
    has_unseen: bool = False
    """Whether GitHub says that a check has not passed which ecos does not see."""
    retired: tuple[str, ...] = ()
    """The checks of earlier pull requests that its workflows no longer run for it."""


class RebaseObstacle(StrEnum):
    """Why a pull request is not rebased, although its repository allows that."""

    SIGNATURES = "signatures"
    COMMITS = "commits"
    """GitHub says that its commits cannot be rebased."""
    POSSIBLE = "possible"
    """GitHub has yet to say that, or the merge may add a commit. The substitute is used only if it says so."""


class MethodSubstitute(Record):
    """The method that a merge will use, if the policy has ``chosen`` another, or if it harms later merges."""

    chosen: MergeMethod
    used: MergeMethod
    joins_bases: bool = False
    """Whether the pull request is between the base and the default branch, which need a merge commit."""
    obstacle: RebaseObstacle | None = None


class StopRecheck(Record):
    """Where a new request would stop a pull request that has stopped. The stage is ``WAITING`` if it would not."""

    stage: MergeStage
    note: MergeNote | None = None


class LibraryPin(Record):
    """The package through which a pull request's repository pins the library ``repo``."""

    repo: RepoId
    toolchain: str
    package: str
    kind: PinKind
    release: str = ""
    """The version to move the pin to, if the person who asked for the merge has named one."""
    is_indirect: bool = False
    """Whether only another library requires the package, so that the repository has no pin of its own."""


class RequestedPull(Record):
    """A pull request in a request to merge, with the head commit and base branch that the requester could see."""

    # The names are short, since one entry of the log must have room for three lists of 200 pull requests.
    pull: IssueId
    head: str
    """The head commit that the requester could see."""
    base: str
    """The name of the base branch that the requester could see."""
    stage: MergeStage = MergeStage.WAITING
    ready_at: Instant = Instant(0)
    """When ecos marked the draft as ready for review. It is 0 until then, and ``ALREADY_READY`` for no draft."""
    is_for_side_branch: bool = False
    """Whether ``base`` is neither the repository's base nor its default branch, so that the merge finishes no work."""
    pins: tuple[LibraryPin, ...] = ()
    """The pins that the requester was told of. The request also covers one commit that moves only these."""
    note: MergeNote | None = None
    despite_checks: bool = False
    """Whether the requester overrode the checks of this pull request by name."""
    announced_test: AnnouncedMergeTest = field(name="test_plan", default=AnnouncedMergeTest())
    may_update: bool = False
    """Whether the requester was told that ecos merges ``base`` into the branch if that must be up to date."""
    judged_base: str = ""
    """The newest commit of ``base`` at ecos's last read before it sent the merge."""
    merge_commit: str = ""
    """The commit that the merge left on ``base``."""
    dependents: tuple[IssueId, ...] = ()
    """The pull requests of the plan that needed this one when it was listed, also those that were left out."""
    test_install: PinTestInstall | None = field(default=None, name="trial")
    """The test install of its pins that the requester was shown. The request covers these changes of packages."""
    awaits_pins: bool = False
    """Whether it waits until each pin has moved. Otherwise one that needs a person stays, if the tests pass so."""
    outside_users: tuple[OutsideDependent, ...] = ()
    """Also those that are hidden from the requester."""
    spares_followers: bool = False
    """Whether users that follow the default branch are not tested, since the change cannot reach them."""
    recheck: StopRecheck | None = None
    """What ecos has last found of its stop, if that has changed since the request ended."""
    reach: ChangeReach = ChangeReach.ALL_USERS
    """Whom its merge can reach. It is all users unless ecos has read which files ``head`` changes."""
    unawaited: UnawaitedChecks | None = None
    """What a list shows of the checks that it does without. No guard reads this."""
    other_method: MethodSubstitute | None = field(default=None, name="method")
    """What a list shows of its method. The merge itself asks GitHub again."""
    is_for_other_base: bool = field(default=False, name="is_base")
    """Whether ``base`` is the base that the policy names in place of the default branch."""

    @property
    def base_digest(self) -> str | None:
        """``base`` as ``Branches`` has it, or ``None`` if GitHub was not asked for it."""
        if not self.base:
            return None
        return hash_branch_name(self.base) if self.is_for_side_branch or self.is_for_other_base else ""

    @property
    def is_tested_again(self) -> bool:
        """Whether a list foresees a stop that a new test may end."""
        return self.note is not None and self.note.is_tested_again

    @property
    def is_ruled_out(self) -> bool:
        """Whether a list foresees a stop that not even a new test ends."""
        return self.has_stopped and not self.is_tested_again

    @property
    def is_fixed(self) -> bool:
        """Whether it has stopped, and nothing is known to stop a new request at this commit."""
        return self.recheck is not None and self.recheck.stage is MergeStage.WAITING

    @property
    def has_stopped(self) -> bool:
        """Whether ecos has stopped trying to merge the pull request, without having merged it."""
        return self.stage not in (MergeStage.WAITING, MergeStage.MERGED)


class MergeRequest(Record):
    """A person's request that ecos merge one or more pull requests."""

    by: Actor
    """The person who wrote the request."""
    at: Instant
    """When the request was written."""
    pulls: tuple[RequestedPull, ...]
    """The pull requests, in the order in which they are to be merged."""
    despite_checks: bool = False
    """Whether to merge without GitHub's checks, and without ecos's tests."""
    is_reported: bool = False
    entry: Index = Index(0)
    """The index of the log entry that stored the request."""
    listed_at: Instant = Instant(0)
    """When the list was made that the requester confirmed. A comment has none."""
    without_ci: bool = False
    """Whether to merge without GitHub's checks, but with ecos's tests."""

    @property
    def informed_at(self) -> Instant:
        """The time up to which the requester could know of requests for changes."""
        return self.listed_at or self.at

    @property
    def informed_second(self) -> Instant:
        """``informed_at`` as GitHub would state it, which knows only whole seconds."""
        return Instant(self.informed_at // 1_000 * 1_000)

    @property
    def waiting_pulls(self) -> tuple[RequestedPull, ...]:
        """The pull requests of the request that still wait to be merged."""
        return tuple(requested for requested in self.pulls if requested.stage is MergeStage.WAITING)

    def waives_ci(self, requested: RequestedPull) -> bool:
        """Return whether one of its pull requests is merged without those checks of GitHub that no rule requires."""
        return self.without_ci or self.skips_tests(requested)

    def skips_tests(self, requested: RequestedPull) -> bool:
        """Return whether one of its pull requests is merged without ecos's own tests."""
        return self.despite_checks or requested.despite_checks


MERGE_REQUESTS = FeatureTable("merge-requests", IssueId, MergeRequest, whole=True)
"""The last request to merge for each plan or pull request."""


def _group_by_pull(requests: Mapping[IssueId, MergeRequest]) -> dict[IssueId, list[tuple[MergeRequest, RequestedPull]]]:
    groups: dict[IssueId, list[tuple[MergeRequest, RequestedPull]]] = {}
    for request in requests.values():
        for requested in request.pulls:
            groups.setdefault(requested.pull, []).append((request, requested))
    return groups


_map_requests_by_pull = derive_once(MERGE_REQUESTS, _group_by_pull)


def list_pulls_awaiting_merge(state: State) -> set[IssueId]:
    """Return the pull requests that a request is waiting to merge. A push to one of them would end that wait."""
    requests = MERGE_REQUESTS.of(state).values()
    return {requested.pull for request in requests for requested in request.waiting_pulls}


def is_awaiting_merge(pull: IssueId, state: State) -> bool:
    return any(requested.stage is MergeStage.WAITING for _, requested in _map_requests_by_pull(state).get(pull, ()))


def find_merge_request(pull: IssueId, state: State) -> tuple[MergeRequest, RequestedPull] | None:
    """Return the request that waits to merge ``pull``, or else the last request for it, with its ``RequestedPull``.

    The result is None if there is no request, or if the last one was cancelled. A stop is reported as it is now.
    """
    candidates = _map_requests_by_pull(state).get(pull)
    if not candidates:
        return None
    request, requested = max(candidates, key=lambda pair: (pair[1].stage is MergeStage.WAITING, pair[0].entry))
    if requested.stage is MergeStage.CANCELLED:
        return None
    return request, drop_outdated_stop(requested, request, state)


def find_request_to_show(pull: IssueId, state: State) -> tuple[MergeRequest, RequestedPull] | None:
    """Return what ``find_merge_request`` does, unless a push came after the stop, and so has ended its cause."""
    found = find_merge_request(pull, state)
    if found is None or found[1].stage is not MergeStage.NEW_COMMIT:
        return found
    was_stopped_by_push = any(row.pull == pull and row.stage is MergeStage.NEW_COMMIT for row in found[0].pulls)
    return found if was_stopped_by_push else None


def drop_outdated_stop(requested: RequestedPull, request: MergeRequest, state: State) -> RequestedPull:
    """Return ``requested`` with its stop as it is now. All views of an ended request show this.

    After a push, the stage is ``NEW_COMMIT``. If the cause is gone, the stage stays, and the result ``is_fixed``.
    """
    if not requested.has_stopped or requested.stage is MergeStage.CANCELLED:
        return requested
    # A request reads the head from GitHub, and so may know a newer one than the state.
    is_state_older = 0 < state.head_reported_at.get(requested.pull, 0) < request.at
    if state.head_commits.get(requested.pull, requested.head) != requested.head and not is_state_older:
        return replace(requested, stage=MergeStage.NEW_COMMIT, note=None, recheck=None)
    if requested.recheck is None:
        return requested
    return replace(
        requested,
        stage=requested.stage if requested.is_fixed else requested.recheck.stage,
        note=requested.recheck.note,
    )
