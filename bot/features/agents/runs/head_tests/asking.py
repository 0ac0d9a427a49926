"""Finds out whether a pull request about which a person asks, or presses Re-run, is to be tested."""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.head_tests.requests import TrustedHeadSeen, find_new_branches
from bot.features.pulls.checks.reruns import find_pulls_at_commit
from bot.features.pulls.merging.command_lookups import make_shared_reads
from bot.features.pulls.merging.predicting.listing import may_merge
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, find_remote_repository
from bot.features.pulls.merging.testing.testers import choose_merge_test
from bot.findings.foreign_commits import is_head_test_due
from bot.findings.kinds import Weight
from bot.findings.stored import KINDS_WITHOUT_TEST, list_pull_findings
from bot.github.objects import to_actor, to_instant
from bot.github.pulls import Send
from bot.github.writes.check_run import TESTS_CHECK_NAME
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.record.inbound import CheckRerunOrActionRequested
from bot.record.text import TextLookup
from bot.state.feature_tables.merge_tests import (
    MERGE_TEST_REGISTRATIONS,
    MergeTest,
    MergeTestOutcome,
    find_head_test_request,
    list_tests_of_head,
)
from bot.state.model import State


async def fetch_head_to_test(pull: IssueId, state: State, get_text: TextLookup, send: Send) -> TrustedHeadSeen | None:
    """Fetch the head of ``pull``, if it may run and a test could tell anything new. Raises Outage."""
    shown = await _fetch_own_open_pull(pull, state, send)
    if shown is None or not await _may_tell_news(pull, shown, state, get_text, send):
        return None
    return await _vouch_for_head(pull, shown, state, send)


async def _gather_reruns(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Find the heads that a person with write rights has pressed Re-run for. A test may be flaky, so each gets one."""
    rerun = asked.inbound
    if not isinstance(rerun, CheckRerunOrActionRequested) or rerun.button or rerun.check not in ("", TESTS_CHECK_NAME):
        return (), ()
    source = rerun.source
    if source.repository is None or source.sender.bot:
        return (), ()
    state = asked.state
    reads = make_shared_reads(asked, asking)
    heads: list[TrustedHeadSeen | None] = []
    for pull in find_pulls_at_commit(source.repository.id, rerun.commit, state):
        shown = await _fetch_own_open_pull(pull, state, reads)
        if shown and shown.head_commit == rerun.commit and await may_merge(source.sender, [pull], state, reads):
            heads.append(await _vouch_for_head(pull, shown, state, reads))
    return tuple(replace(head, by=source.sender) for head in heads if head), ()


async def _fetch_own_open_pull(pull: IssueId, state: State, send: Send) -> MergeablePull | None:
    """Fetch ``pull``, if it is open, comes from a branch of its own repository, and a runner offers tests."""
    remote = find_remote_repository(pull.repo, state, send)
    if not (remote and state.items[pull].is_open_pull and MERGE_TEST_REGISTRATIONS.of(state)):
        return None
    shown = await remote.fetch_pull(pull.number)
    if shown and shown.mergeable is None:  # The first read has GitHub look for conflicts.
        shown = await remote.fetch_pull(pull.number, again=True)
    return shown if shown and shown.state == "open" and shown.is_from_own_repository else None


async def _vouch_for_head(pull: IssueId, shown: MergeablePull, state: State, send: Send) -> TrustedHeadSeen | None:
    """Return the head to test, unless its author may not write, or a person has asked for that test already."""
    new_branches = find_new_branches(pull, shown.extract_branches(), state)
    test_request = find_head_test_request(pull, state)
    is_ordered = (
        test_request
        and test_request.head == shown.head_commit
        and test_request.is_asked
        and is_head_test_due(pull, state)
    )
    if (is_ordered and not new_branches) or not await may_merge(to_actor(shown.user), [pull], state, send):
        return None
    return TrustedHeadSeen(pull, shown.head_commit, asked_at=to_instant(shown.updated_at), new_branches=new_branches)


async def _may_tell_news(pull: IssueId, shown: MergeablePull, state: State, get_text: TextLookup, send: Send) -> bool:
    """Return whether a test of ``pull``, as GitHub has ``shown`` it, could say more than the earlier ones."""
    head = shown.head_commit
    last = next(iter(list_tests_of_head(pull, head, state)), None)
    if find_new_branches(pull, shown.extract_branches(), state):
        return True
    if last and ((last.lacks_python and last.judges_foreign_commits) or _rests_on_other_commands(pull, last, state)):
        return True
    has_met_conflict = last is not None and last.outcome is MergeTestOutcome.CONFLICT
    if shown.mergeable is False and not has_met_conflict:
        return True
    if not (has_met_conflict or _may_change_verdict(pull, head, state, get_text)):
        return False
    remote = find_remote_repository(pull.repo, state, send)
    if remote and last and (last.judges_foreign_commits or has_met_conflict):
        return last.files[0].commits[0] != await remote.fetch_branch_tip(shown.base_name)
    return True


def _rests_on_other_commands(pull: IssueId, test: MergeTest, state: State) -> bool:
    """Return whether the verdict on ``pull`` comes from ``test``, and a new test would run other commands."""
    announced_test = choose_merge_test(pull, test.head, state, is_trusted=True)
    if not (test.judges_foreign_commits and announced_test.profile):
        return False
    digests = announced_test.commands_digest.split()  # The runners of a profile may differ.
    return test.is_only_of_files or bool(test.commands_digest and digests and test.commands_digest not in digests)


def _may_change_verdict(pull: IssueId, head: str, state: State, get_text: TextLookup) -> bool:
    """Return whether commits lack a test, or have a doubt that a repair or the base may have ended."""
    return any(
        finding.kind in KINDS_WITHOUT_TEST
        or (finding.kind.weight is Weight.DOUBT and finding.commit is not None and finding.commit.is_foreign)
        for finding in list_pull_findings(pull, state, get_text, head)
    )


NEEDS = DecisionNeeds(lambda inbound, state: (), ask=_gather_reruns)
