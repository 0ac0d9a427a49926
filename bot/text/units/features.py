"""Finds the features of a long plan in prose that calls none of its sections a task or a phase."""

import re
from collections import defaultdict
from collections.abc import Sequence

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.no_work import is_rules_title, is_schedule_title
from bot.text.units.layout import Block, PlanLayout
from bot.text.units.names import SectionKind, strip_section_name
from bot.text.units.sections import may_be_work
from bot.text.units.wording import asks_for_change, find_named_files

MIN_LINES_OF_FEATURES = 60
"""The number of filled lines below which all the features together are small enough for one issue."""
_CHAPTER_WORD = (
    r"(?:overview|summary|introduction|background|contexte?|goals?|objecti(?:ve|f)s?|purpose|scope|problems?"
    r"|statement|causes?|analysis|findings|state|status|solution|approach|architecture|design|d[ée]cisions"
    r"|requirements|assumptions|dependencies|pr[ée]requis(?:ites)?|ris(?:k|que)s?|mitigations?|notes?|questions"
    r"|considerations|cases|metrics|criteria|deliverables|outcomes?|references|d[ée]tails|order|ordre|strategy"
    r"|structure|stack|data flow|roll ?(?:out|back)(?: plan)?|r[ée]sum[ée]|概[述要]|背景|目[标標]|风险)"
)
_CHAPTER_TITLE = compile_lazily(
    rf"(?:\S+ ){{0,3}}{_CHAPTER_WORD}\W*(?:\(.*)?$|(?:\w+ )?(?:files|fichiers)\b"
    r"|(?:option|alternative|approach|example|appendix|why|what)\b",
    re.IGNORECASE,
)
_CHAPTER_TOPICS = (HeadingTopic.CRITERIA, HeadingTopic.EXCLUDED, HeadingTopic.REMARKS, HeadingTopic.DIARY)
_FEATURE_NAME = compile_lazily(
    r"\W*(?:module|feature|fonctionnalit[ée]|part(?:ie)?|track|batch|it[ée]ration|item|fix|bug|change"
    r"|improvement|am[ée]lioration|priorit[yé]|week|semaine|模[块組]|功能|機能) ?#?(?:[0-9]+|(?-i:[A-Z])\b)",
    re.IGNORECASE,
)
_COLLECTION_TITLE = compile_lazily(
    r"\b(?:roadmap|backlog|to.?do|proposals|planned features|feuille de route|propositions)\W*$", re.IGNORECASE
)
_LABEL_OF_WORK = compile_lazily(
    r"\W*(?:goal|objecti(?:ve|f)|acceptance(?: criteria)?|crit[èe]res d.acceptation|tasks|t[âa]ches|effort"
    r"|priorit[yé]|fix|done when) ?(?::|$)",
    re.IGNORECASE,
)


def find_feature_sections(layout: PlanLayout) -> list[Block]:
    """Find the sections of like shape that stand side by side and make up much of the plan."""
    sections_by_parent = defaultdict[Block | None, list[Block]](list)
    for section in layout.sections:
        if section.place.topic not in _CHAPTER_TOPICS:
            sections_by_parent[section.heading].append(section)
    least_size = max(MIN_LINES_OF_FEATURES, layout.count_filled_lines(layout.body) // 3)
    for siblings in sections_by_parent.values():
        series = _choose_like_sections(siblings, layout)
        if sum(layout.count_filled_lines(section.lines) for section in series) >= least_size:
            return series
    return _find_listed_phases(layout) or _find_collected_features(layout)


def _find_listed_phases(layout: PlanLayout) -> list[Block]:
    """Find the first list that describes entries such as "Epic 2: Loans", in a long text without checkboxes."""
    is_long = layout.count_filled_lines(layout.body) >= MIN_LINES_OF_FEATURES
    if not is_long or any(block.has_boxes for block in layout.blocks):
        return []
    phases = [
        block
        for block in layout.blocks
        if block.place.is_list_entry
        and block.below
        and block.kind is SectionKind.PHASE
        and may_be_work(block, layout)
        and not (block.heading and is_chapter_title(block.heading.words))
    ]
    series = [phase for phase in phases if phase.above == phases[0].above]
    return series if len({phase.name for phase in series}) == len(series) > 2 else []


def _find_collected_features(layout: PlanLayout) -> list[Block]:
    """Find the innermost sections under a heading such as "Backlog", if they are most of the text."""
    parents = {section.heading for section in layout.sections}
    features = [
        section
        for section in layout.sections
        if section.below
        and section not in parents
        and section.place.topic not in _CHAPTER_TOPICS
        and not is_chapter_title(section.words)
        and any(_COLLECTION_TITLE.search(outer.words) for outer in section.above)
    ]
    size = sum(layout.count_filled_lines(section.lines) for section in features)
    is_most = 2 * size > layout.count_filled_lines(layout.body)
    are_distinct = len({section.words for section in features}) == len(features)
    return features if len(features) > 2 and is_most and are_distinct else []


def is_chapter_title(title: str) -> bool:
    """Return whether a section such as "Risks" or "Files to change" is about all the work, and no piece of it."""
    words = strip_section_name(title)
    if classify_heading(words) in _CHAPTER_TOPICS or is_rules_title(words) or is_schedule_title(words):
        return True
    return bool(_CHAPTER_TITLE.match(words)) and not asks_for_change(words)


def _choose_like_sections(siblings: Sequence[Block], layout: PlanLayout) -> list[Block]:
    """Choose those that are named like "Module 2", or have a label like "Goal:", or are numbered changes."""
    named = [section for section in siblings if _FEATURE_NAME.match(section.words)]
    if len(named) > 1:
        return named
    subjects = [section for section in siblings if not is_chapter_title(section.words)]
    labelled_count = sum(any(_LABEL_OF_WORK.match(block.words) for block in section.below) for section in subjects)
    if labelled_count > max(2, len(subjects) * 2 // 3):
        return subjects
    numbered = [section for section in subjects if section.kind is SectionKind.NUMBER]
    change_count = sum(_describes_change_of_files(section, layout) for section in numbered)
    # A section for each file describes one change, whose parts do not work alone.
    file_count = sum(bool(find_named_files(layout.lines[section.first - 1])) for section in numbered)
    return numbered if change_count > max(2, len(numbered) // 2) and 2 * file_count < len(numbered) else []


def _describes_change_of_files(section: Block, layout: PlanLayout) -> bool:
    has_change = any(asks_for_change(block.words) for block in (section, *section.below))
    return has_change and bool(find_named_files(layout.join_lines(section.lines)))
