"""Decides whether the merge of a pull request gets a test, and whose job that is. Pure."""

from collections.abc import Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.request.selection import is_by_outsider
from bot.orchestrator.jobs.job import Job, Taker
from bot.orchestrator.jobs.pull_jobs import describe_pull_job, find_code_origin
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.record.merge_tests import MergeTestRegistration
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.job_waits import JobObstacle
from bot.state.feature_tables.merge_tests import (
    MERGE_TEST_REGISTRATIONS,
    MergeTestGap,
    MergeTestOutcome,
    find_last_test_entry,
    find_test_with_proof,
    list_finished_tests,
)
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    AnnouncedMergeTest,
    MergeRequest,
    MergeStage,
    MergeTestRequest,
    RequestedPull,
    UntestedReason,
    find_merge_request,
)
from bot.state.feature_tables.pull_tests import find_commit_result, get_pull_tests
from bot.state.feature_tables.repairs import get_repair_state, is_open_same_repo_pull
from bot.state.model import State

MERGE_TEST_KIND = "merge_test"


def choose_merge_test(
    pull: IssueId, head: str, state: State, *, is_trusted: bool, own_registrations: Sequence[MergeTestRegistration] = ()
) -> AnnouncedMergeTest:
    """Return whose job it is to test the merge of ``pull`` at ``head`` if something has moved.

    Work that had a test gets one, whether or not a runner is there. Any other needs a registration.
    ``is_trusted`` says that it comes from a branch of its own repository, and that its author may write there.
    ``own_registrations`` are those of the command that asks for the merge.
    """
    if not is_trusted:
        return AnnouncedMergeTest(untested=UntestedReason.UNTRUSTED)
    results = get_pull_tests(pull, state).results
    if results and results[-1].only_in_workspace:
        return AnnouncedMergeTest(untested=UntestedReason.WORKSPACE)
    repository = str(state.repositories[pull.repo].snapshot.name)
    stored = MERGE_TEST_REGISTRATIONS.of(state)
    registrations = (*own_registrations, *(stored[runner] for runner in sorted(stored)))
    if results:
        maker = get_repair_state(pull, state).maker
        profile = maker if _has_vouched_for(maker, pull, state) else results[-1].profile
    else:
        registrations = tuple(
            registration for registration in registrations if _is_registered_for(registration, pull, state)
        )
        profile = _choose_tester(repository, registrations)
        profile = profile or _find_absent_tester(pull, state, registrations)
    shown = find_test_with_proof(pull, head, state)
    doubts = shown.doubts if shown else ()
    if not profile and registrations:
        return AnnouncedMergeTest(
            untested=UntestedReason.NO_COMMAND, file_checker=registrations[0].profile, doubts=doubts
        )
    if not profile:
        return AnnouncedMergeTest(untested=UntestedReason.NO_RUNNER)
    # The command that asks has just read the profile. A stored registration may be of a runner that has crashed.
    digest = _join_digests(profile, repository, own_registrations) or _join_digests(profile, repository, registrations)
    return AnnouncedMergeTest(profile, gap=find_last_gap(pull, head, state), commands_digest=digest, doubts=doubts)


def _choose_tester(repository: str, registrations: Sequence[MergeTestRegistration]) -> str:
    """Return the first profile with test commands for ``repository``, or an empty name.

    Scripts come after agents. One without a wrapper is left out if an agent has one.
    """
    agents = [registration for registration in registrations if not registration.is_script]
    needs_wrapper = any(agent.has_wrapper for agent in agents)
    scripts = [row for row in registrations if row.is_script and (row.has_wrapper or not needs_wrapper)]
    return next((row.profile for row in (*agents, *scripts) if row.covers(repository)), "")


def _find_absent_tester(pull: IssueId, state: State, registrations: Sequence[MergeTestRegistration]) -> str:
    """Return the profile whose commands have last tested ``pull``, unless its runner is there and has none now."""
    profile = next((test.profile for test in reversed(list_finished_tests(pull, state)) if test.profile), "")
    return "" if any(registration.profile == profile for registration in registrations) else profile


def describe_test_job(pull: IssueId, profile: str, state: State, dependencies: Sequence[IssueId] = ()) -> Job:
    """Describe the job of ``profile`` that tests the merge of ``pull`` after those of its ``dependencies``."""
    job = describe_pull_job(MERGE_TEST_KIND, pull, profile, state, dependencies)
    return replace(job, needs_grant=not _has_vouched_for(profile, pull, state))


def _has_vouched_for(profile: str, pull: IssueId, state: State) -> bool:
    """Return whether ``profile`` has made ``pull`` and reported a pass for it."""
    has_passed = any(result.profile == profile for result in get_pull_tests(pull, state).results)
    return has_passed and get_repair_state(pull, state).maker == profile


def _is_registered_for(registration: MergeTestRegistration, pull: IssueId, state: State) -> bool:
    """Return whether the runner of ``registration`` would get the test of ``pull``, which has had none."""
    maker = get_repair_state(pull, state).maker
    # A runner's work stays with its profile, since nothing says which commands suit it.
    if maker != registration.profile and maker in PROFILE_ACCOUNTS.of(state):
        return False
    return is_registered_for_job(
        registration, describe_test_job(pull, registration.profile, state), state, has_wrapper=False
    )


def is_registered_for_job(registration: MergeTestRegistration, job: Job, state: State, *, has_wrapper: bool) -> bool:
    """Return whether the runner of ``registration`` would be allowed to take ``job``."""
    agent = find_agent_by_name(registration.profile, state)
    if agent is None:
        return False
    taker = replace(
        _imagine_taker(registration.profile, is_remote=registration.is_remote),
        works=frozenset(find_agent_repositories(agent, state)),
        takes_all_jobs=registration.takes_all_jobs,
        kinds=frozenset([job.kind]),
        has_wrapper=has_wrapper,
    )
    return find_job_obstacle(job, taker) is None


def _imagine_taker(profile: str, *, is_remote: bool) -> Taker:
    kinds = frozenset([MERGE_TEST_KIND])
    return Taker(agent=profile, runner="", profile=profile, kinds=kinds, works=frozenset(), is_operators=not is_remote)


def _join_digests(profile: str, repository: str, registrations: Sequence[MergeTestRegistration]) -> str:
    """Return the digest of the commands of ``profile``. If its registrations differ, no commit's result has that."""
    digests = {
        registration.find_pattern(repository).commands_digest
        for registration in registrations
        if registration.profile == profile
    }
    return " ".join(sorted(filter(None, digests)))


def find_last_gap(pull: IssueId, head: str, state: State) -> MergeTestGap | None:
    """Return what the newest test of ``pull`` has not compared. That of a merge follows that of its commit."""
    stops = (MergeTestOutcome.FAILED, MergeTestOutcome.CONFLICT)
    tests = [test for test in list_finished_tests(pull, state) if test.outcome not in stops]
    result = find_commit_result(pull, head, state)
    if tests and (result is None or head in tests[-1].files[0].commits):
        return tests[-1].gap
    result = result or next(reversed(get_pull_tests(pull, state).results), None)
    return MergeTestGap(result.unchecked_commands) if result and result.unchecked_commands else None


def mark_late_tests(pulls: Sequence[RequestedPull], state: State) -> Iterator[RequestedPull]:
    """Yield ``pulls``, with a mark on those that can be tested only after their dependencies are merged."""
    for requested in pulls:
        dependencies = [other for other in pulls if requested.pull in other.dependents]
        comes_late = bool(requested.announced_test.profile) and _is_code_refused(requested, dependencies, state)
        yield replace(requested, announced_test=replace(requested.announced_test, comes_late=comes_late))


def must_test_later(requested: RequestedPull, unmerged: Sequence[RequestedPull], state: State) -> bool:
    """Return whether the test of ``requested`` comes only after the merge of one of its ``unmerged`` dependencies."""
    if requested.announced_test.comes_late:
        return _is_code_refused(requested, unmerged, state)
    # The list has announced an early test. If that needs a wrapper now, its job waits for one.
    return _has_untrusted_code(unmerged)


def _has_untrusted_code(pulls: Sequence[RequestedPull]) -> bool:
    return any(requested.announced_test.untested is UntestedReason.UNTRUSTED for requested in pulls)


def _is_code_refused(requested: RequestedPull, dependencies: Sequence[RequestedPull], state: State) -> bool:
    """Return whether the tester of ``requested``, as last seen, would be refused the code of ``dependencies``."""
    if not dependencies or _has_untrusted_code(dependencies):
        return bool(dependencies)
    profile = requested.announced_test.profile
    pulls = [other.pull for other in dependencies]
    job = describe_test_job(requested.pull, profile, state, pulls)
    last_seen = find_code_origin(profile, [requested.pull, *pulls], state)
    taker = replace(
        _imagine_taker(profile, is_remote=last_seen.is_remote),
        works=job.repos,
        takes_all_jobs=True,
        has_wrapper=bool(last_seen.was_wrapped),
    )
    return find_job_obstacle(job, taker) is JobObstacle.WRAPPER


def preview_merge_test(pull: IssueId, head: str, state: State) -> AnnouncedMergeTest:
    """Return the test of the request that waits to merge ``pull``, or else the one that a new request would get."""
    match find_merge_request(pull, state):
        case request, requested if requested.stage is MergeStage.WAITING:
            return AnnouncedMergeTest() if request.skips_tests(requested) else requested.announced_test
        case _:
            is_trusted = is_open_same_repo_pull(pull, state) and not is_by_outsider(pull, state)
            return choose_merge_test(pull, head, state, is_trusted=is_trusted)


def map_due_tests(state: State) -> dict[IssueId, tuple[MergeRequest, RequestedPull, MergeTestRequest]]:
    """Map the pull requests whose merges wait for a test to their requests."""
    return {
        requested.pull: (request, requested, test_request)
        for _, request in sorted(MERGE_REQUESTS.of(state).items())
        for requested in request.waiting_pulls
        if requested.note
        and (test_request := requested.note.test)
        and test_request.after == find_last_test_entry(requested.pull, state)
        if requested.pull in state.items
    }
