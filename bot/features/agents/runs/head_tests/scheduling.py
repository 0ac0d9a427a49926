"""Says whose job the test of a head is, and when it may begin. Pure."""

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.features.agents.runs.head_tests.requests import QUIET_TIME
from bot.features.pulls.merging.testing.testers import choose_merge_test, describe_test_job, map_due_tests
from bot.findings.foreign_commits import is_head_test_due
from bot.orchestrator.jobs.job import Job, Readiness, TestedCommands
from bot.state.feature_tables.merge_tests import HEAD_TEST_REQUESTS, HeadTestRequest
from bot.state.feature_tables.pin_test_installs import list_tried_heads
from bot.state.model import State
from bot.work.pulls import list_issues_worked_on

HEAD_TEST_KIND = "head_test"
MAX_WAIT_FOR_AGENTS = Duration(600_000)
"""For how long a push leaves its repository to the agents that work there."""


def list_due_pulls(state: State) -> list[IssueId]:
    """List the pull requests whose heads await a test, the oldest order first."""
    test_requests = HEAD_TEST_REQUESTS.of(state)
    due = (pull for pull in test_requests if is_head_test_due(pull, state) and pull.repo in state.repositories)
    return sorted(due, key=lambda pull: (not test_requests[pull].is_asked, test_requests[pull].entry))


def describe_head_job(pull: IssueId, head: str, state: State) -> Job | None:
    """Describe the test of ``pull`` at ``head``, unless no profile is known that could do it."""
    announced_test = choose_merge_test(pull, head, state, is_trusted=True)
    if not announced_test.job_owner:
        return None
    libraries = [other for other, _ in list_tried_heads(pull, head, state)[:-1]]
    job = describe_test_job(pull, announced_test.job_owner, state, libraries)
    commands = job.commands or TestedCommands(
        str(state.repositories[pull.repo].snapshot.name), announced_test.commands_digest
    )
    return replace(job, kind=HEAD_TEST_KIND, commands=commands, version=head)


def find_readiness(pull: IssueId, test_request: HeadTestRequest, state: State, now: Instant) -> Readiness | None:
    """Return whether the test for ``test_request`` can begin, or ``None`` if other work on ``pull`` may make it
    needless.
    """
    working = {booking.item for booking in list_running_bookings(state)}
    if pull in map_due_tests(state) or working & {pull, *list_issues_worked_on(pull, state, with_inferred=True)}:
        return None
    age = now - test_request.at
    may_be_replaced = test_request.follows_push and 0 <= age < QUIET_TIME
    is_behind_agents = 0 <= age < MAX_WAIT_FOR_AGENTS and any(issue.repo == pull.repo for issue in working)
    return (
        Readiness.BETTER_LATER
        if may_be_replaced or (is_behind_agents and not test_request.is_asked)
        else Readiness.READY
    )
