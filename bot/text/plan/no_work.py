"""Recognizes the parts of a plan that only look like work: rules, schedules, and what is out of scope."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from bot.text.headings import MAX_LABEL_CHARS, is_out_of_scope_title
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
_FOLD_TAG = compile_lazily(
    r"^ {0,3}<details\b[^<>]*>(?:\s*<summary\b[^<>]*>(?P<summary>.{0,200}?)</summary>)?|(?P<end></details>)[ \t\r]*$",
    re.IGNORECASE | re.MULTILINE | re.DOTALL,
)
_HTML_TAG = compile_lazily(r"<[^<>]*>")
_TRACKING_VERB = (
    r"(?:tracks|links|lists|holds|collects|groups|gathers|records|coordinates"
    r"|suit|relie|regroupe|recense|rassemble|contient|coordonne)\b"
)
_SELF_DESCRIPTION = compile_lazily(
    r"\W*(?:(?:tracking|umbrella|meta|coordination)(?:[ -]issue)?[ -]only"
    r"|(?:suivi|coordination) (?:uniquement|seulement))"
    r"\s*(?:[.,;:(—–-]|$)"
    r"|\W*(?:this|cette|cet|ce) (?:tracking |master |umbrella )?(?:issue|epic|ticket) "
    rf"(?:only |just |merely )?(?:{_TRACKING_VERB}|is (?:only |just )?for tracking|(?:ne )?sert (?:qu['’])?au suivi)",
    re.IGNORECASE,
)
"""Matches an entry which says that the issue itself only tracks work."""
_FURTHER_SELF_DESCRIPTION = compile_lazily(rf"\W*(?:(?:it|il|elle) )?{_TRACKING_VERB}", re.IGNORECASE)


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


def find_out_of_scope(places: Sequence[LineWithAncestors], source: str) -> set[LineWithAncestors]:
    """Find the lines in a section or fold such as "Out of scope", even under a further heading such as "Phase 2"."""
    headings = (title for title in _list_section_titles(places) if title.is_heading)
    titles = {title for title in headings if is_out_of_scope_title(title.line.text)}
    folds = [*_find_out_of_scope_folds(source)]
    return {
        place
        for place in places
        if not titles.isdisjoint(place.above) or any(place.line.start in fold for fold in folds)
    }


def _find_out_of_scope_folds(source: str) -> Iterator[range]:
    """Yield the offsets of each ``<details>`` whose summary says that it is out of scope."""
    open_tags: list[re.Match[str]] = []
    for tag in _FOLD_TAG.finditer(source):
        if not tag["end"]:
            open_tags.append(tag)
        elif open_tags:
            opening = open_tags.pop()
            if is_out_of_scope_title(_HTML_TAG.sub(" ", opening["summary"] or "")):
                yield range(opening.end(), tag.start())


def find_self_descriptions(places: Sequence[LineWithAncestors]) -> set[LineWithAncestors]:
    """Find the entries that describe the issue itself: "Tracking only", and beside that, "Holds the decisions"."""
    entries = [place for place in places if place.is_list_entry and not place.has_box]
    descriptions = {place for place in entries if _SELF_DESCRIPTION.match(place.line.text)}
    lists = {place.above for place in descriptions}
    return descriptions | {
        place for place in entries if place.above in lists and _FURTHER_SELF_DESCRIPTION.match(place.line.text)
    }


def _list_section_titles(places: Sequence[LineWithAncestors]) -> list[LineWithAncestors]:
    return [place for place in places if place.level > 1 and not place.is_list_entry]
