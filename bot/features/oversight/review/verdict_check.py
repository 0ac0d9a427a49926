"""Decides which pull requests get the check with their verdicts, and when it is renewed."""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.verdict_rendering import render_verdict_check
from bot.features.pulls.checks.check_run_builder import skip_unneeded_write
from bot.features.pulls.checks.facts import VERDICT_CHECK
from bot.findings.stored import list_issue_findings
from bot.github.writes.check_run import CheckRun, settle_check_run, write_check_run
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, RefreshItemAspect
from bot.record.detail import CheckKept
from bot.record.inbound import Inbound
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, is_head_unread
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import MERGE_TESTS
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, list_commits_pushed_to_pull
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.maintained_aspects import MaintainedAspect
from bot.state.model import State
from bot.state.table import find_changed_keys
from bot.work.pulls import list_issues_worked_on


def build_verdict_check(pull: IssueId, audience: Audience) -> CheckRun | None:
    """Return the check for the head of a runner's open pull request, or ``None`` if none is to be written now."""
    state = audience.state
    head = state.head_commits.get(pull)
    if not (head and list_commits_pushed_to_pull(pull, state) and is_adopted(pull.repo, state)):
        return None
    # A commit status cannot be neutral. Only the inspection of a branch shows whose work and commits it has.
    if audience.uses_commit_statuses or is_head_unread(pull, head, state):
        return None
    findings = {
        issue: list_issue_findings(issue, pull, state, audience.words)
        for issue in list_issues_worked_on(pull, state, with_inferred=True)
        if issue.repo == pull.repo
    }
    written = state.written_aspects.get((pull, VERDICT_CHECK))
    last_run = written.details.get(CheckKept) if written else None
    return replace(render_verdict_check(findings, head, audience), known=last_run)


def list_verdict_refreshes(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield a refresh for each pull request whose verdicts a decision may have changed."""
    if situation.observed.app.as_user:
        return
    written = changes.after.written_aspects
    rerun = (item for item, _ in find_changed_keys(changes.before.written_aspects, written))
    # These causes only renew a check, since an upgrade would else write one on each old pull request.
    retargeted = BRANCHES.find_changed_keys(changes.before, changes.after)
    touched = (*changes.again, *rerun, *retargeted, *(change.item for change in changes.moved))
    pulls = {item for item in touched if (item, VERDICT_CHECK) in written and item in changes.after.head_commits}
    pulls.update(_list_pulls_with_changed_work(changes.before, changes.after))
    yield from (RefreshItemAspect(pull, VERDICT_CHECK) for pull in sorted(pulls))


def _list_pulls_with_changed_work(before: State, after: State) -> Iterator[IssueId]:
    yield from BRANCH_INSPECTIONS.find_changed_keys(before, after)
    yield from PULL_TESTS.find_changed_keys(before, after)
    yield from (pull for pull in MERGE_TESTS.find_changed_keys(before, after) if pull in BRANCH_INSPECTIONS.of(after))
    for pull in find_changed_keys(before.head_commits, after.head_commits):
        if pull in BRANCH_INSPECTIONS.of(after):
            yield pull
    for state in (before, after):
        for issue in PUSHED_COMMITS.find_changed_keys(before, after):
            yield from (pushed.pull for pushed in PUSHED_COMMITS.of(state).get(issue, ()))
        for issue in REMOVED_WORK.find_changed_keys(before, after):
            if removed := REMOVED_WORK.of(state).get(issue):
                yield removed.pull


_WRITE_KIND = WriteKind(
    action=RefreshItemAspect,
    aspect=VERDICT_CHECK,
    target=make_item_target(VERDICT_CHECK),
    priority=WritePriority.GATE,  # A muted pull request must not keep an outdated success.
    late_write_harm=LateWriteHarm.STALE,
    perform=write_check_run,
    settle=settle_check_run,
    describe=lambda action, log: f"update the verdict's check of {log.format_item(action.item)}",
    render=lambda task, action, audience: replace(task, write_input=build_verdict_check(action.item, audience)),
    skip_if_unneeded=skip_unneeded_write,
)
FEATURE = Feature(
    write_kinds=(_WRITE_KIND,),
    # A skipped write leaves the last run on GitHub, where it can still be edited.
    maintained_aspects=(MaintainedAspect(VERDICT_CHECK, lambda done: True if done.text else None),),
    final_rules=(list_verdict_refreshes,),
)
