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
from bot.state.fold.facts import FactFold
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


@kind("claim-renewed")
class ClaimRenewed(Fact):
    """The fact that the time of the claim on ``item`` starts again, as after a sign of life."""

    item: IssueId
    lasting: Duration | None = None


@kind("claim-extended")
class ClaimExtended(Fact):
    """The fact that the claim on ``item`` lasts longer, because ecos was away."""

    item: IssueId
    by: Duration
    """The time that the claim gains."""
    upto: Instant
    """The time up to which ecos's absence has now been compensated."""


@kind("claim-staged")
class ClaimStaged(Fact):
    """The fact that the claim on ``item`` has entered another stage."""

    item: IssueId
    stage: ClaimStage
    pull: IssueId | None = None
    how: TextId | None = None
    """The note of ``done``, for the comment that follows the closing of the issue."""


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


@kind("lapses-cleared")
class LapsesCleared(Fact):
    """The fact that a person has looked at ``item``, which resets its counts of expired and released claims."""

    item: IssueId


@kind("note-added")
class NoteAdded(Fact):
    item: IssueId
    by: ClaimHolder
    text: TextId


@kind("notes-copied")
class NotesCopied(Fact):
    """The fact that the texts of an item's notes and questions were copied, because ``item`` was transferred.

    A transfer erases the texts at the old place.
    """

    item: IssueId
    texts: tuple[tuple[TextId, TextId], ...]
    """The id of each old text, paired with the id of its copy."""


@kind("holder-addressed")
class HolderAddressed(Fact):
    """The fact that ``login`` commented on the claimed ``item``, or on its pull request.

    It does not change the state, and is in the log only to reach the holder's inbox.
    """

    item: IssueId
    origin: Origin
    login: str


@kind("marks-observed")
class MarksObserved(Fact):
    """The fact that ``item`` has these marks, such as assignees and labels."""

    item: IssueId
    marked: StoredMarks


@kind("agent-registered")
class AgentRegistered(Fact):
    """The fact that the agent ``name`` was registered, or removed if ``agent`` is ``None``."""

    name: str
    agent: Agent | None


@kind("consent-changed")
class ConsentChanged(Fact):
    """The fact that a person lets the agent ``name`` act with their rights, or no longer does if ``consent``
    is ``None``.
    """

    name: str
    consent: AgentConsent | None


def _fold_item_claimed(branch: State, fact: ItemClaimed, index: Index, now: Instant) -> None:
    resumed = EXPIRED_CLAIMS.of(branch).get(fact.item) if fact.token else None
    began = resumed.began if resumed else now
    claim = Claim(fact.holder, fact.token or index, fact.lasting, now, began=began)
    CLAIMS.put(branch, fact.item, claim, index)
    EXPIRED_CLAIMS.discard(branch, fact.item)
    OFFERS.drop(branch, fact.item, index)
    settle_last_question(branch, fact.item, index)
    if fact.holder.agent:
        _forget_giving_back(branch, fact.item, fact.holder.agent, index)
        note_new_claim(branch, fact.holder.agent, index)
    else:
        _set_assignment_ownership(branch, fact.item, fact.holder, True, index)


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


def _fold_claim_renewed(branch: State, fact: ClaimRenewed, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        stage = ClaimStage.CLAIMED if claim.stage is ClaimStage.ENDING else claim.stage
        renewed = replace(claim, lasting=fact.lasting or claim.lasting, seen=now, stage=stage)
        renewed = replace(renewed, extra=Duration(0), extended_at=Instant(0))
        CLAIMS.put(branch, fact.item, renewed, index)


def _fold_claim_extended(branch: State, fact: ClaimExtended, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        extended = replace(claim, extra=Duration(claim.extra + fact.by), extended_at=fact.upto)
        CLAIMS.put(branch, fact.item, extended, index)


def _fold_claim_staged(branch: State, fact: ClaimStaged, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        staged = replace(claim, stage=fact.stage, pull=fact.pull, how=fact.how)
        CLAIMS.put(branch, fact.item, staged, index)


def _fold_claim_ended(branch: State, fact: ClaimEnded, index: Index, now: Instant) -> None:
    claim = CLAIMS.of(branch).get(fact.item)
    if (
        claim
        and fact.end in (End.ASSIGNED, End.CLOSED)
        and claim.holder.login in get_stored_marks(fact.item, branch).marks.assignees
        and not claim.holder.agent
    ):
        # A person who gets help from another assignee, or has finished, stays assigned.
        _set_assignment_ownership(branch, fact.item, claim.holder, False, index)
    CLAIMS.drop(branch, fact.item, index)
    CLAIMED_PATHS.discard(branch, fact.item)
    if claim:
        record_freeing(branch, fact.item, now)
    if claim and fact.end is End.EXPIRED:
        EXPIRED_CLAIMS.put(branch, fact.item, claim, index)
    if fact.end is End.EXPIRED:
        EXPIRED_CLAIM_COUNTS.put(branch, fact.item, EXPIRED_CLAIM_COUNTS.of(branch).get(fact.item, 0) + 1, index)
    if fact.given_back and claim and claim.holder.agent and claim.holder != TERMINAL_HOLDER:
        agents = (*GIVEN_BACK_BY.of(branch).get(fact.item, ()), claim.holder.agent)
        GIVEN_BACK_BY.put(branch, fact.item, agents, index)
        if branch.policy.agent_rules.max_releases:
            RELEASES.put(branch, fact.item, (*RELEASES.of(branch).get(fact.item, ()), now), index)


def _fold_lapses_cleared(branch: State, fact: LapsesCleared, index: Index, now: Instant) -> None:
    if has_lapses(fact.item, branch):
        record_freeing(branch, fact.item, now)
    EXPIRED_CLAIM_COUNTS.drop(branch, fact.item, index)
    RELEASES.drop(branch, fact.item, index)
    GIVEN_BACK_BY.drop(branch, fact.item, index)
    EXPIRED_CLAIMS.discard(branch, fact.item)


def has_lapses(item: IssueId, state: State) -> bool:
    """Return whether expired claims, or claims that agents gave back, are counted against ``item``."""
    return any(item in table.of(state) for table in (EXPIRED_CLAIM_COUNTS, RELEASES, GIVEN_BACK_BY))


def _fold_note_added(branch: State, fact: NoteAdded, index: Index, now: Instant) -> None:
    notes = (*NOTES.of(branch).get(fact.item, ()), WorkerNote(fact.by, now, fact.text))
    NOTES.put(branch, fact.item, notes, index)


def _fold_notes_copied(branch: State, fact: NotesCopied, index: Index, now: Instant) -> None:
    copies = dict(fact.texts)
    notes = NOTES.of(branch).get(fact.item, ())
    copied = tuple(replace(note, text=copies.get(note.text, note.text)) for note in notes)
    if copied:
        NOTES.put(branch, fact.item, copied, index)
    if questions := QUESTIONS.of(branch).get(fact.item):
        QUESTIONS.put(
            branch, fact.item, tuple(_replace_question_texts(question, copies) for question in questions), index
        )


def _replace_question_texts(question: AgentQuestion, copies: dict[TextId, TextId]) -> AgentQuestion:
    """Return ``question`` with the ids of its text and of its answer's text replaced by those of their copies."""
    if (answer := question.answer) and answer.text in copies:
        answer = replace(answer, text=copies[answer.text])
    return replace(question, text=copies.get(question.text, question.text), answer=answer)


def _fold_marks_observed(branch: State, fact: MarksObserved, index: Index, now: Instant) -> None:
    """Store the item's new marks, and drop its approval and its run request if their label was removed.

    They do not come back when somebody sets the label again, whoever that is.
    """
    approved = find_current_approval(fact.item, branch)
    had_label = not lacks_required_label(fact.item, branch)
    if _frees_item(fact, branch):
        record_freeing(branch, fact.item, fact.marked.at)
    MARKS.put(branch, fact.item, fact.marked, index)
    if approved and not find_current_approval(fact.item, branch):
        APPROVALS.drop(branch, fact.item, index)
    if fact.item in RUN_REQUESTS.of(branch) and had_label and lacks_required_label(fact.item, branch):
        RUN_REQUESTS.drop(branch, fact.item, index)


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


def _fold_agent_registered(branch: State, fact: AgentRegistered, index: Index, now: Instant) -> None:
    if fact.agent is None:
        AGENTS.drop(branch, fact.name, index)
        PROFILES.drop(branch, fact.name, index)
        CONSENTS.drop(branch, fact.name, index)
    else:
        AGENTS.put(branch, fact.name, fact.agent, index)


def _fold_consent_changed(branch: State, fact: ConsentChanged, index: Index, now: Instant) -> None:
    if fact.consent is None:
        CONSENTS.drop(branch, fact.name, index)
    else:
        CONSENTS.put(branch, fact.name, fact.consent, index)


FOLDS = (
    FactFold(ItemClaimed, _fold_item_claimed),
    FactFold(ClaimRenewed, _fold_claim_renewed),
    FactFold(ClaimExtended, _fold_claim_extended),
    FactFold(ClaimStaged, _fold_claim_staged),
    FactFold(ClaimEnded, _fold_claim_ended),
    FactFold(LapsesCleared, _fold_lapses_cleared),
    FactFold(NoteAdded, _fold_note_added),
    FactFold(NotesCopied, _fold_notes_copied),
    FactFold(HolderAddressed, lambda *_: None),
    FactFold(MarksObserved, _fold_marks_observed),
    FactFold(AgentRegistered, _fold_agent_registered),
    FactFold(ConsentChanged, _fold_consent_changed),
)
