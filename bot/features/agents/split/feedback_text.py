"""Prepares feedback for the planner: a person's instruction on how to split a plan.

If the feedback revises an earlier draft, the planner also gets that draft with people's edits.
"""

from collections.abc import Mapping
from copy import replace

from bot.basics.vocabulary import FactId
from bot.crews import due_steps, serialization
from bot.crews.brief import Brief
from bot.crews.port import Step
from bot.crews.split.due_steps import find_last_draft
from bot.crews.split_draft import LeftOutKind, ProposedDependency, ProposedIssue, SplitDraft, SplitInstructions
from bot.features.agents.split.open_lines import map_open_lines_to_starts
from bot.features.agents.split_drafts import comment
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault
from bot.record.text import Span
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.own_texts import read_words_for_agent
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.text.hidden_text import mark_block_quotes_as_untrusted, strip_hidden_text
from bot.text.markdown.blocks import find_line_number
from bot.text.plain import to_plain_line, truncate_line

MAX_PLAN_FEEDBACK_LENGTH = 6_000
"""The maximum length of feedback, in code points. It has room for several questions with their answers."""


def read_plan_feedback(draft: Draft, brief: Brief, audience: Audience) -> SplitInstructions | None:
    """Return the instruction that a person gave for ``draft``, with the draft that it revises, if any.

    Return ``None`` if the draft has no wish. Raise ``NoDraft`` if the text of the feedback or of the revised
    draft is gone.
    """
    words = draft.wish
    if not words:
        return None
    if isinstance(words, Span):
        words = read_words_for_agent(words, draft.by.login, audience.state, audience.words)
    if not (words := prepare_plan_feedback_words(words, MAX_PLAN_FEEDBACK_LENGTH)):
        raise NoDraft(CrewFault.UNGROUNDED)
    if draft.revises is None:
        return SplitInstructions(words, None, ())
    earlier = OPEN_DRAFTS.of(audience.state).get(draft.revises)
    text = audience.words(earlier.body) if earlier and earlier.body else None
    if earlier is None or text is None:
        raise NoDraft(CrewFault.UNGROUNDED)
    if not all(audience.can_name_repo(cited.item.repo) for cited in earlier.cites):
        return SplitInstructions(words, None, ())
    edited = comment.parse_split_draft(text)
    answer = _read_last_planner_answer(earlier, brief, audience)
    quotes = {issue.key: issue.quote for issue in answer.issues}
    line_ids = _map_line_numbers_to_ids(brief, audience)
    unticked = [issue for issue in edited.unticked_issues if issue.title]
    issues = tuple(
        ProposedIssue(
            key=issue.key,
            repository=issue.repository,
            title=issue.title,
            body=strip_hidden_markup(issue.body),  # Anybody with write access can edit a draft.
            skills=issue.skills,
            needs=issue.needs,
            quote=quotes.get(issue.key, issue.title),
            lines=tuple(line_ids[number] for number in issue.lines if number in line_ids),
            is_manual=issue.is_manual,
            passages=issue.passages,
        )
        for issue in (*edited.issues, *unticked)
    )
    reasons = {dependency.item: dependency.why for dependency in answer.dependencies}
    rows = (row.items for row in comment.parse_dependencies(text) if row.is_well_formed)
    dependencies = tuple(ProposedDependency(item, (blocker,), reasons.get(item, "")) for item, blocker in rows)
    # What the planner left to a person is among the issues by now.
    left_out = tuple(entry for entry in answer.left_out if entry.verdict is not LeftOutKind.PERSON)
    split_draft = SplitDraft(issues, left_out, dependencies=dependencies, title=comment.parse_plan_title(text) or "")
    return SplitInstructions(words, split_draft, tuple(issue.key for issue in unticked))


def prepare_plan_feedback_words(words: str, limit: int) -> str:
    """Return what a planner reads of a wish: one line, unless it has a block quote, which only a line's end closes."""
    visible = strip_hidden_text(words)
    marked = mark_block_quotes_as_untrusted(visible)
    return to_plain_line(words, limit) if marked == visible else truncate_line(marked.strip(), limit)


def get_unticked_titles(feedback: SplitInstructions | None) -> Mapping[str, str]:
    """Return the titles of the issues that people unticked in the draft that ``feedback`` revises, by issue key."""
    if feedback is None or feedback.earlier is None:
        return {}
    return {issue.key: issue.title for issue in feedback.earlier.issues if issue.key in feedback.unticked}


def _read_last_planner_answer(earlier: Draft, brief: Brief, audience: Audience) -> SplitDraft:
    """Return what the planner last proposed in the draft ``earlier``.

    The lines that it left out get the ids that they have in the new ``brief``.
    """
    steps = [Step(name, audience.words(text) or "") for name, text in earlier.steps]
    try:
        old_brief = serialization.parse_brief(steps[0].answer if steps else "")
    except serialization.MalformedJson:
        return SplitDraft((), ())
    answer = find_last_draft(due_steps.select_resumable_steps(steps[1:], old_brief)) or SplitDraft((), ())
    if old_brief.theory == brief.theory:
        return answer
    new_ids: dict[str, str] = {line.words: line.id for line in brief.theory}
    old_words: dict[str, str] = {line.id: line.words for line in old_brief.theory}
    left_out = []
    for entry in answer.left_out:
        if entry.line not in old_words:
            left_out.append(entry)
        elif old_words[entry.line] in new_ids:
            left_out.append(replace(entry, line=new_ids[old_words[entry.line]]))
    return replace(answer, left_out=tuple(left_out))


def _map_line_numbers_to_ids(brief: Brief, audience: Audience) -> dict[str, FactId]:
    """Return the id of each open line of the plan, by its line number in the plan's description."""
    entries = PLAN_ENTRIES.of(audience.state).get(brief.target)
    source = (audience.words(entries.text) if entries else None) or ""
    starts = map_open_lines_to_starts(brief, audience)
    return {str(find_line_number(source, start) + 1): line for line, start in starts.items()}
