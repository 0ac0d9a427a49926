"""The feature's own inbounds: a crew's steps and its report, reactions, and timers."""

from bot.features.drafts.facts import Cited, Mark, Quoted
from bot.record.draft import CrewFault, DraftEngine, ModelUsage, PapersChecked
from bot.record.inbound import Actor, CrewInbound, FeatureInbound
from bot.record.kind import kind
from bot.vocabulary import DraftId, Instant, IssueId, TextId

LOOKUPS = "lookups"
"""The step in which ecos notes what the planner of a split read of files."""
VERIFIER = "verifier"
"""The last step of a split, which ecos takes itself."""
BRIEF = "brief"
"""The name of the first step."""


@kind("crew-stepped")
class CrewStepped(CrewInbound):
    """An agent answered: ``step`` is its name, ``answer`` its words. The first step is the brief itself; ``stands`` has
    the items in it, with their stamps. ``spent`` replaces what was ``booked`` for the step.
    """

    draft: DraftId
    item: IssueId
    step: str
    answer: TextId
    spent: ModelUsage = ModelUsage()
    stands: tuple[Cited, ...] = ()
    booked: ModelUsage = ModelUsage()

    @property
    def described_items(self) -> tuple[IssueId, ...] | None:
        return tuple(one.item for one in self.stands if one.stamp) if self.stands else None


@kind("crew-reported")
class CrewReported(CrewInbound):
    """A crew is done. ``body`` is the section as it will be shown; absent: there is no draft.

    ``cites``: the items that it depends on. ``trouble``: why no crew wrote it, or why there is no draft, for the
    operator; ``fault``: the same for everybody. ``report`` and ``dropped`` are in old logs only: what a crew wrote, and
    how many of its sentences were left out.
    """

    draft: DraftId
    item: IssueId
    engine: DraftEngine
    report: TextId | None
    body: TextId | None
    cites: tuple[IssueId, ...] = ()
    dropped: int = 0
    trouble: str | None = None
    fault: CrewFault | None = None


@kind("draft-lapsed")
class DraftLapsed(FeatureInbound):
    """A draft was neither approved nor rejected in time."""

    draft: DraftId
    item: IssueId


@kind("proposal-found-closed")
class ProposalFoundClosed(FeatureInbound):
    """The proposal says that its draft has ended, although the log does not, as after a restore."""

    draft: DraftId
    item: IssueId


@kind("section-due")
class SectionDue(FeatureInbound):
    """Something that the section of ``item`` depends on has changed."""

    item: IssueId


@kind("draft-judged")
class DraftJudged(FeatureInbound):
    """Somebody gave the proposal 👍 or 👎, ``at`` GitHub's time. Found by polling: reactions send no webhook."""

    draft: DraftId
    item: IssueId
    by: Actor
    approves: bool
    at: Instant


@kind("findings-due")
class FindingsDue(FeatureInbound):
    """A session of ``item`` is closed, and its findings can be proposed."""

    item: IssueId


@kind("notes-read")
class NotesRead(FeatureInbound):
    """``body`` is the section of findings as it will be shown; absent: there is nothing new.

    ``extends``: the approved draft whose section it repeats. ``unheard``: how many replicas may have more notes.
    """

    draft: DraftId
    item: IssueId
    body: TextId | None
    quotes: tuple[Quoted, ...] = ()
    extends: DraftId | None = None
    unheard: int = 0


@kind("draft-outdated")
class DraftOutdated(FeatureInbound):
    """Something that a draft quotes is gone, or has changed."""

    draft: DraftId
    item: IssueId


@kind("masters-seen")
class MastersSeen(FeatureInbound):
    """Changes at the master issues linked to ``item``. ``news``: they need a draft; ``draft``: their draft."""

    item: IssueId
    marks: tuple[Mark, ...]
    news: bool = False
    draft: DraftId | None = None


def report_cause(draft: DraftId) -> str:
    return f"crew:{draft}:report"


DraftReport = CrewReported | NotesRead | PapersChecked
AboutDraft = (
    CrewStepped
    | CrewReported
    | NotesRead
    | DraftJudged
    | DraftLapsed
    | DraftOutdated
    | PapersChecked
    | ProposalFoundClosed
)
DraftInbound = AboutDraft | SectionDue | FindingsDue | MastersSeen
