"""Shows the result of a head's test on GitHub: as a check of the App, or as a commit status."""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.head_tests.result import HeadOutcome, HeadResult, judge_head
from bot.features.pulls.checks.check_run_builder import skip_unneeded_write
from bot.features.pulls.checks.facts import TESTS_CHECK
from bot.features.pulls.merging.request.repair_advice import may_ask_agent
from bot.findings.detail import FindingDetail
from bot.findings.markdown import render_details
from bot.github.writes.check_run import TESTS_CHECK_NAME, CheckRun, Conclusion, settle_check_run, write_check_run
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, RefreshItemAspect
from bot.record.detail import CheckKept, Details, FeatureDetail
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.branches import BRANCHES, find_base, is_same_base
from bot.state.feature_tables.consent import REQUEST_WAITS
from bot.state.feature_tables.merge_tests import (
    HEAD_TEST_REQUESTS,
    MERGE_TESTS,
    find_head_test_request,
    has_changed_base,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.repairs import REPAIRS, RepairReason, get_repair_state
from bot.state.maintained_aspects import MaintainedAspect
from bot.state.model import State
from bot.state.table import find_changed_keys
from bot.state.views import get_issue_ref
from bot.text.disarm import disarm_text
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_NAMES_IN_TITLE = 3
MAX_SUMMARY_CHARS = 8_000
_UNTESTED_OUTCOMES = (
    HeadOutcome.CONFLICT,
    HeadOutcome.FAULT,
    HeadOutcome.NO_RUNNER,
    HeadOutcome.NOT_ALLOWED,
    HeadOutcome.ABANDONED,
)
_CONCLUSIONS = {
    HeadOutcome.PASSED: Conclusion.SUCCESS,
    HeadOutcome.OLD_FAILURES: Conclusion.SUCCESS,
    HeadOutcome.ONLY_FILES: Conclusion.SUCCESS,
    HeadOutcome.CHANGED_TESTS: Conclusion.NEUTRAL,
    HeadOutcome.PARTLY_TESTED: Conclusion.NEUTRAL,
    HeadOutcome.PENDING: Conclusion.NEUTRAL,
}
"""Any other outcome is a failure, since a rule of the branch would let a neutral check through."""


@kind("tests-check-shown")
class TestsCheckShown(FeatureDetail):
    """The detail that says whether the check that ecos wrote last still awaits its result."""

    is_pending: bool


def build_tests_check(pull: IssueId, audience: Audience) -> CheckRun | None:
    """Return the check for the head of ``pull``, or the end of one that nothing else would end, or ``None``."""
    state = audience.state
    written = state.written_aspects.get((pull, TESTS_CHECK))
    last_run = written.details.get(CheckKept) if written else None
    head = _find_head_to_show(pull, state)
    abandoned = None
    is_outdated = last_run and (is_check_pending(pull, state) or has_changed_base(pull, last_run.commit, state))
    if last_run and last_run.commit != head and is_outdated:
        result = judge_head(pull, last_run.commit, state, audience.words)
        result = HeadResult(HeadOutcome.ABANDONED) if result.outcome is HeadOutcome.PENDING else result
        abandoned = replace(render_tests_check(pull, last_run.commit, result, audience), known=last_run)
    if not head:
        return abandoned
    run = render_tests_check(pull, head, judge_head(pull, head, state, audience.words), audience)
    # GitHub does not let a check that has ended run again.
    known = None if run.is_running and not is_check_pending(pull, state) else last_run
    return replace(run, known=known, abandoned=abandoned)


def _find_head_to_show(pull: IssueId, state: State) -> str:
    test_request = find_head_test_request(pull, state)
    return test_request.head if test_request and test_request.has_check and state.policy.test_pull_requests else ""


def is_check_pending(pull: IssueId, state: State) -> bool:
    written = state.written_aspects.get((pull, TESTS_CHECK))
    shown = written.details.get(TestsCheckShown) if written else None
    return shown is not None and shown.is_pending


def render_tests_check(pull: IssueId, commit: str, result: HeadResult, audience: Audience) -> CheckRun:
    say = TEXTS[audience.language]
    words = str(say.outcome(outcome=result.outcome.value, has_names=bool(result.names)))
    named = [" ".join(disarm_text(name).split()) for name in result.names[:MAX_NAMES_IN_TITLE]]
    if named and result.count > len(named):
        named.append("…")
    title = f"{words} {', '.join(named)}".strip()
    feedback = FindingDetail(words, result.names, name_count=result.count if result.names else 0)
    name = get_issue_ref(audience.state, pull)
    step = say.next_step(
        outcome=result.outcome.value,
        name=str(name),
        has_agent=may_ask_agent(pull, audience.state),
        is_sandbox=audience.state.is_sandbox,
    )
    is_pending = result.outcome is HeadOutcome.PENDING
    run = CheckRun(
        name=TESTS_CHECK_NAME,
        commit=commit,
        conclusion=_CONCLUSIONS.get(result.outcome, Conclusion.FAILURE),
        title=title,
        summary=f"{render_details([feedback], audience.language, MAX_SUMMARY_CHARS)}\n\n{step}".strip(),
        is_running=is_pending,
        details=Details(TestsCheckShown(is_pending)),
    )
    if not audience.uses_commit_statuses:
        return run
    repository = audience.state.repositories[pull.repo].snapshot.name
    run = run.convert_to_commit_status(title, f"{audience.pages}/{repository}/pull/{pull.number}")
    assert run.status
    return replace(run, status=replace(run.status, state="error")) if result.outcome in _UNTESTED_OUTCOMES else run


def list_check_refreshes(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield a refresh for each pull request that has or gets the check, and whose result a decision may change."""
    before, after = changes.before, changes.after
    pulls = {*changes.again, *find_changed_keys(before.head_commits, after.head_commits)}
    for table in (HEAD_TEST_REQUESTS, MERGE_TESTS, PULL_TESTS, REQUEST_WAITS):
        pulls.update(table.find_changed_keys(before, after))
    pulls.update(_list_pulls_with_changed_base_or_conflict(before, after))
    for issue in PUSHED_COMMITS.find_changed_keys(before, after):
        pulls.update(pushed.pull for pushed in PUSHED_COMMITS.of(after).get(issue, ())[-1:])
    for pull in sorted(pulls):
        test_request = HEAD_TEST_REQUESTS.of(after).get(pull)
        # A decision about an issue may not have read its pull request.
        is_unread = pull not in after.items and after.policy.test_pull_requests
        if is_unread or (test_request and test_request.has_check) or is_check_pending(pull, after):
            yield RefreshItemAspect(pull, TESTS_CHECK)


def _list_pulls_with_changed_base_or_conflict(before: State, after: State) -> Iterator[IssueId]:
    for pull in BRANCHES.find_changed_keys(before, after):
        if not is_same_base(find_base(pull, before), find_base(pull, after)):
            yield pull
    for pull in REPAIRS.find_changed_keys(before, after):
        repairs = (*get_repair_state(pull, before).requests, *get_repair_state(pull, after).requests)
        if any(repair.flaw is RepairReason.CONFLICTS for repair in repairs):
            yield pull
    for item in MERGE_REQUESTS.find_changed_keys(before, after):
        for request in filter(None, (MERGE_REQUESTS.of(state).get(item) for state in (before, after))):
            yield from (
                requested.pull
                for requested in request.pulls
                if requested.stage is MergeStage.CONFLICT or requested.recheck
            )


WRITE_KIND = WriteKind(
    action=RefreshItemAspect,
    aspect=TESTS_CHECK,
    target=make_item_target(TESTS_CHECK),
    priority=WritePriority.GATE,  # A muted pull request must not stay pending.
    late_write_harm=LateWriteHarm.STALE,
    perform=write_check_run,
    settle=settle_check_run,
    describe=lambda action, log: f"update the check of the tests of {log.format_item(action.item)}",
    render=lambda task, action, audience: replace(task, write_input=build_tests_check(action.item, audience)),
    skip_if_unneeded=skip_unneeded_write,
)
# A skipped write leaves the last run on GitHub, where it can still be edited.
ASPECT = MaintainedAspect(TESTS_CHECK, lambda done: True if done.text else None)
