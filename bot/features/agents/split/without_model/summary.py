"""Chooses the few lines that sum up an issue above its copied passage. Pure."""

from collections.abc import Sequence
from copy import replace

from bot.features.agents.split.without_model.shares import Share
from bot.features.agents.split.without_model.titles import render_inert_line
from bot.text.lazy_pattern import compile_lazily
from bot.text.plain import truncate_line
from bot.text.plan.details import SourceExcerpt
from bot.text.units.goal import find_goal
from bot.text.units.layout import Block, PlanLayout, keep_outermost
from bot.text.units.names import SectionKind
from bot.text.units.wording import is_commit, is_placeholder

MAX_ROWS_WITH_NESTED = 10
"""The most tasks that are listed with those nested in them. Of more, only the outermost are."""
_MAX_PARAGRAPH_CHARS = 400
_LABEL = compile_lazily(r"\w+(?: \w+)? ?[:：]")


def render_summary(share: Share, layout: PlanLayout, *, may_quote_prose: bool) -> list[str]:
    """Render the rows with the share's own tasks, or else with its first paragraph or list."""
    unit = share.unit
    lines = share.lines - unit.summaries - unit.attached - ({unit.first} if unit.head else set())
    blocks = [block for block in layout.list_blocks_at(lines) if not is_placeholder(block.words)]
    tasks = [block for block in blocks if block.first in share.tasks]
    if not may_quote_prose:
        return _render_blocks(tasks, layout)
    if layout.has_tags_for_sections:
        blocks = tasks = []
    if unit.head is None and share.is_whole_unit and (goal := find_goal(layout.source)):
        return [_render_row(goal, layout), *_render_blocks(_shorten_list(tasks), layout)]
    head = layout.block_at.get(unit.first)
    if unit.head and head and head.place.is_list_entry and share.is_whole_unit:
        details = [block for block in blocks if block.above[-1:] == [head] and not block.is_task]
        tasks = sorted((*details, *tasks), key=lambda block: block.first)
    steps = [block for block in blocks if block.kind is SectionKind.STEP]
    changes = [block for block in tasks or steps if not is_commit(block.words)]
    return _render_blocks(_shorten_list(changes), layout) or _render_opening(blocks, layout)


def render_attached_parts(share: Share, layout: PlanLayout) -> list[str]:
    """Render a row for each other part of the plan that the issue must do, also for tasks of the front matter."""
    attached = share.lines & share.unit.attached
    rows = [
        _render_row(layout.details.read_title(entry), layout)
        for entry in layout.entries
        if (line := layout.find_line_at(entry.start)) in attached and line < layout.body_start
    ]
    blocks = layout.list_blocks_at(attached)
    checks = layout.list_blocks_at(share.lines & share.unit.summaries)
    lines = {block.first for block in keep_outermost(blocks)} | attached.intersection(share.tasks)
    lines.update(block.first for block in checks if block.place.has_box and block.is_open_task and not block.name)
    return rows + _render_blocks(_shorten_list(layout.list_blocks_at(lines)), layout)


def _render_opening(blocks: Sequence[Block], layout: PlanLayout) -> list[str]:
    """Render the first paragraph or list among ``blocks``, without labels such as "Files:"."""
    opening: list[Block] = []
    for block in blocks:
        place = block.place
        is_text = not place.cells and not place.is_heading and not _LABEL.fullmatch(block.words)
        if opening and not (is_text and layout.lines[block.first - 2].strip()):
            break
        if is_text:
            opening.append(block)
    if opening and not any(block.place.is_list_entry or _LABEL.match(block.words) for block in opening):
        words = " ".join(block.words for block in opening)
        start, end = opening[0].place.line.start, opening[-1].place.line.end
        return [_render_row(SourceExcerpt(truncate_line(words, _MAX_PARAGRAPH_CHARS), start, end), layout)]
    return _render_blocks(_shorten_list(opening), layout)


def _shorten_list(blocks: Sequence[Block]) -> Sequence[Block]:
    return blocks if len(blocks) <= MAX_ROWS_WITH_NESTED else keep_outermost(blocks)


def _render_blocks(blocks: Sequence[Block], layout: PlanLayout) -> list[str]:
    rows = []
    for block in blocks:
        place = block.place
        end = place.cells[-1].line.end if place.cells else place.line.end
        indent = "  " * sum(outer in blocks for outer in block.above)
        if block.words:
            rows.append(indent + _render_row(SourceExcerpt(block.words, place.line.start, end), layout))
    return rows


def _render_row(line: SourceExcerpt, layout: PlanLayout) -> str:
    """Render ``line`` as an entry of a list. An ellipsis stands for what a final colon announces."""
    words = f"{line.words} …" if line.words.endswith((":", "：")) else line.words
    return f"- {render_inert_line(replace(line, words=words), layout.source)}"
