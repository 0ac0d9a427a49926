"""Finds the steps of a plan: work that is written with neither a checkbox nor an issue.

Rows of a table of work, and lines with a mark such as ⬜, are always steps. Plainer lines are steps only where the
plan has no clearer way to list its work, since elsewhere they explain it.
"""

import re
from collections.abc import Sequence
from functools import lru_cache

from bot.frozen import dataclass, field
from bot.text.headings import LONGEST, Topic, topic_of
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan import columns
from bot.text.plan.front_matter import FrontMatter
from bot.text.plan.numbering import PHASE
from bot.text.plan.places import Place
from bot.text.plan.table import is_dependency_column
from bot.text.relations import folded

_OPEN_MARK = compile_lazily(r"[⬜☐🔲◻□]|\[[ ~/-]\] ")
_DONE_MARK = compile_lazily(r"[✅✔✓☑☒]|\[[xX]\] |:(?:white|heavy)_check_mark:")
MARK = compile_lazily(rf"^(?:{_OPEN_MARK.pattern}|{_DONE_MARK.pattern}|[⏳🔄🚧❌🟡🔴🟢])\ufe0f? *")
"""The sign of a status before a step's words."""
_DONE_WORDS = (
    r"(?:done|completed?|finished|shipped|merged|closed|implemented|ok"
    r"|(?:fait|termin[ée]|livr[ée]|r[ée]alis[ée]|compl[ée]t[ée]|impl[ée]ment[ée]|fini)e?s?)\b"
)
DONE_STATUS = compile_lazily(rf"\W*(?:{_DONE_WORDS}|100 ?%)|[✅✔✓☑]|\[x\]|x$", re.IGNORECASE)
_ENDS_DONE = compile_lazily(
    rf"(?:[(\[—–]|: | - )\W{{0,4}}{_DONE_WORDS}\W{{0,3}}$|[✅✔✓☑]\W{{0,3}}(?:{_DONE_WORDS}.{{0,30}})?$",
    re.IGNORECASE,
)
_DROPPED_STATUS = compile_lazily(
    r"\W*(?:cancell?ed|dropped|won.?t|rejected|obsol[eè]te|annul|abandon|rejet)", re.IGNORECASE
)
_POSTPONED_STATUS = compile_lazily(
    r"\W*(?:postponed|deferred|on hold|paused|later|report[ée]e?s?\b|diff[ée]r[ée]|ajourn|suspendu"
    r"|en pause|plus tard)",
    re.IGNORECASE,
)
_LATER_TITLE = compile_lazily(
    r"(?:^\W*(?:[0-9.]+ )?|[(\[—–] ?)"
    r"(?:postponed|deferred|on hold|later|future(?: work)?|report[ée]e?s?|plus tard)\W*$",
    re.IGNORECASE,
)
_PERSON = r"(?:manual(?:ly)?|manuel(?:le|lement)?|by hand|[àa] la main|human|humain|hitl)"
_PERSON_MARK = compile_lazily(rf"[(\[]{_PERSON}[)\]]|^[\W0-9T]*{_PERSON} ?:", re.IGNORECASE)
_QUESTIONS_TITLE = compile_lazily(r"[\W0-9]*(?:open )?questions(?: ouvertes)?\W*", re.IGNORECASE)
_LONGEST_LABEL = 8
"""The most words of a line before a list that is no sentence."""
_OF_STEPS = compile_lazily(
    r"\b(?:plan|planning|roadmap|backlog|steps|milestones|deliverables?|epics|breakdown|implementation"
    r"|etapes|livrables?|feuille de route|chantiers?|jalons"
    r"|sous composants|sub ?components|mise en (?:oeuvre|place)|actions)\b"
)
_BARE_STEPS = compile_lazily(r"\W*(?:steps|[ée]tapes)\W*", re.IGNORECASE)
_NOT_OF_STEPS = compile_lazily(
    r"\b(?:goals?|objectives?|objectifs?|roll ?back|retour arriere|architecture|principe?l?e?s|decisions?"
    r"|constraints|contraintes|requirements|exigences|files|fichiers|current|actuel(?:le)?|existant"
    r"|metrics|metriques|strategy|strategie|details|summary|resume|format|usage|examples?|exemples?)\b"
)
_TASK_HEADING = compile_lazily(
    r"\W*(?:[0-9][0-9.]* )?(?:task|t[âa]che|step|[ée]tape|issue|ticket|livrable) #?[0-9]",
    re.IGNORECASE,
)
_PLAN_FILE = compile_lazily(
    r"(?:\b(?:PRD|EPIC|INTENT|MOC)\b|\b(?:tasks|plan))\S*\.md\b", re.IGNORECASE
)
_ID = compile_lazily(r"\b(?:[A-Z]{1,6}-?[0-9]+|[0-9]+\.[0-9]+)\b")
_ID_REACH = 20
"""A task has its own id within so many code points."""
_NO_WORK = (Topic.CRITERIA, Topic.EXCLUDED, Topic.REMARKS, Topic.DIARY, Topic.BLOCKERS, Topic.STUCK)


@dataclass(frozen=True, slots=True)
class Steps:
    """Each maps the start of a line to whether it is finished."""

    work: dict[int, bool] = field(default_factory=dict)
    criteria: dict[int, bool] = field(default_factory=dict)
    """The criteria that have a mark in place of a checkbox."""


def find_steps(places: Sequence[Place]) -> Steps:
    marked = _find_marked(places)
    criteria = [place for place in marked if place.topic is Topic.CRITERIA]
    boxes = [place for place in places if place.has_box and place.topic not in _NO_WORK]
    steps = [place for place in marked if place.topic not in _NO_WORK]
    # A row that has the id of a box only says more about that box.
    ids = {word for place in boxes for word in _ID.findall(place.line.text[:_ID_REACH])}
    steps += (place for place in places if _is_row_of_work(place) and place.line.text not in ids)
    steps += _choose_plain_steps(places, [*boxes, *steps])
    detailed = {read_phase_name(title) for place in (*boxes, *steps) for title in place.titles}
    # A table or list of the phases only sums up the sections that have their work.
    steps = [
        place
        for place in steps
        if not read_phase_name(place) or read_phase_name(place) not in detailed
        if not _is_dropped(place)
    ]
    return Steps(
        work={place.line.start: _is_finished(place) for place in steps},
        criteria={place.line.start: _is_finished(place) for place in criteria},
    )


def is_one_task(front_matter: FrontMatter, places: Sequence[Place]) -> bool:
    """Whether the text is the file of a single task, which has its id, title and status in the front matter."""
    has_fields = all(map(front_matter.get, ("id", "title", "status")))
    return has_fields and not any(place.level == 1 or _is_row_of_work(place) for place in places)


def may_have_steps(source: str) -> bool:
    """Whether :func:`find_steps` or :func:`is_one_task` may find anything. It needs no parser."""
    if _OPEN_MARK.search(source) or re.search(
        r"^(?:\[[xX]\] |title:)|\|\s*:?-", source, re.MULTILINE
    ):
        return True
    titles = re.findall(rf"^[#*_].{{1,{LONGEST}}}|^.{{1,{LONGEST}}}:\s?$", source, re.MULTILINE)
    return any(
        _OF_STEPS.search(folded(title)) or _TASK_HEADING.match(title) or PHASE.match(title)
        for title in titles
    )


def _find_marked(places: Sequence[Place]) -> list[Place]:
    """Find the lines with a box drawn by hand. ✅ is one only beside open ones, since it also adorns lists."""
    lines = [place for place in places if not (place.cells or place.is_heading or place.has_box)]
    lines = [
        place
        for place in lines
        if place.line.text.startswith("[") or not any(outer.has_box for outer in place.above)
    ]
    with_open_marks = {_find_title(place) for place in lines if _OPEN_MARK.match(place.line.text)}
    return [
        place
        for place in lines
        if MARK.match(place.line.text) and (place.is_listed or place.titles)
        if place.line.text.startswith("[")
        or _find_title(place) in with_open_marks
        or (with_open_marks and place.is_listed and _lists_steps(place))
    ]


def _choose_plain_steps(places: Sequence[Place], work: Sequence[Place]) -> list[Place]:
    """Choose numbered entries, else other entries and headings. ``work``: what is clearly work."""
    filled = {outer for place in work for outer in place.above}
    entries = [place for place in places if _is_plain_entry(place) and _lists_steps(place)]
    numbered = [place for place in entries if place.number]
    if work:
        beside_marks = {_find_title(place) for place in work if place.number and not place.has_box}
        chosen = [
            place
            for place in numbered
            if _find_title(place) in beside_marks
            or any(read_phase_name(title) and title not in filled for title in place.titles[:2])
        ]
        return chosen + _find_in_bare_phases(entries, [*work, *chosen])
    if numbered:
        filled = {outer for place in numbered for outer in place.above}
        return numbered + [
            place
            for place in entries
            if any(read_phase_name(title) and title not in filled for title in place.titles[:1])
        ]
    headings = [
        place
        for place in places
        if place.is_heading
        and not any(title.topic in _NO_WORK for title in place.titles[:1] if title.level > 1)
    ]
    tasks = [place for place in headings if _TASK_HEADING.match(place.line.text)]
    if len(tasks) > 1:
        return tasks
    phases = [place for place in headings if read_phase_name(place)]
    return entries or (phases if len(phases) > 1 else [])


def _find_in_bare_phases(entries: Sequence[Place], work: Sequence[Place]) -> list[Place]:
    """Find the ``entries`` of phases that have no ``work``, while a phase beside them has some."""
    filled = {outer for place in work for outer in place.above}
    parents = {outer.above for outer in filled if read_phase_name(outer)}
    return [
        place
        for place in entries
        for title in place.titles[:1]
        if read_phase_name(title) and title not in filled and title.above in parents
    ]


def _continues_sentence(place: Place) -> bool:
    title = _find_title(place)
    if title is None or title.is_heading:
        return False
    return len(title.line.text.split()) > _LONGEST_LABEL and place.line.text[:1].islower()


def _is_plain_entry(place: Place) -> bool:
    if place.states_status or _continues_sentence(place):
        return False
    is_nested = any(outer.is_listed for outer in place.above)
    is_optional = place.line.text.startswith(("[ ]", "[x]", "[X]"))
    words = place.line.text.rstrip()
    is_label = words.endswith(":") and len(words.split()) <= 3 and topic_of(words) in _NO_WORK
    return place.is_listed and not (is_nested or is_optional or is_label or place.has_box)


def _lists_steps(place: Place) -> bool:
    """Whether the nearest title that says anything announces work. That of the whole text reaches no section."""
    if place.topic in _NO_WORK:
        return False
    for distance, title in enumerate(place.titles):
        if distance and title.level == 1 and not read_phase_name(title):
            return False
        if _may_introduce_reproduction(title):
            continue
        if (verdict := _announces_steps(title.line.text[:LONGEST])) is not None:
            return verdict
    return False


def _may_introduce_reproduction(title: Place) -> bool:
    """Whether it is a bare "Steps:", as in a bug report. A document with a title of its own is no such report."""
    is_in_document = any(outer.level == 1 for outer in title.above)
    return not (title.is_heading or is_in_document) and bool(_BARE_STEPS.fullmatch(title.line.text))


@lru_cache(maxsize=64)
def _announces_steps(title: str) -> bool | None:
    """``None`` if the ``title`` does not say."""
    topic = topic_of(title)
    if topic is Topic.WORK:
        return True
    if topic in _NO_WORK or _NOT_OF_STEPS.search(folded(title)):
        return False
    return True if _OF_STEPS.search(folded(title)) else None


def is_postponed(place: Place) -> bool:
    """Whether ``place`` has a status such as "Postponed", or is under a heading such as "Later"."""
    titles = (title.line.text for title in place.titles if title.level > 1)
    return bool(
        _POSTPONED_STATUS.match(_read_status(place)) or any(map(_LATER_TITLE.search, titles))
    )


def is_for_person(place: Place) -> bool:
    """Whether ``place`` is marked like "(manual)", has the owner "human", or is an open question."""
    owner = columns.find_cell(place.cells, columns.OWNER)
    if owner and re.fullmatch(rf"\W*{_PERSON}\W*", owner.words, re.IGNORECASE):
        return True
    if any(_QUESTIONS_TITLE.fullmatch(title.line.text) for title in place.titles[:1]):
        return True
    texts = [cell.words for cell in place.cells] or [place.line.text]
    return any(map(_PERSON_MARK.search, texts))


def is_dropped_work(place: Place) -> bool:
    """Whether ``place`` is a row that would be a step, but has a status such as "Cancelled"."""
    return bool(_DROPPED_STATUS.match(_read_status(place))) and _is_in_table_of_work(place)


def is_ended_status(status: str) -> bool:
    """Whether ``status`` says that no more work is wanted."""
    is_archived = folded(status).startswith("archiv")
    return is_archived or bool(DONE_STATUS.match(status) or _DROPPED_STATUS.match(status))


def _read_status(place: Place) -> str:
    """Read the status in a row's cell, or in a line below a heading or entry; empty if there is none."""
    cell = columns.find_cell(place.cells, columns.STATUS)
    return cell.line.text if cell else next(iter(place.statuses), "")


def _is_dropped(place: Place) -> bool:
    """Whether it or its phase has a status such as "Cancelled", or it is an unfinished row that is struck out."""
    task = columns.find_cell(place.cells, columns.TITLE) or columns.find_cell(
        place.cells, columns.WORK
    )
    is_struck = task is not None and task.is_struck and not _is_finished(place)
    phases = (outer for outer in place.above if outer.level != 1)
    statuses = map(_read_status, (place, *phases))
    return is_struck or any(map(_DROPPED_STATUS.match, statuses))


def _is_row_of_work(place: Place) -> bool:
    return _is_in_table_of_work(place) and not _is_dropped(place)


def _is_in_table_of_work(place: Place) -> bool:
    if not place.cells or place.topic in _NO_WORK or any(outer.has_box for outer in place.above):
        return False
    if re.fullmatch(r"\W*total\W*", place.line.text, re.IGNORECASE):
        return False
    header = place.header
    is_tracked = columns.has_column(header, columns.STATUS) or any(
        map(is_dependency_column, header)
    )
    names_work = columns.has_column(header, columns.WORK)
    if _lists_steps(place):
        return is_tracked or names_work or columns.has_column(header, columns.THING)
    title = _find_title(place)
    words = folded(title.line.text[:LONGEST]) if title else ""
    targets = [cell.words for cell in place.cells[:2]]
    targets += (anchor.href for cell in place.cells for anchor in cell.line.anchors)
    lists_plans = any(_PLAN_FILE.search(target) for target in targets)
    return is_tracked and bool(names_work or lists_plans) and not _NOT_OF_STEPS.search(words)


def _is_finished(place: Place) -> bool:
    """A step's own mark or status decides. Without one, a heading such as "Phase 1 (done)" does."""
    if status := _read_status(place):
        return bool(DONE_STATUS.match(status))
    cells = [cell.line for cell in place.cells if not columns.is_dependency_cell(cell)]
    for line in cells or [place.line]:
        if MARK.match(line.text):
            return bool(_DONE_MARK.match(line.text))
        if _ENDS_DONE.search(line.text):
            return True
    return any(_is_finished_phase(title) for title in place.titles if read_phase_name(title))


def _is_finished_phase(phase: Place) -> bool:
    words = phase.line.text
    return bool(
        _DONE_MARK.match(words)
        or _ENDS_DONE.search(words)
        or DONE_STATUS.match(_read_status(phase))
    )


def _find_title(place: Place) -> Place | None:
    return next(iter(place.titles), None)


def read_phase_name(place: Place) -> str:
    """Read the name of the phase that ``place`` begins with, also from a column Phase; empty if there is none."""
    words = place.line.text
    if place.cells and place.cells[0].header and words[:1].isdecimal():
        words = f"{place.cells[0].header.text} {words}"
    phase = PHASE.match(words)
    return folded(f"{phase['kind']} {phase['nth']}") if phase else ""
