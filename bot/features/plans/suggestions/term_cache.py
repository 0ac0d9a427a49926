"""Keeps the search terms of items and plans between rankings, so that only changed texts are read again."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import islice

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemKind, RepoId, TextId, UserId
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_searched_items, read_opening_words
from bot.record.snapshots import ItemSnapshot
from bot.record.text import Span, TextLookup
from bot.state.model import State
from bot.text.headings import HeadingTopic, classify_heading, introduces_other_work
from bot.text.hidden_text import strip_hidden_text
from bot.text.plain import to_plain_line
from bot.text.section import strip_sections
from bot.text.tfidf import MAX_BODY_CHARS, TermCounts, TfidfIndex
from bot.text.words import extract_keywords

MAX_COUNTED_ITEMS = 1_000
"""How many of a repository's newest items decide how rare a word is."""
MAX_PASSAGES = 300
"""The most lines and sentences of a plan that are compared."""
MIN_SENTENCE_TERMS = 3
"""Prose with fewer terms is a fragment, such as the end of a wrapped line."""
TITLE_WEIGHT = 3
"""How often the words of a title count."""

_LINE_MARKUP = re.compile(r"[\s>]*(?:#{1,6}\s+|(?:[-*+]|\d{1,9}[.)])\s+(?:\[[ xX]\]\s+)?)?")
_HEADING = re.compile(r"(?P<level>#{1,6}) (?P<words>.+)|\*\*(?P<label>[^*]+)\*\*:?")
_LABELLED_LINE = re.compile(r"(?:[-*+] )?[*_]{0,2}(?P<label>\w[\w '-]{0,30})[*_]{0,2} ?:")
"""Matches the start of a line such as "Related: #3"."""
_LEVEL_OF_BOLD_LABELS = 7
_SENTENCE_END = re.compile(r"(?<=[.!?])\s+(?=[A-ZÀ-Ý])")

Terms = tuple[str, ...]
"""The keywords of a text, with repeats."""


class ItemTerms(Record):
    """The terms of one version of an item."""

    texts: tuple[TextId, TextId | None]
    title: Terms
    whole: Terms
    """The terms of the title and of the start of the description."""
    vocabulary: Terms
    """The same without repeats."""

    def count(self) -> TermCounts:
        """Count the terms as :func:`bot.text.tfidf.count_terms` does, in which a title counts twice."""
        return Counter(self.whole[(TITLE_WEIGHT - 2) * len(self.title) :])


class Passage(Record):
    """A line or sentence of a plan's description."""

    span: Span
    terms: Terms
    names_work: bool
    """Whether an item can match this passage alone. Otherwise it only adds to the plan's words."""


class PlanTerms(Record):
    """The terms of one version of a plan."""

    texts: tuple[TextId, TextId | None]
    passages: tuple[Passage, ...]
    whole: Terms
    """The terms of the title and of all passages."""
    vocabulary: frozenset[str]
    other_work: str
    """The lines that name what is no work of the plan, as those under "Related" or "Out of scope" do."""


class TermCache:
    """The terms of items, and how many items of each repository have each term. Use it from one thread at a time.

    It serves all audiences, so a repository's counts never depend on another repository. Texts are erased only
    when their item is gone, and then their terms are dropped too.
    """

    def __init__(self) -> None:
        self._known: dict[int, ItemSnapshot] = {}
        """The snapshots of the last state, by their identity."""
        self._snapshots = defaultdict[RepoId, dict[int, ItemSnapshot]](dict)
        self._issues_by_author = defaultdict[UserId, dict[IssueId, Instant]](dict)
        self._changed_repos: set[RepoId] = set()
        self._items: dict[IssueId, ItemTerms] = {}
        self._plans: dict[IssueId, PlanTerms] = {}
        self._counted = defaultdict[RepoId, dict[int, Terms]](dict)
        self._counts: dict[str, dict[RepoId, int]] = {}
        self._indexed: dict[IssueId, ItemTerms] = {}
        self._index: TfidfIndex[IssueId] | None = None

    def update(self, state: State, repos: frozenset[RepoId], words: TextLookup) -> None:
        """Bring the counts of ``repos`` up to ``state``, and drop all that is gone from any repository."""
        snapshots = state.items.values()
        known = dict(zip(map(id, snapshots), snapshots, strict=True))
        for key in self._known.keys() - known.keys():
            self._forget(self._known[key], state)
        for key in known.keys() - self._known.keys():
            self._remember(known[key])
        self._known = known
        for repo in self._changed_repos & repos:
            self._count_newest_items(repo, words)
            self._changed_repos.remove(repo)

    def count_items(self, repos: frozenset[RepoId]) -> int:
        """Return how many items of ``repos`` are counted."""
        return sum(len(self._counted[repo]) for repo in repos)

    def count_items_with_term(self, term: str, repos: frozenset[RepoId]) -> int:
        counts = self._counts.get(term, {})
        return sum(map(counts.__getitem__, repos.intersection(counts)))

    def list_filing_times(self, author: UserId, repos: frozenset[RepoId]) -> list[Instant]:
        """List the times at which ``author`` opened issues in ``repos``, sorted."""
        return sorted(opened_at for issue, opened_at in self._issues_by_author[author].items() if issue.repo in repos)

    def build_index(self, audience: Audience) -> TfidfIndex[IssueId]:
        """Return an index of the searched items that ``audience`` may see. An unchanged one is reused."""
        terms = {item.id: self.read_item(item, audience.words) for item in list_searched_items(audience)}
        if self._index is None or terms != self._indexed:
            self._index = TfidfIndex((item, item_terms.count()) for item, item_terms in terms.items())
            self._indexed = terms
        return self._index

    def read_item(self, item: ItemSnapshot, words: TextLookup) -> ItemTerms:
        """Return the terms of ``item``, and read its texts only if they have changed."""
        texts = item.title, item.body
        terms = self._items.get(item.id)
        if terms is None or terms.texts != texts:
            title = tuple(extract_keywords(to_plain_line(words(item.title) or "", MAX_BODY_CHARS)))
            opening = extract_keywords(read_opening_words(_read_description(item, words)))
            whole = (*title * TITLE_WEIGHT, *opening)
            terms = self._items[item.id] = ItemTerms(texts, title, whole, tuple(set(whole)))
        return terms

    def read_plan(self, plan: ItemSnapshot, words: TextLookup) -> PlanTerms:
        """Return the terms of ``plan``, and read its texts only if they have changed."""
        texts = plan.title, plan.body
        terms = self._plans.get(plan.id)
        if terms is None or terms.texts != texts:
            passages = tuple(islice(_split_into_passages(plan, words), MAX_PASSAGES))
            title = self.read_item(plan, words).title
            whole = (*title * TITLE_WEIGHT, *(term for passage in passages for term in passage.terms))
            lines = _list_lines_with_topics(strip_hidden_text(_read_description(plan, words)))
            other_work = "\n\n".join(line.strip() for line, topics in lines if HeadingTopic.EXCLUDED in topics)
            terms = self._plans[plan.id] = PlanTerms(texts, passages, whole, frozenset(whole), other_work)
        return terms

    def _remember(self, snapshot: ItemSnapshot) -> None:
        item = snapshot.id
        self._snapshots[item.repo][item.number] = snapshot
        self._changed_repos.add(item.repo)
        if snapshot.kind is ItemKind.ISSUE:
            self._issues_by_author[snapshot.author.id][item] = snapshot.created_at

    def _forget(self, snapshot: ItemSnapshot, state: State) -> None:
        item = snapshot.id
        del self._snapshots[item.repo][item.number]
        self._changed_repos.add(item.repo)
        self._issues_by_author[snapshot.author.id].pop(item, None)
        if item.number in self._counted[item.repo]:
            self._uncount(item.repo, item.number)
        if item not in state.items:
            self._items.pop(item, None)
            self._plans.pop(item, None)

    def _count_newest_items(self, repo: RepoId, words: TextLookup) -> None:
        snapshots, counted = self._snapshots[repo], self._counted[repo]
        newest = set(sorted(snapshots)[-MAX_COUNTED_ITEMS:])
        for number in counted.keys() - newest:
            self._uncount(repo, number)
        for number in newest - counted.keys():
            terms = self.read_item(snapshots[number], words).vocabulary
            counted[number] = terms
            for term in terms:
                counts = self._counts.setdefault(term, {})
                counts[repo] = counts.get(repo, 0) + 1

    def _uncount(self, repo: RepoId, number: int) -> None:
        for term in self._counted[repo].pop(number):
            counts = self._counts[term]
            counts[repo] -= 1
            if not counts[repo]:
                del counts[repo]
            if not counts:
                del self._counts[term]


def _read_description(item: ItemSnapshot, words: TextLookup) -> str:
    """Return what people wrote in the description of ``item``, without ecos's sections."""
    return strip_sections(words(item.body) if item.body else None)


def _split_into_passages(plan: ItemSnapshot, words: TextLookup) -> Iterator[Passage]:
    """Yield each visible line of the description without its bullet or checkbox, and of a paragraph each sentence."""
    source = words(plan.body) if plan.body else None
    if plan.body is None or source is None:
        return
    position = 0
    for line, topics in _list_lines_with_topics(strip_hidden_text(strip_sections(source))):
        content = _LINE_MARKUP.sub("", line, count=1)
        is_prose = content == line.lstrip()
        for sentence in _SENTENCE_END.split(content.rstrip()):
            # A sentence with a comment or an invisible character inside is not found, and cannot be quoted.
            if (start := source.find(sentence, position)) < 0:
                continue
            position = start + len(sentence)
            terms = tuple(extract_keywords(sentence))
            if terms and HeadingTopic.EXCLUDED not in topics:
                is_fragment = is_prose and len(terms) < MIN_SENTENCE_TERMS
                # A criterion such as "The changelog is updated" fits the work of any plan.
                names_work = not is_fragment and HeadingTopic.CRITERIA not in topics
                yield Passage(Span(plan.body, start, position), terms, names_work)


def _list_lines_with_topics(description: str) -> Iterator[tuple[str, set[HeadingTopic]]]:
    """Yield each line with the topics of the headings above it, such as "Out of scope", and of its own label."""
    topics_by_level: dict[int, HeadingTopic] = {}
    is_in_code = False
    for line in description.splitlines():
        if line.lstrip().startswith(("```", "~~~")):
            is_in_code = not is_in_code
        elif not is_in_code and (heading := _HEADING.fullmatch(line.rstrip())):
            level = len(heading["level"]) if heading["level"] else _LEVEL_OF_BOLD_LABELS
            topics_by_level = {above: topic for above, topic in topics_by_level.items() if above < level}
            title = heading["words"] or heading["label"]
            topics_by_level[level] = HeadingTopic.EXCLUDED if introduces_other_work(title) else classify_heading(title)
        topics = set(topics_by_level.values())
        if (labelled := _LABELLED_LINE.match(line)) and introduces_other_work(labelled["label"]):
            topics.add(HeadingTopic.EXCLUDED)
        yield line, topics
