"""Defines the facts about claims, notes and agents, and folds them into the state."""

from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Duration, Index, Instant, IssueId, Relation, TextId
from bot.features.agents.claims.capacity import note_new_claim
from bot.features.agents.claims.hold_facts import settle_last_question
from bot.features.agents.claims.offers import OFFERS
from bot.features.agents.claims.paths import CLAIMED_PATHS
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.log_text import LogFormatter
from bot.record.policy import Agent
from bot.state import repo_settings
from bot.state.feature_tables.activity import record_freeing
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES, AgentConsent
from bot.state.feature_tables.approvals import APPROVALS, find_current_approval
from bot.state.feature_tables.claims import (
    CLAIMS,
    EXPIRED_CLAIM_COUNTS,
    GIVEN_BACK_BY,
    MARKS,
    TERMINAL_HOLDER,
    Claim,
    ClaimHolder,
    ClaimStage,
    StoredMarks,
    get_stored_marks,
)
from bot.state.feature_tables.holds import QUESTIONS, RELEASES, AgentQuestion
from bot.state.feature_tables.run_requests import RUN_REQUESTS, lacks_required_label
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.skills import hash_label_as_skill


class WorkerNote(Record):
    """A note that a worker has left at an issue."""

    by: ClaimHolder
    at: Instant
    text: TextId


NOTES = FeatureTable("notes", IssueId, tuple[WorkerNote, ...], carried=lambda old, new: old + (new or ()))
EXPIRED_CLAIMS = FeatureTable("lapsed", IssueId, Claim)
"""The table of expired claims, which their holders may still take back.

An entry stays until somebody claims the issue, or a person deals with it.
"""


class End(StrEnum):
    """The reason why a claim ended."""

    RELEASED = "released"
    EXPIRED = "expired"
    CLOSED = "closed"
    MERGED = "merged"
    UNMERGED = "unmerged"
    ASSIGNED = "assigned"
    """Somebody was assigned to the issue on GitHub."""
    REMOVED = "removed"
    """Somebody other than the holder released the claim, the holder's agent was removed, or ecos stands back."""


@kind("item-claimed")
class ItemClaimed(Fact):
    """The fact that ``holder`` has claimed ``item``."""

    item: IssueId
    holder: ClaimHolder
    lasting: Duration
    """How long the claim lasts without a sign of life."""
    token: Index | None = None
    """The token of the expired claim that this one resumes, or ``None`` for a new claim."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        resumed = EXPIRED_CLAIMS.of(branch).get(self.item) if self.token else None
        began = resumed.began if resumed else now
        claim = Claim(self.holder, self.token or index, self.lasting, now, began=began)
        CLAIMS.put(branch, self.item, claim, index)
        EXPIRED_CLAIMS.discard(branch, self.item)
        OFFERS.drop(branch, self.item, index)
        settle_last_question(branch, self.item, index)
        if self.holder.agent:
            _forget_giving_back(branch, self.item, self.holder.agent, index)
            note_new_claim(branch, self.holder.agent, index)
        else:
            _set_assignment_ownership(branch, self.item, self.holder, True, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.holder} claimed {log.format_item(self.item)}"


@kind("claim-renewed")
class ClaimRenewed(Fact):
    """The fact that the time of the claim on ``item`` starts again, as after a sign of life."""

    item: IssueId
    lasting: Duration | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if claim := CLAIMS.of(branch).get(self.item):
            stage = ClaimStage.CLAIMED if claim.stage is ClaimStage.ENDING else claim.stage
            renewed = replace(claim, lasting=self.lasting or claim.lasting, seen=now, stage=stage)
            renewed = replace(renewed, extra=Duration(0), extended_at=Instant(0))
            CLAIMS.put(branch, self.item, renewed, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} is renewed"


@kind("claim-extended")
class ClaimExtended(Fact):
    """The fact that the claim on ``item`` lasts longer, because ecos was away."""

    item: IssueId
    by: Duration
    """The time that the claim gains."""
    upto: Instant
    """The time up to which ecos's absence has now been compensated."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if claim := CLAIMS.of(branch).get(self.item):
            extended = replace(claim, extra=Duration(claim.extra + self.by), extended_at=self.upto)
            CLAIMS.put(branch, self.item, extended, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} lasts {self.by // 60_000} min longer"


@kind("claim-staged")
class ClaimStaged(Fact):
    """The fact that the claim on ``item`` has entered another stage."""

    item: IssueId
    stage: ClaimStage
    pull: IssueId | None = None
    how: TextId | None = None
    """The note of ``done``, for the comment that follows the closing of the issue."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if claim := CLAIMS.of(branch).get(self.item):
            staged = replace(claim, stage=self.stage, pull=self.pull, how=self.how)
            CLAIMS.put(branch, self.item, staged, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} is {self.stage}"


@kind("claim-ended")
class ClaimEnded(Fact):
    """The fact that the claim on ``item`` has ended."""

    item: IssueId
    end: End
    waits: bool = False
    """Whether the holder released ``item`` because it waits for something, rather than giving up on it."""

    @property
    def given_back(self) -> bool:
        """Whether the holder gave up on the issue: it released the claim although the issue waits for nothing."""
        return self.end is End.RELEASED and not self.waits

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        claim = CLAIMS.of(branch).get(self.item)
        if (
            claim
            and self.end in (End.ASSIGNED, End.CLOSED)
            and claim.holder.login in get_stored_marks(self.item, branch).marks.assignees
            and not claim.holder.agent
        ):
            # A person who gets help from another assignee, or has finished, stays assigned.
            _set_assignment_ownership(branch, self.item, claim.holder, False, index)
        CLAIMS.drop(branch, self.item, index)
        CLAIMED_PATHS.discard(branch, self.item)
        if claim:
            record_freeing(branch, self.item, now)
        if claim and self.end is End.EXPIRED:
            EXPIRED_CLAIMS.put(branch, self.item, claim, index)
        if self.end is End.EXPIRED:
            EXPIRED_CLAIM_COUNTS.put(branch, self.item, EXPIRED_CLAIM_COUNTS.of(branch).get(self.item, 0) + 1, index)
        if self.given_back and claim and claim.holder.agent and claim.holder != TERMINAL_HOLDER:
            agents = (*GIVEN_BACK_BY.of(branch).get(self.item, ()), claim.holder.agent)
            GIVEN_BACK_BY.put(branch, self.item, agents, index)
            if branch.policy.agent_rules.max_releases:
                RELEASES.put(branch, self.item, (*RELEASES.of(branch).get(self.item, ()), now), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} ended: {self.end}"


@kind("lapses-cleared")
class LapsesCleared(Fact):
    """The fact that a person has looked at ``item``, which resets its counts of expired and released claims."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if has_lapses(self.item, branch):
            record_freeing(branch, self.item, now)
        EXPIRED_CLAIM_COUNTS.drop(branch, self.item, index)
        RELEASES.drop(branch, self.item, index)
        GIVEN_BACK_BY.drop(branch, self.item, index)
        EXPIRED_CLAIMS.discard(branch, self.item)

    def describe(self, log: LogFormatter) -> str:
        return f"a person looked at {log.format_item(self.item)}"


@kind("note-added")
class NoteAdded(Fact):
    item: IssueId
    by: ClaimHolder
    text: TextId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        notes = (*NOTES.of(branch).get(self.item, ()), WorkerNote(self.by, now, self.text))
        NOTES.put(branch, self.item, notes, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} noted {log.quote_text(self.text)}"


@kind("notes-copied")
class NotesCopied(Fact):
    """The fact that the texts of an item's notes and questions were copied, because ``item`` was transferred.

    A transfer erases the texts at the old place.
    """

    item: IssueId
    texts: tuple[tuple[TextId, TextId], ...]
    """The id of each old text, paired with the id of its copy."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        copies = dict(self.texts)
        notes = NOTES.of(branch).get(self.item, ())
        copied = tuple(replace(note, text=copies.get(note.text, note.text)) for note in notes)
        if copied:
            NOTES.put(branch, self.item, copied, index)
        if questions := QUESTIONS.of(branch).get(self.item):
            QUESTIONS.put(
                branch, self.item, tuple(_replace_question_texts(question, copies) for question in questions), index
            )

    def describe(self, log: LogFormatter) -> str:
        return f"the notes of {log.format_item(self.item)} moved with it"


@kind("holder-addressed")
class HolderAddressed(Fact):
    """The fact that ``login`` commented on the claimed ``item``, or on its pull request.

    It does not change the state, and is in the log only to reach the holder's inbox.
    """

    item: IssueId
    origin: Origin
    login: str

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Leave the state unchanged."""

    def describe(self, log: LogFormatter) -> str:
        return f"the holder of {log.format_item(self.item)} is told"


@kind("marks-observed")
class MarksObserved(Fact):
    """The fact that ``item`` has these marks, such as assignees and labels."""

    item: IssueId
    marked: StoredMarks

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store the item's new marks, and drop its approval and its run request if their label was removed.

        They do not come back when somebody sets the label again, whoever that is.
        """
        approved = find_current_approval(self.item, branch)
        had_label = not lacks_required_label(self.item, branch)
        if _frees_item(self, branch):
            record_freeing(branch, self.item, self.marked.at)
        MARKS.put(branch, self.item, self.marked, index)
        if approved and not find_current_approval(self.item, branch):
            APPROVALS.drop(branch, self.item, index)
        if self.item in RUN_REQUESTS.of(branch) and had_label and lacks_required_label(self.item, branch):
            RUN_REQUESTS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        marks = self.marked.marks
        assigned = ", ".join(marks.assignees) or "nobody"
        return f"{log.format_item(self.item)} has priority {marks.priority}, and is assigned to {assigned}"


@kind("agent-registered")
class AgentRegistered(Fact):
    """The fact that the agent ``name`` was registered, or removed if ``agent`` is ``None``."""

    name: str
    agent: Agent | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.agent is None:
            AGENTS.drop(branch, self.name, index)
            PROFILES.drop(branch, self.name, index)
            CONSENTS.drop(branch, self.name, index)
        else:
            AGENTS.put(branch, self.name, self.agent, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the agent {self.name} is {'added' if self.agent else 'removed'}"


@kind("consent-changed")
class ConsentChanged(Fact):
    """The fact that a person lets the agent ``name`` act with their rights, or no longer does if ``consent``
    is ``None``.
    """

    name: str
    consent: AgentConsent | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.consent is None:
            CONSENTS.drop(branch, self.name, index)
        else:
            CONSENTS.put(branch, self.name, self.consent, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the agent {self.name} is {'confirmed' if self.consent else 'stopped'}"


def _forget_giving_back(branch: State, item: IssueId, agent: str, index: Index) -> None:
    """Forget that ``agent`` gave ``item`` back, so that it can be offered to that agent again."""
    others = tuple(name for name in GIVEN_BACK_BY.of(branch).get(item, ()) if name != agent)
    if others:
        GIVEN_BACK_BY.put(branch, item, others, index)
    else:
        GIVEN_BACK_BY.drop(branch, item, index)


def _set_assignment_ownership(
    branch: State, item: IssueId, holder: ClaimHolder, is_made_by_ecos: bool, index: Index
) -> None:
    """Record whether the assignment of ``holder`` to ``item`` is one that ecos maintains because of a claim."""
    MARKS.put(branch, item, get_stored_marks(item, branch).set_assigned_by_ecos(holder.login, is_made_by_ecos), index)


def has_lapses(item: IssueId, state: State) -> bool:
    """Return whether expired claims, or claims that agents gave back, are counted against ``item``."""
    return any(item in table.of(state) for table in (EXPIRED_CLAIM_COUNTS, RELEASES, GIVEN_BACK_BY))


def _replace_question_texts(question: AgentQuestion, copies: dict[TextId, TextId]) -> AgentQuestion:
    """Return ``question`` with the ids of its text and of its answer's text replaced by those of their copies."""
    if (answer := question.answer) and answer.text in copies:
        answer = replace(answer, text=copies[answer.text])
    return replace(question, text=copies.get(question.text, question.text), answer=answer)


def _frees_item(fact: MarksObserved, state: State) -> bool:
    """Return whether the new marks take away the item's last assignee, or a label that put it on hold."""
    old_marks = get_stored_marks(fact.item, state).marks
    new_marks = fact.marked.marks
    if old_marks.assignees and not new_marks.assignees:
        return True
    removed_labels = {*old_marks.labels} - {*new_marks.labels}
    repository = state.repositories.get(fact.item.repo)
    if not removed_labels or repository is None:
        return False
    hold_labels = [*repo_settings.get_hold_labels(state, repository.snapshot)]
    blocked_label = repo_settings.get_blocked_label(state, fact.item.repo)
    has_dependency = any(
        link.relation is Relation.DEPENDS_ON and link.source == fact.item for link in state.links_of.get(fact.item, ())
    )
    if blocked_label and not has_dependency:  # Otherwise the end of the dependency gives the time.
        hold_labels.append(blocked_label)
    return any(hash_label_as_skill(label) in removed_labels for label in hold_labels)
