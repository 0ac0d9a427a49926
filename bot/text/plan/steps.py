"""Finds the steps of a plan: work that is written with neither a checkbox nor an issue.

Rows of a table of work, and lines with a mark such as ⬜, are always steps. Plainer lines are steps only where the
plan has no clearer way to list its work, since elsewhere they explain it.
"""

import re
from collections.abc import Sequence
from functools import lru_cache

from msgspec import field

from bot.basics.record import Record
from bot.text.headings import MAX_LABEL_CHARS, HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan import columns
from bot.text.plan.front_matter import FrontMatter
from bot.text.plan.line_hierarchy import LineWithAncestors
from bot.text.plan.no_work import find_rules, find_schedules, is_box_for_one_change
from bot.text.plan.numbering import PHASE_NAME
from bot.text.plan.table import is_dependency_column
from bot.text.relations import normalize_words

_OPEN_MARK = compile_lazily(r"[⬜☐🔲◻□]|\[[ ~/-]\] ")
_DONE_MARK = compile_lazily(r"[✅✔✓☑☒]|\[[xX]\] |:(?:white|heavy)_check_mark:")
STATUS_MARK = compile_lazily(rf"^(?:{_OPEN_MARK.pattern}|{_DONE_MARK.pattern}|[⏳🔄🚧❌🟡🔴🟢])\ufe0f? *")
"""Matches the symbol for a status before the words of a step."""
_DONE_WORDS = (
    r"(?:done|completed?|finished|shipped|merged|closed|implemented|ok"
    r"|(?:fait|termin[ée]|livr[ée]|r[ée]alis[ée]|compl[ée]t[ée]|impl[ée]ment[ée]|fini)e?s?)\b"
)
DONE_STATUS = compile_lazily(rf"\W*(?:{_DONE_WORDS}|100 ?%)|[✅✔✓☑]|\[x\]|x$", re.IGNORECASE)
_DONE_SUFFIX = compile_lazily(
    rf"(?:[(\[—–]|: | - )\W{{0,4}}{_DONE_WORDS}\W{{0,3}}$|[✅✔✓☑]\W{{0,3}}(?:{_DONE_WORDS}.{{0,30}})?$", re.IGNORECASE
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
    r"(?:postponed|deferred|on hold|later|report[ée]e?s?|plus tard|post.mvp"
    r"|future(?: (?:work|enhancements|improvements|features|ideas|considerations))?"
    r"|(?:\w+ )?(?:for the future|pour le futur|for later)"
    r"|(?:am[ée]liorations|[ée]volutions) futures)\W*(?:\([^()]*\))?$",
    re.IGNORECASE,
)
_MANUAL_WORDS = r"(?:manual(?:ly)?|manuel(?:le|lement)?|by hand|[àa] la main|human|humain|hitl)"
_MANUAL_MARK = compile_lazily(rf"[(\[]{_MANUAL_WORDS}[)\]]", re.IGNORECASE)
_HUMAN_OWNER = compile_lazily(
    rf"\b(?:owner|assignee|responsable)[*_ ]{{0,3}}:[*_` ]{{0,4}}{_MANUAL_WORDS}(?![\w-]| \w)", re.IGNORECASE
)
_MANUAL_PREFIX = compile_lazily(rf"[\W0-9T]*{_MANUAL_WORDS} ?:", re.IGNORECASE)
_QUESTIONS_TITLE = compile_lazily(r"[\W0-9]*(?:open )?questions(?: ouvertes)?\W*", re.IGNORECASE)
_MAX_LABEL_WORDS = 8
"""The maximum number of words for which a line before a list counts as a label and not as a sentence."""
_STEP_LIST_TITLE = compile_lazily(
    r"\b(?:plan|planning|roadmap|backlog|steps|milestones|deliverables?|epics|breakdown|implementation"
    r"|etapes|livrables?|feuille de route|chantiers?|jalons"
    r"|sous composants|sub ?components|mise en (?:oeuvre|place)|actions)\b"
)
_BARE_STEPS_LABEL = compile_lazily(r"\W*(?:steps|[ée]tapes)\W*", re.IGNORECASE)
_BUG_REPORT_LABEL = compile_lazily(
    r"\W*(?:(?:describe the )?bug(?: report| description)?|description du bug|what happened"
    r"|(?:actual|observed)(?: behaviou?r| results?| output)?|expected(?: behaviou?r)?"
    r"|(?:comportement|r[ée]sultat) (?:obtenu|observ[ée]|constat[ée])|comportement attendu)"
    r"\s*(?::|\W*$)",
    re.IGNORECASE,
)
"""Matches a heading or label that bug reports have. Plans have an "Expected result" too."""
_SYMPTOM = compile_lazily(r"\b(?:crash(?:es|ed)|freezes|hangs|traceback|ça plante)\b", re.IGNORECASE)
_NON_STEP_TITLE = compile_lazily(
    r"\b(?:goals?|objectives?|objectifs?|roll ?back|retour arriere|architecture|principe?l?e?s|decisions?"
    r"|constraints|contraintes|requirements|exigences|files|fichiers|current|actuel(?:le)?|existant"
    r"|metrics|metriques|strategy|strategie|details|summary|resume|format|usage|examples?|exemples?)\b"
)
_TASK_HEADING = compile_lazily(
    r"\W*(?:[0-9][0-9.]* )?(?:task|t[âa]che|step|[ée]tape|issue|ticket|livrable) #?[0-9]", re.IGNORECASE
)
_PLAN_FILE = compile_lazily(r"(?:\b(?:PRD|EPIC|INTENT|MOC)\b|\b(?:tasks|plan))\S*\.md\b", re.IGNORECASE)
_ID = compile_lazily(r"\b(?:[A-Z]{1,6}-?[0-9]+|[0-9]+\.[0-9]+)\b")
_ID_SEARCH_CHARS = 20
"""The number of code points at the start of a task that are searched for its own ID."""
_NON_WORK_TOPICS = (
    HeadingTopic.CRITERIA,
    HeadingTopic.EXCLUDED,
    HeadingTopic.REMARKS,
    HeadingTopic.DIARY,
    HeadingTopic.BLOCKERS,
    HeadingTopic.STUCK,
)


class StepsAndCriteria(Record):
    """The steps and the hand-marked criteria of a plan."""

    work: dict[int, bool] = field(default_factory=dict)
    """For the start offset of each step, whether the step is finished."""
    criteria: dict[int, bool] = field(default_factory=dict)
    """For the start offset of each criterion that has a mark in place of a checkbox, whether it is met."""
    no_work: set[int] = field(default_factory=set)
    """The start offsets of the rules and schedules beside the work. They do not count, even with a checkbox."""


def find_steps(places: Sequence[LineWithAncestors]) -> StepsAndCriteria:
    """Find the steps among the lines of a plan, and the criteria that have a mark in place of a checkbox.

    Rules and schedules are passed over, unless the plan lists most of its work there.
    """
    rules = find_rules(places)
    for passed_over in filter(None, (rules | find_schedules(places), rules)):
        others = [place for place in places if place not in passed_over]
        steps = _find_steps_among(others)
        box_count = sum(place.has_box and place.topic not in _NON_WORK_TOPICS for place in others)
        scheduled_count = sum(map(is_box_for_one_change, passed_over - rules))
        if len(steps.work) + box_count >= max(scheduled_count, 1):
            steps.no_work.update(place.line.start for place in passed_over)
            return steps
    return _find_steps_among(places)


def _find_steps_among(places: Sequence[LineWithAncestors]) -> StepsAndCriteria:
    marked = _find_lines_with_status_symbol(places)
    criteria = [place for place in marked if place.topic is HeadingTopic.CRITERIA]
    boxes = [place for place in places if place.has_box and place.topic not in _NON_WORK_TOPICS]
    steps = [place for place in marked if place.topic not in _NON_WORK_TOPICS]
    # A row that has the id of a box only says more about that box.
    ids = {word for place in boxes for word in _ID.findall(place.line.text[:_ID_SEARCH_CHARS])}
    steps += (place for place in places if _is_uncancelled_work_row(place) and place.line.text not in ids)
    steps += _choose_steps_among_unmarked_lines(places, [*boxes, *steps])
    detailed_phases = {read_phase_name(title) for place in (*boxes, *steps) for title in place.enclosing_titles}
    # A table or list of the phases only sums up the sections that have their work.
    steps = [
        place
        for place in steps
        if not read_phase_name(place) or read_phase_name(place) not in detailed_phases
        if not is_cancelled_or_struck_through(place)
    ]
    return StepsAndCriteria(
        work={place.line.start: is_finished(place) for place in steps},
        criteria={place.line.start: is_finished(place) for place in criteria},
    )


def is_single_task_file(front_matter: FrontMatter, places: Sequence[LineWithAncestors]) -> bool:
    """Return whether the text is the file of a single task, which has its ID, title and status in the front matter."""
    has_fields = all(map(front_matter.get, ("id", "title", "status")))
    return has_fields and not any(place.level == 1 or _is_uncancelled_work_row(place) for place in places)


def may_have_steps(source: str) -> bool:
    """Return whether :func:`find_steps` or :func:`is_single_task_file` may find anything. This quick check
    does not parse the Markdown.
    """
    if _OPEN_MARK.search(source) or re.search(
        r"^(?:\[[xX]\] |title:|todos?:|tasks:|t[âa]ches:)|\|\s*:?-", source, re.MULTILINE
    ):
        return True
    titles = re.findall(rf"^[#*_].{{1,{MAX_LABEL_CHARS}}}|^.{{1,{MAX_LABEL_CHARS}}}:\s?$", source, re.MULTILINE)
    return any(
        _STEP_LIST_TITLE.search(normalize_words(title)) or _TASK_HEADING.match(title) or PHASE_NAME.match(title)
        for title in titles
    )


def _find_lines_with_status_symbol(places: Sequence[LineWithAncestors]) -> list[LineWithAncestors]:
    """Return the lines that begin with a symbol, such as ⬜, in place of a checkbox.

    ✅ counts as a checkbox only beside open ones, since people also use it to decorate lists.
    """
    lines = [place for place in places if not (place.cells or place.is_heading or place.has_box)]
    lines = [
        place for place in lines if place.line.text.startswith("[") or not any(outer.has_box for outer in place.above)
    ]
    with_open_marks = {_find_nearest_enclosing_title(place) for place in lines if _OPEN_MARK.match(place.line.text)}
    return [
        place
        for place in lines
        if STATUS_MARK.match(place.line.text) and (place.is_list_entry or place.enclosing_titles)
        if place.line.text.startswith("[")
        or _find_nearest_enclosing_title(place) in with_open_marks
        or (with_open_marks and place.is_list_entry and _is_under_title_that_announces_steps(place))
    ]


def _choose_steps_among_unmarked_lines(
    places: Sequence[LineWithAncestors], work: Sequence[LineWithAncestors]
) -> list[LineWithAncestors]:
    """Choose the steps among the unmarked lines: the headings of tasks, or else numbered entries, or else other
    entries or the headings of phases.

    ``work`` holds the lines that are clearly work already.
    """
    sections_with_work = {outer for place in work for outer in place.above}
    is_bug_report = _is_bug_report(places)
    entries = [
        place
        for place in places
        if _is_top_level_entry_without_checkbox(place)
        and _is_under_title_that_announces_steps(place, is_bug_report=is_bug_report)
    ]
    numbered = [place for place in entries if place.number]
    if work:
        titles_with_marks = {
            _find_nearest_enclosing_title(place) for place in work if place.number and not place.has_box
        }
        chosen = [
            place
            for place in numbered
            if _find_nearest_enclosing_title(place) in titles_with_marks
            or any(read_phase_name(title) and title not in sections_with_work for title in place.enclosing_titles[:2])
        ]
        return chosen + _find_entries_of_phases_without_work(entries, [*work, *chosen])
    headings = [
        place
        for place in places
        if place.is_heading
        and not any(title.topic in _NON_WORK_TOPICS for title in place.enclosing_titles[:1] if title.level > 1)
    ]
    tasks = [place for place in headings if _TASK_HEADING.match(place.line.text)]
    if len(tasks) > 1:
        return tasks
    if numbered:
        sections_with_work = {outer for place in numbered for outer in place.above}
        return numbered + [
            place
            for place in entries
            if any(read_phase_name(title) and title not in sections_with_work for title in place.enclosing_titles[:1])
        ]
    phases = [place for place in headings if read_phase_name(place)]
    return entries or (phases if len(phases) > 1 else [])


def _find_entries_of_phases_without_work(
    entries: Sequence[LineWithAncestors], work: Sequence[LineWithAncestors]
) -> list[LineWithAncestors]:
    """Return the ``entries`` of the phases that contain no ``work``, while a sibling phase contains some."""
    sections_with_work = {outer for place in work for outer in place.above}
    parents = {outer.above for outer in sections_with_work if read_phase_name(outer)}
    return [
        place
        for place in entries
        for title in place.enclosing_titles[:1]
        if read_phase_name(title) and title not in sections_with_work and title.above in parents
    ]


def _continues_sentence_that_introduces_list(place: LineWithAncestors) -> bool:
    """Return whether ``place`` begins in lower case, and so continues the long sentence that introduces its list."""
    title = _find_nearest_enclosing_title(place)
    if title is None or title.is_heading:
        return False
    return len(title.line.text.split()) > _MAX_LABEL_WORDS and place.line.text[:1].islower()


def _is_top_level_entry_without_checkbox(place: LineWithAncestors) -> bool:
    """Return whether ``place`` is a top-level list entry that has no checkbox and is no status, label or end
    of a sentence.
    """
    if place.is_status_line or _continues_sentence_that_introduces_list(place):
        return False
    is_nested = any(outer.is_list_entry for outer in place.above)
    is_optional = place.line.text.startswith(("[ ]", "[x]", "[X]"))
    words = place.line.text.rstrip()
    is_label = words.endswith(":") and len(words.split()) <= 3 and classify_heading(words) in _NON_WORK_TOPICS
    return place.is_list_entry and not (is_nested or is_optional or is_label or place.has_box)


def _is_bug_report(places: Sequence[LineWithAncestors]) -> bool:
    """Return whether the text has a section such as "Actual result", or opens with a symptom such as a crash."""
    opening = (place for place in places if not (place.above or place.level))
    if any(_SYMPTOM.search(place.line.text) for place in opening):
        return True
    labels = (place.line.text for place in places if not (place.cells or place.is_list_entry))
    return any(_BUG_REPORT_LABEL.match(label[:MAX_LABEL_CHARS]) for label in labels)


def _is_under_title_that_announces_steps(place: LineWithAncestors, *, is_bug_report: bool = False) -> bool:
    """Return whether the nearest informative title above ``place`` announces steps.

    The title of the whole text does not apply inside its sections, unless it names a phase.
    """
    if place.topic in _NON_WORK_TOPICS:
        return False
    for distance, title in enumerate(place.enclosing_titles):
        if distance and title.level == 1 and not read_phase_name(title):
            return False
        if _may_introduce_bug_reproduction_steps(title, is_bug_report=is_bug_report):
            continue
        if (is_announced := announces_steps(title.line.text[:MAX_LABEL_CHARS])) is not None:
            return is_announced
    return False


def _may_introduce_bug_reproduction_steps(title: LineWithAncestors, *, is_bug_report: bool) -> bool:
    """Return whether ``title`` is a bare "Steps:", as above the steps that reproduce a bug.

    Plans have the heading "Steps" too, so a heading counts only if the text ``is_bug_report``. A document with
    a title of its own is not taken for a bug report.
    """
    is_in_document = any(outer.level == 1 for outer in title.above)
    if is_in_document or (title.is_heading and not is_bug_report):
        return False
    return bool(_BARE_STEPS_LABEL.fullmatch(title.line.text))


@lru_cache(maxsize=64)
def announces_steps(title: str) -> bool | None:
    """Return whether ``title`` announces a list of steps, or None if it does not say."""
    topic = classify_heading(title)
    if topic is HeadingTopic.WORK:
        return True
    if topic in _NON_WORK_TOPICS or _NON_STEP_TITLE.search(normalize_words(title)):
        return False
    return True if _STEP_LIST_TITLE.search(normalize_words(title)) else None


def is_postponed(place: LineWithAncestors) -> bool:
    """Whether ``place`` has a status such as "Postponed", or is under a heading such as "Later"."""
    titles = (title.line.text for title in place.enclosing_titles if title.level > 1)
    return bool(_POSTPONED_STATUS.match(_read_status(place)) or any(map(_LATER_TITLE.search, titles)))


def has_manual_mark(text: str) -> bool:
    """Return whether ``text`` has a mark such as "(manual)", or names a human owner."""
    return _MANUAL_MARK.search(text) is not None or names_human_owner(text)


def names_human_owner(text: str) -> bool:
    """Return whether ``text`` has words such as "Owner: human"."""
    return _HUMAN_OWNER.search(text) is not None


def is_open_question(place: LineWithAncestors) -> bool:
    """Return whether ``place`` is directly under a heading such as "Open questions"."""
    return any(_QUESTIONS_TITLE.fullmatch(title.line.text) for title in place.enclosing_titles[:1])


def is_manual_task(place: LineWithAncestors) -> bool:
    """Return whether ``place`` needs a person: it or its heading is marked like "(manual)", it has the owner
    "human", or it is an open question.
    """
    owner = columns.find_cell_by_header(place.cells, columns.OWNER_HEADER)
    if owner and re.fullmatch(rf"\W*{_MANUAL_WORDS}\W*", owner.words, re.IGNORECASE):
        return True
    titles = (title.line.text for title in place.enclosing_titles if title.level > 1)
    if is_open_question(place) or any(map(has_manual_mark, titles)):
        return True
    texts = [cell.words for cell in place.cells] or [place.line.text]
    return any(has_manual_mark(text) or _MANUAL_PREFIX.match(text) for text in texts)


def is_cancelled_work_row(place: LineWithAncestors) -> bool:
    """Whether ``place`` is a row that would be a step, but has a status such as "Cancelled"."""
    return bool(_DROPPED_STATUS.match(_read_status(place))) and _is_in_table_of_work(place)


def is_done_cancelled_or_archived_status(status: str) -> bool:
    """Whether ``status`` says that no more work is wanted."""
    is_archived = normalize_words(status).startswith("archiv")
    return is_archived or bool(DONE_STATUS.match(status) or _DROPPED_STATUS.match(status))


def _read_status(place: LineWithAncestors) -> str:
    """Return the status in a row's cell, or in a line below a heading or entry. It is empty if there is none."""
    cell = columns.find_cell_by_header(place.cells, columns.STATUS_HEADER)
    return cell.line.text if cell else next(iter(place.statuses), "")


def is_cancelled_or_struck_through(place: LineWithAncestors) -> bool:
    """Return whether ``place`` or its phase has a status such as "Cancelled", or it is an unfinished row that
    is struck through.
    """
    task_cell = columns.find_cell_by_header(place.cells, columns.TITLE_HEADER) or columns.find_cell_by_header(
        place.cells, columns.WORK_HEADER
    )
    is_struck = task_cell is not None and task_cell.is_struck and not is_finished(place)
    phases = (outer for outer in place.above if outer.level != 1)
    statuses = map(_read_status, (place, *phases))
    return is_struck or any(map(_DROPPED_STATUS.match, statuses))


def _is_uncancelled_work_row(place: LineWithAncestors) -> bool:
    return _is_in_table_of_work(place) and not is_cancelled_or_struck_through(place)


def _is_in_table_of_work(place: LineWithAncestors) -> bool:
    """Return whether ``place`` is a row of a table whose headers and title show that it lists work."""
    if not place.cells or place.topic in _NON_WORK_TOPICS or any(outer.has_box for outer in place.above):
        return False
    if re.fullmatch(r"\W*total\W*", place.line.text, re.IGNORECASE):
        return False
    header = place.header
    is_tracked = columns.has_column_matching_header(header, columns.STATUS_HEADER) or any(
        map(is_dependency_column, header)
    )
    names_work = columns.has_column_matching_header(header, columns.WORK_HEADER)
    if _is_under_title_that_announces_steps(place):
        return is_tracked or names_work or columns.has_column_matching_header(header, columns.ARTIFACT_HEADER)
    title = _find_nearest_enclosing_title(place)
    words = normalize_words(title.line.text[:MAX_LABEL_CHARS]) if title else ""
    targets = [cell.words for cell in place.cells[:2]]
    targets += (anchor.href for cell in place.cells for anchor in cell.line.anchors)
    lists_plans = any(_PLAN_FILE.search(target) for target in targets)
    return is_tracked and bool(names_work or lists_plans) and not _NON_STEP_TITLE.search(words)


def is_finished(place: LineWithAncestors) -> bool:
    """Return whether a step is finished.

    The step's own status or mark decides. Without either, a heading such as "Phase 1 (done)" does.
    """
    if status := _read_status(place):
        return bool(DONE_STATUS.match(status))
    cells = [cell.line for cell in place.cells if not columns.is_dependency_cell(cell)]
    for line in cells or [place.line]:
        if STATUS_MARK.match(line.text):
            return bool(_DONE_MARK.match(line.text))
        if _DONE_SUFFIX.search(line.text):
            return True
    return any(_is_finished_phase(title) for title in place.enclosing_titles if read_phase_name(title))


def _is_finished_phase(phase: LineWithAncestors) -> bool:
    words = phase.line.text
    return bool(_DONE_MARK.match(words) or _DONE_SUFFIX.search(words) or DONE_STATUS.match(_read_status(phase)))


def _find_nearest_enclosing_title(place: LineWithAncestors) -> LineWithAncestors | None:
    return next(iter(place.enclosing_titles), None)


def read_phase_name(place: LineWithAncestors) -> str:
    """Return the normalized name of the phase that ``place`` begins with, or an empty string if there is none.

    A number in a table's first column counts too, if that column has a header such as Phase.
    """
    words = place.line.text
    if place.cells and place.cells[0].header and words[:1].isdecimal():
        words = f"{place.cells[0].header.text} {words}"
    phase = PHASE_NAME.match(words)
    return normalize_words(f"{phase['kind']} {phase['nth']}") if phase else ""
