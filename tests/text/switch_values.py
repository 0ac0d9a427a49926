"""Lists the values that code passes to each switch of a template. ``test_switches.py`` walks them.

A switch is named by its place, its macro and its value. The place is the folder of a text below ``bot/``, or the
file of a page. Each switch is in one of the three tables.
"""

from collections.abc import Iterable
from typing import get_args, get_type_hints

from bot.basics.vocabulary import CheckLevel, ItemState, PinKind, PinStage, Relation
from bot.crews.item_results import PlanItemStatus
from bot.crews.split_draft import LeftOutKind
from bot.dashboard.controls import RAISABLE_LIMITS, Operation
from bot.dashboard.graphs.drawing import EdgeStyle
from bot.dashboard.home.needs import NEED_GROUPS
from bot.dashboard.home.rows import PlanRisk
from bot.dashboard.issue.links import LinkSource
from bot.dashboard.review.diff_data import DiffScope, FoldReason, Omission
from bot.dashboard.review.feedback.rows import FeedbackRow
from bot.dashboard.review.warning_controls import WarningOperation
from bot.dashboard.runs.rows import RunState
from bot.dashboard.runs.transcript import Completeness
from bot.features.agents.claims.barriers import AgentBarrier
from bot.features.agents.claims.messages import WorkRefusalReason
from bot.features.agents.repairs.persons_pulls import PushObstacle
from bot.features.agents.reverts.facts import RevertRefusal, StayReason
from bot.features.agents.runs.drops.facts import DropRefusal
from bot.features.agents.runs.head_tests.result import HeadOutcome
from bot.features.agents.runs.steering import refusals
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.sessions.messages import SessionRefusalReason, SessionReplyKind
from bot.features.agents.split.choice.selectors import LeftOutReason
from bot.features.agents.split_drafts.flaws import DraftFlaw
from bot.features.oversight.awareness.needs import NeedKind
from bot.features.oversight.awareness.next_step.rule import REPAIRABLE_DOUBTS
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.features.oversight.awareness.stage.position import PlanCondition
from bot.features.oversight.preflight.in_draft.texts import _GITHUB_PROBLEMS
from bot.features.oversight.review.sections import SectionKind
from bot.features.plans.drafts.details import MasterStatus
from bot.features.plans.drafts.facts import DraftEndReason
from bot.features.plans.drafts.research.matcher import ReferenceStatus
from bot.features.plans.drafts.table import AGENT_STAGES, DraftStage
from bot.features.plans.drafts.writers.session_notes_writer import NOTE_KINDS_BY_PRIORITY
from bot.features.plans.tracking.tracking import TrackingOutcome
from bot.features.pulls.merging.outside.announcing import DEPENDENT_TEST_KIND
from bot.features.pulls.merging.replies import MergeRefusalReason
from bot.features.pulls.merging.request.arguments import MergeStepName, MergeStepState
from bot.features.pulls.merging.request.prediction_data import OmissionReason
from bot.features.pulls.merging.testing.testers import MERGE_TEST_KIND
from bot.findings.detail import ModelStatement
from bot.findings.finding import HeadTestOutlook
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.of_commits import _KNOWN_OUTCOMES
from bot.orchestrator.say.unresolved import UnresolvedCause
from bot.record.clients import NOT_STARTED_ENDINGS, PROFILE_FAULTS, AgentAttemptEnding
from bot.record.draft import BibliographyCheckOutcome, CrewFault, DraftAuthorKind, DraftPurpose, RepeatPeriod
from bot.record.link import InferredLinkClue
from bot.record.message import MistakeKind
from bot.record.observed import LateCommandSkipReason
from bot.record.pins import PinFate
from bot.record.previews import CopyState
from bot.record.proof import CriterionStatus, EarlierTestsOutcome, FileFault, ReviewFailure, UnpublishedReason
from bot.record.session import TASK_KINDS, NoteKind
from bot.runner.copies import errors
from bot.runner_api.activity import ActivityKind
from bot.runner_api.preflight.report import CommandOutcome, Problem
from bot.runner_api.previews import PreviewFailure
from bot.runner_api.runs import LimitName
from bot.state.feature_tables import recurring_changes
from bot.state.feature_tables.attempts import InterventionReason
from bot.state.feature_tables.claims import ClaimStage
from bot.state.feature_tables.consent import RequestKind
from bot.state.feature_tables.job_waits import JobObstacle
from bot.state.feature_tables.merge_tests import MergeTestOutcome
from bot.state.feature_tables.merges import GitHubOnly, MergeStage, RebaseObstacle, UntestedReason
from bot.state.feature_tables.plan_feedback import PlanFeedbackStage
from bot.state.feature_tables.plan_reviews import PlanReviewStage
from bot.state.feature_tables.recurring_changes import OccurrenceOutcome
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.suggestions import ModelVerdict
from bot.state.native_relations import MIRROR_FAILURES, MIRRORED_RELATIONS
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from bot.work.breakdown import Place
from bot.work.closing import IssueClosingOutcome
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.revert_states import RevertState


def without(values: Iterable[str], *left_out: str) -> list[str]:
    """Return ``values`` without those that the caller of a macro handles itself, or never has."""
    return [value for value in values if value not in left_out]


def list_literals(record: type, field: str) -> tuple[str, ...]:
    """Return the values of a field whose type is a ``Literal``."""
    return get_args(get_type_hints(record)[field])


_BASE_TESTS = ("", "passed", "failed", "not-run", "no-test", "checks-nothing", "idle", "old-failures", "unproven")
_GAPS = ("", MergeTestOutcome.BASE_FAILS, MergeTestOutcome.NO_COMMAND)
_DEPENDENCY_STATES = (
    *ItemState,
    ReasonKind.SIDE_BRANCH,
    # `get_end_reason` does not tell a duplicate from other dropped work.
    *(
        kind
        for kind, status in STATUS_BY_REASON.items()
        if status is WorkStatus.DROPPED and kind != ReasonKind.REPLACED
    ),
)
_WRITING_ENGINES = without(DraftAuthorKind, DraftAuthorKind.PERSON)

WALKS: dict[str, Iterable[str]] = {
    "features/agents/batches:group:outcome": (*CopyState, "changes", "idle", "failed", "unseen", "forbidden"),
    "features/agents/batches:order:period": RepeatPeriod,
    "features/agents/claims:barrier:barrier": AgentBarrier,
    "features/agents/claims:refused:reason": WorkRefusalReason,
    "features/agents/recurring_changes:last_round:outcome": OccurrenceOutcome,
    "features/agents/recurring_changes:master_issue:period": RepeatPeriod,
    "features/agents/recurring_changes:omitted:omission": without(
        recurring_changes.OmissionReason, recurring_changes.OmissionReason.FAILED
    ),
    "features/agents/recurring_changes:order:period": RepeatPeriod,
    "features/agents/split_drafts:left_out_title:kind": without(LeftOutKind, LeftOutKind.OTHER, LeftOutKind.PERSON),
    "features/agents/split_drafts:outdated_issue:what": ("done", "passage", "gone", "reworded"),
    "features/agents/split_drafts:repositories_left_out:left_out_reason": LeftOutReason,
    "features/agents/repairs:push_refused:obstacle": PushObstacle,
    "features/agents/runs:question:need": without(InterventionReason, InterventionReason.STOPPED),
    "features/agents/runs/comment:result:ending": ("", "overtaken", *AgentAttemptEnding),
    "features/agents/runs/comment:run:need": ("", *InterventionReason),
    "features/agents/reverts:refused:why": RevertRefusal,
    "features/agents/reverts:stays:why": StayReason,
    "features/agents/runs/consent:request:kind": RequestKind,
    "features/agents/runs/drops:still_recurs:period": RepeatPeriod,
    "features/agents/runs/drops:refused:why": DropRefusal,
    "features/agents/runs/head_tests:next_step:outcome": HeadOutcome,
    "features/agents/runs/head_tests:outcome:outcome": HeadOutcome,
    "features/agents/runs/plan_review:plan_review:stage": PlanReviewStage,
    "features/agents/runs/steering:refused:why": refusals.RefusalReason,
    "features/agents/runs/turns:turn:cause": TurnCause,
    "features/agents/sessions:heading:kind": ("task", *without(NoteKind, *TASK_KINDS)),
    "features/agents/sessions:refused:reason": SessionRefusalReason,
    "features/agents/sessions:row:kind": NoteKind,
    "features/agents/sessions:told:news": SessionReplyKind,
    "features/agents/split/plan_feedback:outcome:stage": without(
        PlanFeedbackStage, PlanFeedbackStage.WAITING, PlanFeedbackStage.FAILED
    ),
    "features/oversight/awareness/next_step:button:kind": StepKind,
    "features/oversight/awareness/next_step:flaw:doubt": ("", *REPAIRABLE_DOUBTS),
    "features/oversight/awareness/next_step:step:kind": StepKind,
    "features/oversight/awareness/stage:label:condition": PlanCondition,
    "features/oversight/awareness/stage:revert_label:state": RevertState,
    "features/oversight/preflight/in_draft:base_test:outcome": _BASE_TESTS,
    "features/oversight/preflight/in_draft:finding:problem": without(Problem, Problem.NO_BASE, *_GITHUB_PROBLEMS),
    "features/oversight/review:plan_wait:state": ("", *_DEPENDENCY_STATES),
    "features/oversight/review:section_title:kind": SectionKind,
    "features/plans/drafts:activity:stage": without(DraftStage, DraftStage.STARTING, *AGENT_STAGES),
    "features/plans/drafts:agent_activity:stage": AGENT_STAGES,
    "features/plans/drafts:approved:purpose": DraftPurpose,
    "features/plans/drafts:approved:section": ("link-theory", "summary"),
    "features/plans/drafts:ended:ending": DraftEndReason,
    "features/plans/drafts:explanation:kind": ("conflict", "how", "missing"),
    "features/plans/drafts:finding:finding": PlanItemStatus,
    "features/plans/drafts:found_by:engine": _WRITING_ENGINES,
    "features/plans/drafts:name_with_state:state": ItemState,
    "features/plans/drafts:never_updated:purpose": DraftPurpose,
    "features/plans/drafts:new_link:relation": ("part-of", "implements"),
    "features/plans/drafts:notes_title:kind": NOTE_KINDS_BY_PRIORITY,
    "features/plans/drafts:nothing_to_report:purpose": ("split", "updates", "summary", "changelog", "lines"),
    "features/plans/drafts:section_name:purpose": DraftPurpose,
    "features/plans/drafts:section_origin:author": ("", *DraftAuthorKind),
    "features/plans/drafts:stale:purpose": DraftPurpose,
    "features/plans/drafts:statement:box": ("", "ticked", "unticked"),
    "features/plans/drafts:statement:state": (*ItemState, ReasonKind.NOT_PLANNED, ReasonKind.REVERTED),
    "features/plans/drafts:status_name:status": (*MasterStatus, ReasonKind.NOT_PLANNED, ReasonKind.REVERTED),
    "features/plans/drafts:summary_list:name": (
        "finished",
        "blocked",
        "open",
        "tasks",
        "pulls",
        "not-planned",
        "reverted",
        "masters",
    ),
    "features/plans/drafts:titled_work:state": ItemState,
    "features/plans/drafts:why_failed:fault": CrewFault,
    "features/plans/drafts:work_state:state": (
        *ItemState,
        ReasonKind.NOT_PLANNED,
        ReasonKind.REVERTED,
        ReasonKind.UNMERGED,
    ),
    "features/plans/drafts:written_by:engine": _WRITING_ENGINES,
    "features/plans/drafts/research:outcome:outcome": BibliographyCheckOutcome,
    "features/plans/drafts/research:row:field": ("id", "title", "authors", "year"),
    "features/plans/drafts/research:row:status": ReferenceStatus,
    "features/plans/rollup:crowded:relation": MAX_RELATIONS_PER_ISSUE,
    "features/plans/tracking:tracking:outcome": TrackingOutcome,
    "features/pulls/checks:dependency:state": ("", *_DEPENDENCY_STATES),
    "features/pulls/checks:left_open:why": [
        outcome.value for outcome in IssueClosingOutcome if not outcome.closes_issue
    ],
    "features/pulls/checks:level_note:level": CheckLevel,
    "features/pulls/checks:unread:cause": UnresolvedCause,
    "features/pulls/merging:gap_unannounced:outcome": _GAPS,
    "features/pulls/merging:github_only:reason": GitHubOnly,
    "features/pulls/merging:not_rebased:obstacle": RebaseObstacle,
    "features/pulls/merging:omission:why": (
        *without(OmissionReason, OmissionReason.DROPPED_WORK),
        "elsewhere",
        "cycle",
        "dropping",
    ),
    "features/pulls/merging:refused:why": MergeRefusalReason,
    "features/pulls/merging:stage:stage": MergeStage,
    "features/pulls/merging/outside:gap:outcome": _GAPS,
    "features/pulls/merging/pins:package_change:kind": ("new", "removed", "same", "upgrade"),
    "features/pulls/merging/pins:pin_announced:fate": PinFate,
    "features/pulls/merging/pins:pin_announced:kind": PinKind,
    "features/pulls/merging/pins:pin_stage:stage": without(PinStage, PinStage.UNMERGED),
    "features/pulls/merging/progress:step_label:name": MergeStepName,
    "features/pulls/merging/progress:step_words:name": MergeStepName,
    "features/pulls/merging/progress:step_words:state": MergeStepState,
    "features/pulls/merging/testing:job_wait:obstacle": JobObstacle,
    "features/pulls/merging/testing:test_gap:outcome": _GAPS,
    "features/pulls/merging/testing:untested_announced:why": UntestedReason,
    "findings:answer:status": CriterionStatus,
    "findings:file_fault:fault": FileFault,
    "findings:has_verdict:result": Verdict,
    "findings:no_review:why": ("", *ReviewFailure),
    "findings:test_outlook:why": HeadTestOutlook,
    "findings:verdict:result": Verdict,
    "findings:what_happened:kind": FindingKind,
    "findings:why_unknown:outcome": (
        "",
        *without(EarlierTestsOutcome, *_KNOWN_OUTCOMES, EarlierTestsOutcome.FAILED_BEFORE),
    ),
    "findings:why_unpublished:why": UnpublishedReason,
    "orchestrator/say:inferred_place:clue": InferredLinkClue,
    "orchestrator/say:mistake:kind": MistakeKind,
    "orchestrator/say:native:relation": MIRRORED_RELATIONS,
    "orchestrator/say:not_run:why": LateCommandSkipReason,
    "orchestrator/say:place:comment": ("", "comment", "review", "review comment"),
    "orchestrator/say:revert_notice:state": RevertState,
    "orchestrator/say:state:value": ItemState,
    "orchestrator/say:unmirrored:end": MIRROR_FAILURES,
    "orchestrator/say:verb:relation": Relation,
    "runner_api/preflight:base_test:outcome": _BASE_TESTS,
    "runner_api/preflight:command_outcome:outcome": CommandOutcome,
    "runner_api/preflight:finding:problem": Problem,
    "runner_api/preflight:limit:name": get_args(LimitName),
    "runner_api/preflight:refusal:reason": (
        "invisible",
        "masked",
        "open-quote",
        "needs-shell",
        "outside",
        "in-profile",
        "changed-meanwhile",
    ),
    "runner_api/preflight:search:stage": ("running", "found", "nothing", "failed"),
    "runner/copies:refusal:reason": errors.RefusalReason,
    "work:reason:why": ReasonKind,
    "work:taken:stage": ClaimStage,
    "actions.html:profiles:profile.paused": PROFILE_FAULTS,
    "actions.html:state:run.state": get_args(RunState),
    "activities.html:now:activity.kind": get_args(ActivityKind),
    "controls.html:raise_limit:limit": RAISABLE_LIMITS,
    "controls.html:show:operation": Operation,
    "issue/links.html:source:one.how": list_literals(LinkSource, "how"),
    "plan/lines.html:open_count:place": Place,
    "review/warning_controls.html:show:control.operation": get_args(WarningOperation.__value__),
    "graphs.html:figure:edge.kind": list_literals(EdgeStyle, "kind"),
    "home.html:plan_of_people:master.risk": PlanRisk,
    "issue/starting.html:split_progress:progress.stage": DraftStage,
    "macros.html:purpose:value": DraftPurpose,
    # Code is hidden only from the readers of a thread, and a typed plan has none.
    "plan/suggestions.html::row.model_verdict": ModelVerdict,
    "plan_files/typed.html::group.reason": without(LeftOutReason, LeftOutReason.HIDDEN_CODE),
    "review/diff.html:file_badges:file.folded": get_args(FoldReason),
    "review/diff.html:file_diff:file.omitted": get_args(Omission),
    "review/diff_page.html::diff.scope": get_args(DiffScope),
    "review/issue.html:criteria:row.status": CriterionStatus,
    "review/pull.html:facts:wait.state": ("unknown", *_DEPENDENCY_STATES),
    "review/feedback.html:entry:row.kind": list_literals(FeedbackRow, "kind"),
    "review/story.html:cause:request.reason": RepairReason,
    "review/verdict.html:statement_label:statement": ModelStatement,
    "signals.html:label:rule": (*AwarenessRuleId, *without(NeedKind, *NEED_GROUPS)),
    "transcript.html::section.completeness": get_args(Completeness),
}
"""The switches that have words for each of these values, and fail for any other."""

OPEN_WALKS: dict[str, Iterable[str]] = {
    "features/agents/split_drafts:problem:what": without(DraftFlaw, DraftFlaw.UNCOVERED),
    "features/oversight/awareness:runner:ending": NOT_STARTED_ENDINGS,
    "features/plans/drafts:choice_refused:problem": (*PreviewFailure, "no-match"),
    "features/plans/drafts:flaw_name:flaw": DraftFlaw,
    "features/pulls/merging/testing:job_wait:kind": ("revert", "pin", MERGE_TEST_KIND, DEPENDENT_TEST_KIND),
    "features/upkeep/undo:late:what": (
        "adopt",
        "split",
        "lines",
        "section",
        "findings",
        "updates",
        "summary",
        "changelog",
        "bibliography",
    ),
    "work:status:value": WorkStatus,
}
"""The switches that have words for each of these values, and neutral words for any other.

Such a value is free text in the log, which another version may have written, or it may be missing.
"""

TRUE_FOR_ALL: dict[str, str] = {
    "activities.html:purpose:kind": "any other job, and an attempt, is running",
    "cli/notify:announcement:event": "any other event is a cause for which work waits for a person",
    "features/agents/claims:refused:stage": "two stages add a hint",
    "features/agents/split_drafts:left_out_entry:kind": "whatever is no question is a reason",
    "features/agents/runs:script_outcome:outcome": "the script gave no pull request, however it ended",
    "features/agents/runs/turns:with_mover:mover": "it is the reader's turn, or it is not",
    "features/agents/sessions:nearly_full:what": "it prints the value, which is the same word in French",
    "features/oversight/awareness/stage:headline:condition": "it counts issues once there are some",
    "features/oversight/awareness/stage:headline:stage": "it counts the ready issues until the merge begins",
    "features/oversight/review/plan_comment:merges:condition": "it is the reader's turn unless a merge has begun",
    "features/plans/drafts:docs:purpose": "it prints the value as an option",
    "features/plans/drafts:ended:purpose": "any proposal can be called empty",
    "features/plans/drafts:purpose_name:purpose": "`section_name` has the other names",
    "features/plans/drafts:section_origin:purpose": "ecos has drafted it, whatever the purpose",
    "features/pulls/merging:other_method:used": "It names the method, and any but a merge commit loses the history.",
    "features/upkeep/config_files:explanation:cause": "it quotes the English words",
    "findings:names_label:kind": "a finding concerns its names",
    "findings:next_step:kind": "a doubt gets the step to ask for a repair, and other findings need none",
    "findings:test_limitation:kind": "it points to the verdict",
    "runner/attempt:script_cause:cause": "it quotes the English words",
    "activity.html::event.type": "it prints the value",
    "activity.html:details:type": "it prints who has acted",
    "macros.html:merge_stage:stage": "any other stage means that it is not merged",
    "issue/links.html:change:notice.change": "a link that was not rejected was made or removed",
    "plan/board.html::place": "the counted work has its status as its heading",
    "signals.html:draft:row.purpose": "only the issues of a split have a page of their own",
    "replicas.html::group.engine": "each member is a replica",
    "review/diff.html:file_badges:file.status": "two of GitHub's statuses add a badge",
    "session.html::status": "a session is open, or it is not",
    "words.html:word:value": "it prints the value",
    "work.html::listed_status": "`status_word` has the other words",
}
"""The switches whose last branch holds for every other value, each with the reason."""
