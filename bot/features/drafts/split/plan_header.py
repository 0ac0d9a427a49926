"""What a text says of itself as a whole: whether it is a plan, whether it has ended, and what it waits for."""

import re
from collections.abc import Iterator

from bot.text.headings import Topic, topic_of
from bot.text.markdown.lists import show_line
from bot.text.markdown.reader import read
from bot.text.order.ids import spell_out_ids
from bot.text.outline import outline
from bot.text.plan import columns
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.places import Place, list_body_lines, place_lines
from bot.text.plan.source_mark import read_mark
from bot.text.plan.steps import is_ended_status
from bot.text.relations import folded, grammar

MOST_AWAITED = 20
_WORDS = 200
_WAITS = re.compile(
    r"\W*[0-9. ]*(?:depends?(?:[ _](?:on|de))?|depend[ae]nc(?:y|ies|es?)|requires|blocked[ _]by|bloquee? par"
    r"|waits[ _]for|prerequis(?:ites?)?|prealables?)\W*"
)
_PLAN_NAME = re.compile(
    r"(?<![\w./-])(?:(?P<repository>[\w./-]{1,100}) )??"
    r"(?P<name>[\w./-]{1,200}\.md\b|(?:[A-Z]{1,12}|task)(?:-[A-Z][A-Z0-9_]*)*-[0-9]+(?:\.[0-9]+)*(?:-\w+)*(?:\.md)?"
    r"|(?:PRD|EPIC|INTENT|MOC)(?:-[A-Z0-9_]+)+)(?![\w-])"
)
_OWN_DOCUMENT = re.compile(
    r"(?<![\w./-])(?:\./)?(?:plan|spec|research|data-model|quickstart)\.md\b"
)
"""The files beside a list of tasks from which a tool made it. It calls them its prerequisites."""
_NO_PLAN = re.compile(r"(?:ADR|UTF|ISO|SHA|RFC|AES|CVE|PEP|TLS|HTTP|GPT|README)\b", re.IGNORECASE)
_NO_REPOSITORY = re.compile(
    r"and|et|or|ou|the|le|la|les|du|de|of|on|see|voir|after|apres|après|puis|then|requires|needs|-",
    re.IGNORECASE,
)
_KIND_OF_PLAN = re.compile(
    r"\b(?:prd|epics?|moc|intent|plan|roadmap|feuille de route|tasks|taches|proposal|spec(?:ification)?)\b"
)
_DECISION = re.compile(r"\W*adr\b")
_PLACEHOLDER = re.compile(r"\[[A-Z]{3,}(?:[ _][A-Z]+)+\]|\{\{.*\}\}")
"""As in the title of a template: "Tasks: [FEATURE NAME]"."""


def is_plan(source: str) -> bool:
    """Whether ``source`` lists work or criteria, or calls itself a plan. A template or a decision is none."""
    document = read(source)
    places = place_lines(list_body_lines(document), source)
    front_matter = read_front_matter(source)
    title = next((place.line.text for place in places if place.level == 1), "")
    names = [folded(name.replace("_", " ")) for name in (title, front_matter.get("type"))]
    if _PLACEHOLDER.search(title) or any(map(_DECISION.match, names)):
        return False
    if any(entry.is_work or entry.criterion for entry in outline(document, grammar(), _WORDS)):
        return True
    has_content = any(not place.is_heading for place in places)
    return has_content and any(map(_KIND_OF_PLAN.search, names))


def has_ended(source: str) -> bool:
    """Whether the plan has a status such as "completed", or is the copy of a file in an archive."""
    if is_ended_status(read_front_matter(source).get("status")):
        return True
    mark = read_mark(source)
    return mark is not None and mark.is_archived


def find_awaited_plans(source: str) -> list[str]:
    """Find the other plans that the whole text waits for, as it names them: ``EPIC-02``, ``web PRD-002``, ``a.md``.

    Its parent is none of them, nor is software or one of its own tasks. The names are people's words: quote them.
    """
    document = read(source)
    entries = outline(document, grammar(), _WORDS)
    places = place_lines(list_body_lines(document), source)
    front_matter = read_front_matter(source)
    own_words = [entry.words for entry in entries if entry.is_work]
    own_words += (place.line.text for place in places if place.level == 1)
    own_names = set()
    for words in own_words:
        names_in_line = [*_list_names(words)]
        if names_in_line and names_in_line[0] in words[:40]:
            own_names.add(names_in_line[0])
    own_names.add(front_matter.get("id"))
    statements = [
        value
        for key, values in front_matter.values.items()
        if _WAITS.fullmatch(key)
        for value in values
    ]
    work = {entry.start for entry in entries if entry.is_work}
    statements += (
        _read_statement(place, source)
        for place in places
        if work.isdisjoint(outer.line.start for outer in (place, *place.above))
    )
    names = (name for statement in statements for name in _list_names(statement))
    return [name for name in dict.fromkeys(names) if name not in own_names][:MOST_AWAITED]


def _read_statement(place: Place, source: str) -> str:
    """Read what a line such as "Depends on: …", or one under such a heading, names; empty for any other line."""
    if any(topic_of(title.line.text) is Topic.WORK for title in place.titles if title.level > 1):
        return ""
    lines = [cell.line for cell in place.cells if not columns.is_dependency_cell(cell)]
    words = " : ".join(show_line(line, source) for line in lines or [place.line])
    label, _, value = words.partition(":")
    if _WAITS.fullmatch(folded(label)):
        return _OWN_DOCUMENT.sub("", value) if "prerequis" in folded(label) else value
    is_under_heading = any(_WAITS.fullmatch(folded(title.line.text)) for title in place.titles[:1])
    is_reverse = re.match(
        r"\W*(?:blocks|(?:de)?bloque|parent|requis par|required by)\b", folded(label)
    )
    return words if is_under_heading and not is_reverse else ""


def _list_names(words: str) -> Iterator[str]:
    for part in re.split(r"[,;:()\[\]\"']", spell_out_ids(words[:1_000])):
        for found in _PLAN_NAME.finditer(part):
            if _NO_PLAN.match(found["name"].rpartition("/")[2]):
                continue
            repository = found["repository"]
            begins_part = not part[: found.start()].strip()
            if repository and begins_part and not _NO_REPOSITORY.fullmatch(repository):
                yield found[0]
            else:
                yield found["name"]
