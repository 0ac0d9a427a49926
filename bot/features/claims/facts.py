"""The facts about claims, notes and agents, and how they change the state."""

from enum import StrEnum

from bot.features.claims.hold_facts import settle
from bot.features.claims.paths import PATHS
from bot.features.claims.teams.offers import OFFERS
from bot.frozen import dataclass, replace
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.policy import Agent
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES, Consent
from bot.state.feature_tables.approvals import APPROVALS, find_current_approval
from bot.state.feature_tables.claims import (
    CLAIMS,
    EXPIRED_CLAIM_COUNTS,
    MARKS,
    TERMINAL_HOLDER,
    Claim,
    ClaimStage,
    Holder,
    StoredMarks,
    get_stored_marks,
)
from bot.state.feature_tables.holds import QUESTIONS, RELEASES, Question
from bot.state.feature_tables.run_requests import RUN_REQUESTS, lacks_required_label
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Duration, Index, Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Note:
    by: Holder
    at: Instant
    text: TextId


NOTES = FeatureTable("notes", IssueId, tuple[Note, ...], carried=lambda old, new: old + (new or ()))
LAPSED = FeatureTable("lapsed", IssueId, Claim)
"""A claim that expired, until somebody claims the issue or a person deals with it. Its holder may take it back."""


class End(StrEnum):
    RELEASED = "released"
    EXPIRED = "expired"
    CLOSED = "closed"
    MERGED = "merged"
    UNMERGED = "unmerged"
    ASSIGNED = "assigned"
    """Somebody was assigned on GitHub."""
    REMOVED = "removed"
    """Released by somebody else, or its agent was removed."""


@kind("item-claimed")
class ItemClaimed(Fact):
    """``token``: that of an expired claim which goes on."""

    item: IssueId
    holder: Holder
    lasting: Duration
    token: Index | None = None


@kind("claim-renewed")
class ClaimRenewed(Fact):
    item: IssueId
    lasting: Duration | None = None


@kind("claim-extended")
class ClaimExtended(Fact):
    """The claim gains the time ``by``, which ecos was away before ``upto``."""

    item: IssueId
    by: Duration
    upto: Instant


@kind("claim-staged")
class ClaimStaged(Fact):
    item: IssueId
    stage: ClaimStage
    pull: IssueId | None = None
    how: TextId | None = None


@kind("claim-ended")
class ClaimEnded(Fact):
    """``waits``: the holder did not give up on ``item``, which waits for something."""

    item: IssueId
    end: End
    waits: bool = False

    @property
    def given_back(self) -> bool:
        return self.end is End.RELEASED and not self.waits


@kind("lapses-cleared")
class LapsesCleared(Fact):
    """A person has looked at ``item``, so its counts of expired and released claims are reset."""

    item: IssueId


@kind("note-added")
class NoteAdded(Fact):
    item: IssueId
    by: Holder
    text: TextId


@kind("notes-copied")
class NotesCopied(Fact):
    """``item`` was transferred, which erases the texts at its old place. ``texts``: each text and its copy."""

    item: IssueId
    texts: tuple[tuple[TextId, TextId], ...]


@kind("holder-addressed")
class HolderAddressed(Fact):
    """``login`` commented on the claimed ``item``, or on its pull request. It is in the log for the inbox alone."""

    item: IssueId
    origin: Origin
    login: str


@kind("marks-observed")
class MarksObserved(Fact):
    item: IssueId
    marked: StoredMarks


@kind("agent-registered")
class AgentRegistered(Fact):
    name: str
    agent: Agent | None


@kind("consent-changed")
class ConsentChanged(Fact):
    name: str
    consent: Consent | None


def _claim(branch: State, fact: ItemClaimed, index: Index, now: Instant) -> None:
    resumed = LAPSED.of(branch).get(fact.item) if fact.token else None
    began = resumed.began if resumed else now
    claim = Claim(fact.holder, fact.token or index, fact.lasting, now, began=began)
    CLAIMS.put(branch, fact.item, claim, index)
    LAPSED.discard(branch, fact.item)
    OFFERS.drop(branch, fact.item, index)
    settle(branch, fact.item, index)
    if not fact.holder.agent:
        _own(branch, fact.item, fact.holder, True, index)


def _own(branch: State, item: IssueId, holder: Holder, ours: bool, index: Index) -> None:
    MARKS.put(
        branch, item, get_stored_marks(item, branch).set_assigned_by_ecos(holder.login, ours), index
    )


def _renew(branch: State, fact: ClaimRenewed, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        stage = ClaimStage.CLAIMED if claim.stage is ClaimStage.ENDING else claim.stage
        renewed = replace(claim, lasting=fact.lasting or claim.lasting, seen=now, stage=stage)
        renewed = replace(renewed, extra=Duration(0), extended_at=Instant(0))
        CLAIMS.put(branch, fact.item, renewed, index)


def _extend(branch: State, fact: ClaimExtended, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        extended = replace(claim, extra=Duration(claim.extra + fact.by), extended_at=fact.upto)
        CLAIMS.put(branch, fact.item, extended, index)


def _stage(branch: State, fact: ClaimStaged, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        staged = replace(claim, stage=fact.stage, pull=fact.pull, how=fact.how)
        CLAIMS.put(branch, fact.item, staged, index)


def _end(branch: State, fact: ClaimEnded, index: Index, now: Instant) -> None:
    claim = CLAIMS.of(branch).get(fact.item)
    if (
        claim
        and fact.end in (End.ASSIGNED, End.CLOSED)
        and claim.holder.login in get_stored_marks(fact.item, branch).marks.assignees
        and not claim.holder.agent
    ):
        # A person who gets help from another assignee, or has finished, stays assigned.
        _own(branch, fact.item, claim.holder, False, index)
    CLAIMS.drop(branch, fact.item, index)
    PATHS.discard(branch, fact.item)
    if claim and fact.end is End.EXPIRED:
        LAPSED.put(branch, fact.item, claim, index)
    if fact.end is End.EXPIRED:
        EXPIRED_CLAIM_COUNTS.put(
            branch, fact.item, EXPIRED_CLAIM_COUNTS.of(branch).get(fact.item, 0) + 1, index
        )
    by_agent = claim is not None and claim.holder.agent and claim.holder != TERMINAL_HOLDER
    if fact.given_back and by_agent and branch.policy.agent_rules.max_releases:
        RELEASES.put(branch, fact.item, (*RELEASES.of(branch).get(fact.item, ()), now), index)


def _clear(branch: State, fact: LapsesCleared, index: Index, now: Instant) -> None:
    EXPIRED_CLAIM_COUNTS.drop(branch, fact.item, index)
    RELEASES.drop(branch, fact.item, index)
    LAPSED.discard(branch, fact.item)


def has_lapses(item: IssueId, state: State) -> bool:
    return item in EXPIRED_CLAIM_COUNTS.of(state) or item in RELEASES.of(state)


def _note(branch: State, fact: NoteAdded, index: Index, now: Instant) -> None:
    notes = (*NOTES.of(branch).get(fact.item, ()), Note(fact.by, now, fact.text))
    NOTES.put(branch, fact.item, notes, index)


def _copy(branch: State, fact: NotesCopied, index: Index, now: Instant) -> None:
    copies = dict(fact.texts)
    notes = NOTES.of(branch).get(fact.item, ())
    copied = tuple(replace(one, text=copies.get(one.text, one.text)) for one in notes)
    if copied:
        NOTES.put(branch, fact.item, copied, index)
    if questions := QUESTIONS.of(branch).get(fact.item):
        QUESTIONS.put(branch, fact.item, tuple(_copied(one, copies) for one in questions), index)


def _copied(asked: Question, copies: dict[TextId, TextId]) -> Question:
    if (answer := asked.answer) and answer.text in copies:
        answer = replace(answer, text=copies[answer.text])
    return replace(asked, text=copies.get(asked.text, asked.text), answer=answer)


def _mark(branch: State, fact: MarksObserved, index: Index, now: Instant) -> None:
    """An approval ends with its label, whoever sets that again. So does a request to run the issue."""
    approved = find_current_approval(fact.item, branch)
    had_label = not lacks_required_label(fact.item, branch)
    MARKS.put(branch, fact.item, fact.marked, index)
    if approved and not find_current_approval(fact.item, branch):
        APPROVALS.drop(branch, fact.item, index)
    if (
        fact.item in RUN_REQUESTS.of(branch)
        and had_label
        and lacks_required_label(fact.item, branch)
    ):
        RUN_REQUESTS.drop(branch, fact.item, index)


def _register(branch: State, fact: AgentRegistered, index: Index, now: Instant) -> None:
    if fact.agent is None:
        AGENTS.drop(branch, fact.name, index)
        PROFILES.drop(branch, fact.name, index)
        CONSENTS.drop(branch, fact.name, index)
    else:
        AGENTS.put(branch, fact.name, fact.agent, index)


def _consent(branch: State, fact: ConsentChanged, index: Index, now: Instant) -> None:
    if fact.consent is None:
        CONSENTS.drop(branch, fact.name, index)
    else:
        CONSENTS.put(branch, fact.name, fact.consent, index)


FOLDS = (
    Fold(ItemClaimed, _claim),
    Fold(ClaimRenewed, _renew),
    Fold(ClaimExtended, _extend),
    Fold(ClaimStaged, _stage),
    Fold(ClaimEnded, _end),
    Fold(LapsesCleared, _clear),
    Fold(NoteAdded, _note),
    Fold(NotesCopied, _copy),
    Fold(HolderAddressed, lambda *_: None),
    Fold(MarksObserved, _mark),
    Fold(AgentRegistered, _register),
    Fold(ConsentChanged, _consent),
)
