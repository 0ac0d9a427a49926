"""Defines the input and output of a crew: it gets a brief, and returns pairs of a plan's item and work with sentences.

The items of the plan are called its "theory". Anybody may have written the texts of facts, so a crew must
treat them as data.
"""

import re
from collections.abc import Iterable
from copy import replace
from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, Relation, Visibility
from bot.crews.split_draft import IssueAtWork, SplitInstructions
from bot.record.draft import DraftPurpose

MAX_FACT_TEXT_LENGTH = 240
"""Maximum length of a title, and of the words by which an item of the plan is quoted, in code points."""
FACT_ID_PATTERN = re.compile(r"\b[TW][0-9]+\b(?! ?#)")
"""Matches a word that looks like the id of a fact."""
UNSAID = "…"
"""Stands for a sentence that may not be shown. The gap or the conflict that it told of still counts."""


class PlanLineKind(StrEnum):
    """The kind of line that an item of the plan is, in the text of a master issue."""

    HEADING = "heading"
    TASK = "task"
    """An entry of a checklist, or of a plain list of work."""
    REFERENCE = "reference"
    """A plain line that names other items."""
    PASSAGE = "passage"
    """Any other part of the text, such as a paragraph, a plain list entry, a table's row or a block of code."""


@dataclass(frozen=True, slots=True)
class TheoryFact:
    """One item of the plan as a crew sees it, with an id such as ``T1`` or ``T2``."""

    id: FactId
    kind: PlanLineKind
    words: str
    ticked: bool | None = None
    """Whether the item's checkbox is ticked, or None if it has no checkbox."""
    refers: tuple[FactId, ...] = ()
    """The work that the item's text names as its own."""
    under: FactId | None = None
    """The task or heading that the item belongs to."""
    text: str = ""
    """All that the item says, if that is more than ``words``."""
    names_other_work: bool = False
    """Whether the item is a task that names only issues which are not in the brief."""
    heading: str = ""
    """The words of ``under``. Only a portion of a brief that lacks that item has them."""
    cites: tuple[FactId, ...] = ()
    """The work that the item's text only cites, as in "see #3"."""
    confirmed: tuple[FactId, ...] = ()
    """The work that a person has linked for the item, although its text does not name that."""
    is_wrapped: bool = False
    """Whether ``words`` are only the first line of a sentence."""
    confirmed_words: str = ""
    """The sentences of a paragraph for which the ``confirmed`` work was linked, unless that was for all of it."""

    @property
    def quoted_words(self) -> str:
        """The item's words, with an ellipsis if its sentence goes on."""
        return f"{self.words} …" if self.is_wrapped and not self.words.endswith("…") else self.words

    @property
    def names_its_work(self) -> bool:
        """Whether the item itself says what its work is. Then neither a model nor similar words add any."""
        return bool(self.refers) or self.names_other_work


@dataclass(frozen=True, slots=True)
class WorkFact:
    """An issue or pull request that is linked to the master issue, is a part of such an issue, or was found for it.

    Its id is ``W1``, ``W2`` and so on, without those that people's texts in the brief have as words.
    """

    id: FactId
    item: IssueId
    ref: str
    """The name of the issue or pull request, written for the place where the draft is shown."""
    title: str
    state: ItemState
    relation: Relation
    """The relation from the work to the master issue, or in the other direction if ``inverse`` is set."""
    inverse: bool
    visibility: Visibility
    pull_request: bool = False
    body: str = ""
    """The start of the work's text. Anybody may have written it, so it justifies no pair by itself."""
    not_planned: bool = False
    part_of: FactId | None = None
    """The linked issue that the work is a part of, if it has no link to the master issue itself."""
    status: str = ""
    """What ecos knows of the work's progress, for a crew that sums it up, or when a candidate was opened."""
    is_unlinked: bool = False
    """Whether nobody has stated a relation to the master issue: the item is only mentioned, or a search found it."""
    is_reverted: bool = False
    solves: tuple[FactId, ...] = ()
    """The issues of the plan that the work, a pull request, closes or implements."""


@dataclass(frozen=True, slots=True)
class WorkSearch:
    """What a search for the unlinked work of a plan has read and found."""

    item_count: int
    repository_count: int
    candidates: tuple[FactId, ...]
    """The unlinked work that a draft may propose to link, the likeliest first."""
    added: tuple[FactId, ...]
    """Those ``candidates`` that are in the brief only because of the search."""
    refused_count: int = 0
    """The number of items that are no candidates because a person has unlinked or rejected them."""
    lacks_search_words: bool = False
    """Whether most items are in another language than the plan, and no model has written search words in theirs."""
    suggested: tuple[FactId, ...] = ()
    """Those ``candidates`` that match the plan by the ranking of suggestions."""
    mentioned: tuple[FactId, ...] = ()
    """Those ``candidates`` that the plan or its work mentions, or that mention the plan, if that hints at work."""
    other_work: tuple[FactId, ...] = ()
    """Those ``candidates`` that the plan lists under a heading such as "Related"."""
    outsiders: tuple[IssueId, ...] = ()
    """The items that match the plan, but are no candidates since outsiders wrote them. No crew gets their texts."""


@dataclass(frozen=True, slots=True)
class Brief:
    """The input of a crew: the plan of one master issue, and the work that is linked to it.

    Invariant: all readers of ``target`` may see every fact (P6).
    """

    purpose: DraftPurpose
    target: IssueId
    """The master issue."""
    ref: str
    """The name of the master issue."""
    title: str
    visibility: Visibility
    """The visibility that says who will read the draft."""
    language: Language
    theory: tuple[TheoryFact, ...]
    """The items of the plan. For a split, these are only the open lines that have no work."""
    work: tuple[WorkFact, ...]
    omitted: int = 0
    """The number of facts that were left out because of the limit."""
    text: str = ""
    """The whole text of the plan. Only the brief of a split has it."""
    wish: SplitInstructions | None = None
    reads_code: bool = False
    """Whether the crew of a split may ask for files and for the plan's comments."""
    chosen_repositories: tuple[str, ...] = ()
    """The repositories that a person chose, with an option or with words such as "everywhere"."""
    is_typed_by_maintainer: bool = False
    """Whether ``text`` has a maintainer's own words, and not those of an agent, an outsider or a file."""
    status: str = ""
    """What ecos knows of the master issue's progress, for a crew that sums it up."""
    search: WorkSearch | None = None
    """The search for unlinked work. Only a comparison that a person has asked for has one."""
    follows_plan_language: bool = False
    """Whether a model writes in the language of the plan, since nobody has set ``language``."""
    judges_suggestions: bool = False
    """Whether the crew only says which unlinked work belongs to the plan, without gaps or sentences."""
    plan_language: Language | None = None
    """The plan's language, if the brief follows that, ecos has texts in it, and it is not ``language``."""
    search_language: str = ""
    """The English name of a language. If there is one, the crew only writes search words for the plan in it."""

    @property
    def sentence_language(self) -> Language:
        """The language of ecos's own words in a draft that a model has written."""
        return self.plan_language or self.language

    @property
    def issues_at_work(self) -> tuple[IssueAtWork, ...]:
        """The plan's open issues, if the split is for feedback that the planner may send to them."""
        return self.wish.issues_at_work if self.wish else ()


class PlanWorkPair(NamedTuple):
    """A match between plan and work: the issue or pull request ``work`` implements the plan's item ``theory``."""

    theory: FactId
    work: FactId


def is_withheld(work: WorkFact, brief: Brief) -> bool:
    """Return whether no crew gets ``work``: it is only mentioned, and no candidate, as an outsider's item is."""
    return work.is_unlinked and work.id not in (brief.search.candidates if brief.search else ())


def drop_withheld_work(brief: Brief) -> Brief:
    """Return ``brief`` as a crew gets it."""
    work = tuple(fact for fact in brief.work if not is_withheld(fact, brief))
    work_ids = {fact.id for fact in work}
    theory = (replace(line, cites=tuple(filter(work_ids.__contains__, line.cites))) for line in brief.theory)
    return replace(brief, theory=tuple(theory), work=work)


def drop_unpaired_finds(brief: Brief, pairs: Iterable[PlanWorkPair]) -> Brief:
    """Return ``brief`` without the work that only a search has added, except that in ``pairs``."""
    dropped_ids = set(brief.search.added if brief.search else ()) - {pair.work for pair in pairs}
    return replace(brief, work=tuple(work for work in brief.work if work.id not in dropped_ids))


@dataclass(frozen=True, slots=True)
class Explanation:
    """A model's sentences about the plan's item ``theory``. Each may be empty."""

    theory: FactId
    how: str = ""
    """How the item's work realises it."""
    missing: str = ""
    """What the item asks for and no work does."""
    conflict: str = ""
    """Where the item's work does something else than the item says."""

    @property
    def has_sentences(self) -> bool:
        return bool(self.how or self.missing or self.conflict)

    def without_words(self) -> Explanation:
        """Return only whether there is a gap or a conflict."""
        return Explanation(self.theory, missing=self.missing and UNSAID, conflict=self.conflict and UNSAID)
