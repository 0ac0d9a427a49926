"""Records the tests right before a merge, and which runners offer them. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.runs.shared_run_rules import build_retest_request
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.merge_tests import MergeTestRegistration
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM
from bot.state.feature_tables.merge_tests import (
    DEPENDENT_TESTS,
    MAX_TESTS_PER_PULL,
    MERGE_TEST_REGISTRATIONS,
    MERGE_TESTS,
    MergeTest,
    MergeTestOutcome,
    list_finished_tests,
)
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.feature_tables.repairs import add_conflict, get_repair_state, is_agent_pull
from bot.state.keys import make_item_key
from bot.state.model import State


@kind("merge-test-called")
class MergeTestCalled(FeatureInbound):
    """A runner reports a test of the merge of the pull request ``item``."""

    item: IssueId
    test: MergeTest

    def describe(self, log: LogFormatter) -> str:
        return f"a runner tried the merge of {log.format_item(self.item)}"


@kind("merge-tested")
class MergeTested(Fact):
    """A runner has tried what the merge of the pull request ``item`` would give."""

    item: IssueId
    test: MergeTest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        tests = (*list_finished_tests(self.item, branch), replace(self.test, entry=index))
        MERGE_TESTS.put(branch, self.item, tests[-MAX_TESTS_PER_PULL:], index)

    def describe(self, log: LogFormatter) -> str:
        return f"the test of the merge of {log.format_item(self.item)} has ended: {self.test.outcome}"


@kind("user-test-called")
class DependentTestCalled(FeatureInbound):
    """A runner reports the test of a library's user with the pull request ``item``."""

    item: IssueId
    test: MergeTest

    def describe(self, log: LogFormatter) -> str:
        # The library's user is not named, since it may be hidden from the readers of the pull request.
        return f"a runner tried the merge of {log.format_item(self.item)}"


@kind("user-tested")
class DependentTested(Fact):
    """A runner has tested a library's user with the pull request ``item``."""

    item: IssueId
    test: MergeTest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        dependent = self.test.files[0].repo
        of_others = (test for test in DEPENDENT_TESTS.of(branch).get(self.item, ()) if test.files[0].repo != dependent)
        DEPENDENT_TESTS.put(branch, self.item, (*of_others, replace(self.test, entry=index)), index)

    def describe(self, log: LogFormatter) -> str:
        # The library's user is not named, since it may be hidden from the readers of the pull request.
        return f"a test for the merge of {log.format_item(self.item)} has ended"


@kind("merge-test-offer-called")
class MergeTestRegistrationCalled(FeatureInbound):
    """A runner offers to test merges, or with ``None`` says that it has stopped."""

    runner: str
    offer: MergeTestRegistration | None
    item: IssueId = PROFILES_PLACEHOLDER_ITEM

    def describe(self, log: LogFormatter) -> str:
        return f"the runner {self.runner} said which merges it can test"


@kind("merge-test-offer-changed")
class MergeTestRegistrationChanged(Fact):
    """``runner`` has this registration to test merges now, or with ``None`` no longer has one."""

    runner: str
    offer: MergeTestRegistration | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.offer:
            MERGE_TEST_REGISTRATIONS.put(branch, self.runner, self.offer, index)
        else:
            MERGE_TEST_REGISTRATIONS.drop(branch, self.runner, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the runner {self.runner} {'tests' if self.offer else 'no longer tests'} merges"


def decide_merge_test(inbound: Inbound, situation: Situation) -> Decision:
    """Record a registration or a test. After a failure, an agent is to look at its work with the new base."""
    state = situation.known
    match inbound:
        case MergeTestRegistrationCalled(runner, registration):
            return Decision((MergeTestRegistrationChanged(runner, registration), TerminalCommandAnswered(())))
        case MergeTestCalled(pull, test):
            facts: list[Fact] = [MergeTested(pull, test)]
            is_for_merge = test.unrequested_at is None or is_awaiting_merge(pull, state)
            # This test lacked a dependency's change. An agent's workspace has it, so the failure would not show there.
            needs_agent = test.outcome is MergeTestOutcome.FAILED and test.missed_base is None
            if needs_agent and is_for_merge and is_agent_pull(pull, state):
                facts.append(build_retest_request(pull, str(situation.now), state, situation.now))
            if test.is_script_outdated and is_agent_pull(pull, state):
                facts.append(RepairNoted(pull, add_conflict(get_repair_state(pull, state), test.head, situation.now)))
            return Decision((*facts, TerminalCommandAnswered(())))
        case DependentTestCalled(pull, test):
            return Decision((DependentTested(pull, test), TerminalCommandAnswered(())))
        case _:
            return EMPTY_DECISION


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, MergeTestCalled | DependentTestCalled):
        yield make_item_key(inbound.item)


NEEDS = DecisionNeeds(_list_read_keys)
