"""Lists the pull requests whose pins a runner is to try, so that the review can show what will change."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.bookings.limits import has_running_attempt
from bot.features.agents.runs.plan_review.completion import is_about_to_change
from bot.features.agents.runs.service.jobs.merge_tests import MergeTestJobs, build_test_job
from bot.features.pulls.merging.testing.testers import describe_test_job, preview_merge_test
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness
from bot.runner_api.merge_tests import MergeTestJob
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.merge_tests import find_last_test_entry
from bot.state.feature_tables.merges import MergeTestRequest, RequestedPull
from bot.state.feature_tables.pin_test_installs import has_failed_with_pins, is_test_install_due, list_tried_heads
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.shared_runs import list_pull_members, list_run_members
from bot.state.model import State
from bot.work.requests import list_test_requests
from bot.work.status import WorkModel


class PinTestInstallJobs(MergeTestJobs):
    """The tests of merges that nobody has asked for yet."""

    name = "pin_trial"

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        for pull, tests in sorted(PULL_TESTS.of(state).items()):
            has_ended = pull in state.items and not state.items[pull].is_open_pull
            if (
                has_ended
                or pull.repo not in state.repositories
                or not any(row.unmerged_libraries for row in tests.results)
            ):
                continue
            head = state.head_commits.get(pull, "")
            heads = list_tried_heads(pull, head, state)
            libraries = [other for other, _ in heads[:-1]]
            if any(not commit or is_head_unread(other, commit, state) for other, commit in heads):
                if list_pull_members(pull, state) and tests.results[-1].unmerged_libraries:
                    job = describe_test_job(pull, tests.results[-1].profile, state)
                    yield replace(job, kind=self.name, needs_grant=False, readiness=Readiness.COMING)
            elif (requested := _find_due_test_install(pull, state)) and _is_settled(pull, libraries, view):
                yield replace(
                    describe_test_job(pull, requested.announced_test.profile, state, libraries),
                    kind=self.name,
                    requests=tuple(list_test_requests(pull, state)),
                    version=repr((heads, find_last_test_entry(pull, state))),
                )

    async def build_input(self, caller: Caller, lease: Lease) -> MergeTestJob | None:
        state = caller.state
        if (requested := _find_due_test_install(lease.item, state)) is None:
            return None
        after = find_last_test_entry(requested.pull, state)
        test_request = MergeTestRequest(list_tried_heads(requested.pull, requested.head, state), after)
        return build_test_job(requested, test_request, after, caller)


def _find_due_test_install(pull: IssueId, state: State) -> RequestedPull | None:
    """Return ``pull`` as a request would list it, if its test install is due and some profile can make it."""
    if not is_test_install_due(pull, state):
        return None
    head = state.head_commits[pull]
    plan = preview_merge_test(pull, head, state)
    return RequestedPull(pull, head, "", announced_test=plan) if plan.profile else None


def _is_settled(pull: IssueId, libraries: list[IssueId], view: JobView) -> bool:
    """Return whether no agent works for the plan, so that no push is about to outdate a test install."""
    # What fails in a library's own test install would fail here too, and only the library's agent can repair it.
    if any(is_test_install_due(other, view.state) or has_failed_with_pins(other, view.state) for other in libraries):
        return False
    work = WorkModel(view.state, lambda _: True, view.now)
    plans = {member.plan for member in list_pull_members(pull, view.state).values()}
    may_change = any(is_about_to_change(other, work, waits_for_checks=False) for other in (pull, *libraries))
    issues = (issue for plan in plans for issue in list_run_members(plan, view.state))
    return not (may_change or any(has_running_attempt(issue, view.state) for issue in issues))
