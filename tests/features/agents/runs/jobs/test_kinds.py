"""What single kinds of jobs withhold from a runner."""

import pytest

from bot.basics.vocabulary import PinKind
from bot.features.agents.runs.service.jobs.pins import PinJobs
from bot.features.agents.runs.service.jobs.plan_review_material import list_shareable_repos
from bot.features.agents.runs.service.jobs.plan_reviews import PlanReviewJobs
from bot.features.agents.runs.service.jobs.takers import build_registration
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import JobView
from bot.record.merge_tests import RepositoryPattern
from bot.state.feature_tables.claims import CLAIMS, Claim
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests, UsedUnmergedLibrary
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember
from tests.api.caller_harness import AccessHarness, build_agent_rows
from tests.features.agents.runs.booking_harness import LASTING, PROFILE, SLOT, TOKEN
from tests.orchestrator.jobs.harness import build_job, build_taker
from tests.state.harness import API_NAME, ISSUE, NOW, PULL, WEB, WEB_ISSUE, WEB_NAME, build_state

pytestmark = pytest.mark.anyio
BOTH = (API_NAME, WEB_NAME)


@pytest.mark.parametrize(
    ("repositories", "shared", "gets_code"), [(BOTH, (BOTH,), True), (BOTH, (), False), ((API_NAME,), (BOTH,), False)]
)
async def test_reviewer_gets_only_code_that_its_agent_and_the_plans_readers_may_see(repositories, shared, gets_code):
    rows = (*build_agent_rows(*repositories), (SHARED_RUN_MEMBERS, WEB_ISSUE, SharedRunMember(ISSUE, TOKEN)))
    caller = await AccessHarness(build_state(*rows, trust=(BOTH,), share_code=shared)).build_caller()

    assert (WEB in list_shareable_repos(caller, ISSUE)) == gets_code


async def test_agent_gets_no_review_of_a_plan_that_it_cannot_see():
    caller = await AccessHarness(build_state(*build_agent_rows(WEB_NAME))).build_caller()
    lease = Lease("lease", build_job(item=ISSUE), build_taker(PROFILE))

    assert await PlanReviewJobs(None, None).build_input(caller, lease) is None


@pytest.mark.parametrize("is_under_repair", [False, True])
def test_no_pin_moves_while_an_agent_repairs_its_pull_request(is_under_repair):
    stand_in = UsedUnmergedLibrary(LibraryPin(WEB, "uv", "web", PinKind.COMMIT), ())
    result = CommitResult("head", "base", PROFILE, unmerged_libraries=(stand_in,))
    claim = Claim(SLOT, TOKEN, LASTING, NOW, pull=PULL if is_under_repair else None)
    state = build_state((PULL_TESTS, PULL, PullTests((result,))), (CLAIMS, ISSUE, claim))
    state.head_commits = state.head_commits.set(PULL, "head")

    jobs = PinJobs(None, None).list_jobs(JobView(state, lambda _: None, NOW))

    assert [job.item for job in jobs] == ([] if is_under_repair else [PULL])


@pytest.mark.parametrize("is_operators", [False, True])
def test_only_the_operators_offer_can_say_that_code_needs_no_wrapper(is_operators):
    registration = build_registration(build_taker(is_operators=is_operators, patterns=(RepositoryPattern("*", True),)))

    assert (registration.has_wrapper, registration.is_remote, registration.takes_all_jobs) == (
        not is_operators,
        not is_operators,
        False,
    )
