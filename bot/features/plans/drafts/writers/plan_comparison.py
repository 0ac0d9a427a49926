"""Renders the section of an issue that compares its plan with the linked work. Pure.

States, counts and links come from facts. People's words are quoted as plain text, and a model's are marked too.
"""

import re
from collections.abc import Callable, Collection, Iterator, Sequence

from bot.basics.frozen import dataclass, field
from bot.basics.vocabulary import FactId, IssueId, ItemState
from bot.crews.brief import UNSAID, Brief, Explanation, PlanLineKind, WorkFact
from bot.crews.findings import Found, PlanItemStatus, counts_as_work
from bot.crews.port import Finished
from bot.features.plans.drafts.texts import TEXTS
from bot.record.draft import DraftAuthorKind
from bot.text.escape import escape_for_github, quote_as_code
from bot.text.plain import sanitize_quotation
from bot.text.templates import Markdown, TemplateMacros

FINDING_ORDER = (
    PlanItemStatus.CONTRADICTION,
    PlanItemStatus.DOUBT,
    PlanItemStatus.MISSING,
    PlanItemStatus.PARTLY,
    PlanItemStatus.UNDERWAY,
    PlanItemStatus.DONE,
    PlanItemStatus.OUTSIDE,
    PlanItemStatus.UNPLANNED,
)
"""The order in which the kinds of findings are shown. What needs a person's attention comes first."""
MAX_SECTION_CHARS = 30_000
"""The most code points of all sentences, which leaves space for people's text within GitHub's 65,536."""
MAX_NAMES_PER_STATE = 10
"""The most work items in one state that a sentence names. Further ones are only counted."""

MODEL_MARK = "🤖"
"""The sign before each sentence of a model."""

ItemNameRenderer = Callable[[IssueId], str]

_ISSUE_REFERENCE = re.compile(
    r"(?P<repo>[\w./-]+)?(?P<gap>[ \u00a0]?)(?P<number>#[0-9]+\b|\bGH-[0-9]+\b)", re.IGNORECASE
)
_EMPTY_QUOTE = "“…”"
"""The quotation that is shown for words that have nothing to quote, only URLs or invisible characters."""
_REMOVED_NAME = "\0"
"""A placeholder for a removed name, until the words around it are repaired."""
_REMOVED_NAME_REPAIRS = (
    (re.compile(rf"\s*[(\[][\s,;&+/{_REMOVED_NAME}]*{_REMOVED_NAME}[\s,;&+/]*[)\]]"), ""),
    (re.compile(rf"{_REMOVED_NAME}(?:[\s,;&+/]+{_REMOVED_NAME})+"), _REMOVED_NAME),
    (re.compile(rf"\A{_REMOVED_NAME}[\s,;:·|→–—-]*"), ""),
    (re.compile(rf"\s*[,;:·|→–—-]\s*{_REMOVED_NAME}\Z"), ""),
    (re.compile(rf"{_REMOVED_NAME}\.?"), "…"),
)
"""The substitutions that tidy a text after issue names were removed from it.

In brackets and at either end a name disappears completely; elsewhere ``…`` replaces it.
"""


def render_comparison_section(
    brief: Brief,
    findings: Sequence[Found],
    finished: Finished,
    render_name: ItemNameRenderer,
    *,
    max_chars: int = MAX_SECTION_CHARS,
    unjudged: Collection[FactId] = (),
) -> str:
    """Render ``findings`` as a section in the language of ``brief``. Those beyond ``max_chars`` are only counted.

    ``render_name`` returns an item's name as a link. ``unjudged`` has the facts that are newer than the pairs.
    """
    say = TEXTS[brief.language]
    room = max_chars
    writer = _FindingRenderer(say, finished.engine, render_name)
    parts = [f"## {say.theory_title()}"]
    if any(map(_list_sentences, findings)):
        parts.append(say.model_legend(model=""))
    news = [found for found in findings if not found.is_known_to_readers]
    omitted_count = 0
    for finding in FINDING_ORDER:
        rows = [writer.render_row(found) for found in news if found.finding is finding]
        shown_rows = []
        for row in rows:
            room -= len(row) + 1
            if room >= 0:
                shown_rows.append(row)
        omitted_count += len(rows) - len(shown_rows)
        if shown_rows:
            parts.append("\n".join((f"**{say.finding(finding=finding.value)}**\n", *shown_rows)))
    if omitted_count:
        parts.append(say.more(count=omitted_count))
    if known := [found.finding for found in findings if found.is_known_to_readers]:
        parts.append(say.agreeing_lines(count=len(known), done=known.count(PlanItemStatus.DONE)))
    parts += _describe_what_was_not_compared(brief, finished.engine, unjudged)
    omitted = f" {say.omitted(count=brief.omitted)}" if brief.omitted else ""
    parts.append(f"<sub>{render_signature(say, finished)}{omitted}</sub>")
    return "\n\n".join(parts)


def _describe_what_was_not_compared(brief: Brief, engine: DraftAuthorKind, unjudged: Collection[FactId]) -> list[str]:
    say = TEXTS[brief.language]
    paragraphs: list[str] = []
    prose_count = sum(line.kind is PlanLineKind.PASSAGE for line in brief.theory)
    if engine is DraftAuthorKind.TEMPLATE and prose_count:
        paragraphs.append(say.prose_needs_model(count=prose_count))
    # Words compare neither prose nor parts, and work that a line names has its place.
    placed_ids = {work_id for line in brief.theory for work_id in line.refers}
    if engine is DraftAuthorKind.TEMPLATE:
        placed_ids.update(line.id for line in brief.theory if line.kind is PlanLineKind.PASSAGE)
        placed_ids.update(work.id for work in brief.work if work.part_of)
    if not placed_ids.issuperset(unjudged):
        paragraphs.append(say.news_not_compared())
    return paragraphs


def render_signature(say: TemplateMacros, finished: Finished) -> Markdown:
    """Render the sentence that says which engine and model matched the plan with the work."""
    return say.written_by(engine=finished.engine.value, model=finished.model)


def render_model_sentences(sentences: str) -> Markdown:
    """Render a model's checked sentences as marked text, in which nothing is markup, a link or a mention."""
    return Markdown(f"{MODEL_MARK} *{escape_for_github(sentences)}*")


def list_cited_items(brief: Brief, findings: Sequence[Found]) -> tuple[IssueId, ...]:
    """Return the items that the findings depend on: their work, and the issue itself if they quote its plan.

    A model's sentence may tell of any work in the brief.
    """
    has_sentences = any(map(_list_sentences, findings))
    items = {work.item for finding in findings for work in (brief.work if has_sentences else finding.works)}
    items |= {brief.target for finding in findings if finding.item is not None}
    return tuple(sorted(items))


def _list_sentences(finding: Found) -> list[tuple[str, str]]:
    """List the model's sentences about ``finding`` in the order in which they are shown, each with its kind."""
    explanation = finding.explanation or Explanation(FactId(""))
    sentences = {"conflict": explanation.conflict, "how": explanation.how, "missing": explanation.missing}
    return [(kind, words) for kind, words in sentences.items() if words not in ("", UNSAID)]


@dataclass(frozen=True, slots=True)
class _FindingRenderer:
    say: TemplateMacros
    engine: DraftAuthorKind
    name: ItemNameRenderer
    titled_ids: set[FactId] = field(default_factory=set)
    """The work whose title an earlier row has shown."""

    def render_row(self, finding: Found) -> str:
        """Render one finding as an entry of a list, with the model's sentences below it."""
        explaining_rows = (
            f"  - {self.say.explanation(kind=kind, sentences=render_model_sentences(words))}"
            for kind, words in _list_sentences(finding)
        )
        return "\n".join((f"- {self._render_sentence(finding)}", *explaining_rows))

    def _render_sentence(self, finding: Found) -> str:
        """Render one finding as a sentence.

        Each item is named only once, so names in the plan's own words are left out of the quotation.
        """
        entry_quote = (
            _quote_without_names(finding.item.words, finding.works, finding.item.refers) if finding.item else ""
        )
        ticked = bool(finding.item and finding.item.ticked)
        if finding.item and not finding.works:
            entry_quote = quote_as_code(finding.item.words) if entry_quote == _EMPTY_QUOTE else entry_quote
            return self.say.ticked_alone(item=_trust_as_markdown(entry_quote)) if ticked else entry_quote
        return self.say.planned(
            item=_trust_as_markdown(entry_quote),
            states=[*self._render_work_by_state(finding, with_titles=not entry_quote)],
            disagrees=finding.contradicts_box,
            ticked=ticked,
        )

    def _render_work_by_state(self, finding: Found, *, with_titles: bool) -> Iterator[Markdown]:
        """Yield one phrase for each state that the finding's work items are in, the open ones first."""
        dropped = [work for work in finding.works if not counts_as_work(work)]
        counted = [work for work in finding.works if counts_as_work(work)]
        for group, state in (
            ([work for work in counted if work.state is ItemState.OPEN], "open"),
            ([work for work in counted if work.state is ItemState.MERGED], "merged"),
            ([work for work in counted if work.state is ItemState.CLOSED], "closed"),
            ([work for work in dropped if work.not_planned], "not-planned"),
            ([work for work in dropped if not work.not_planned], "unmerged"),
        ):
            if group:
                named_work = group if len(group) <= MAX_NAMES_PER_STATE + 1 else group[:MAX_NAMES_PER_STATE]
                names = [self._render_work_name(work, finding, with_title=with_titles) for work in named_work]
                if len(named_work) < len(group):
                    names.append(self.say.other_work(count=len(group) - len(named_work)))
                *first, last = names
                if first:
                    last = self.say.last_of_names(first=Markdown(", ").join(first), last=last)
                yield self.say.work_state(names=last, state=state, several=len(group) > 1)

    def _render_work_name(self, work: WorkFact, finding: Found, *, with_title: bool) -> Markdown:
        """Render the name of a work item, with its title if nothing else describes it.

        The item is marked as inferred if the plan does not name it, and no sentence of a model shows that.
        """
        is_inferred = finding.item is not None and work.id not in finding.item.refers
        remarks: list[str] = []
        if with_title or (is_inferred and work.id not in self.titled_ids):
            self.titled_ids.add(work.id)
            remarks += filter(None, [_quote_without_names(work.title, finding.works, (work.id,))])
        if is_inferred and not _list_sentences(finding):
            remarks.append(self.say.found_by(engine=self.engine.value))
        name = self.name(work.item)
        return _trust_as_markdown(f"{name} ({', '.join(remarks)})" if remarks else name)


def _trust_as_markdown(text: str) -> Markdown:
    """Mark ``text`` as safe Markdown: its names are links, and :func:`_quote_without_names` has escaped
    people's words.
    """
    return Markdown(text)


def _quote_without_names(words: str, works: Sequence[WorkFact], refers: Collection[FactId]) -> str:
    """Return ``words`` in quotation marks without the names of ``works``, or "" if they contain nothing else.

    ``refers`` has the ids of those ``works`` that a bare number in ``words`` means.
    """
    full_names = {work.ref.rpartition("/")[2].casefold() for work in works}
    bare_numbers = {work.item.number for work in works if work.id in refers}

    def remove_work_name(name: re.Match[str]) -> str:
        repo = name["repo"] or ""
        number = name["number"]
        if f"{repo.rpartition('/')[2]}{number}".casefold() in full_names:
            return _REMOVED_NAME
        if repo and not name["gap"]:
            return name[0]
        return f"{repo}{name['gap']}{_REMOVED_NAME}" if int(number.lstrip("#GHgh-")) in bare_numbers else name[0]

    remainder = _ISSUE_REFERENCE.sub(remove_work_name, words)
    for pattern, replacement in _REMOVED_NAME_REPAIRS:
        remainder = pattern.sub(replacement, remainder)
    if works and not remainder.strip(" …"):
        return ""
    return f"“{escape_for_github(sanitize_quotation(remainder))}”" if sanitize_quotation(remainder) else _EMPTY_QUOTE
