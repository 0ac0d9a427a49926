"""Decides which profile will test the merge of a pull request, or why none will. Pure."""

from collections.abc import Iterator, Sequence

from bot.features.merging.selection import is_by_outsider
from bot.frozen import replace
from bot.record.merge_tests import MergeTestOffer
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS
from bot.state.feature_tables.merge_tests import MERGE_TEST_OFFERS, MergeTestGap, MergeTestOutcome, list_finished_tests
from bot.state.feature_tables.merges import MergeStage, MergeTestPlan, PinnedPull, UntestedReason, find_merge_request
from bot.state.feature_tables.pull_tests import find_commit_result, get_pull_tests
from bot.state.feature_tables.repairs import get_repair_state, is_open_same_repo_pull
from bot.state.model import State
from bot.vocabulary import IssueId


def plan_merge_test(
    pull: IssueId, head: str, state: State, *, is_trusted: bool, own_offers: Sequence[MergeTestOffer] = ()
) -> MergeTestPlan:
    """Return who will test the merge of ``pull`` at ``head`` if something has moved.

    ``is_trusted`` says that it comes from a branch of its own repository, and that its author may write there.
    ``own_offers`` are those of the command that asks for the merge.
    """
    if not is_trusted:
        return MergeTestPlan(untested=UntestedReason.UNTRUSTED)
    results = get_pull_tests(pull, state).results
    if results and results[-1].only_in_workspace:
        return MergeTestPlan(untested=UntestedReason.WORKSPACE)
    stored = MERGE_TEST_OFFERS.of(state)
    all_offers = (*own_offers, *(stored[runner] for runner in sorted(stored)))
    offers = [offer for offer in all_offers if _may_test(offer, pull, state)]
    maker = get_repair_state(pull, state).maker
    wrappers = {offer.has_wrapper for offer in all_offers if offer.profile == maker}
    is_unwrapped = False in wrappers and True not in wrappers
    repository = str(state.repositories[pull.repo].snapshot.name)
    for offer in offers:
        if offer.covers(repository):
            # The command that asks has just read the profile. A stored offer may be of a runner that has crashed.
            digest = _join_digests(offer.profile, repository, own_offers) or _join_digests(
                offer.profile, repository, offers
            )
            gap = find_last_gap(pull, head, state)
            return MergeTestPlan(offer.profile, is_unwrapped=is_unwrapped, gap=gap, commands_digest=digest)
    reason = UntestedReason.NO_COMMAND if offers else UntestedReason.NO_RUNNER
    return MergeTestPlan(untested=reason, is_unwrapped=is_unwrapped)


def _join_digests(profile: str, repository: str, offers: Sequence[MergeTestOffer]) -> str:
    """Return the digest of the commands that ``profile`` offers. If its offers differ, no commit's result has that."""
    digests = {offer.find_pattern(repository).commands_digest for offer in offers if offer.profile == profile}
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


def may_test_before_merge(profile: str, dependency: PinnedPull, state: State) -> bool:
    """Return whether a test with ``profile`` may run the code of the unmerged ``dependency``."""
    plan = dependency.test_plan
    if plan.untested is UntestedReason.UNTRUSTED:
        return False
    return plan.is_unwrapped or _may_run_code(profile, dependency.pull, state)


def mark_late_tests(pulls: Sequence[PinnedPull], state: State) -> Iterator[PinnedPull]:
    """Yield ``pulls``, with a mark on those that can be tested only after a dependency is merged."""
    for pinned in pulls:
        profile = pinned.test_plan.profile
        comes_late = bool(profile) and any(
            pinned.pull in other.dependents and not may_test_before_merge(profile, other, state) for other in pulls
        )
        yield replace(pinned, test_plan=replace(pinned.test_plan, comes_late=comes_late))


def preview_merge_test(pull: IssueId, head: str, state: State) -> MergeTestPlan:
    """Return the plan of the request that waits to merge ``pull``, or else the one that a new request would get."""
    match find_merge_request(pull, state):
        case request, pinned if pinned.stage is MergeStage.WAITING:
            is_waived = request.despite_checks or pinned.despite_checks
            return MergeTestPlan() if is_waived else pinned.test_plan
        case _:
            is_trusted = is_open_same_repo_pull(pull, state) and not is_by_outsider(pull, state)
            return plan_merge_test(pull, head, state, is_trusted=is_trusted)


def _may_run_code(profile: str, pull: IssueId, state: State) -> bool:
    """Return whether ``profile`` may run the unmerged code of ``pull``.

    What a runner's agent wrote runs only with its own profile, since another may lack the wrapper.
    """
    maker = get_repair_state(pull, state).maker
    return maker == profile or maker not in PROFILE_ACCOUNTS.of(state)


def has_vouched_for(profile: str, pull: IssueId, state: State) -> bool:
    """Return whether ``profile`` has made ``pull`` and reported a pass for it. An agent's token tests nothing else."""
    has_passed = any(result.profile == profile for result in get_pull_tests(pull, state).results)
    return has_passed and get_repair_state(pull, state).maker == profile


def _may_test(offer: MergeTestOffer, pull: IssueId, state: State) -> bool:
    agent = find_agent_by_name(offer.profile, state)
    if agent is None or pull.repo not in find_agent_repositories(agent, state):
        return False
    if offer.is_remote:
        return has_vouched_for(offer.profile, pull, state)
    return _may_run_code(offer.profile, pull, state)
