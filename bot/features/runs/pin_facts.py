"""Records the test results of pull requests, and what keeps one from passing without its stand-ins. Pure."""

from collections.abc import Iterator

from bot.features.runs.joint_rules import build_retest_request
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.pull_tests import (
    MAX_RESULTS_PER_PULL,
    PULL_TESTS,
    CommitResult,
    PinObstacle,
    get_pull_tests,
)
from bot.state.fold.facts import FactFold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, PinStage


@kind("pins-called")
class PinsCalled(FeatureInbound):
    """A runner reports that the pull request ``item`` passes without stand-ins, or why it does not."""

    item: IssueId
    result: CommitResult | None = None
    obstacle: PinObstacle | None = None


@kind("commit-tested")
class CommitTested(Fact):
    """The tests have passed on a commit of the pull request ``item``."""

    item: IssueId
    result: CommitResult


@kind("pins-held-up")
class PinsHeldUp(Fact):
    """A runner could not make the pull request ``item`` pass without its stand-ins."""

    item: IssueId
    obstacle: PinObstacle


def decide_pin_report(inbound: Inbound, situation: Situation) -> Decision:
    """Record a runner's report. If no pin makes the tests pass, an agent is to look at the pull request."""
    if not isinstance(inbound, PinsCalled):
        return EMPTY_DECISION
    pull = inbound.item
    obstacle = inbound.obstacle
    facts: list[Fact] = []
    if inbound.result:
        facts.append(CommitTested(pull, inbound.result))
    if obstacle:
        facts.append(PinsHeldUp(pull, obstacle))
    if obstacle and obstacle.stage is PinStage.FAILS:
        facts.append(build_retest_request(pull, str(obstacle.at), situation.known, situation.now))
    return Decision((*facts, TerminalCommandAnswered(())))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PinsCalled):
        yield make_item_key(inbound.item)


def _fold_commit_tested(branch: State, fact: CommitTested, index: Index, now: Instant) -> None:
    tests = get_pull_tests(fact.item, branch)
    others = (result for result in tests.results if result.commit != fact.result.commit)
    results = (*others, fact.result)[-MAX_RESULTS_PER_PULL:]
    PULL_TESTS.put(branch, fact.item, replace(tests, results=results), index)


def _fold_pins_held_up(branch: State, fact: PinsHeldUp, index: Index, now: Instant) -> None:
    obstacle = replace(fact.obstacle, entry=index)
    tests = replace(get_pull_tests(fact.item, branch), obstacle=obstacle)
    PULL_TESTS.put(branch, fact.item, tests, index)


def _describe_result(fact: CommitTested, log: LogFormatter) -> str:
    condition = " with stand-ins" if fact.result.stand_ins else ""
    return f"{log.format_item(fact.item)} passed its tests at {fact.result.commit[:7]}{condition}"


NEEDS = DecisionNeeds(_list_read_keys)
FOLDS = (FactFold(CommitTested, _fold_commit_tested), FactFold(PinsHeldUp, _fold_pins_held_up))
LOG_DESCRIPTIONS = (
    LogDescription(
        PinsCalled,
        lambda call, log: f"a runner tested {log.format_item(call.item)} without stand-ins",
    ),
    LogDescription(CommitTested, _describe_result),
    LogDescription(
        PinsHeldUp,
        lambda fact, log: (
            f"the pins of {log.format_item(fact.item)} are held up: {fact.obstacle.stage}"
        ),
    ),
)
