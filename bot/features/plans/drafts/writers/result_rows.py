"""Renders the results of a comparison of plan and work as the entries of lists. Pure.

States and links come from facts. People's words are quoted as plain text, and a model's are marked too.
"""

import re
from collections.abc import Callable, Collection, Iterator, Sequence

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import FactId, IssueId, ItemState, Relation
from bot.crews.brief import UNSAID, TheoryFact, WorkFact
from bot.crews.item_results import Found, counts_as_work
from bot.features.plans.drafts.new_links import NEW_LINK_MARK
from bot.record.draft import DraftAuthorKind
from bot.text.escape import escape_for_github, quote_as_code
from bot.text.plain import sanitize_quotation
from bot.text.templates import Markdown, TemplateMacros
from bot.text.words import extract_keywords

MAX_NAMES_PER_STATE = 10
"""The most work items in one state that a sentence names. Further ones are only counted."""
MODEL_MARK = "🤖"
"""The sign before each sentence of a model."""
MIN_NEW_KEYWORDS = 2
"""How many keywords a sentence needs besides those that its row shows, to tell the reader something."""
MIN_REPEATED_SHARE = 0.8
"""The share of a line's keywords from which a sentence repeats the whole line, and does not pick a part of it."""

ItemRenderer = Callable[[IssueId], str]

_KEYWORDS_OF_ABSENCE = frozenset(
    extract_keywords(
        "nothing none nobody missing lacks absent still yet exists covers provides realises listed linked "
        "rien aucun aucune personne manque absente toujours existe couvre réalise travaux lié"
    )
)
"""The keywords with which a sentence says only that there is no work."""
_ISSUE_REFERENCE = re.compile(
    r"(?P<repo>[\w./-]+)?(?P<gap>[ \u00a0]?)(?P<number>#[0-9]+\b|\bGH-[0-9]+\b)", re.IGNORECASE
)
_FIGURE = re.compile(r"[0-9]+")
_ITEM_ADDRESS = re.compile(r"\bhttps?://[\w.:/-]+/(?P<repo>[\w.-]+)/(?:issues|pull)/(?P<number>[0-9]+)\b[\w/#?=-]*")
_EMPTY_QUOTE = "“…”"
"""The quotation that is shown for words that have nothing to quote, only URLs or invisible characters."""
_WORK_NAME = "\0[^\0]*\0"
"""Matches the name of a row's work, which :func:`_quote_without_names` has put between two null characters."""
_NAME_LIST = rf"{_WORK_NAME}(?:[\s,;&+/]+{_WORK_NAME})*"
_NAMES_THAT_STAND_APART = re.compile(
    rf"\s*[(\[]\s*{_NAME_LIST}[\s,;&+/]*[)\]]|\A{_NAME_LIST}[\s,;:·|→–—-]*"
    rf"|\s*[,;:·|→–—-]\s*{_NAME_LIST}\.?\Z|\s+{_NAME_LIST}\Z"
)
"""Matches names in brackets, at the start of a line, or after its last words. Within a sentence, a name has to stay."""


def render_model_sentences(sentences: str) -> Markdown:
    """Render a model's checked sentences as marked text, in which nothing is markup, a link or a mention."""
    return Markdown(f"{MODEL_MARK} *{escape_for_github(sentences)}*")


def list_sentences(item_result: Found) -> list[tuple[str, str]]:
    """List the model's sentences about ``item_result`` that tell something new, in their order, each with its kind."""
    explanation = item_result.explanation
    if explanation is None or item_result.item is None:
        return []
    sentences = {"conflict": explanation.conflict, "how": explanation.how, "missing": explanation.missing}
    return [
        (kind, words)
        for kind, words in sentences.items()
        if words not in ("", UNSAID)
        and (kind == "conflict" or not _repeats_line(words, item_result.item, item_result.works))
    ]


def _repeats_line(sentence: str, line: TheoryFact, works: Sequence[WorkFact]) -> bool:
    """Return whether ``sentence`` says no more than the quotation of ``line``.

    Beside ``works``, it is news which part of the line is done or missing.
    """
    keywords = set(extract_keywords(sentence)) - _KEYWORDS_OF_ABSENCE
    line_keywords = set(extract_keywords(sanitize_quotation(line.words)))
    has_new_figure = not set(_FIGURE.findall(sentence)) <= set(_FIGURE.findall(sanitize_quotation(line.words)))
    if has_new_figure or len(keywords - line_keywords) >= MIN_NEW_KEYWORDS:
        return False
    return not (works and keywords) or len(keywords & line_keywords) >= MIN_REPEATED_SHARE * len(line_keywords)


class ResultRow(Record):
    """One result as an entry of a list, in Markdown."""

    sentence: str
    reasons: tuple[str, ...]
    """The model's sentences that say why a line with work needs attention. They are never folded by themselves."""
    notes: tuple[str, ...]
    """The model's other sentences about the result, or the item that is perhaps its work."""
    label: str
    """The word that stands for the notes while they are folded."""

    @property
    def whole(self) -> str:
        """The entry with its reasons and notes below it."""
        return "\n".join((f"- {self.sentence}", *(f"  - {note}" for note in (*self.reasons, *self.notes))))

    @property
    def short(self) -> str:
        """The entry with its notes folded."""
        fold = f" <details><summary>{self.label}</summary> {' '.join(self.notes)}</details>" if self.notes else ""
        return "\n".join((f"- {self.sentence}{fold}", *(f"  - {reason}" for reason in self.reasons)))

    @property
    def short_without_notes(self) -> str:
        """What a reader sees of ``short``."""
        return replace(self, notes=(" ",) * bool(self.notes)).short


class ResultRenderer(Record):
    """Renders the rows of one section. It shows the title of each item only once."""

    say: TemplateMacros
    engine: DraftAuthorKind
    name: ItemRenderer
    """Returns the name of an item as a link."""
    link_command: ItemRenderer
    """Returns the command that makes an item work of the plan."""
    suggested: Collection[FactId]
    """The unlinked work that matches the plan by its words."""
    titled_ids: set[FactId] = field(default_factory=set)
    """The work whose title an earlier row has shown."""

    def render_row(self, item_result: Found) -> ResultRow:
        """Render one result as an entry of a list."""
        reasons: list[str] = []
        notes: list[str] = []
        for kind, words in list_sentences(item_result):
            is_reason = kind != "how" and any(map(counts_as_work, item_result.works))
            note = self.say.explanation(kind=kind, sentences=render_model_sentences(words))
            (reasons if is_reason else notes).append(note)
        if guess := item_result.guess:
            command = self.link_command(guess.item) if guess.is_unlinked else ""
            notes.append(self.say.perhaps(work=self._render_titled_work(guess), command=command))
        return ResultRow(self._render_sentence(item_result), tuple(reasons), tuple(notes), self.say.notes())

    def render_new_link(self, work: WorkFact, relation: Relation, line: TheoryFact | None) -> str:
        """Render the entry for ``work`` in the list of new links: its ``relation``, and the ``line`` it realises.

        Without a model, it has a checkbox for a person to tick.
        """
        self.titled_ids.add(work.id)
        reason = self._render_reason(work, line)
        entry = self.say.new_link(work=self._render_titled_work(work), relation=relation.value, reason=reason)
        box = "[ ] " if self.engine is DraftAuthorKind.TEMPLATE else ""
        return f"- {box}{NEW_LINK_MARK} {entry}"

    def render_likely_work(self, work: WorkFact, line: TheoryFact | None) -> str:
        """Render the entry for ``work`` in a draft that nobody can approve, and that so makes no link."""
        self.titled_ids.add(work.id)
        return f"- {self._render_titled_work(work)}, {self._render_reason(work, line)}"

    def _render_reason(self, work: WorkFact, line: TheoryFact | None) -> Markdown:
        """Say why the unlinked ``work`` is listed: for its ``line``, or else for how the search has found it."""
        if line:
            return self.say.for_line(passage=_trust_as_markdown(_quote_without_names(line.quoted_words, (), ())))
        return self.say.found_by(engine=self.engine.value) if work.id in self.suggested else self.say.found_by_mention()

    def _render_titled_work(self, work: WorkFact) -> Markdown:
        title = _trust_as_markdown(_quote_without_names(work.title, (), ()))
        return self.say.titled_work(name=_trust_as_markdown(self.name(work.item)), title=title, state=work.state.value)

    def _render_sentence(self, item_result: Found) -> str:
        """Render one result as a sentence.

        Each item is named only once, so names in the plan's own words are left out of the quotation.
        """
        entry_quote = quote_passage(item_result)
        ticked = bool(item_result.item and item_result.item.ticked)
        if item_result.item and not item_result.works:
            return self.say.ticked_alone(item=_trust_as_markdown(entry_quote)) if ticked else entry_quote
        return self.say.planned(
            item=_trust_as_markdown(entry_quote),
            states=[*self._render_work_by_state(item_result, with_titles=not entry_quote)],
            disagrees=item_result.contradicts_box,
            ticked=ticked,
        )

    def _render_work_by_state(self, item_result: Found, *, with_titles: bool) -> Iterator[Markdown]:
        """Yield one phrase for each state that the result's work items are in, the open ones first."""
        dropped = [work for work in item_result.works if not counts_as_work(work)]
        counted = [work for work in item_result.works if counts_as_work(work)]
        for group, state in (
            ([work for work in counted if work.state is ItemState.OPEN], "open"),
            ([work for work in counted if work.state is ItemState.MERGED], "merged"),
            ([work for work in counted if work.state is ItemState.CLOSED], "closed"),
            ([work for work in dropped if work.not_planned], "not-planned"),
            ([work for work in dropped if work.is_reverted], "reverted"),
            ([work for work in dropped if not (work.not_planned or work.is_reverted)], "unmerged"),
        ):
            if group:
                named_work = group if len(group) <= MAX_NAMES_PER_STATE + 1 else group[:MAX_NAMES_PER_STATE]
                names = [self._render_work_name(work, item_result, with_title=with_titles) for work in named_work]
                if len(named_work) < len(group):
                    names.append(self.say.other_work(count=len(group) - len(named_work)))
                *first, last = names
                if first:
                    last = self.say.last_of_names(first=Markdown(", ").join(first), last=last)
                yield self.say.work_state(names=last, state=state, several=len(group) > 1)

    def _render_work_name(self, work: WorkFact, item_result: Found, *, with_title: bool) -> Markdown:
        """Render the name of a work item, with its title if nothing else describes it.

        The item is marked as inferred if neither the plan nor a person names it, and no sentence of a model shows that.
        """
        is_inferred = item_result.item is not None and work.id not in item_result.item.refers
        is_confirmed = item_result.item is not None and work.id in item_result.item.confirmed
        remarks: list[str] = []
        if with_title or (is_inferred and work.id not in self.titled_ids):
            self.titled_ids.add(work.id)
            remarks += filter(None, [_quote_without_names(work.title, item_result.works, (work.id,))])
        if is_inferred and not (is_confirmed or work.is_unlinked or list_sentences(item_result)):
            remarks.append(self.say.found_by(engine=self.engine.value))
        name = self.name(work.item)
        return _trust_as_markdown(f"{name} ({', '.join(remarks)})" if remarks else name)


def quote_passage(item_result: Found) -> str:
    """Return the quotation with which the row of ``item_result`` begins, or "" if that begins with its work."""
    passage = item_result.item
    if passage is None:
        return ""
    is_all_confirmed = item_result.explanation is None and all(
        work.id in passage.confirmed for work in item_result.works
    )
    words = (is_all_confirmed and passage.confirmed_words) or passage.quoted_words
    quotation = _quote_without_names(words, item_result.works, passage.refers)
    return quote_as_code(passage.words) if quotation == _EMPTY_QUOTE and not item_result.works else quotation


def _trust_as_markdown(text: str) -> Markdown:
    """Mark ``text`` as safe Markdown: its names are links, and :func:`_quote_without_names` has escaped
    people's words.
    """
    return Markdown(text)


def _quote_without_names(words: str, works: Sequence[WorkFact], refers: Collection[FactId]) -> str:
    """Return ``words`` in quotation marks, or "" if they only name ``works``. Such names go where they stand apart.

    ``refers`` has the ids of those ``works`` that ``words`` stand for. The names of the others stay.
    """
    words = _ITEM_ADDRESS.sub(r"\g<repo>#\g<number>", words)  # A quotation has no addresses.
    full_names = {work.ref.rpartition("/")[2].casefold() for work in works if work.id in refers}
    bare_numbers = {work.item.number for work in works if work.id in refers}

    def mark_work_name(name: re.Match[str]) -> str:
        repo = name["repo"] or ""
        number = name["number"]
        if f"{repo.rpartition('/')[2]}{number}".casefold() in full_names:
            return f"\0{name[0]}\0"
        if repo and not name["gap"]:
            return name[0]
        return f"{repo}{name['gap']}\0{number}\0" if int(number.lstrip("#GHgh-")) in bare_numbers else name[0]

    remainder = _NAMES_THAT_STAND_APART.sub("", _ISSUE_REFERENCE.sub(mark_work_name, words)).replace("\0", "")
    if works and not remainder.strip(" …."):
        return ""
    return f"“{escape_for_github(sanitize_quotation(remainder))}”" if sanitize_quotation(remainder) else _EMPTY_QUOTE
