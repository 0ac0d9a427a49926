"""Finds the series of numbered headings under which a plan has its work."""

import re
from collections import defaultdict
from collections.abc import Sequence

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.no_work import is_rules_title, is_schedule_title
from bot.text.plan.numbering import TASK_ID
from bot.text.plan.steps import announces_steps
from bot.text.units.layout import Block, PlanLayout, keep_outermost
from bot.text.units.names import SectionKind, strip_section_name
from bot.text.units.wording import asks_for_change

MAX_UNGROUPED_TASKS = 15
"""The number of tasks beyond which the sections that contain them are the units."""
_WORK_TITLE_IN_OTHER_SCRIPTS = compile_lazily(r"步[骤驟]|任[务務]|[计計][划劃画畫]|手順|タスク|ステップ")
_ASIDE_TITLE = compile_lazily(
    r"\b(?:roll ?(?:out|back)|(?:work)?flows?|lifecycle|examples?|exemples?|usage|how it works)\b|流程|フロー",
    re.IGNORECASE,
)
"""Matches a title whose phases are those of the product or of its release."""
_TITLE_ABOUT_PHASE = compile_lazily(
    r"\w+ [0-9.]*[0-9] (?:dependencies|overview|summary|notes|status|risks)", re.IGNORECASE
)
_ASIDE_TOPICS = (HeadingTopic.CRITERIA, HeadingTopic.EXCLUDED, HeadingTopic.REMARKS)
_FILE_NAME = compile_lazily(r"\w\.[a-z]{1,5}\b")
_SMALL_KINDS = (SectionKind.TASK, SectionKind.STORY)


def find_work_sections(layout: PlanLayout) -> list[Block]:
    """Find the tasks, stories or phases that have a heading, in the order of the text."""
    named = [
        section
        for section in layout.sections
        if section.kind not in (None, SectionKind.NUMBER) and may_be_work(section, layout)
    ]
    outermost = _choose_series(_drop_descriptive_phases(keep_outermost(named)))
    tasks = [task for section in outermost for task in _divide_into_tasks(section, named)]
    # A list of the phases only announces the sections that have their tasks.
    divided = [section for section in outermost if section not in tasks]
    tasks = [task for task in tasks if task.has_boxes or not any(is_same_phase(task, other) for other in divided)]
    if len(tasks) > 1 or any(task.has_boxes for task in tasks):
        return tasks if len(tasks) <= MAX_UNGROUPED_TASKS or len(outermost) == 1 else outermost
    numbered = [section for section in layout.sections if _is_numbered_work(section, layout)]
    numbered = _choose_series(keep_outermost(numbered))
    # A section for each file describes one change, whose parts do not work alone.
    file_count = sum(bool(_FILE_NAME.search(section.words)) for section in numbered)
    boxes = [block for block in layout.blocks if block.is_task and block.place.has_box]
    inner_count = sum(not {*numbered}.isdisjoint(box.above) for box in boxes)
    has_the_work = 2 * inner_count > len(boxes) if inner_count else 2 * file_count < len(numbered)
    return numbered if len(numbered) > 1 and has_the_work else []


def is_same_phase(section: Block, other: Block) -> bool:
    """Return whether two sections in different places have one number, and titles that do not disagree."""
    if section.kind is not SectionKind.PHASE or section.name != other.name or section.heading is other.heading:
        return False
    titles = (strip_section_name(phase.words).partition("(")[0].lower() for phase in (section, other))
    shorter, longer = sorted(({*re.findall(r"\w+", title)} for title in titles), key=len)
    return 2 * len(shorter & longer) >= len(shorter)


def has_numbered_boxes(section: Block) -> bool:
    """Return whether the checkboxes of a section such as "2. Storage" go on with its number: 2.1, 2.2."""
    prefix = f"{section.name.number}." if section.name else None
    boxes = (block.words for block in section.below if block.place.has_box)
    return prefix is not None and any(re.match(rf"{re.escape(prefix)}[0-9]", box) for box in boxes)


def may_be_work(section: Block, layout: PlanLayout) -> bool:
    """Return whether a section such as "Phase 2" may be work, to judge by what it contains and stands under."""
    parent = section.heading
    if _TITLE_ABOUT_PHASE.fullmatch(section.words) and not section.has_boxes:
        return False
    if section.has_boxes or parent is None or parent is layout.title:
        return True
    if parent.kind not in (None, SectionKind.NUMBER):
        return may_be_work(parent, layout)
    if is_schedule_title(parent.words) or is_rules_title(parent.words):
        return any(block.is_task for block in (section, *section.below))
    if section.kind is SectionKind.TASK:
        return classify_heading(parent.words) is not HeadingTopic.EXCLUDED
    if _ASIDE_TITLE.search(parent.words) or classify_heading(parent.words) in _ASIDE_TOPICS:
        return False
    return section.kind is not SectionKind.STEP or _announces_work(parent)


def _is_numbered_work(section: Block, layout: PlanLayout) -> bool:
    """Return whether a section with only a number is work. Most are chapters, such as "2. Context"."""
    if section.kind is not SectionKind.NUMBER:
        return False
    task_id = TASK_ID.match(section.words)
    if has_numbered_boxes(section) or (task_id and task_id["code"]):
        return True
    parent = section.heading
    return parent is not None and parent is not layout.title and _announces_work(parent)


def _announces_work(heading: Block) -> bool:
    words = strip_section_name(heading.words)
    is_work = announces_steps(words) or _WORK_TITLE_IN_OTHER_SCRIPTS.search(words)
    return bool(is_work) and not _ASIDE_TITLE.search(words)


def _drop_descriptive_phases(sections: Sequence[Block]) -> Sequence[Block]:
    """Drop the first phases if they stand under a title like "Architecture", and the work then counts anew."""
    parent = sections[0].heading if sections else None
    if parent is None or announces_steps(parent.words) is not False:
        return sections
    opening = [section for section in sections if parent in section.above]
    rest = sections[len(opening) :]
    if len(rest) < 2 or rest[0].name != opening[0].name or rest[0].heading is None:
        return sections
    only_describes = all(
        section.kind is SectionKind.PHASE
        and not any(block.is_task or asks_for_change(block.words) for block in section.below)
        and not any(is_same_phase(section, other) for other in rest)
        for section in opening
    )
    return rest if only_describes and _announces_work(rest[0].heading) else sections


def _choose_series(sections: Sequence[Block]) -> list[Block]:
    """Keep one kind of sections, since a plan with both stories and phases tells its work twice."""
    by_kind = defaultdict[SectionKind | None, list[Block]](list)
    for section in sections:
        by_kind[section.kind].append(section)

    def rank_series(series: Sequence[Block]) -> tuple[bool, bool, int, int]:
        is_stories = series[0].kind is SectionKind.STORY
        size = sum(len(section.lines) for section in series)
        return len(series) > 1, not is_stories, -series[0].place.level, size

    best = max(by_kind.values(), key=rank_series, default=[])
    parents = {section.heading for section in best}
    return [section for section in sections if section in best or section.heading in parents]


def _divide_into_tasks(section: Block, named: Sequence[Block]) -> list[Block]:
    """Return the tasks or stories of a phase, or the section itself if it has none or has other work too."""
    tasks = keep_outermost([inner for inner in named if inner.kind in _SMALL_KINDS and section in inner.above])
    if section.kind in _SMALL_KINDS or not tasks:
        return [section]
    boxes = (block for block in section.below if block.is_task and block.place.has_box)
    return [section] if any({*tasks}.isdisjoint(box.above) for box in boxes) else tasks
