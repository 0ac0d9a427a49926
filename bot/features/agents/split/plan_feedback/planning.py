"""Tells the planner where the plan of feedback stands, and checks its answer."""

from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, TextId
from bot.crews.brief import Brief
from bot.crews.split_draft import MAX_REPLY_LENGTH, EarlierPlanFeedback, IssueAtWork, SplitDraft
from bot.features.agents.repairs.findings import list_quoted_repos, select_findings, word_as_plain_text
from bot.features.agents.repairs.plan_feedback import list_earlier_plan_feedback, read_planner_reply
from bot.features.agents.split.feedback_text import prepare_plan_feedback_words
from bot.features.agents.split.lookups import SplitLookups
from bot.features.agents.split.plan_feedback.inbounds import PlanFeedbackAdvanced
from bot.features.agents.split.plan_feedback.steps import address_plan_feedback, hand_over
from bot.features.agents.split.plan_feedback.watcher import fetch_permitted_repos
from bot.features.agents.split_drafts.flaws import DraftFlaw, list_flaws
from bot.features.agents.split_drafts.names import resolve_item_name
from bot.features.agents.split_drafts.text_check import TextChecker
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.plan_feedback import PlanFeedback, PlanFeedbackStage
from bot.state.feature_tables.pushed_commits import list_standing_commits
from bot.state.own_texts import read_words_for_agent
from bot.state.visibility import may_show_code
from bot.text.hidden_text import strip_hidden_text, strip_invisible_characters
from bot.text.plain import truncate_line
from bot.work.plan_feedback import find_pull_for_plan_feedback, list_open_issues

MAX_EARLIER_PLAN_FEEDBACK = 3
MAX_CHARS_PER_TEXT = 1_500
MAX_CHARS_OF_ISSUES = 30_000
"""What the tasks, summaries and findings of all issues may take of the planner's prompt."""


class PlanFeedbackAnswer(Record):
    """The checked answer of a planner to feedback."""

    concerned: tuple[IssueId, ...]
    reply: str
    proposes_issues: bool
    withdraws_proposal: bool


async def add_issues_at_work(brief: Brief, feedback: PlanFeedback, lookups: SplitLookups, audience: Audience) -> Brief:
    """Return ``brief`` with the plan's open issues in place of its open lines, which the feedback is not about."""
    assert brief.wish is not None
    state = audience.state
    issues = list_open_issues(brief.target, state)
    if not issues:
        raise NoDraft(CrewFault.UNGROUNDED)
    room = min(MAX_CHARS_PER_TEXT, MAX_CHARS_OF_ISSUES // (3 * len(issues)))
    rows = []
    for issue in issues:
        title, body = await lookups.attribute_title_and_body(issue)
        pull = find_pull_for_plan_feedback(issue, state)
        shows_code = may_show_code(state, issue.repo, brief.target.repo)
        shown_pull = pull if shows_code and brief.reads_code else None
        pushed_commits = list_standing_commits(issue, shown_pull, state) if shown_pull else []
        summaries = filter(None, (lookups.get_stored_text(pushed.summary) for pushed in reversed(pushed_commits)))
        unfinished = "begun" if issue in AGENT_RUNS.of(state) else "not begun"
        row = IssueAtWork(
            id=issue,
            item=str(audience.render_short_name(issue)),
            state="done, in an unmerged pull request" if pull else unfinished,
            title=title.get_readable_text() or "",
            task=truncate_line(body.get_readable_text() or "", room),
            summary=truncate_line(strip_hidden_text(next(summaries, "")), room),
            open_findings=truncate_line(_describe_findings(issue, shown_pull, audience), room) if shown_pull else "",
        )
        rows.append(row)
    earlier = tuple(
        EarlierPlanFeedback(
            words=prepare_plan_feedback_words(
                read_words_for_agent(other.words, other.by.login, state, audience.words), MAX_CHARS_PER_TEXT
            ),
            your_reply=read_planner_reply(other, brief.target.repo, state, audience.words),
        )
        for other in list_earlier_plan_feedback(brief.target, feedback, state)[-MAX_EARLIER_PLAN_FEEDBACK:]
    )
    instructions = replace(brief.wish, issues_at_work=tuple(rows), earlier_wishes=earlier)
    if not brief.text.strip():
        plan_title, _ = await lookups.attribute_title_and_body(brief.target)
        brief = replace(brief, text=plan_title.get_readable_text() or "")
    if instructions.earlier and any(issue.lines for issue in instructions.earlier.issues):
        return replace(brief, wish=instructions)  # The open draft must keep its lines.
    return replace(brief, wish=instructions, theory=(), omitted=0)


def _describe_findings(issue: IssueId, pull: IssueId, audience: Audience) -> str:
    """Word the findings that a repair for ``issue`` would get, as far as the readers of the plan may see them too."""
    return "\n\n".join(
        word_as_plain_text(finding)
        for finding in select_findings(issue, pull, audience, is_for_whole_pull=False)
        if all(
            audience.may_read_code(repo) and may_show_code(audience.state, repo, issue.repo)
            for repo in list_quoted_repos(finding, pull)
        )
    )


def check_answer(
    split_draft: SplitDraft, verified: VerifiedDraft, brief: Brief, lookups: SplitLookups, audience: Audience
) -> PlanFeedbackAnswer:
    """Return what ``split_draft`` does about the wish. Raises NoDraft if that is nothing, or a part would get lost."""
    assert brief.wish is not None
    concerned = {resolve_item_name(name, audience) for name in split_draft.concerned}
    if not concerned <= {issue.id for issue in brief.wish.issues_at_work}:
        raise NoDraft(CrewFault.UNKNOWN_ISSUE)
    earlier_issues = brief.wish.earlier.issues if brief.wish.earlier else ()
    has_new_issues = bool(split_draft.issues) and split_draft.issues != earlier_issues
    if has_new_issues and not verified.issues:
        raise NoDraft(CrewFault.UNFIT_ISSUES, flaws=list_flaws(verified.problems))
    answer = PlanFeedbackAnswer(
        concerned=tuple(sorted(filter(None, concerned))),
        reply=_screen_reply(split_draft.reply, brief, lookups, audience),
        proposes_issues=has_new_issues,
        withdraws_proposal=bool(earlier_issues) and not split_draft.issues,
    )
    if not (answer.concerned or answer.reply or answer.proposes_issues or answer.withdraws_proposal):
        raise NoDraft(CrewFault.EMPTY_ANSWER)
    return answer


async def build_answer_step(
    draft: Draft, feedback: PlanFeedback, answer: PlanFeedbackAnswer, reply: TextId | None, lookups: SplitLookups
) -> PlanFeedbackAdvanced:
    """Return the step that carries out ``answer``, within the rights of the person who made ``feedback``."""
    plan = draft.item
    permitted = await fetch_permitted_repos(feedback, answer.concerned, lookups)
    state = lookups.state
    changes_draft = answer.proposes_issues or answer.withdraws_proposal
    if changes_draft and draft.revises and draft.revises not in OPEN_DRAFTS.of(state):
        # The answer builds on a draft that was approved or rejected meanwhile.
        return PlanFeedbackAdvanced(plan, feedback, replace(feedback, stage=PlanFeedbackStage.WAITING))
    shown_repos = {*lookups.code_tools.seen_texts, *(cited.item.repo for cited in draft.stands)}
    shown_repos.update(
        repo for earlier in list_earlier_plan_feedback(plan, feedback, state) for repo in earlier.sources
    )
    answered = replace(
        address_plan_feedback(feedback, answer.concerned, permitted, state),
        stage=PlanFeedbackStage.PROPOSED if answer.proposes_issues else PlanFeedbackStage.ANSWERED,
        reply=reply,
        sources=tuple(repo for repo in sorted(shown_repos) if may_show_code(state, repo, plan.repo)),
    )
    return replace(hand_over(plan, feedback, answered, state), withdraws_proposal=answer.withdraws_proposal)


def _screen_reply(reply: str, brief: Brief, lookups: SplitLookups, audience: Audience) -> str:
    """Return ``reply``, unless it tells what the plan's readers may not know. Markup is shown as text."""
    reply = truncate_line(strip_invisible_characters(reply).strip(), MAX_REPLY_LENGTH)
    quotes_private_code = lookups.code_tools.make_leak_check(brief, is_record_complete=True)
    flaws = {*TextChecker(brief, audience, quotes_private_code, by_model=True).find_flaws(reply, audience)}
    return "" if flaws & {DraftFlaw.HIDDEN_NAME, DraftFlaw.PRIVATE_CODE} else reply
