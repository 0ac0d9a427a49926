"""Records the test results of pull requests, and what keeps one from passing without its unmerged libraries. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, PinStage
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.runs.retired_kinds import PushAnnounced
from bot.features.agents.runs.shared_run_rules import build_retest_request
from bot.features.pulls.merging.request.facts import MergeStepDue, find_requested_pull
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.pull_tests import (
    MAX_RESULTS_PER_PULL,
    PULL_TESTS,
    UNDELIVERED_RESULTS,
    CommitResult,
    PinObstacle,
    get_pull_tests,
)
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.keys import make_item_key
from bot.state.model import State

MAX_TRIES_PER_HEAD = 5
"""The number of pin commits on one head whose results are kept. Each is reported before its push, which may fail."""


@kind("pins-called")
class PinsCalled(FeatureInbound):
    """A runner reports that the pull request ``item`` passes without unmerged libraries, or why it does not."""

    item: IssueId
    result: CommitResult | None = None
    obstacle: PinObstacle | None = None

    def describe(self, log: LogFormatter) -> str:
        return f"a runner tested {log.format_item(self.item)} without unmerged libraries"


@kind("announced-push-found")
class AnnouncedPushFound(FeatureInbound):
    """The commit that was announced for the issue ``item`` is the head of ``pull``."""

    item: IssueId
    pull: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.pull)} has the commit for {log.format_item(self.item)}"


@kind("undelivered-result-changed")
class UndeliveredResultChanged(Fact):
    """The issue ``item`` has a result that belongs to no pull request yet, or with ``None`` no longer has one."""

    item: IssueId
    result: CommitResult | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.result:
            UNDELIVERED_RESULTS.put(branch, self.item, self.result, index)
        else:
            UNDELIVERED_RESULTS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the test result of {log.format_item(self.item)} is {'pending' if self.result else 'settled'}"


@kind("commit-tested")
class CommitTested(Fact):
    """The tests have passed on a commit of the pull request ``item``."""

    item: IssueId
    result: CommitResult

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        tests = get_pull_tests(self.item, branch)
        tests = replace(tests, results=add_result(tests.results, self.result))
        # The release exists by now, although ecos may not see the commit that pins it for a while.
        if self.result.moved_pins and tests.obstacle and tests.obstacle.stage is PinStage.RELEASE:
            tests = replace(tests, obstacle=None)
        PULL_TESTS.put(branch, self.item, tests, index)

    def describe(self, log: LogFormatter) -> str:
        condition = " with unmerged libraries" if self.result.unmerged_libraries else ""
        has_failures = self.result.has_old_failures or self.result.unchecked_commands
        outcome = "had no new failure" if has_failures else "passed its tests"
        return f"{log.format_item(self.item)} {outcome} at {self.result.commit[:7]}{condition}"


@kind("pins-held-up")
class PinsHeldUp(Fact):
    """A runner could not make the pull request ``item`` pass without its stand-ins. The stage ``DUE`` ends that."""

    item: IssueId
    obstacle: PinObstacle

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        obstacle = None if self.obstacle.stage is PinStage.DUE else replace(self.obstacle, entry=index)
        tests = replace(get_pull_tests(self.item, branch), obstacle=obstacle)
        PULL_TESTS.put(branch, self.item, tests, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the pins of {log.format_item(self.item)} are blocked: {self.obstacle.stage}"


def decide_test_report(inbound: Inbound, situation: Situation) -> Decision:
    """Record what runners report of tests and pins, apart from the end of an attempt."""
    state = situation.known
    match inbound:
        case PinsCalled():
            return Decision((*_decide_pin_report(inbound, situation), TerminalCommandAnswered(())))
        case PushAnnounced(issue, result):
            return Decision((UndeliveredResultChanged(issue, result), TerminalCommandAnswered(())))
        case AnnouncedPushFound(issue, pull) if found := UNDELIVERED_RESULTS.of(state).get(issue):
            return Decision(tuple(deliver_result(issue, pull, found, state)))
        case MergeStepDue(item, at, pull, merges_base=True) if requested := find_requested_pull(item, at, pull, state):
            parent = inbound.old_head or requested.head
            return Decision(tuple(_keep_requests_open(pull, parent, inbound.new_head, state)))
        case _:
            return EMPTY_DECISION


def deliver_result(issue: IssueId, pull: IssueId, result: CommitResult, state: State) -> Iterator[Fact]:
    """Yield the facts that store the result of the work on ``issue`` with its pull request."""
    yield CommitTested(pull, result)
    if issue in UNDELIVERED_RESULTS.of(state):
        yield UndeliveredResultChanged(issue, None)


def _decide_pin_report(call: PinsCalled, situation: Situation) -> Iterator[Fact]:
    """Yield the facts of a pin job's report. If no pin makes the tests pass, an agent is to look at the work."""
    pull = call.item
    if call.result:
        yield CommitTested(pull, call.result)
        yield from _keep_requests_open(pull, call.result.moved_from, call.result.commit, situation.known)
    if call.obstacle:
        yield PinsHeldUp(pull, call.obstacle)
    if call.obstacle and call.obstacle.stage is PinStage.FAILS:
        yield build_retest_request(pull, str(call.obstacle.at), situation.known, situation.now)


def _keep_requests_open(pull: IssueId, parent: str, commit: str, state: State) -> Iterator[Fact]:
    """Yield the fact that keeps a moved pin or a merge of the base from answering a request for changes."""
    repair = get_repair_state(pull, state)
    requests = tuple(
        replace(request, heads=(*request.heads, commit)) if parent in request.heads else request
        for request in repair.requests
    )
    if requests != repair.requests:
        yield RepairNoted(pull, replace(repair, requests=requests))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PinsCalled | PushAnnounced | AnnouncedPushFound):
        yield make_item_key(inbound.item)
    if isinstance(inbound, AnnouncedPushFound) or (isinstance(inbound, MergeStepDue) and inbound.merges_base):
        yield make_item_key(inbound.pull)


def add_result(earlier: tuple[CommitResult, ...], new: CommitResult) -> tuple[CommitResult, ...]:
    """Return a pull request's results with ``new`` in place of an earlier one for its commit, and within the limits."""
    same_commit = next((result for result in earlier if result.commit == new.commit), None)
    if same_commit and not new.moved_from:
        new = replace(new, moved_from=same_commit.moved_from, moved_pins=same_commit.moved_pins)
    # While a pin is kept, the result with its unmerged library says what a later request must move.
    others = (
        result for result in earlier if result.commit != new.commit or (new.kept_pins and result.unmerged_libraries)
    )
    results = [*others, new]
    tries = [result for result in results if new.moved_from and result.moved_from == new.moved_from]
    if len(tries) > MAX_TRIES_PER_HEAD:
        results.remove(tries[0])
    if len(results) > MAX_RESULTS_PER_PULL:
        # Without the last result that needed unmerged libraries, nothing would hold the merge.
        last_with_unmerged_libraries = [result for result in results if result.unmerged_libraries][-1:]
        results.remove(next(result for result in results if result not in last_with_unmerged_libraries))
    return tuple(results)


NEEDS = DecisionNeeds(_list_read_keys)
