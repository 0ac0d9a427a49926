"""Carries out ``/ecos approve --workflows``, which covers the diffs that its thread had shown whole before."""

from typing import ClassVar

from bot.basics.vocabulary import Permission, RepoId
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.agents.runs.workflows.comment import TEXTS, WorkflowDiffsShown, has_shown_diff
from bot.features.agents.runs.workflows.facts import ShownDiff, approve_shown_diffs
from bot.features.agents.runs.workflows.waiting import identify_diff, list_waiting_issues
from bot.features.agents.split.rights import fetch_write_rights
from bot.features.pulls.merging.command_lookups import is_new_comment_by_person, make_shared_reads, make_thread_audience
from bot.features.pulls.merging.findings.shown import fetch_earlier_own_comments
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker, build_claim_holder
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.snapshots import Actor
from bot.state.keys import make_item_key


class ApproveWorkflows(Command):
    """The command ``/ecos approve --workflows``, which lets runners push the changes that ecos has shown."""


@kind("workflow-diffs-listed")
class WorkflowDiffsListed(FeatureDetail):
    """What a person's new comment can approve."""

    shown: tuple[ShownDiff, ...]
    waiting_count: int
    unwritable: tuple[RepoId, ...]
    """The repositories of ``shown`` in which the person may not write."""


@kind("workflow-approval-refused")
class WorkflowApprovalRefused(Message):
    """Says that a command lacks rights in ``unwritable``, or without those, that it is no person's new comment."""

    failed: ClassVar[bool] = True

    unwritable: tuple[RepoId, ...] = ()

    def render(self, audience: Audience) -> str:
        texts = TEXTS[audience.language]
        if not self.unwritable:
            return texts.no_new_comment()
        return texts.no_right(names=[*map(audience.render_repo_name, filter(audience.can_name_repo, self.unwritable))])


async def _gather_shown_diffs(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Find out what the thread had shown, but only if a person has just written the command. Raises Outage."""
    written = asked.inbound
    state = asked.state
    if not any(isinstance(command, ApproveWorkflows) for command, _ in asked.commands):
        return (), ()
    if not isinstance(written, CommentWritten) or not await is_new_comment_by_person(written, asked, asking):
        return (), ()
    thread = written.item.id
    waiting = list_waiting_issues(thread, make_thread_audience(thread, asked).work) if thread in state.items else []
    bodies = await fetch_earlier_own_comments(written, state, make_shared_reads(asked, asking)) if waiting else []
    shown = [issue for issue in waiting if any(has_shown_diff(body, issue, state) for body in bodies)]
    asked.wanted.update(map(make_item_key, shown))
    repos = sorted({issue.repo for issue in shown})
    writable = (await fetch_write_rights(repos, asked, asking)).writable
    listed = WorkflowDiffsListed(
        shown=tuple(identify_diff(issue, state) for issue in shown),
        waiting_count=len(waiting),
        unwritable=tuple(repo for repo in repos if repo not in writable),
    )
    return (listed,), ()


def _handle_approval(command: ApproveWorkflows, speaker: Speaker, situation: Situation) -> CommandAnswer:
    listed = situation.observed.details.get(WorkflowDiffsListed)
    origin = speaker.origin
    if listed is None or origin is None or not origin.comment or build_claim_holder(speaker, situation.known).agent:
        return CommandAnswer(WorkflowApprovalRefused())
    if listed.unwritable:
        return CommandAnswer(WorkflowApprovalRefused(listed.unwritable))
    person = Actor(speaker.provenance.by, speaker.provenance.login)
    approvals = approve_shown_diffs(listed.shown, person, situation.known)
    if approvals and len(approvals) == listed.waiting_count:
        return CommandAnswer(None, approvals)
    # Without this reply, no second comment would count.
    rest = WorkflowDiffsShown(origin.item, len(approvals))
    return CommandAnswer(rest, approvals, in_silence=True, failed=not approvals)


COMMAND_SPEC = CommandSpec(
    value=ApproveWorkflows,
    opens_gate=True,
    group=CommandGroup.WORK,
    permission=Permission.WRITE,
    acting=True,
    build=lambda _: ApproveWorkflows(),
    usage="/ecos approve-workflows",
    examples=("/ecos approve-workflows",),
    places=IN_THREADS,
    aliases=("approve workflows",),
    natural=("/ecos approve --workflows",),
)
COMMAND_HANDLER = CommandHandler(ApproveWorkflows, _handle_approval)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_shown_diffs)
