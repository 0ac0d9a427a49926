"""Defines the inbounds that the drafts feature creates itself: a crew's steps and its report, reactions, and timers."""

from bot.basics.vocabulary import DraftId, Instant, IssueId, TextId
from bot.features.plans.drafts.details import Cited, QuotedSession, StatusMark
from bot.record.draft import BibliographyPapersChecked, CrewFault, DraftAuthorKind, ModelUsage
from bot.record.inbound import Actor, CrewOutputInbound, FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter, name_actor

LOOKUPS_STEP = "lookups"
"""The name of the step in which ecos records which files the planner of a split read."""
VERIFIER_STEP = "verifier"
"""The name of the last step of a split, which ecos takes itself."""
COMPARISON_STEP = "comparison"
"""The name of the step in which ecos records the pairs and sentences that a comparison of plan and work shows."""
BRIEF_STEP = "brief"
"""The name of the step that stores the brief for the crew. Only the steps for search words come before it."""
SEARCH_BRIEF_STEP = "search-brief"
"""The name of the step that stores the brief from which a model writes search words."""
BRIEF_STEPS = (SEARCH_BRIEF_STEP, BRIEF_STEP)
_OWN_STEP_DESCRIPTIONS = {
    LOOKUPS_STEP: "ecos noted which files the planner read",
    VERIFIER_STEP: "ecos checked the proposed issues",
    COMPARISON_STEP: "ecos noted which work matches which part of the plan",
} | dict.fromkeys(BRIEF_STEPS, "ecos read the plan and its work")


def describe_step(step: str) -> str:
    """Say what happened in the ``step`` of a draft, for `ecos why`."""
    return _OWN_STEP_DESCRIPTIONS.get(step, f"{step} answered")


def describe_author(engine: DraftAuthorKind) -> str:
    """Name who wrote a draft, for `ecos why`."""
    match engine:
        case DraftAuthorKind.TEMPLATE:
            return "ecos, without a model,"
        case DraftAuthorKind.CREW:
            return "a model"
        case DraftAuthorKind.PERSON:
            return "a person"


@kind("crew-stepped")
class CrewStepped(CrewOutputInbound):
    """Reports that an agent of a crew has answered. The first step of a draft is the brief itself."""

    draft: DraftId
    item: IssueId
    step: str
    """The name of the agent that answered, or of a step that ecos took itself."""
    answer: TextId
    """The text of the answer."""
    spent: ModelUsage = ModelUsage()
    """What the step cost. It replaces the amount that was ``booked`` for the step."""
    stands: tuple[Cited, ...] = ()
    """The items in the brief, with their stamps."""
    booked: ModelUsage = ModelUsage()

    @property
    def items_whose_texts_crew_gets(self) -> tuple[IssueId, ...] | None:
        return tuple(cited.item for cited in self.stands if cited.stamp) if self.stands else None

    def describe(self, log: LogFormatter) -> str:
        return f"draft {self.draft} of {log.format_item(self.item)}: {describe_step(self.step)}"


@kind("crew-reported")
class CrewReported(CrewOutputInbound):
    """Reports that a crew is done with a draft, with its text or with the reason why there is none."""

    draft: DraftId
    item: IssueId
    engine: DraftAuthorKind
    report: TextId | None
    """What a crew wrote. Only old logs have this."""
    body: TextId | None
    """The section as it will be shown, or None if there is no draft."""
    cites: tuple[IssueId, ...] = ()
    """The items that the draft depends on."""
    dropped: int = 0
    """How many of the crew's sentences were left out. Only old logs have this."""
    trouble: str | None = None
    """The reason why no crew wrote the draft, or why there is no draft, in words for the operator."""
    fault: CrewFault | None = None
    """The same reason as ``trouble``, in a form that everybody may see."""
    closes_plan: bool = False
    """Whether a split found no work in a master issue that was opened only for it."""
    issue_count: int = 0
    """The number of issues of a split that is refused because one draft cannot hold them."""
    choice_problem: str = ""
    """Why the repositories of a split could not be chosen, as the macro ``choice_refused`` names it.

    The nearest name follows an unknown language, as in ``unknown-language:python``.
    """
    choice_position: int = 0
    """Which word of ``--repository`` is at fault, from 1. The word itself may be a private name."""
    flaws: tuple[str, ...] = ()
    """Why ecos refused all that a planner proposed, as the macro ``flaw_name`` names it."""
    agent: str = ""
    """The profile whose agent has failed to plan, if that is the ``fault``."""

    def describe(self, log: LogFormatter) -> str:
        outcome = "drafted it" if self.body is not None else "could not"
        reason = f" ({self.trouble or self.fault})" if self.trouble or self.fault else ""
        return f"draft {self.draft} of {log.format_item(self.item)}: {describe_author(self.engine)} {outcome}{reason}"


@kind("draft-lapsed")
class DraftLapsed(FeatureInbound):
    """Reports that a draft was neither approved nor rejected in time."""

    draft: DraftId
    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"nobody approved or rejected draft {self.draft} of {log.format_item(self.item)} in time"


@kind("proposal-found-closed")
class DraftCommentFoundClosed(FeatureInbound):
    """Reports that a proposal on GitHub says that its draft has ended, although the log does not, as after a
    restore.
    """

    draft: DraftId
    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"the comment of draft {self.draft} of {log.format_item(self.item)} says that it has ended"


@kind("section-due")
class SectionDue(FeatureInbound):
    """Reports that something which the section of ``item`` depends on has changed, so the section needs an update."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"what the section of {log.format_item(self.item)} rests on changed"


@kind("draft-judged")
class DraftJudged(FeatureInbound):
    """Reports that somebody reacted to a draft with 👍 or 👎. It is found by polling, since reactions send
    no webhook.
    """

    draft: DraftId
    item: IssueId
    by: Actor
    approves: bool
    at: Instant
    """The time of the reaction, by GitHub's clock."""

    def describe(self, log: LogFormatter) -> str:
        thumb = "👍" if self.approves else "👎"
        return f"{name_actor(self.by)} gave {thumb} to draft {self.draft} of {log.format_item(self.item)}"


@kind("findings-due")
class SessionNotesDue(FeatureInbound):
    """Reports that a session of ``item`` is closed, so its findings can be proposed."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"a closed session of {log.format_item(self.item)} waits for its draft"


@kind("notes-read")
class NotesRead(FeatureInbound):
    """Reports that the notes of an item's sessions were read for a draft of findings."""

    draft: DraftId
    item: IssueId
    body: TextId | None
    """The section of findings as it will be shown, or None if there is nothing new."""
    quotes: tuple[QuotedSession, ...] = ()
    extends: DraftId | None = None
    """The approved draft whose section this one repeats."""
    unheard: int = 0
    """The number of replicas that may have more notes."""

    def describe(self, log: LogFormatter) -> str:
        findings = "new findings" if self.body else "no new findings"
        return f"draft {self.draft} of {log.format_item(self.item)}: the sessions have {findings}"


@kind("draft-outdated")
class DraftOutdated(FeatureInbound):
    """Reports that something which a draft quotes is gone, or has changed."""

    draft: DraftId
    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"something that draft {self.draft} of {log.format_item(self.item)} quotes is gone or has changed"


@kind("masters-seen")
class MastersSeen(FeatureInbound):
    """Reports changes in the status of the master issues that are linked to ``item``."""

    item: IssueId
    marks: tuple[StatusMark, ...]
    news: bool = False
    """Whether the changes need a new draft that reports them."""
    draft: DraftId | None = None
    """The draft that reports the changes, if there is one already."""

    def describe(self, log: LogFormatter) -> str:
        return f"the master issues linked to {log.format_item(self.item)} were compared"


def make_step_cause(draft: DraftId, step: str) -> str:
    """Return the cause under which a step of ``draft`` is logged."""
    return f"crew:{draft}:{step}"


DraftReport = CrewReported | NotesRead | BibliographyPapersChecked
"""The inbounds with which a writer delivers a finished draft."""
InboundAboutDraft = (
    CrewStepped
    | CrewReported
    | NotesRead
    | DraftJudged
    | DraftLapsed
    | DraftOutdated
    | BibliographyPapersChecked
    | DraftCommentFoundClosed
)
"""The inbounds that concern one existing draft."""
DraftInbound = InboundAboutDraft | SectionDue | SessionNotesDue | MastersSeen
