"""Has the instructions of a planner and reads its answer, for the crew and for a coding agent. It needs no CrewAI."""

from dataclasses import asdict
from pathlib import Path
from typing import Any, get_type_hints

import yaml

from bot.crews.brief import Brief
from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.prompt_data import DATA_BLOCK_END, DATA_BLOCK_START
from bot.crews.serialization import MalformedJson
from bot.crews.split.due_steps import SplitRole
from bot.crews.split_draft import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_TITLE_LENGTH,
    MAX_QUOTE_LENGTH,
    MAX_REPLY_LENGTH,
    PLAN_FEEDBACK_FIELDS,
    Revision,
    SplitDraft,
    SplitInstructions,
    apply_revision,
)

PROMPTS = yaml.safe_load((Path(__file__).parent / "prompts.yaml").read_text("utf-8"))
MAX_REQUEST_CHARS = 4_000


def is_short_request(brief: Brief) -> bool:
    """Return whether the plan is only one paragraph in which a maintainer says what is wanted, and has no issues yet.

    A block quote has somebody else's words, so a plan with one stays data.
    """
    lines = [line.strip() for line in brief.text.strip().split("\n")]
    is_one_paragraph = all(lines) and not any(line.startswith(">") for line in lines)
    has_parts = bool(brief.theory or brief.work or brief.issues_at_work)
    return brief.is_typed_by_maintainer and is_one_paragraph and len(brief.text) <= MAX_REQUEST_CHARS and not has_parts


def render_instructions(role: SplitRole, brief: Brief, max_issues: int) -> str:
    """Return the task of ``role``. For a short request, the planner's task is short too, and quotes it."""
    limits = {
        "issues": max_issues,
        "title": MAX_PROPOSED_TITLE_LENGTH,
        "body": MAX_PROPOSED_BODY_LENGTH,
        "reason": MAX_QUOTE_LENGTH,
    }
    paragraphs = {name: text.format(**limits) for name, text in PROMPTS["shared"].items()}
    if role is SplitRole.PLANNER and is_short_request(brief):
        template: str = PROMPTS[role]["description_for_request"]
        return template.format(**limits, **paragraphs, request=_quote_request(brief))
    return str(PROMPTS[role]["description"]).format(**limits, **paragraphs)


def _quote_request(brief: Brief) -> str:
    """Quote the plan's text, after its title unless that was made from the text."""
    text = brief.text.strip()
    is_title_repeated = brief.title.removesuffix("…").casefold() in text.casefold()
    lines = (text if is_title_repeated else f"{brief.title}\n{text}").splitlines()
    return "\n".join(f"> {line}" for line in lines)


def number_lines(text: str) -> str:
    """Return the lines of a plan that are not empty, each after the number by which a passage names it."""
    lines = enumerate(text.split("\n"), start=1)
    return "\n".join(f"{number}| {line}" for number, line in lines if line.strip())


def describe_plan(brief: Brief, text: str) -> dict[str, object]:
    """Return the data of a prompt: the plan with ``text``, its open lines, and its linked work."""
    plan = {"item": brief.ref, "title": brief.title, "text": text}
    if brief.chosen_repositories:
        plan["repositories_chosen_by_its_author"] = ", ".join(brief.chosen_repositories)
    return {
        "plan": plan,
        "open_lines": {line.id: line.words for line in brief.theory},
        "linked": [{"item": work.ref, "title": work.title or None, "state": work.state} for work in brief.work],
    }


def render_plan_feedback_instructions(role: SplitRole, feedback: SplitInstructions) -> str:
    if not feedback.issues_at_work:
        return str(PROMPTS[role]["feedback"])
    return str(PROMPTS[role]["feedback_at_work"]).format(reply=MAX_REPLY_LENGTH)


def describe_plan_feedback(feedback: SplitInstructions) -> dict[str, object]:
    data: dict[str, object] = {"feedback": feedback.words, "unticked": feedback.unticked}
    if feedback.issues_at_work:
        rows = map(asdict, feedback.issues_at_work)
        data["issues_at_work"] = [{name: value for name, value in row.items() if name != "id"} for row in rows]
        data["earlier_feedback"] = feedback.earlier_wishes
    return data


def render_answer_form(kind: type, brief: Brief) -> str:
    """Return how an answer of the type ``kind`` must look."""
    form: str = PROMPTS["answers"]["for_request" if kind is SplitDraft and is_short_request(brief) else kind.__name__]
    if brief.issues_at_work and kind in (SplitDraft, Revision):
        return form.removesuffix("}") + str(PROMPTS["answers"]["ending_for_feedback"])
    return form


def wrap_in_data_block(text: str) -> str:
    return f"{DATA_BLOCK_START}\n{text}\n{DATA_BLOCK_END}"


def list_answer_fields(kind: type, *, for_plan_feedback: bool = False) -> dict[str, Any]:
    """Return the fields of the answer type ``kind`` that a model fills in, with their types."""
    unasked = ("lines_read", *(() if for_plan_feedback else PLAN_FEEDBACK_FIELDS))
    return {name: hint for name, hint in get_type_hints(kind).items() if name not in unasked}


def get_answer_fields(split_draft: SplitDraft | None) -> dict[str, object]:
    """Return the fields of ``split_draft`` that the planner wrote, without those that ecos sets."""
    for_plan_feedback = bool(split_draft and (split_draft.concerned or split_draft.reply))
    names = list_answer_fields(SplitDraft, for_plan_feedback=for_plan_feedback)
    # The title is asked for once, and no revision changes it.
    return {name: getattr(split_draft, name) for name in names if name != "title"}


def parse_planner_answer(text: str, last_draft: SplitDraft | None) -> SplitDraft:
    """Return the draft that results from the planner's answer. Raises MalformedJson.

    A whole draft is accepted in place of a revision too.
    """
    if last_draft is None:
        return parse_model_answer(SplitDraft, text)
    try:
        return apply_revision(last_draft, parse_model_answer(Revision, text))
    except MalformedJson as error:
        try:
            return parse_model_answer(SplitDraft, text)
        except MalformedJson:
            raise error from None
