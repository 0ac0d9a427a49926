"""Recognizes the parts of a plan that only look like work: rules, schedules and tables of progress."""

import re
from collections import defaultdict
from collections.abc import Sequence

from bot.text.headings import MAX_LABEL_CHARS
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.changes import CHANGE
from bot.text.plan.line_hierarchy import LineWithAncestors

_SUBJECT_OF_RULES = (
    r"(?:git|commits?|cod(?:e|ing|age)|d[ée]v(?:elopp?e?ment)?|g[ée]n[ée]rale?s?|ground|golden|or|team"
    r"|[ée]quipe|projec?t|working|travail|style|naming|nommage|agents?|mandatory|obligatoires|hard"
    r"|key|guiding|importante?s?|techni(?:cal|ques)|contribution|ex[ée]cution|follow|respecter|suivre)"
)
_RULES_TITLE = compile_lazily(
    rf"[\W\d]*(?:(?:{_SUBJECT_OF_RULES} )*"
    r"(?:rules|conventions|guidelines|standards|princip[l]?es|constraints|r[èe]gles|consignes|contraintes)"
    rf"(?: (?:de |du |d['’]|for |of |to |à )?{_SUBJECT_OF_RULES})*"
    r"|(?:before|after|for) (?:each|every) (?:commit|push|pr|task)|(?:avant|après) chaque \S+"
    r"|注意事[项項]|开发规范|约束|規約)\W*(?:\(.*)?",
    re.IGNORECASE,
)
"""Matches the title of rules for the work. "Business rules" and "Firewall rules" may be things to build."""
_RULE = compile_lazily(r"\W*(?:never|always|do not|don['’]t|no|jamais|toujours|ne|pas|aucune?) ", re.IGNORECASE)
_HABIT = compile_lazily(r"\b(?:each|every|all|always|only|when|before|chaque|tou(?:te|jour)?s|avant)\b", re.IGNORECASE)
_RULES_WORD = compile_lazily(r"\b(?:rules|r[èe]gles)\b", re.IGNORECASE)
_SCHEDULE_TITLE = compile_lazily(
    r"[\W\d]*(?:(?:project|implementation|estimated|overall|sprint|effort|time|delivery) )?"
    r"(?:schedule|timeline|(?:r[ée]tro)?planning|calendrier|[ée]ch[ée]ancier|progress(?:ion)?|suivi"
    r"|(?:[ée]tat d['’])?avancement|estimat(?:es?|ions?)|时间表|排期|进度|進度|進捗|スケジュール)"
    r"(?: (?:tracking|tracker|table|summary|estimates?|pr[ée]visionnel|estimé|&|and |et |de |d['’]).*)?"
    r"\W*(?:\(.*)?",
    re.IGNORECASE,
)
_PERIOD = compile_lazily(
    r"\W*(?:sprint|week|day|date|month|semaine|jour|mois|p[ée]riode?)s?(?: ?[0-9]|\W*$)", re.IGNORECASE
)


def is_rules_title(words: str) -> bool:
    return bool(_RULES_TITLE.fullmatch(words[:MAX_LABEL_CHARS]))


def is_schedule_title(words: str) -> bool:
    return bool(_SCHEDULE_TITLE.fullmatch(words[:MAX_LABEL_CHARS]))


def find_rules(places: Sequence[LineWithAncestors]) -> set[LineWithAncestors]:
    """Find the lines that say how to work, such as "Never rewrite main" under "Git rules"."""
    entries_by_title = defaultdict[LineWithAncestors, list[str]](list)
    for place in places:
        if place.is_list_entry and place.above:
            entries_by_title[place.above[-1]].append(place.line.text)
    titles = {
        title
        for title in _list_section_titles(places)
        if is_rules_title(title.line.text)
        or (_RULES_WORD.search(title.line.text) and any(map(_RULE.match, entries_by_title[title])))
    }
    # A title of one word, such as "Constraints", may also be about things to build.
    certain = {title for title in titles if len(re.findall(r"[^\W\d]+", title.line.text)) > 1}
    return {
        place for place in places if not (certain if is_box_for_one_change(place) else titles).isdisjoint(place.above)
    }


def is_box_for_one_change(place: LineWithAncestors) -> bool:
    """Return whether ``place`` is a checkbox like "Add an index", and not like "Add a test for each fix"."""
    words = place.line.text
    return place.has_box and bool(CHANGE.match(words)) and not _HABIT.search(words)


def find_schedules(places: Sequence[LineWithAncestors]) -> set[LineWithAncestors]:
    """Find the lines that say when work is done, or how far it is.

    A checkbox under "Timeline" may be about a feature of that name, so it must also name a period.
    """
    titles = {title for title in _list_section_titles(places) if is_schedule_title(title.line.text)}
    lines = {place for place in places if place.header and _PERIOD.match(place.header[0].text)}
    for place in places:
        if not titles.isdisjoint(place.above):
            has_period = any(_PERIOD.match(outer.line.text) for outer in (*place.above, place))
            if has_period or not place.has_box:
                lines.add(place)
    return lines


def _list_section_titles(places: Sequence[LineWithAncestors]) -> list[LineWithAncestors]:
    return [place for place in places if place.level > 1 and not place.is_list_entry]
