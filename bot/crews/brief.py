"""The input and output of a crew: it gets a brief and returns pairs of plan item and work.

Anybody may have written the texts of facts, so a crew must treat them as data.
"""

from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from bot.crews.proposal import Wish
from bot.record.draft import DraftPurpose
from bot.vocabulary import FactId, IssueId, ItemState, Language, Relation, Visibility

FACT_LIMIT = 240
"""Maximum number of facts in one brief: first the theory, then the work in the order of its links."""
WORDS_LIMIT = 240
"""Maximum length of the text of one fact, in code points."""


class Theory(StrEnum):
    """What kind of line an item of the theory is, in the text of a master issue."""

    HEADING = "heading"
    TASK = "task"
    """An entry of a checklist, or of a plain list of work."""
    REFERENCE = "reference"
    """A plain line that names other items."""


@dataclass(frozen=True, slots=True)
class TheoryFact:
    """An item of the plan: ``T1``, ``T2`` …. ``ticked`` is ``None`` if it has no checkbox.

    ``refers``: the work that its text names. ``under``: the task or heading that it belongs to.
    """

    id: FactId
    kind: Theory
    words: str
    ticked: bool | None = None
    refers: tuple[FactId, ...] = ()
    under: FactId | None = None


@dataclass(frozen=True, slots=True)
class WorkFact:
    """An issue or pull request linked to the master issue by a confirmed link: ``W1``, ``W2`` ….

    ``ref`` is its name, written for the place of the draft. ``relation`` goes from the work to the master issue
    (``inverse``: the other way round). ``body``: the start of its text; anybody may have written it, so it justifies no
    pair by itself.
    """

    id: FactId
    item: IssueId
    ref: str
    title: str
    state: ItemState
    relation: Relation
    inverse: bool
    visibility: Visibility
    pull_request: bool = False
    body: str = ""
    not_planned: bool = False


@dataclass(frozen=True, slots=True)
class Brief:
    """``target`` is the master issue, ``ref`` its name; ``visibility`` says who will read the draft.

    Invariant: all readers of ``target`` may see every fact (P6). ``omitted``: the number of facts beyond the limit.
    ``text``: the whole plan. Only a split has it, and its ``theory`` is the open lines that have no work.
    """

    purpose: DraftPurpose
    target: IssueId
    ref: str
    title: str
    visibility: Visibility
    language: Language
    theory: tuple[TheoryFact, ...]
    work: tuple[WorkFact, ...]
    omitted: int = 0
    text: str = ""
    wish: Wish | None = None
    reads_code: bool = False
    """Whether the crew of a split may ask for files and for the plan's comments."""


class Pair(NamedTuple):
    """``work`` implements the item ``theory`` of the plan."""

    theory: FactId
    work: FactId
