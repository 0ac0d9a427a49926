"""Hypothesis strategies for random event logs that ecos could have written, and a helper that builds a log by hand.

The logs use so few repositories, items and texts that their entries often concern the same objects.
"""

from collections.abc import Callable
from copy import replace
from dataclasses import dataclass, field

from hypothesis import strategies as st

from bot.basics.vocabulary import (
    FOREVER,
    AttemptId,
    CommentId,
    DeliveryId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    Permission,
    Relation,
    ReplicaId,
    RepoId,
    RepoName,
    Term,
    TextId,
    UserId,
    Visibility,
)
from bot.features.plans.native.facts import MirrorEnded, MirrorLink, NativeObserved, NativeRemoved
from bot.features.pulls.ci.results import RunsOutdated
from bot.features.upkeep.mute.facts import ThreadMuted, ThreadUnmuted
from bot.record import codec
from bot.record.action import (
    Action,
    ActionId,
    CleanUpAfterTransfer,
    React,
    Reaction,
    RefreshItemAspect,
    Reply,
    Restore,
    Unreact,
    WithdrawOwnComment,
)
from bot.record.detail import Details
from bot.record.entry import CommittedEntry, Entry
from bot.record.fact import (
    DELETED_TEXT_TIME,
    CommandsHandled,
    Fact,
    InstallationObserved,
    InstallationRemoved,
    ItemBodyTextSeen,
    ItemObserved,
    ItemRemoved,
    LinkEvidenceStated,
    PullHeadObserved,
    ReplyWithheld,
    RepositoryObserved,
    RepositoryRemoved,
    TerminalCommandAnswered,
)
from bot.record.inbound import Actor, ItemSnapshot, RepositorySnapshot, RunSnapshot, TerminalCommandSubmitted
from bot.record.link import Evidence, Link, MirrorEnd, Origin, Provenance
from bot.record.link_facts import (
    LinkAddedByCommand,
    LinkDeclinedByCommand,
    LinkMentionConfirmed,
    RetainedLinkDataRestored,
)
from bot.record.message import HelpShown
from bot.record.observed import AppIdentitySeen, DecisionObservations
from bot.record.payload import (
    Attempting,
    Decided,
    DeliveryMissed,
    Done,
    Failed,
    Parked,
    Payload,
    PolicyAdopted,
    Received,
    RepeatedWriteChecked,
    TermStarted,
    TextsErased,
    UnparkChoice,
    Unparked,
    WebhookDeliveriesReconciled,
)
from bot.record.policy import Policy
from bot.record.text import Span
from bot.state import keys
from bot.state.feature_tables.ci_runs import RunObserved, make_repository_item_id
from bot.state.fold import evolve
from bot.state.maintained_aspects import get_maintained_aspects
from bot.state.model import State
from bot.state.slice import ALWAYS_READ_KEYS, list_key_versions

REPOS = (RepoId(1), RepoId(2))
NAMES = (RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "wazaa"), RepoName("gerivdb", "FLUENCE"))
ITEMS = tuple(IssueId(repo, number) for repo in REPOS for number in (1, 2))
ORIGINS = tuple(Origin(item, CommentId(comment)) for item in ITEMS for comment in (0, 7))
LINKS = tuple(
    Link(source, relation, target)
    for source in ITEMS
    for target in ITEMS
    for relation in (Relation.DEPENDS_ON, Relation.RELATES)
    if source != target
)
TEXTS = tuple(TextId(name * 64) for name in "abc")
CAUSES = tuple(f"1/{name}" for name in "pqrst")
KEYS = (*ALWAYS_READ_KEYS, *map(keys.make_item_key, ITEMS))
APP = AppIdentitySeen("ecos", UserId(99), "github.com")
START = Instant(1_772_442_000_000)
DAY = 24 * 3_600_000

sampled_from = st.sampled_from
texts = sampled_from(TEXTS)
installations = sampled_from((InstallationId(5), InstallationId(6)))
provenances = st.builds(
    Provenance,
    sampled_from((UserId(1), UserId(2))),
    st.just("anna"),
    sampled_from((Permission.READ, Permission.TRIAGE)),
)


@st.composite
def evidence_facts(draw: st.DrawFn, origins: st.SearchStrategy[Origin] = sampled_from(ORIGINS)) -> LinkEvidenceStated:
    """Draw a fact that says which links a text states. Each link has the text's own item at one end."""
    origin, text = draw(origins), draw(st.none() | texts)
    if text is None:
        return LinkEvidenceStated(origin, None, draw(provenances), DELETED_TEXT_TIME, ())
    own_links = [link for link in LINKS if origin.item in (link.source, link.target)]
    spans = st.builds(Span, st.just(text), st.integers(0, 2), st.integers(3, 4))
    evidence = draw(st.lists(st.builds(Evidence, sampled_from(own_links), spans), max_size=3))
    return LinkEvidenceStated(origin, text, draw(provenances), START, tuple(evidence))


item_snapshots = st.builds(
    ItemSnapshot,
    sampled_from(ITEMS),
    st.just(ItemKind.ISSUE),
    sampled_from(ItemState),
    texts,
    st.none() | texts,
    st.just(Actor(UserId(1), "anna")),
    st.just(START),
    st.integers(START, START + 2).map(Instant),
)
repositories = st.builds(
    RepositorySnapshot, sampled_from(REPOS), sampled_from(NAMES), st.just(UserId(1)), sampled_from(Visibility)
)
numbers, flags = st.integers(1, 2), st.booleans()
commits = sampled_from(("a" * 40, "b" * 40))
runs = st.builds(RunSnapshot, *[numbers] * 4, commits, *[flags] * 3, st.integers(START, START + 2).map(Instant))
facts: st.SearchStrategy[Fact] = st.one_of(
    st.builds(ItemObserved, item_snapshots),
    st.builds(PullHeadObserved, sampled_from(ITEMS), commits),
    st.builds(RunObserved, sampled_from((*ITEMS, make_repository_item_id(REPOS[0]))), runs),
    st.builds(RunsOutdated, sampled_from(ITEMS)),
    st.builds(
        ItemBodyTextSeen,
        sampled_from(ITEMS),
        st.none() | texts,
        st.integers(START, START + 2).map(Instant),
        st.booleans(),
    ),
    evidence_facts(),
    evidence_facts(),
    st.builds(LinkAddedByCommand, sampled_from(LINKS), st.none() | sampled_from(ORIGINS), provenances),
    st.builds(LinkDeclinedByCommand, sampled_from(LINKS), provenances),
    st.builds(LinkMentionConfirmed, sampled_from(LINKS), provenances, st.lists(texts, unique=True).map(tuple)),
    st.builds(NativeObserved, sampled_from(LINKS), provenances, st.just(START)),
    st.builds(NativeRemoved, sampled_from(LINKS), provenances, st.just(START)),
    st.builds(
        CommandsHandled, sampled_from(ORIGINS), st.lists(sampled_from("xyz"), max_size=2, unique=True).map(tuple)
    ),
    st.builds(ItemRemoved, sampled_from(ITEMS)),
    st.builds(ItemRemoved, st.just(ITEMS[0]), sampled_from(ITEMS[1:]), st.booleans(), st.just(True)),
    st.builds(RepositoryObserved, repositories, st.none() | installations, st.none() | sampled_from(NAMES)),
    st.builds(RepositoryRemoved, sampled_from(REPOS), st.booleans()),
    st.builds(RetainedLinkDataRestored, sampled_from(LINKS)),
    st.builds(
        InstallationObserved, installations, st.just(UserId(1)), sampled_from(("gerivdb", "octo")), st.booleans()
    ),
    st.builds(InstallationRemoved, installations),
    st.builds(ReplyWithheld, sampled_from(ITEMS)),
    st.builds(ThreadMuted, sampled_from(ITEMS), provenances, sampled_from((START, FOREVER))),
    st.builds(ThreadUnmuted, sampled_from(ITEMS), provenances),
    st.just(TerminalCommandAnswered((HelpShown(),))),
)
actions: st.SearchStrategy[Action] = st.one_of(
    st.builds(RefreshItemAspect, sampled_from(ITEMS[:2]), sampled_from(sorted(get_maintained_aspects()))),
    st.builds(MirrorLink, sampled_from(LINKS[:2])),
    st.builds(Reply, sampled_from(ITEMS), st.just((HelpShown(),))),
    st.builds(React, sampled_from(ITEMS), st.none(), sampled_from(Reaction)),
    st.builds(Unreact, sampled_from(ITEMS), st.none(), sampled_from(Reaction)),
    st.builds(WithdrawOwnComment, sampled_from(ITEMS), st.just(CommentId(3))),
    st.builds(CleanUpAfterTransfer, sampled_from(ITEMS), st.just(Instant(0)), st.booleans()),
    st.builds(Restore, sampled_from(ITEMS), texts, st.none() | texts, st.booleans()),
)


@dataclass
class LogBuilder:
    """Builds an event log for a test: it appends entries as consensus would commit them, and folds each into
    the state.
    """

    entries: list[CommittedEntry] = field(default_factory=list)
    states: list[State] = field(default_factory=lambda: [State()], repr=False)
    """The empty state, followed by the state after each entry."""

    @property
    def state(self) -> State:
        return self.states[-1]

    def write(self, payload: Payload, key: str = "", first: bool = True, wait: int = 1_000) -> State:
        """Append ``payload`` as an entry ``wait`` milliseconds after the previous entry, and return the new state.

        ``first`` says whether this is the first entry with its kind and key, and not a duplicate.
        """
        index, previous_time = Index(self.state.applied_index + 1), self.state.recorded_at or START
        proposal = codec.encode_as_proposal(payload, key)
        recorded_at = Instant(previous_time + wait)
        term = payload.term if isinstance(payload, TermStarted) else self.state.term
        self.entries.append(
            CommittedEntry(Entry(index, term, proposal.kind, key, proposal.payload, recorded_at), first)
        )
        self.states.append(evolve.fold_entry(self.state, self.entries[-1]))
        return self.state

    def receive(self, cause: str) -> State:
        """Append an entry that says that an operator's command was received as ``cause``, and return the new state."""
        first = not any(
            committed.entry.kind == "received" and committed.entry.key == cause for committed in self.entries
        )
        return self.write(Received(TerminalCommandSubmitted("root", ("help",))), cause, first)

    def decide(self, cause: str, *new_facts: Fact, do: tuple[Action, ...] = ()) -> State:
        """Append a decision on ``cause`` with these facts and the actions ``do``, and return the new state.

        The decision is based on the current state, so it is never superseded, whatever its facts are.
        """
        return self.write(self.build_decision(cause, *new_facts, do=do), cause)

    def build_decision(self, cause: str, *new_facts: Fact, do: tuple[Action, ...] = ()) -> Decided:
        """Return a decision on ``cause`` that is based on the current state, without appending it."""
        observed = DecisionObservations(self.state.recorded_at, APP)
        policy = self.state.policy_hash
        return Decided(cause, list_key_versions(self.state, KEYS), observed, policy, 1, new_facts, do)

    def record_decision(self, *new_facts: Fact, do: tuple[Action, ...] = ()) -> State:
        """Append a newly received event and a decision on it with these facts and the actions ``do``. Return
        the new state.
        """
        cause = f"1/{len(self.entries)}"
        self.receive(cause)
        return self.decide(cause, *new_facts, do=do)


def _append_received_event(draw: st.DrawFn, log: LogBuilder) -> None:
    log.receive(draw(sampled_from(CAUSES)))


def _append_decision(draw: st.DrawFn, log: LogBuilder) -> None:
    """Append a random decision, which is sometimes based on a wrong version and therefore superseded."""
    cause = draw(sampled_from(sorted(log.state.waiting_causes) or CAUSES))
    new_facts, new_actions = draw(st.lists(facts, max_size=4)), draw(st.lists(actions, max_size=3))
    decided = log.build_decision(cause, *new_facts, do=tuple(new_actions))
    if draw(st.integers(0, 4)) == 0:
        changed_read = replace(decided.based_on[0], version=Index(decided.based_on[0].version + 1))
        decided = replace(decided, based_on=(changed_read, *decided.based_on[1:]))
    log.write(decided, cause)


def _append_action_progress(draw: st.DrawFn, log: LogBuilder) -> None:
    """Append an entry that says that an action is being attempted, is done, has failed or has settled."""
    action = draw(sampled_from(sorted(log.state.outbox) or [ActionId("nobody's")]))
    later = st.none() | st.integers(START, START + 9).map(Instant)
    payload: Payload = draw(
        st.one_of(
            st.just(Attempting("c", action, log.state.term, draw(sampled_from([(), (REPOS[1],)])))),
            st.builds(
                Done,
                st.just("c"),
                st.just(action),
                st.just(log.state.term),
                st.just(201),
                st.none() | st.just(CommentId(3)),
                st.none() | st.just("0f"),
                st.just(log.state.applied_index),
                st.booleans(),
                settle_at=later,
                details=st.builds(Details) | st.builds(Details, st.builds(MirrorEnded, sampled_from(MirrorEnd))),
            ),
            st.builds(Failed, st.just("c"), st.just(action), st.just("502"), later, st.booleans()),
            st.just(RepeatedWriteChecked("c", action, log.state.term, 0)),
        )
    )
    log.write(payload, "c")


def _append_park_or_unpark(draw: st.DrawFn, log: LogBuilder) -> None:
    cause = draw(sampled_from(CAUSES))
    parked = st.just(Parked(cause, "a rule raised"))
    log.write(draw(parked | st.builds(Unparked, st.just(cause), sampled_from(UnparkChoice), st.just("root"))))


def _append_administrative_entry(draw: st.DrawFn, log: LogBuilder) -> None:
    """Append an entry that adopts a policy, starts a term or erases a text."""
    payload: Payload = draw(
        st.one_of(
            st.builds(PolicyAdopted, sampled_from("01"), st.builds(Policy, sampled_from([(), ("gerivdb",)]))),
            st.just(TermStarted(Term(log.state.term + 1), ReplicaId("solo"))),
            st.just(TextsErased((TEXTS[0],), "deleted")),
        )
    )
    log.write(payload, "solo")


def _append_reconciliation(draw: st.DrawFn, log: LogBuilder) -> None:
    """Append an entry that reports a missed webhook delivery or a finished check for missed deliveries."""
    cause, moment = (draw(sampled_from(CAUSES)), draw(st.integers(START - 4 * DAY, START).map(Instant)))
    missed = DeliveryMissed(DeliveryId(cause[2:]), AttemptId(1), "issues", None, moment)
    checked = st.builds(WebhookDeliveriesReconciled, st.just(moment), sampled_from([None, Instant(START - 5 * DAY)]))
    log.write(draw(st.just(missed) | checked), cause)


LogStep = Callable[[st.DrawFn, LogBuilder], None]
STEPS: tuple[LogStep, ...] = (
    _append_received_event,
    _append_received_event,
    _append_decision,
    _append_decision,
    _append_decision,
    _append_action_progress,
    _append_action_progress,
    _append_park_or_unpark,
    _append_administrative_entry,
    _append_reconciliation,
)
"""The ways to extend a random log. A step that is listed several times is drawn more often."""


@st.composite
def random_logs(draw: st.DrawFn, max_entries: int = 25) -> LogBuilder:
    """Draw a random event log, together with the state after each of its entries."""
    log = LogBuilder()
    for step in draw(st.lists(sampled_from(STEPS), max_size=max_entries)):
        step(draw, log)
    return log
