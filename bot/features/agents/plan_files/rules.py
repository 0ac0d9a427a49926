"""Decides that the master issue of a file is opened or updated, and opens it exactly once."""

from collections.abc import Iterator
from copy import replace
from typing import Any

from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.features.plans.plan_lines.rules import decide_description_rewrite
from bot.github import listing
from bot.github.objects import FetchedItem, parse_shape, to_actor
from bot.github.reader import RestIssue, convert_issue
from bot.github.writes.classify import CallSuccess, fetch_pages_and_classify, postpone_or_give_up
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.payload import Done
from bot.state.feature_tables.approvals import APPROVALS, EDITS, AgentWorkApproval
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.text.plan.source_mark import parse_source_file_mark


@kind("plan-file-read")
class PlanFileRead(FeatureInbound):
    """Requests that the master issue of a plan file is opened or updated with the description ``body``."""

    item: IssueId
    """The master issue. Its number is 0 if the issue is new."""
    by: Actor
    """The person who asks, and who may write in the issue's repository."""
    title: TextId
    body: TextId
    over: TextId | None = None
    """The description that ``body`` replaces. None means that a new issue with ``title`` is opened."""
    is_plan: bool = True
    """If not, the new issue is an ordinary one, for a sentence that is done without planning."""

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{name_actor(self.by)} had the file of the plan {log.quote_text(self.title)} read"
            if self.is_plan
            else f"{name_actor(self.by)} asked for {log.quote_text(self.title)} without planning"
        )


@kind("file-plan")
class FilePlan(Action):
    """The action that opens the master issue of a plan file. The number of ``item`` is 0."""

    item: IssueId
    title: TextId
    body: TextId
    run_by: Actor | None = None
    """The operator who has typed the text for an agent. The issue is then an ordinary one."""

    @classmethod
    def define_write(cls) -> WriteKind[FilePlan]:
        return WriteKind(
            action=cls,
            target=make_item_target("plan-file"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=_open_issue,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"open the {'issue' if action.run_by else 'plan'} {log.quote_text(action.title)} "
                f"in {log.format_repository(action.item.repo)}"
            ),
            render=_attach_title_and_body,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Make the new issue a master issue, or give it to agents. Any later, it would look like an
        agent's own issue.
        """
        if (filed := done.details.get(IssueFiled)) is None:
            return
        item = IssueId(self.item.repo, filed.number)
        if self.run_by is None:
            TRACKED_MASTERS.put(branch, item, True, index)
            return
        RUN_REQUESTS.put(branch, item, RunRequest(self.run_by, at=now), index)
        if item not in EDITS.of(branch):
            APPROVALS.put(branch, item, AgentWorkApproval(self.run_by, now), index)


def decide_master_issue_write(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to open or update the master issue that a ``PlanFileRead`` asks for.

    The answer to the operator has a message only if the request is refused.
    """
    if not isinstance(inbound, PlanFileRead):
        return EMPTY_DECISION
    accepted = TerminalCommandAnswered(())
    state = situation.known
    if inbound.over is None:
        run_by = None if inbound.is_plan else inbound.by
        return Decision((accepted,), (FilePlan(inbound.item, inbound.title, inbound.body, run_by),))
    if inbound.item not in state.items:
        return Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    return Decision((*decide_description_rewrite(inbound.item, inbound.over, inbound.body, state), accepted))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlanFileRead):
        yield make_item_key(inbound.item)


def _attach_title_and_body(task: WriteTask, action: FilePlan, audience: Audience) -> WriteTask:
    title = audience.words(action.title)
    new_issue = None if title is None else NewIssue(title)
    return replace(task, write_input=new_issue, text=audience.words(action.body))


async def _open_issue(task: WriteTask) -> WriteResult:
    """Open the master issue, unless GitHub has one for this file that the ledger lacks, as after a restore."""
    wanted_mark = parse_source_file_mark(task.text or "")
    if wanted_mark is None or task.tries.uncertain:
        return await file_issue(task)

    def is_for_file(issue: RestIssue) -> bool:
        mark = parse_source_file_mark(issue.body or "") if to_actor(issue.user).id == task.me else None
        return mark is not None and mark.key == wanted_mark.key and not issue.extract_marks().not_planned

    def list_issues_of_file(body: Any) -> list[FetchedItem]:
        issues = parse_shape(body, list[RestIssue], "issues")
        return [convert_issue(issue) for issue in issues if is_for_file(issue)]

    search_result = await fetch_pages_and_classify(
        task, listing.build_items_call(task.installation, task.repo), list_issues_of_file
    )
    if not isinstance(search_result, CallSuccess):
        return postpone_or_give_up(task, search_result)
    if not search_result.body:  # `file_issue` need not search again
        return await file_issue(replace(task, tries=replace(task.tries, unlogged=None)))
    issue = min(search_result.body, key=lambda found: found.number)
    return WritePerformed(search_result.status, already=True, details=Details(IssueFiled(issue.number)), opened=issue)


NEEDS = DecisionNeeds(_list_state_keys)
