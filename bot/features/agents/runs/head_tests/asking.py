"""Finds out whether a pull request about which a person asks is to be tested."""

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.head_tests.orders import TrustedHeadSeen
from bot.features.pulls.merging.predicting.listing import may_merge
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.testing.testers import plan_merge_test
from bot.findings.foreign_commits import is_head_test_due
from bot.findings.kinds import Weight
from bot.findings.stored import KINDS_WITHOUT_TEST, list_pull_findings
from bot.github.objects import to_actor, to_instant
from bot.github.pulls import Send
from bot.record.text import TextLookup
from bot.state.feature_tables.merge_tests import (
    MERGE_TEST_REGISTRATIONS,
    MergeTest,
    MergeTestOutcome,
    find_head_order,
    list_tests_of_head,
)
from bot.state.model import State


async def fetch_head_to_test(pull: IssueId, state: State, get_text: TextLookup, send: Send) -> TrustedHeadSeen | None:
    """Fetch the head of ``pull``, if it may run and a test could tell anything new. Raises Outage."""
    remote = find_remote_repository(pull.repo, state, send)
    if not (remote and state.items[pull].is_open_pull and MERGE_TEST_REGISTRATIONS.of(state)):
        return None
    shown = await remote.fetch_pull(pull.number)
    if shown is None or shown.state != "open" or not shown.is_from_own_repository:
        return None
    head = shown.head_commit
    order = find_head_order(pull, state)
    is_ordered = order and order.head == head and order.is_asked and is_head_test_due(pull, state)
    last = next(iter(list_tests_of_head(pull, head, state)), None)
    is_outdated = last is not None and _rests_on_other_commands(pull, last, state)
    if is_ordered or not (is_outdated or _may_change_verdict(pull, head, state, get_text)):
        return None
    has_answer = last and not is_outdated and (last.judges_foreign_commits or last.outcome is MergeTestOutcome.CONFLICT)
    if last and has_answer and last.files[0].commits[0] == await remote.fetch_branch_tip(shown.base_name):
        return None
    if not await may_merge(to_actor(shown.user), [pull], state, send):
        return None
    return TrustedHeadSeen(pull, head, asked_at=to_instant(shown.updated_at))


def _rests_on_other_commands(pull: IssueId, test: MergeTest, state: State) -> bool:
    """Return whether the verdict on ``pull`` comes from ``test``, and a new test would run other commands."""
    plan = plan_merge_test(pull, test.head, state, is_trusted=True)
    if not (test.judges_foreign_commits and plan.profile):
        return False
    digests = plan.commands_digest.split()  # The runners of a profile may differ.
    return test.is_only_of_files or bool(test.commands_digest and digests and test.commands_digest not in digests)


def _may_change_verdict(pull: IssueId, head: str, state: State, get_text: TextLookup) -> bool:
    """Return whether commits lack a test, or have a doubt that a repair or the base may have ended."""
    return any(
        finding.kind in KINDS_WITHOUT_TEST
        or (finding.kind.weight is Weight.DOUBT and finding.commit is not None and finding.commit.is_foreign)
        for finding in list_pull_findings(pull, state, get_text, head)
    )
