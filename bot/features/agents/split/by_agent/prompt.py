"""Writes the prompt of an agent that plans. Pure."""

from collections.abc import Mapping

from bot.crews.brief import Brief
from bot.crews.split.due_steps import SplitRole, dump_prompt_json
from bot.crews.split.planner_task import (
    PROMPTS,
    describe_plan,
    describe_plan_feedback,
    get_answer_fields,
    is_short_request,
    number_lines,
    render_answer_form,
    render_instructions,
    render_plan_feedback_instructions,
    wrap_in_data_block,
)
from bot.crews.split_draft import MAX_PROPOSED_ISSUES, Revision, SplitDraft
from bot.record.readings import ANSWER_FILE, INPUT_FOLDER

PLAN_FILE = "numbered-plan.txt"
_PLAN_PATH = f"{INPUT_FOLDER}/{PLAN_FILE}"
MAX_INLINE_PLAN_CHARS = 60_000
"""A longer plan is only in its file, which the agent can read piece by piece."""


def render_agent_prompt(
    brief: Brief, surroundings: Mapping[str, object], last_draft: SplitDraft | None, correction: str
) -> str:
    """Return the whole prompt. Each run of an agent starts without memory, so a ``correction`` comes with the task.

    ``surroundings`` has what a crew would look up with its tools.
    """
    texts = PROMPTS["coding_agent"]
    data = {**describe_plan(brief, text=f"see {_PLAN_PATH}"), **surroundings}
    has_long_task = not is_short_request(brief)
    blocks = [
        texts["heading_for_feedback" if brief.issues_at_work else "heading"],
        texts["opening"].format(answer=ANSWER_FILE),
        render_instructions(SplitRole.PLANNER, brief, MAX_PROPOSED_ISSUES),
        PROMPTS["research"] if has_long_task else "",
        texts["unmerged"] if has_long_task or surroundings.get("existing_items") else "",
        PROMPTS["named_items"] if surroundings.get("named_items") else "",
        _render_data(data),
        *(_render_plan_text(brief) if has_long_task else ()),
    ]
    if brief.wish:
        blocks += [
            render_plan_feedback_instructions(SplitRole.PLANNER, brief.wish),
            _render_data(describe_plan_feedback(brief.wish)),
        ]
    blocks.append(correction)
    if last_draft:
        blocks.append(_render_data({"draft": get_answer_fields(last_draft)}))
    blocks += [
        texts["last_check"] if has_long_task else "",
        texts["closing"].format(answer=ANSWER_FILE),
        render_answer_form(Revision if last_draft else SplitDraft, brief),
    ]
    return "\n\n".join(filter(None, blocks)) + "\n"


def _render_plan_text(brief: Brief) -> list[str]:
    """Return the paragraphs with the plan's text, or with its place if it is too long."""
    documents = PROMPTS["coding_agent"]["documents"].format(inputs=INPUT_FOLDER)
    if len(brief.text) > MAX_INLINE_PLAN_CHARS:
        return [documents, f"Read the plan's text in `{_PLAN_PATH}`, to its last line."]
    # No line of the plan can pass for the end of the block, since each begins with its number.
    return [documents, "The plan's text:", wrap_in_data_block(number_lines(brief.text))]


def render_revision_request(problems: object) -> str:
    """Return the correction for a draft with ``problems``."""
    return f"{PROMPTS['revision']}\n\n{_render_data({'problems': problems})}"


def _render_data(data: Mapping[str, object]) -> str:
    # The tools with which agents read a file cut long lines.
    return wrap_in_data_block(dump_prompt_json(data, indent=1))
