"""The facts about drafts, and what GitHub showed of a proposal when somebody approved or rejected it."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.action import Aspect
from bot.record.detail import Detail, WriteDetail
from bot.record.draft import SECTION_PURPOSES, CrewFault, DraftEngine, DraftPurpose, ModelUsage
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import MistakeKind
from bot.record.session import SessionId
from bot.record.text import Span
from bot.vocabulary import DraftId, Instant, IssueId, TextId

ASPECTS = {purpose: Aspect(purpose.value) for purpose in SECTION_PURPOSES}
"""The sections in an issue's body that approved drafts become."""
THEORY = ASPECTS[DraftPurpose.LINK_THEORY]


@dataclass(frozen=True, slots=True, order=True)
class Cited:
    """An item that a draft depends on, with a stamp of its state then: another stamp means that it changed."""

    item: IssueId
    stamp: str


@dataclass(frozen=True, slots=True)
class Quoted:
    """A session as a draft read it: the number of ``erasures``, and the ``texts`` of the logged notes shown."""

    session: SessionId
    closed: bool
    erasures: int
    texts: tuple[TextId, ...] = ()


class Status(StrEnum):
    """The status of a master issue. ``DONE``: it is open, and all of its work is done."""

    OPEN = "open"
    BLOCKED = "blocked"
    DONE = "done"
    CLOSED = "closed"


@dataclass(frozen=True, slots=True)
class Mark:
    """The status of ``item``: a linked ``master`` itself, or finished work of it. ``None`` removes the mark."""

    master: IssueId
    item: IssueId
    status: Status | None


@kind("masters-noted")
class MastersNoted(Fact):
    """``marks`` count as seen by ``item``: from now on, or once ``draft`` is settled."""

    item: IssueId
    marks: tuple[Mark, ...]
    draft: DraftId | None = None


class Ending(StrEnum):
    """Why a draft is not open any more, if it was not approved."""

    REJECTED = "rejected"
    STALE = "stale"
    EXPIRED = "expired"
    REPLACED = "replaced"
    FAILED = "failed"
    EMPTY = "empty"


@kind("draft-asked")
class DraftAsked(Fact):
    """``auto``: once approved, the text is kept up to date. ``anew``: this is such an update, for ``provenance``.

    ``unasked``: no command asked for it; ``provenance`` closed a session, or is ecos. ``since``: of a changelog.
    ``domain``: of a bibliography, in a comment or as typed on the terminal. ``wish``: likewise, of a split.
    ``revises``: the proposal that the wish is about; it stays open until this draft is proposed.
    """

    draft: DraftId
    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance
    at: Instant
    auto: bool = False
    anew: bool = False
    unasked: bool = False
    since: Instant = Instant(0)
    domain: Span | str = ""
    wish: Span | str = ""
    revises: DraftId | None = None


@kind("crew-answered")
class CrewAnswered(Fact):
    """A step is done and is not repeated. ``spent`` replaces what was ``booked`` for its calls."""

    draft: DraftId
    step: str
    answer: TextId
    spent: ModelUsage = ModelUsage()
    stands: tuple[Cited, ...] = ()
    booked: ModelUsage = ModelUsage()


@kind("drafted")
class Drafted(Fact):
    """A draft to be approved; fields as in ``CrewReported``. If ``by`` edited it, only reactions after ``at`` count."""

    draft: DraftId
    engine: DraftEngine
    body: TextId
    cites: tuple[Cited, ...] = ()
    dropped: int = 0
    trouble: str | None = None
    by: Provenance | None = None
    at: Instant = Instant(0)
    fault: CrewFault | None = None


@kind("notes-quoted")
class NotesQuoted(Fact):
    """Fields as in ``NotesRead``."""

    draft: DraftId
    quotes: tuple[Quoted, ...]
    extends: DraftId | None = None


@kind("draft-approved")
class DraftApproved(Fact):
    """``body`` is the text that was approved, and no other."""

    draft: DraftId
    body: TextId
    provenance: Provenance
    at: Instant


@kind("draft-ended")
class DraftEnded(Fact):
    """The draft ended without approval. ``provenance`` absent: not by a person."""

    draft: DraftId
    ending: Ending
    provenance: Provenance | None = None


@kind("auto-update-stopped")
class AutoUpdateStopped(Fact):
    """The section of ``item`` is not updated any more."""

    item: IssueId
    purpose: DraftPurpose
    provenance: Provenance | None = None


@kind("section-declined")
class SectionDeclined(Fact):
    """A person undid the section of ``item``: it is removed, and not updated any more."""

    item: IssueId
    provenance: Provenance
    purpose: DraftPurpose = DraftPurpose.LINK_THEORY


SectionFact = AutoUpdateStopped | SectionDeclined
"""The facts about an item's section, not about a draft."""
DraftFact = (
    DraftAsked | CrewAnswered | NotesQuoted | Drafted | DraftApproved | DraftEnded | SectionFact
)


@kind("redrafted")
class Redrafted(Detail):
    """A person's version of a draft, made by editing the comment that proposes it."""

    text: TextId


@kind("quotation-erased")
class QuotationErased(Detail):
    """A note that ``draft`` shows is erased, or a statement that it quotes is not in the issue any more."""

    draft: DraftId


@kind("proposal-seen")
class ProposalSeen(Detail):
    """What the comment that proposes ``draft`` shows when somebody approves the draft.

    ``text``: the draft's own text, if the comment shows exactly that; absent if it shows other words, or if GitHub
    could not be asked. ``since``: since when it has been there unchanged, in GitHub's time; ``edited``: since an edit,
    not since it was written. ``flaw``: why the text cannot be written into the issue.
    """

    draft: DraftId
    text: TextId | None = None
    since: Instant = Instant(0)
    edited: bool = False
    flaw: MistakeKind | None = None


class SectionEnd(StrEnum):
    """What happened to a section. ``THEIRS``: a person edited or removed it, so it was left alone. ``UNPLACED``: it did
    not fit, and a notice is in the thread.
    """

    WRITTEN = "written"
    GONE = "gone"
    THEIRS = "theirs"
    UNPLACED = "unplaced"


@kind("section-ended")
class SectionEnded(WriteDetail):
    end: SectionEnd
