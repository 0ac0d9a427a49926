"""Records which head of a pull request is to be tested. A request says that GitHub has vouched for its author."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Index, Instant, IssueId
from bot.features.pulls.merging.command_lookups import make_shared_reads
from bot.features.pulls.merging.predicting.listing import may_merge
from bot.findings.foreign_commits import is_head_test_due
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import FeatureDetail
from bot.record.fact import PullHeadObserved, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound, ItemWritten
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor, Branches
from bot.state.feature_tables.branches import BranchesObserved, find_base, is_same_base
from bot.state.feature_tables.consent import ConsentGiven, move_to_end_of_second
from bot.state.feature_tables.merge_tests import HEAD_TEST_REQUESTS, HeadTestRequest, has_changed_base
from bot.state.keys import make_item_key
from bot.state.model import State

QUIET_TIME = Duration(30_000)
"""A push that follows another within this time is tested only after this time without a further one."""


@kind("trusted-head-seen")
class TrustedHeadSeen(FeatureDetail):
    """Says that ``item`` is at ``head``, comes from a branch of its own repository, and has an author who may write."""

    item: IssueId
    head: str
    asked_at: Instant | None = None
    """If a person has asked for its test, GitHub's time of the pull request's last change."""
    new_branches: Branches | None = None
    """The branches that GitHub has shown, if the base among them is new to ecos or to the last request."""
    by: Actor | None = None
    """Who has asked for its test on GitHub."""


@kind("head-test-asked")
class HeadTestAsked(FeatureInbound):
    """The operator asks for a test of the pull request ``item``."""

    item: IssueId
    seen: TrustedHeadSeen

    def describe(self, log: LogFormatter) -> str:
        return f"the terminal asked for a test of {log.format_item(self.item)}"


@kind("head-test-ordered")
class HeadTestRequested(Fact):
    """The pull request ``item`` has this request now, in place of any earlier one."""

    item: IssueId
    order: HeadTestRequest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        HEAD_TEST_REQUESTS.put(branch, self.item, replace(self.order, entry=self.order.entry or index), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the head of {log.format_item(self.item)} is to be tested"


def find_new_branches(pull: IssueId, shown: Branches | None, state: State) -> Branches | None:
    """Return ``shown`` if its base is not the one that ecos has read, or that the last request of ``pull`` is for."""
    test_request = HEAD_TEST_REQUESTS.of(state).get(pull)
    known_bases = (find_base(pull, state), test_request.base if test_request else None)
    return shown if shown and not all(is_same_base(shown.base, base) for base in known_bases) else None


def is_push_to_test(written: ItemWritten, state: State) -> bool:
    """Return whether ``written`` brings a head or a base that gets a test, if its author has write rights."""
    pull = written.item.id
    if not (state.policy.test_pull_requests and written.item.is_open_pull and written.head) or written.imported:
        return False
    if not (written.branches and written.branches.head):  # It comes from a fork.
        return False
    if find_new_branches(pull, written.branches, state):
        return True
    test_request = HEAD_TEST_REQUESTS.of(state).get(pull)
    if test_request and test_request.has_check:
        return test_request.head != written.head
    # A run of CI may have named the commit first, and gives it no time.
    return state.head_commits.get(pull) != written.head or not state.head_reported_at.get(pull)


async def _gather_trust(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    written = asked.inbound
    if not (isinstance(written, ItemWritten) and written.head and is_push_to_test(written, asked.state)):
        return (), ()
    pull = written.item.id
    is_trusted = await may_merge(written.item.author, [pull], asked.state, make_shared_reads(asked, asking))
    seen = TrustedHeadSeen(pull, written.head, new_branches=find_new_branches(pull, written.branches, asked.state))
    return ((seen,) if is_trusted else ()), ()


def request_head_test(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, HeadTestAsked):
        # The operator allows the head that GitHub has just shown, of which ecos may not have read the push yet.
        shown_at = move_to_end_of_second(inbound.seen.asked_at or Instant(0))
        consent = ConsentGiven(inbound.item, DASHBOARD_OPERATOR, shown_at, is_for_tests=True)
        return Decision((*_list_request_facts(inbound.seen, situation), consent, TerminalCommandAnswered(())))
    heads = situation.observed.details.get_all(TrustedHeadSeen)
    facts = tuple(fact for seen in heads for fact in _list_request_facts(seen, situation))
    return Decision(facts) if facts else EMPTY_DECISION


def _list_request_facts(seen: TrustedHeadSeen, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    pull = seen.item
    if pull not in state.items or not state.items[pull].is_open_pull:
        return
    head = state.head_commits.get(pull, "")  # A newer push may have overtaken ``seen``.
    if seen.asked_at is not None and head != seen.head and seen.asked_at >= state.head_reported_at.get(pull, 0):
        head = seen.head
        yield PullHeadObserved(pull, head, seen.asked_at)
    base = find_base(pull, state)
    is_fresh = seen.asked_at is not None and seen.asked_at >= state.items[pull].updated_at
    if is_fresh and seen.new_branches and seen.new_branches.base != base:
        base = seen.new_branches.base
        yield BranchesObserved(pull, seen.new_branches)
    earlier = HEAD_TEST_REQUESTS.of(state).get(pull)
    is_asked = seen.asked_at is not None
    # A late webhook may show a base that the pull request has left since.
    is_base_new = seen.new_branches is not None and (earlier is None or earlier.base != base)
    is_ordered = earlier is not None and earlier.head == head and not is_base_new
    if not head or (is_ordered and not is_asked):
        return
    is_hurried = is_ordered and is_head_test_due(pull, state)
    test_request = HeadTestRequest(
        head=head,
        at=situation.now,
        is_asked=is_asked,
        has_check=state.policy.test_pull_requests,
        follows_push=not is_asked and earlier is not None and situation.now - earlier.at < QUIET_TIME,
        entry=earlier.entry if earlier and is_hurried else Index(0),  # The test that is running for it still counts.
        base=base,
        by=seen.by,
        has_new_base=is_base_new or has_changed_base(pull, head, state),
    )
    yield HeadTestRequested(pull, test_request)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, HeadTestAsked):
        yield make_item_key(inbound.item)


NEEDS = DecisionNeeds(_list_read_keys, ask=_gather_trust)
