"""Refuses a plan with no work or with too much, before its master issue is opened. Pure."""

import re

from bot.crews.split_draft import MAX_PROPOSED_ISSUES
from bot.features.agents.plan_files.issue_count import count_issues_of_file
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.split.plan_header import lists_work
from bot.state.model import State
from bot.text.headings import HeadingTopic, classify_heading
from bot.text.units.finder import find_units
from bot.text.units.layout import PlanLayout
from bot.text.units.wording import asks_for_change

_TAG = re.compile(r"<[^<>]*>")
_NOTE_TOPICS = (HeadingTopic.REMARKS, HeadingTopic.DIARY)


def require_work(file: PlanFile, state: State, *, has_planner: bool) -> int | None:
    """Return how many issues the plan gives, if no planner decides that. Raises FileRefused if none can be filed.

    A planner finds work in any prose, and groups a long list by itself.
    """
    plan = find_units(file.plan.whole_text)
    # A list of open issues needs no new ones, but its master issue shows their progress.
    tracks_items = any(block.has_item and block.is_open_task for block in plan.layout.blocks)
    if not (plan.open_units or tracks_items):
        raise FileRefused(
            file.path,
            FileRefusalReason.NO_WORK,
            "the plan has no open work: all its tasks are done or dropped. Add a task, or untick one",
        )
    if has_planner:
        return None
    issue_count = count_issues_of_file(file, state)
    if issue_count > MAX_PROPOSED_ISSUES:
        raise FileRefused(
            file.path,
            FileRefusalReason.TOO_MANY_ISSUES,
            f"the plan would give {issue_count} issues, and a split files at most {MAX_PROPOSED_ISSUES}. "
            "Group its tasks under headings, divide it, or let an agent plan with --agent PROFILE",
        )
    is_whole = all(unit.head is None for unit in plan.units)
    if file.path and is_whole and not _asks_for_work(plan.layout):  # What is typed always does.
        choose_model = 'Choose one with `ecos up --model "ADDRESS NAME VARIABLE"`'
        if state.is_sandbox:
            choose_model = "Set ECOS_LLM before you start the sandbox"
        raise FileRefused(
            file.path,
            FileRefusalReason.NEEDS_MODEL,
            "it has no tasks, goal or criteria, and such prose needs a language model. "
            f"{choose_model}, add --agent PROFILE, "
            'or write the tasks as a checklist, with lines such as "- [ ] Store the cards"',
        )
    return issue_count


def _asks_for_work(layout: PlanLayout) -> bool:
    """Tell a plan from notes: it has tasks, a line such as "Add …", or any section or list outside its notes."""
    has_structure = any(
        all(
            classify_heading(outer.words) not in _NOTE_TOPICS
            for outer in (*block.above, block)
            if outer in layout.sections
        )
        for block in layout.blocks
        if block.place.is_list_entry or block in layout.sections
    )
    lines = (_TAG.sub("", line).lstrip("#-+*0123456789. \t") for line in layout.lines)
    return (
        has_structure or layout.has_tags_for_sections or any(map(asks_for_change, lines)) or lists_work(layout.source)
    )
