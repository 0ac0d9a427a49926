"""Decides what the list of a merge announces about the users outside it, and so what a request covers. Pure."""

from collections.abc import Callable, Iterable, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import ChangeReach, IssueId, RepoId
from bot.features.pulls.merging.testing.testers import describe_test_job, is_registered_for_job
from bot.orchestrator.jobs.job import Job, TestedCommands
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.state.feature_tables.merge_tests import (
    MERGE_TEST_REGISTRATIONS,
    MergeTestGap,
    MergeTestOutcome,
    list_tests_of_dependent,
)
from bot.state.feature_tables.merges import OutsideDependent, RequestedPull, UntestedReason
from bot.state.feature_tables.uses import list_uses
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.work.graph import find_reachable
from bot.work.outside_dependents import find_followers, list_outside_dependents, select_reached_uses

DEPENDENT_TEST_KIND = "user_test"
_ANY_GAP = MergeTestGap(outcome=MergeTestOutcome.BASE_FAILS)


def add_outside_dependents(
    pulls: Sequence[RequestedPull],
    state: State,
    is_named: Callable[[RepoId], bool],
    own_registrations: Sequence[MergeTestRegistration] = (),
) -> tuple[RequestedPull, ...]:
    """Return ``pulls`` with the users that their changes can reach, and that none of them adapts.

    ``is_named`` says whether the list may name a repository. ``own_registrations`` are those of the command that asks.
    """
    uses = list_uses(state)
    inside = {requested.pull.repo for requested in pulls if not requested.is_for_side_branch}
    stored = MERGE_TEST_REGISTRATIONS.of(state)
    registrations = (*own_registrations, *(stored[runner] for runner in sorted(stored)))

    def describe_follower(repo: RepoId, requested: RequestedPull) -> OutsideDependent:
        dependent = OutsideDependent(
            repo, follows_branch=True, tester=_choose_tester(repo, requested, pulls, registrations, state)
        )
        # The list promises no test of a hidden user. It cannot name its failure either, which therefore always stops.
        return (
            _add_last_results(dependent, requested.head, state) if is_named(repo) else replace(dependent, gap=_ANY_GAP)
        )

    def add_dependents(requested: RequestedPull) -> RequestedPull:
        followers = find_followers(requested.pull.repo, uses)
        # A pull request that does not depend on the library's was not tested with it, and may stop after its merge.
        adapted = {pull.repo for own in pulls if own.pull.repo == requested.pull.repo for pull in own.dependents}
        covered = inside - (followers - adapted)
        # The commit that moves its pins will change a manifest.
        reach = ChangeReach.ALL_USERS if requested.pins else requested.reach
        reached_uses = select_reached_uses(requested.pull.repo, reach, uses)
        reached = list_outside_dependents(requested.pull.repo, covered, reached_uses, state)
        dependents = tuple(
            describe_follower(repo, requested) if repo in followers else OutsideDependent(repo) for repo in reached
        )
        spares_followers = any(map(is_named, followers.difference(covered, reached))) and reached_uses != uses
        return replace(requested, reach=reach, outside_users=dependents, spares_followers=spares_followers)

    return tuple(requested if requested.is_for_side_branch else add_dependents(requested) for requested in pulls)


def list_pulls_reaching(
    dependent: RepoId, requested: RequestedPull, pulls: Sequence[RequestedPull], state: State
) -> list[RequestedPull]:
    """List those ``pulls`` that merge together with ``requested`` and whose code ``dependent`` will get, in order."""
    uses = list_uses(state)
    dependents = {other.pull: other.dependents for other in pulls}

    def list_neighbours(pull: IssueId) -> list[IssueId]:
        return [other for other in dependents if other in dependents[pull] or pull in dependents[other]]

    family = {requested.pull, *find_reachable(requested.pull, list_neighbours)}
    related = [
        other
        for other in pulls
        if other.pull in family and not other.is_for_side_branch
        if other.pull.repo != requested.pull.repo or other.base == requested.base
    ]
    followed = [requested, *(other for other in related if dependent in find_followers(other.pull.repo, uses))]
    repos = {other.pull.repo for other in followed} | {pin.repo for other in followed for pin in other.pins}
    return [other for other in related if other.pull.repo in repos]


def describe_dependent_job(
    pull: IssueId, dependent: RepoId, tester: str, pulls: Iterable[IssueId], state: State
) -> Job:
    """Describe the job in which ``tester`` tests ``dependent`` with ``pulls``, of which ``pull`` waits for it."""
    others = [other for other in pulls if other != pull]
    repos = frozenset([dependent, pull.repo, *(other.repo for other in others)])
    return replace(
        describe_test_job(pull, tester, state, others),
        kind=DEPENDENT_TEST_KIND,
        repos=repos,
        own_repos=repos,
        commands=TestedCommands(str(state.repositories[dependent].snapshot.name), digest=""),
    )


def list_problem_keys(dependents: Iterable[OutsideDependent], is_named: Callable[[RepoId], bool]) -> set[str]:
    """Return a key for each failure and gap of the named ``dependents``. A request covers only those shown."""
    named = [dependent for dependent in dependents if is_named(dependent.repo)]
    keys = {f"{dependent.repo}:failed:{dependent.failed_at}" for dependent in named if dependent.failed_at}
    keys |= {
        f"{dependent.repo}:untested"
        for dependent in named
        if dependent.follows_branch and not (dependent.tester or dependent.failed_at)
    }
    return keys | {f"{dependent.repo}:{key}" for dependent in named if dependent.gap for key in dependent.gap.keys}


def _choose_tester(
    dependent: RepoId,
    requested: RequestedPull,
    pulls: Sequence[RequestedPull],
    registrations: Sequence[MergeTestRegistration],
    state: State,
) -> str:
    """Return a profile that has a test command for ``dependent`` and may run the change there, or "" if none has."""
    reaching = list_pulls_reaching(dependent, requested, pulls, state)
    for other in reaching:
        if other.announced_test.untested is UntestedReason.UNTRUSTED or not may_show_code(
            state, other.pull.repo, dependent
        ):
            return ""
    name = str(state.repositories[dependent].snapshot.name)
    own_profile = requested.announced_test.profile
    if own_profile and all(registration.profile != own_profile for registration in registrations):
        # Its runner is away. The merge waits for it, and it then says whether it has a command.
        patterns = (RepositoryPattern("*", has_tests=True),)
        registrations = (*registrations, MergeTestRegistration(own_profile, patterns, has_wrapper=True))
    else:
        registrations = sorted(registrations, key=lambda registration: registration.profile != own_profile)
    for registration in registrations:
        job = describe_dependent_job(
            requested.pull, dependent, registration.profile, (other.pull for other in reaching), state
        )
        if registration.covers(name) and is_registered_for_job(
            registration, job, state, has_wrapper=bool(registration.has_wrapper)
        ):
            return registration.profile
    return ""


def _add_last_results(dependent: OutsideDependent, head: str, state: State) -> OutsideDependent:
    """Return ``dependent`` with its failure at ``head``, or else with what its last test has not compared."""
    tests = list_tests_of_dependent(dependent.repo, state)
    with_head = next((test for test in tests if any(head in files.commits for files in test.files)), None)
    if with_head and with_head.outcome is MergeTestOutcome.FAILED:
        return replace(dependent, failed_at=with_head.entry, failures=with_head.failures)
    return replace(dependent, gap=tests[0].gap) if tests and dependent.tester else dependent
