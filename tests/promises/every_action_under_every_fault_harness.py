"""The cases for injecting faults into writes: each builds one kind of action, and reads its effect on GitHub."""

from collections.abc import Callable
from copy import replace
from dataclasses import dataclass
from functools import partial
from typing import Any

from bot.basics.vocabulary import CommentId, DraftId, Duration, IssueId, Language, Permission, Relation, TextId
from bot.features.agents.claims.discoveries.filing import FileIssue
from bot.features.agents.claims.holds.confirmation import CloseNeedlessPull, CloseUnchanged
from bot.features.agents.claims.holds.ending import EndQuestion
from bot.features.agents.claims.writes import CLAIM_LABEL_ASPECT, Assign, Close
from bot.features.agents.plan_files.rules import FilePlan
from bot.features.agents.recurring_changes.opening import OpenOccurrence
from bot.features.agents.repairs.feedback_comments import PostFeedback
from bot.features.agents.reverts.opening import OpenRevert
from bot.features.agents.runs.comment.feature import RUN_COMMENT
from bot.features.agents.runs.drops.closing import CloseDropped
from bot.features.agents.runs.removals.reopening import ReopenUnfinished
from bot.features.agents.split.empty_plan import CloseEmptyPlan
from bot.features.agents.split.plan_title import RenamePlan, TitleChange
from bot.features.agents.split.writes import ClosePart, FilePart, IssueAsFiled
from bot.features.plans.drafts.comment_closing import CloseDraftComment
from bot.features.plans.drafts.comment_editing import DraftCommentEditWriteInput, EditDraftComment
from bot.features.plans.drafts.comment_notes import DraftCommentNote, WriteDraftCommentNote
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT, SECTION_ASPECTS, CommentTimes
from bot.features.plans.drafts.section import SectionWriteInput
from bot.features.plans.native.facts import MirrorLink
from bot.features.plans.plan_lines.facts import EditLines
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.features.plans.rollup.comment_pin import CommentPinEnd, CommentPinWriteInput
from bot.features.pulls.branches.closing import CloseMerged
from bot.features.pulls.checks.facts import HEAD_CHECK as DEPENDENCIES_CHECK
from bot.features.pulls.checks.facts import QUEUE_CHECK, TESTS_CHECK, VERDICT_CHECK
from bot.features.pulls.ci.rerun import RerunFailedJobs
from bot.features.pulls.merging.branch_deletion import DeleteMergedBranch
from bot.features.pulls.merging.request.plan_closing import CloseMergedPlan
from bot.features.upkeep.config_files.check import CONFIG_CHECK as CONFIGURATION_CHECK
from bot.features.upkeep.config_files.check import ConfigCheckWriteInput
from bot.features.upkeep.folding.write import MinimizeComment
from bot.github.files.patch_lines import PatchLine
from bot.github.port import Call
from bot.github.writes import marker
from bot.github.writes.check_run import Annotation, CheckRun, Conclusion
from bot.github.writes.label import Label
from bot.github.writes.line_comment import CommentedLine
from bot.github.writes.marker import strip_marker
from bot.github.writes.new_issue import NewIssue
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WritePerformed, WriteTask
from bot.lab.sandbox import acts
from bot.lab.sandbox.acts import Comment, EditIssue, OpenIssue
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.model.records import Issue
from bot.record.action import (
    BLOCKED_LABEL,
    Action,
    ActionKind,
    Aspect,
    CleanUpAfterTransfer,
    React,
    Reaction,
    RefreshItemAspect,
    Reply,
    Restore,
    Unreact,
    WithdrawOwnComment,
)
from bot.record.detail import CheckKept
from bot.record.draft import DraftPurpose
from bot.record.inbound import Actor
from bot.record.leaving import DeleteReplies
from bot.record.link import Link, Provenance
from bot.record.message import HelpShown
from bot.record.policy import Alias, FileKind
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.text.section import hash_section_content, set_section
from tests.github.virtual import REPOSITORY_NAME, START, TOKEN, ActionHarness

TEXT, OLDER = "Links of this item", "Links as they were"
LABEL = "blocked"
PLAN, NEWER_PLAN = "What I want:\r\n\r\n- all of it  \n", "What I want now:\r\n\r\n- half of it  \n"
CROSSED = "Two edits crossed."
CRASHED_IN_FLIGHT = Duration(24_000)
"""A request that was held for the client's time-out and took effect 14 s after its connection broke."""


@dataclass(frozen=True)
class Case:
    """``write`` is the method of the call on which the faults strike. ``anew``: what goes is no twin."""

    kind: ActionKind
    write: str
    task: Callable[[ActionHarness], WriteTask]
    shown: Callable[[ActionHarness], object]
    wanted: object
    anew: bool = False


def a_reply(stage: ActionHarness) -> WriteTask:
    return stage.task(Reply(stage.item, (HelpShown(),)), text=TEXT)


def a_reaction(stage: ActionHarness) -> WriteTask:
    return stage.task(React(stage.item, None, Reaction.EYES))


def a_reaction_to_a_comment(stage: ActionHarness) -> WriteTask:
    said = stage.world.act(Comment("anna", REPOSITORY_NAME, 29, "/ecos help"), stage.now)
    return stage.task(React(stage.item, CommentId(said.id), Reaction.ROCKET))


def a_reaction_taken_back(stage: ActionHarness) -> WriteTask:
    stage.do(a_reaction(stage))
    return stage.task(Unreact(stage.item, None, Reaction.EYES))


def reactions_to_the_comment(stage: ActionHarness) -> list[str]:
    (said,) = (c.id for c in stage.world.store.comments_on(stage.item) if c.author != stage.me)
    return stage.reactions(said)


def a_withdrawal(stage: ActionHarness) -> WriteTask:
    done = stage.do(a_reply(stage)).result
    assert isinstance(done, WritePerformed)
    assert done.comment
    return stage.task(WithdrawOwnComment(stage.item, done.comment))


def an_outdated_reply(stage: ActionHarness) -> WriteTask:
    stage.do(a_reply(stage))
    (reply,) = (comment for comment in stage.world.store.comments_on(stage.item) if comment.author == stage.me)
    return stage.task(MinimizeComment(stage.item, reply.id))


def a_rerun(stage: ActionHarness) -> WriteTask:
    item = pull(stage).at
    run = stage.world.act(acts.EndWorkflow("anna", REPOSITORY_NAME, "CI", "never_started", item.number), stage.now)
    grant_write_right(stage, "actions")
    return stage.task(RerunFailedJobs(item, run.id, 1))


def grant_write_right(stage: ActionHarness, permission: str) -> None:
    store = stage.world.store
    token = store.tokens[TOKEN]
    token = replace(token, permissions={**token.permissions, permission: "write"})
    app = replace(store.app, permissions={**store.app.permissions, permission: "write"})
    stage.world.store = replace(store, app=app, tokens=store.tokens.set(TOKEN, token))


def a_merged_branch(stage: ActionHarness) -> WriteTask:
    stage.world.act(acts.OpenPull("anna", REPOSITORY_NAME, "Work", "", 900, {"a": "1"}, head="ecos/29-work"), stage.now)
    stage.world.act(acts.MergePull("anna", REPOSITORY_NAME, 900), stage.now)
    grant_write_right(stage, "contents")
    merged = stage.world.store.issues[IssueId(stage.item.repo, 900)]
    assert merged.branch is not None
    return stage.task(DeleteMergedBranch(merged.at), write_input=frozenset([merged.branch.head]))


def list_runner_branches(stage: ActionHarness) -> list[str]:
    return [ref.name for ref in stage.world.store.tips if ref.name.startswith("ecos/")]


def count_attempts(stage: ActionHarness) -> list[int]:
    return [len(run.jobs) for run in stage.world.store.workflows.values()]


def shown_and_folded(stage: ActionHarness) -> list[tuple[str, bool]]:
    return [(strip_marker(comment.body), comment.minimized) for comment in stage.world.store.comments_on(stage.item)]


def brought_along(stage: ActionHarness) -> WriteTask:
    """What ecos wrote before the issue was moved: a reply, a roll-up, and a section among a person's words."""
    stage.do(a_reply(stage))
    older_links(stage)
    written(stage, sectioned(OLDER))
    return stage.task(CleanUpAfterTransfer(stage.item, until=stage.now, replies=True))


def a_closed_proposal(stage: ActionHarness) -> WriteTask:
    stage.do(replace(a_reply(stage), text=f"{TEXT}\n\n<sub>`/ecos approve 1f0c7a2e`</sub>"))
    action = CloseDraftComment(stage.item, DraftId("1f0c7a2e"), DraftPurpose.SUMMARY, approved=True)
    return stage.task(action, text="Approved.")


def an_edited_proposal(stage: ActionHarness) -> WriteTask:
    posted = stage.do(replace(a_reply(stage), text=set_section("", "draft", OLDER)))
    by = Provenance(stage.me, "anna", Permission.WRITE)
    action = EditDraftComment(stage.item, DraftId("1f0c7a2e"), by, TextId("old"), TextId("new"))
    return stage.task(action, comment=posted.result.comment, write_input=DraftCommentEditWriteInput(OLDER, TEXT))


def a_noted_proposal(stage: ActionHarness) -> WriteTask:
    comment = stage.do(replace(a_reply(stage), text=set_section("", "draft", OLDER))).result.comment
    posted_at = stage.world.store.comments[comment].updated_at // 1_000 * 1_000
    note = DraftCommentNote(DraftId("1f0c7a2e"), TextId("note"), (), CommentTimes(posted_at, posted_at, edited=False))
    return stage.task(WriteDraftCommentNote(stage.item, note), comment=comment, text=TEXT, over=OLDER)


def an_ended_question(stage: ActionHarness) -> WriteTask:
    asked = stage.do(replace(a_reply(stage), text="Ada asks:\n\n> Why?\n\nSay `/ecos release`."))
    return stage.task(EndQuestion(stage.item, asked.result.comment, "anna"), text="Ended.")


def replies_deleted(stage: ActionHarness) -> WriteTask:
    stage.do(written := a_reply(stage))
    return stage.task(DeleteReplies(stage.item, ((written.id, marker.hash_text(TEXT)),)))


def links(stage: ActionHarness, **more: Any) -> WriteTask:
    return stage.task(RefreshItemAspect(stage.item, ROLL_UP_ASPECT), **more)


def older_links(stage: ActionHarness) -> CommentId:
    done = stage.do(links(stage, text=OLDER)).result
    assert isinstance(done, WritePerformed)
    assert done.comment
    return done.comment


def label(stage: ActionHarness, present: bool) -> WriteTask:
    return stage.task(RefreshItemAspect(stage.item, BLOCKED_LABEL), write_input=Label(LABEL), present=present)


def label_off(stage: ActionHarness) -> WriteTask:
    stage.do(label(stage, present=True))
    return label(stage, present=False)


def planned(stage: ActionHarness, action: Action, method: str, path: str, **body: Any) -> WriteTask:
    task = stage.task(action)
    return replace(task, write_input=Call(task.installation, method, build_thread_path(task) + path, body=body))


def an_assignment_taken_back(stage: ActionHarness) -> WriteTask:
    action = Assign(stage.item, "anna")
    stage.do(planned(stage, action, "POST", "/assignees", assignees=["anna"]))
    return planned(stage, action, "DELETE", "/assignees", assignees=["anna"])


def a_renaming(stage: ActionHarness) -> WriteTask:
    task = stage.task(RenamePlan(stage.item, TextId("proposal"), TextId("title")))
    return replace(task, write_input=TitleChange(old=stage.world.store.issues[stage.item].title, new="Keep a diary"))


def a_reopening(stage: ActionHarness) -> WriteTask:
    stage.do(planned(stage, CloseDropped(stage.item, stage.item), "PATCH", "", state="closed"))
    return planned(stage, ReopenUnfinished(stage.item), "PATCH", "", state="open")


def a_discovery(stage: ActionHarness) -> WriteTask:
    action = FileIssue(stage.item, ClaimHolder("ada"), TextId(""), None)
    return stage.task(action, write_input=NewIssue("New"), text=TEXT)


def a_part(stage: ActionHarness) -> WriteTask:
    action = FilePart(stage.item, DraftId("1f0c7a2e"), "N1", stage.item.repo)
    return stage.task(action, write_input=NewIssue("New", ("skill:rust",)), text=TEXT)


def a_master_issue_of_a_file(stage: ActionHarness) -> WriteTask:
    action = FilePlan(stage.item, TextId(""), TextId(""))
    return stage.task(action, write_input=NewIssue("New"), text=TEXT)


def a_master_issue_of_a_round(stage: ActionHarness) -> WriteTask:
    return stage.task(OpenOccurrence(stage.item, DraftId("1f0c7a2e")), write_input=NewIssue("New"), text=TEXT)


def a_master_issue_of_a_revert(stage: ActionHarness) -> WriteTask:
    return stage.task(OpenRevert(stage.item, DraftId("1f0c7a2e")), write_input=NewIssue("New"), text=TEXT)


def an_undone_part(stage: ActionHarness) -> WriteTask:
    stage.do(a_part(stage))
    (new,) = (issue for issue in stage.world.store.issues.values() if issue.title == "New")
    action = ClosePart(stage.item, DraftId("1f0c7a2e"), "N1")
    return stage.task(action, write_input=IssueAsFiled(new.at.number, "New", frozenset({"skill:rust"})), text=TEXT)


def new_issues(stage: ActionHarness) -> int:
    return sum(issue.open and issue.title == "New" for issue in stage.world.store.issues.values())


def related(stage: ActionHarness, relation: Relation, present: bool = True) -> WriteTask:
    """The plan is to be a part of, or to depend on, another issue."""
    if stage.other is None:
        made = stage.world.act(OpenIssue("anna", REPOSITORY_NAME, "Another"), stage.now)
        stage.other = IssueId(stage.item.repo, made.number or 0)
    link = Link(stage.item, relation, stage.other)
    return stage.task(MirrorLink(link), other=REPOSITORY_NAME, present=present)


def unrelated(stage: ActionHarness, relation: Relation) -> WriteTask:
    stage.do(related(stage, relation))
    return related(stage, relation, present=False)


def relations(stage: ActionHarness) -> int:
    known = stage.world.store.relations
    return (stage.item in known.parents) + len(known.blocked_by(stage.item))


def pinned_links(stage: ActionHarness) -> WriteTask:
    return links(stage, text=TEXT, write_input=CommentPinWriteInput(True))


def links_pinned_late(stage: ActionHarness) -> WriteTask:
    """They stood before anybody pinned them, as a proposal did."""
    return links(stage, text=TEXT, comment=older_links(stage), write_input=CommentPinWriteInput(True))


def pinned_links_anew(stage: ActionHarness) -> WriteTask:
    done = stage.do(links(stage, text=OLDER, write_input=CommentPinWriteInput(True))).result
    assert isinstance(done, WritePerformed)
    plan = CommentPinWriteInput(True, CommentPinEnd.PINNED)
    return links(stage, text=TEXT, comment=done.comment, write_input=plan, anew=True)


def shown_and_pinned(stage: ActionHarness) -> list[tuple[str, bool]]:
    store = stage.world.store
    own = [comment for comment in store.comments_on(stage.item) if comment.author == stage.me]
    return [(strip_marker(comment.body), comment.pin is not None) for comment in own]


def forgotten_links(stage: ActionHarness) -> WriteTask:
    older_links(stage)
    return links(stage, text=TEXT)


def written(stage: ActionHarness, body: str) -> None:
    stage.world.act(EditIssue("anna", REPOSITORY_NAME, 29, body=body), stage.now)


def section(stage: ActionHarness, text: str | None = TEXT, **more: Any) -> WriteTask:
    """The plan has a body, and a person's last word in it."""
    if not body(stage):
        written(stage, PLAN)
    return stage.task(
        RefreshItemAspect(stage.item, LINK_THEORY_ASPECT), text=text, write_input=SectionWriteInput(**more)
    )


def other_section(stage: ActionHarness, text: str | None = TEXT) -> WriteTask:
    written(stage, sectioned(OLDER))
    return section(stage, text, wrote=hash_section_content(OLDER))


def second_section(aspect: Aspect, stage: ActionHarness) -> WriteTask:
    written(stage, sectioned(OLDER))
    return stage.task(RefreshItemAspect(stage.item, aspect), text=TEXT, write_input=SectionWriteInput())


def edited_section(stage: ActionHarness) -> WriteTask:
    written(stage, sectioned(OLDER).replace("were", "should be"))
    return section(stage, wrote=hash_section_content(OLDER), by_hand=True)


def sectioned(text: str) -> str:
    return set_section(PLAN, LINK_THEORY_ASPECT, text)


def body(stage: ActionHarness) -> str | None:
    return stage.world.store.issues[stage.item].body


def a_lost_edit(stage: ActionHarness) -> WriteTask:
    """Words that our section's write has replaced."""
    written(stage, sectioned(TEXT))
    return restoring(stage)


def another_lost_edit(stage: ActionHarness) -> WriteTask:
    """Words that our putting back of others has replaced."""
    written(stage, sectioned(TEXT))
    return restoring(stage, crossed=True)


def restoring(stage: ActionHarness, crossed: bool = False) -> WriteTask:
    action = Restore(stage.item, TextId("new"), TextId("old"), crossed)
    return stage.task(action, text=CROSSED, restored=NEWER_PLAN, over=PLAN)


def edited_lines(stage: ActionHarness, found: str = PLAN) -> WriteTask:
    written(stage, set_section(found, LINK_THEORY_ASPECT, TEXT))
    action = EditLines(stage.item, TextId("old"), TextId("new"), Actor(stage.me, "anna"), START)
    return stage.task(action, text=CROSSED, restored=PLAN.replace("it", "it (#3)"), over=PLAN, present=True)


def an_edit_that_crossed(stage: ActionHarness) -> WriteTask:
    written(stage, "Other words again.")
    return restoring(stage)


def restored(stage: ActionHarness) -> object:
    return body(stage), stage.comments()


def pull(stage: ActionHarness) -> Issue:
    """A pull request that brings a wrong configuration file."""
    files = {".github/ecos.yml": "checks: maybe\n"}
    opened = acts.OpenPull("anna", REPOSITORY_NAME, "Settings", files=files)
    number = stage.world.act(opened, stage.now).number
    return stage.world.store.issues[IssueId(stage.item.repo, number or 0)]


def a_line_remark(stage: ActionHarness) -> WriteTask:
    opened = pull(stage)
    assert opened.branch is not None
    line = CommentedLine(opened.branch.head, ".github/ecos.yml", PatchLine("+", 1, "checks: maybe"))
    return stage.task(PostFeedback(opened.at, "anna", Span(TextId("t"), 0, 1)), text=TEXT, write_input=line)


def list_feedback(stage: ActionHarness) -> list[str]:
    comments = stage.world.store.comments.values()
    return [strip_marker(comment.body) for comment in comments if comment.author == stage.me]


def a_check(stage: ActionHarness, aspect: Aspect = DEPENDENCIES_CHECK, summary: str = "Why.", **more: Any) -> WriteTask:
    pull_request = pull(stage)
    assert pull_request.branch is not None
    run = CheckRun("ecos", pull_request.branch.head, Conclusion.FAILURE, TEXT, summary, **more)
    return stage.task(RefreshItemAspect(pull_request.at, aspect), write_input=run)


def another_check(stage: ActionHarness) -> WriteTask:
    """The same run says something else."""
    before = a_check(stage)
    done = stage.do(before).result
    assert isinstance(done, WritePerformed)
    assert isinstance(before.write_input, CheckRun)
    run = replace(before.write_input, summary="Still.", known=done.details.get(CheckKept))
    return stage.task(before.action, write_input=run)


def a_configuration_check(stage: ActionHarness) -> WriteTask:
    pull_request = pull(stage)
    assert pull_request.branch is not None
    taken: dict[FileKind, tuple[Alias, ...]] = {FileKind.REPOSITORY: ()}
    plan = ConfigCheckWriteInput(pull_request.branch.head, Language.ENGLISH, taken, None, None)
    return stage.task(RefreshItemAspect(pull_request.at, CONFIGURATION_CHECK), write_input=plan)


def newest_check(stage: ActionHarness) -> object:
    newest = max(stage.world.store.checks.values(), key=lambda run: run.id)
    return newest.conclusion, len(newest.output.annotations)


LINKS, BLOCKED = (RefreshItemAspect, ROLL_UP_ASPECT), (RefreshItemAspect, BLOCKED_LABEL)
MIRROR, SECTION, RESTORE = ((MirrorLink, None), (RefreshItemAspect, LINK_THEORY_ASPECT), (Restore, None))
CASES = {
    "a reply": Case((Reply, None), "POST", a_reply, ActionHarness.comments, [TEXT]),
    "a remark on a line": Case((PostFeedback, None), "POST", a_line_remark, list_feedback, [TEXT]),
    "a reaction": Case((React, None), "POST", a_reaction, ActionHarness.reactions, ["eyes"]),
    "a reaction to a comment": Case(
        (React, None), "POST", a_reaction_to_a_comment, reactions_to_the_comment, ["rocket"]
    ),
    "a reaction taken back": Case((Unreact, None), "DELETE", a_reaction_taken_back, ActionHarness.reactions, []),
    "a withdrawal": Case((WithdrawOwnComment, None), "DELETE", a_withdrawal, ActionHarness.comments, []),
    "a re-run": Case((RerunFailedJobs, None), "POST", a_rerun, count_attempts, [2]),
    "a merged branch": Case((DeleteMergedBranch, None), "POST", a_merged_branch, list_runner_branches, []),
    "a folded reply": Case((MinimizeComment, None), "POST", an_outdated_reply, shown_and_folded, [(TEXT, True)]),
    "a closed proposal": Case(
        (CloseDraftComment, None),
        "PATCH",
        a_closed_proposal,
        ActionHarness.comments,
        [f"{TEXT}\n\n<sub>Approved.</sub>"],
    ),
    "an edited proposal": Case(
        (EditDraftComment, None), "PATCH", an_edited_proposal, ActionHarness.comments, [set_section("", "draft", TEXT)]
    ),
    "a noted proposal": Case(
        (WriteDraftCommentNote, None),
        "PATCH",
        a_noted_proposal,
        ActionHarness.comments,
        [set_section(set_section("", "draft", OLDER), "note", TEXT)],
    ),
    "an ended question": Case(
        (EndQuestion, None),
        "PATCH",
        an_ended_question,
        ActionHarness.comments,
        ["Ada asks:\n\n> Why?\n\nEnded. <!-- ecos:ended -->"],
    ),
    "no replies": Case((DeleteReplies, None), "DELETE", replies_deleted, ActionHarness.comments, []),
    "old comments": Case((CleanUpAfterTransfer, None), "DELETE", brought_along, restored, (PLAN, []), anew=True),
    "an old section": Case((CleanUpAfterTransfer, None), "PATCH", brought_along, restored, (PLAN, []), anew=True),
    "new links": Case(LINKS, "POST", lambda s: links(s, text=TEXT), ActionHarness.comments, [TEXT]),
    "other links": Case(
        LINKS, "PATCH", lambda s: links(s, text=TEXT, comment=older_links(s)), ActionHarness.comments, [TEXT]
    ),
    "pinned links": Case(LINKS, "POST", pinned_links, shown_and_pinned, [(TEXT, True)]),
    "a pin on new links": Case(LINKS, "PUT", pinned_links, shown_and_pinned, [(TEXT, True)]),
    "a pin on other links": Case(LINKS, "PUT", links_pinned_late, shown_and_pinned, [(TEXT, True)]),
    "pinned links anew": Case(LINKS, "POST", pinned_links_anew, shown_and_pinned, [(TEXT, True)], anew=True),
    "forgotten links": Case(LINKS, "PATCH", forgotten_links, ActionHarness.comments, [TEXT]),
    "no links": Case(LINKS, "DELETE", lambda s: links(s, comment=older_links(s)), ActionHarness.comments, []),
    "the comment of a run": Case(
        (RefreshItemAspect, RUN_COMMENT),
        "POST",
        lambda s: s.task(RefreshItemAspect(s.item, RUN_COMMENT), text=TEXT),
        ActionHarness.comments,
        [TEXT],
    ),
    "a label": Case(BLOCKED, "POST", lambda s: label(s, present=True), ActionHarness.labels, [LABEL]),
    "no label": Case(BLOCKED, "DELETE", label_off, ActionHarness.labels, []),
    "the label of a claim": Case(
        (RefreshItemAspect, CLAIM_LABEL_ASPECT),
        "POST",
        lambda s: s.task(RefreshItemAspect(s.item, CLAIM_LABEL_ASPECT), write_input=Label(LABEL), present=True),
        ActionHarness.labels,
        [LABEL],
    ),
    "an assignment": Case(
        (Assign, None),
        "POST",
        lambda s: planned(s, Assign(s.item, "anna"), "POST", "/assignees", assignees=["anna"]),
        lambda s: len(s.world.store.issues[s.item].assignees),
        1,
    ),
    "no assignment": Case(
        (Assign, None),
        "DELETE",
        an_assignment_taken_back,
        lambda stage: len(stage.world.store.issues[stage.item].assignees),
        0,
    ),
    "a finished issue": Case(
        (Close, None),
        "PATCH",
        lambda s: planned(s, Close(s.item, s.now), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "an issue that was closed without its work": Case(
        (ReopenUnfinished, None), "PATCH", a_reopening, lambda s: s.world.store.issues[s.item].open, True
    ),
    "a dropped issue": Case(
        (CloseDropped, None),
        "PATCH",
        lambda s: planned(s, CloseDropped(s.item, s.item), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "an issue that needs no change": Case(
        (CloseUnchanged, None),
        "PATCH",
        lambda s: planned(s, CloseUnchanged(s.item, TextId("why")), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "a pull request whose script changes nothing": Case(
        (CloseNeedlessPull, None),
        "PATCH",
        lambda s: planned(s, CloseNeedlessPull(s.item, s.item), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "a merged plan": Case(
        (CloseMergedPlan, None),
        "PATCH",
        lambda s: planned(s, CloseMergedPlan(s.item), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "a plan without work": Case(
        (CloseEmptyPlan, None),
        "PATCH",
        lambda s: planned(s, CloseEmptyPlan(s.item), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "a plan's title": Case(
        (RenamePlan, None),
        "PATCH",
        a_renaming,
        lambda s: s.world.store.issues[s.item].title,
        "Keep a diary",
    ),
    "an issue that a merge closes": Case(
        (CloseMerged, None),
        "PATCH",
        lambda s: planned(s, CloseMerged(s.item, s.now), "PATCH", "", state="closed"),
        lambda s: s.world.store.issues[s.item].open,
        False,
    ),
    "a discovered issue": Case((FileIssue, None), "POST", a_discovery, new_issues, 1, anew=True),
    "an issue of a split": Case((FilePart, None), "POST", a_part, new_issues, 1, anew=True),
    "the master issue of a file": Case((FilePlan, None), "POST", a_master_issue_of_a_file, new_issues, 1, anew=True),
    "the master issue of a round": Case(
        (OpenOccurrence, None), "POST", a_master_issue_of_a_round, new_issues, 1, anew=True
    ),
    "the master issue of a revert": Case(
        (OpenRevert, None), "POST", a_master_issue_of_a_revert, new_issues, 1, anew=True
    ),
    "an undone issue of a split": Case((ClosePart, None), "PATCH", an_undone_part, new_issues, 0),
    "a section": Case(SECTION, "PATCH", section, body, sectioned(TEXT)),
    "another section": Case(SECTION, "PATCH", other_section, body, sectioned(TEXT)),
    "a section approved anew": Case(SECTION, "PATCH", edited_section, body, sectioned(TEXT)),
    **{
        f"a second section, {aspect}": Case(
            (RefreshItemAspect, aspect),
            "PATCH",
            partial(second_section, aspect),
            body,
            set_section(sectioned(OLDER), aspect, TEXT),
        )
        for aspect in SECTION_ASPECTS.values()
        if aspect != LINK_THEORY_ASPECT
    },
    "no section": Case(SECTION, "PATCH", lambda s: other_section(s, None), body, PLAN),
    "edited lines": Case(
        (EditLines, None),
        "PATCH",
        edited_lines,
        restored,
        (set_section(PLAN.replace("it", "it (#3)"), LINK_THEORY_ASPECT, TEXT), []),
    ),
    "lines that changed meanwhile": Case(
        (EditLines, None),
        "POST",
        lambda s: edited_lines(s, NEWER_PLAN),
        restored,
        (set_section(NEWER_PLAN, LINK_THEORY_ASPECT, TEXT), [CROSSED]),
    ),
    "an edit put back": Case(
        RESTORE, "PATCH", a_lost_edit, restored, (set_section(NEWER_PLAN, LINK_THEORY_ASPECT, TEXT), [])
    ),
    "another edit put back": Case(
        RESTORE, "PATCH", another_lost_edit, restored, (set_section(NEWER_PLAN, LINK_THEORY_ASPECT, TEXT), [CROSSED])
    ),
    "an edit that crossed": Case(RESTORE, "POST", an_edit_that_crossed, restored, ("Other words again.", [CROSSED])),
    "a check": Case((RefreshItemAspect, DEPENDENCIES_CHECK), "POST", a_check, newest_check, ("failure", 0)),
    "another check": Case(
        (RefreshItemAspect, DEPENDENCIES_CHECK), "PATCH", another_check, newest_check, ("failure", 0)
    ),
    "a check with many remarks": Case(
        (RefreshItemAspect, QUEUE_CHECK),
        "PATCH",
        lambda s: a_check(s, QUEUE_CHECK, annotations=(Annotation("a", 1, "", "b"),) * 60),
        newest_check,
        ("failure", 60),
    ),
    "a verdict with too many bytes": Case(
        (RefreshItemAspect, VERDICT_CHECK),
        "POST",
        lambda s: a_check(s, VERDICT_CHECK, "é" * 40_000),
        newest_check,
        ("failure", 0),
    ),
    "a check of the tests": Case(
        (RefreshItemAspect, TESTS_CHECK), "POST", lambda s: a_check(s, TESTS_CHECK), newest_check, ("failure", 0)
    ),
    "a check of a file": Case(
        (RefreshItemAspect, CONFIGURATION_CHECK), "POST", a_configuration_check, newest_check, ("failure", 1)
    ),
    "a parent": Case(MIRROR, "POST", lambda s: related(s, Relation.PART_OF), relations, 1),
    "no parent": Case(MIRROR, "DELETE", lambda s: unrelated(s, Relation.PART_OF), relations, 0),
    "a blocker": Case(MIRROR, "POST", lambda s: related(s, Relation.DEPENDS_ON), relations, 1),
    "no blocker": Case(MIRROR, "DELETE", lambda s: unrelated(s, Relation.DEPENDS_ON), relations, 0),
}


@dataclass(frozen=True)
class Trouble:
    """Rules for writes ("WRITE") or reads; ``lost_answers``: 5xx after the write."""

    rules: tuple[Rule, ...] = ()
    lost_answers: int = 0

    def plan(self, write: str, stale_lists: int) -> FaultSchedule:
        rules = (Rule(r.fault, write if r.method == "WRITE" else r.method, times=r.times) for r in self.rules)
        return FaultSchedule(rules=tuple(rules), stale_lists=Duration(stale_lists))


def once(fault: Any, times: int = 1) -> Trouble:
    return Trouble((Rule(fault, "WRITE", times=times),))


TROUBLES = {
    "none": Trouble(),
    "5xx before": once(ErrorStatus(502)),
    "5xx before, often": once(ErrorStatus(503), times=6),
    "5xx after": Trouble(lost_answers=1),
    "5xx after, twice": Trouble(lost_answers=2),
    "time-out before": once(TimeoutBefore()),
    "time-out after": once(TimeoutAfter()),
    "broken, then done at once": once(LateWrite(Duration(0))),
    "broken, then done 5 s later": once(LateWrite(Duration(5_000))),
    "broken, then done 15 s later": once(LateWrite(Duration(15_000))),
    "broken twice": once(LateWrite(Duration(15_000)), times=2),
    "429": once(ErrorStatus(429, retry_after_s=60)),
    "secondary limit": once(ErrorStatus(403, retry_after_s=30)),
    "secondary limit without a date": once(ErrorStatus(403)),
    "time-out after, and then no lookup": Trouble(
        (Rule(TimeoutAfter(), "WRITE"), Rule(ErrorStatus(502), "GET", times=3))
    ),
    "in flight when the process died": once(LateWrite(CRASHED_IN_FLIGHT)),
}
