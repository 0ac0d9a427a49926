"""Builds a log whose decisions are made by the real rules, from inbound events and what GitHub is said to
have answered.
"""

from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import (
    CommentId,
    DeliveryId,
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    ItemKind,
    ItemState,
    Permission,
    Relation,
    RepoId,
    RepoName,
    TextId,
    UserId,
    Visibility,
)
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.situation import build_situation_if_current, build_text_request
from bot.orchestrator.inputs.text_parsing import fetch_and_parse_texts
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.record.inbound import (
    Actor,
    CommentDeleted,
    CommentSnapshot,
    CommentWritten,
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemSnapshot,
    ItemWritten,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    Source,
    TerminalCommandSubmitted,
)
from bot.record.observed import AppIdentitySeen, DecisionObservations, PermissionSeen
from bot.record.payload import Decided, PolicyAdopted, Received
from bot.record.policy import CustomRelationPhrase, Policy
from bot.record.text import make_salted_text
from bot.state import keys
from bot.state.slice import ALWAYS_READ_KEYS, build_slice, list_key_versions
from tests.state.logs import START, LogBuilder

ANNA, BOB = Actor(UserId(1), "anna"), Actor(UserId(2), "bob")
OWNER = Actor(UserId(7), "gerivdb")
APP = AppIdentitySeen("ecos", UserId(99), "github.com")
HERE = InstallationId(5)
WAZAA = RepositorySnapshot(RepoId(1), RepoName("gerivdb", "WAZAA"), OWNER.id, Visibility.PUBLIC)
FLUENCE = RepositorySnapshot(RepoId(2), RepoName("gerivdb", "FLUENCE"), OWNER.id, Visibility.PUBLIC)
PLAN = IssueId(WAZAA.id, 1)
ITEMS = tuple(IssueId(repo.id, number) for repo in (WAZAA, FLUENCE) for number in (1, 2))
REPOSITORIES = {WAZAA.id: WAZAA, FLUENCE.id: FLUENCE}
POLICY = Policy(
    masters=(IssueRef(WAZAA.name, 1),),
    words=(CustomRelationPhrase("waits for", Relation.DEPENDS_ON),),
    blocked_label="blocked",
    adopted=(OWNER.login,),
)


@dataclass
class Decider(LogBuilder):
    """A log writer that decides each inbound event as soon as it is received, and keeps the side table of texts."""

    texts: dict[TextId, str] = field(default_factory=dict)
    """The side table: the content of each text by its id."""

    def words(self, text: TextId) -> str | None:
        """Return the content of a text from the side table, or None if it is not there."""
        return self.texts.get(text)

    def store_salted_text(self, content: str) -> TextId:
        """Store ``content`` in the side table and return its id."""
        text = make_salted_text(content, len(self.texts).to_bytes(16, "big"))
        self.texts[text.id] = content
        return text.id

    def receive_and_decide(self, inbound: Inbound, *rights: PermissionSeen) -> None:
        """Append ``inbound`` to the log, followed by the decision that the rules make about it."""
        cause = f"1/{len(self.entries)}"
        self.write(Received(inbound), cause)
        self.write(self.build_decided_entry(cause, inbound, rights), cause)

    def build_decided_entry(self, cause: str, inbound: Inbound, rights: tuple[PermissionSeen, ...]) -> Decided:
        """Run the rules on ``inbound`` and the current state, and return the decision without appending it to
        the log.
        """
        observed = DecisionObservations(self.state.recorded_at, APP, rights)
        inbound_item = get_ordering_item(inbound)
        slice_keys = (*ALWAYS_READ_KEYS, *map(keys.make_item_key, {*ITEMS, *([inbound_item] if inbound_item else [])}))
        state_slice = build_slice(self.state, slice_keys)
        parsed_texts = fetch_and_parse_texts(build_text_request(inbound, state_slice, APP), self.words)
        situation = build_situation_if_current(cause, inbound, observed, state_slice, parsed_texts)
        assert situation is not None
        decision = decide(inbound, situation)
        return Decided(
            cause,
            list_key_versions(self.state, slice_keys),
            observed,
            self.state.policy_hash,
            RULES_VERSION,
            decision.facts,
            decision.actions,
        )

    def install_app_and_open_items(self) -> None:
        """Adopt the policy, install the App, and open every item of ``ITEMS`` with an empty body."""
        self.write(PolicyAdopted("0f", POLICY), "policy")
        source = Source(DeliveryId("0"), HERE, None, OWNER)
        added = tuple(REPOSITORIES.values())
        self.receive_and_decide(InstallationChanged(source, HERE, OWNER, InstallationChange.CREATED, added))
        for item in ITEMS:
            self.open(item, "")

    def source(self, item: IssueId, by: Actor = ANNA) -> Source:
        """Return the source of a new webhook that ``by`` caused in the repository of ``item``."""
        delivery = DeliveryId(f"{len(self.entries)}")
        return Source(delivery, HERE, REPOSITORIES[item.repo], by)

    def open(self, item: IssueId, body: str, state: ItemState = ItemState.OPEN, by: Actor = ANNA) -> None:
        """Deliver the event that ``item`` was opened, or that it was edited if the state already has it."""
        is_known = item in self.state.items
        change = ItemChange.EDITED if is_known else ItemChange.OPENED
        snapshot = self.snapshot(item, body, state)
        self.receive_and_decide(ItemWritten(self.source(item, by), snapshot, change), *self.list_permissions_seen(item))

    def snapshot(self, item: IssueId, body: str, state: ItemState) -> ItemSnapshot:
        """Return a snapshot of the issue ``item``, and store its title and body in the side table."""
        title, now = (self.store_salted_text(f"title {item.number}"), Instant(START + len(self.entries)))
        text = self.store_salted_text(body) if body else None
        return ItemSnapshot(item, ItemKind.ISSUE, state, title, text, ANNA, START, now)

    def comment(self, item: IssueId, number: int, body: str, by: Actor = ANNA) -> None:
        """Deliver the event that the comment with the id ``number`` was written. An id above 1 is marked as an edit."""
        item_snapshot = self.state.items.get(item) or self.snapshot(item, "", ItemState.OPEN)
        now = Instant(START + len(self.entries))
        comment = CommentSnapshot(CommentId(number), by, self.store_salted_text(body) if body else None, START, now)
        inbound = CommentWritten(self.source(item, by), item_snapshot, comment, edited=number > 1)
        self.receive_and_decide(inbound, *self.list_permissions_seen(item))

    def add_fresh_comment(self, item: IssueId, body: str, state: ItemState | None = None) -> None:
        """Deliver a comment with a new id, and advance the update time of the item, as GitHub does.

        If ``state`` is given, the comment's webhook shows the item in that state, and may be the first to do
        so.
        """
        item_snapshot = self.state.items.get(item) or self.snapshot(item, "", ItemState.OPEN)
        now = Instant(START + len(self.entries))
        comment = CommentSnapshot(CommentId(10 + len(self.entries)), ANNA, self.store_salted_text(body), now, now)
        updated_snapshot = replace(item_snapshot, updated_at=now, state=state or item_snapshot.state)
        self.receive_and_decide(
            CommentWritten(self.source(item), updated_snapshot, comment), *self.list_permissions_seen(item)
        )

    def remove(self, item: IssueId, number: int | None = None) -> None:
        """Deliver the deletion of the comment ``number``, or of ``item`` itself if there is no number or the
        item is unknown.
        """
        item_snapshot = self.state.items.get(item)
        if number is None or item_snapshot is None:
            self.receive_and_decide(ItemDeleted(self.source(item), item))
        else:
            self.receive_and_decide(CommentDeleted(self.source(item), item_snapshot, CommentId(number)))

    def set_repository_visibility(self, repository: RepositorySnapshot, visibility: Visibility) -> None:
        """Deliver the event that ``repository`` now has ``visibility``."""
        source = replace(self.source(PLAN), repository=replace(repository, visibility=visibility))
        self.receive_and_decide(RepositoryChanged(source, RepositoryChange.CHANGED))

    def type_on_terminal(self, *words: str) -> None:
        """Deliver a command that the operator typed on the terminal."""
        self.receive_and_decide(TerminalCommandSubmitted("root", words))

    def list_permissions_seen(self, item: IssueId) -> tuple[PermissionSeen, ...]:
        """Return the permissions in the repository of ``item``: triage for Anna, and read for Bob."""
        return (
            PermissionSeen(item.repo, ANNA.id, Permission.TRIAGE),
            PermissionSeen(item.repo, BOB.id, Permission.READ),
        )


def a_decider() -> Decider:
    """Return a ``Decider`` whose log has a sample of everything: links, commands, edits, deletions and a
    visibility change.
    """
    decider = Decider()
    decider.install_app_and_open_items()
    decider.open(PLAN, "Waits for: FLUENCE#1, FLUENCE#2\n\nsee also #2")
    decider.comment(ITEMS[2], 1, "Needed-By: WAZAA#1\n\n/ecos status\n/ecos lnik WAZAA#2", BOB)
    decider.comment(ITEMS[2], 2, "/ecos link WAZAA#2 as part-of")
    decider.comment(ITEMS[3], 1, "/ecos unlink WAZAA#1\n/ecos why", BOB)
    decider.open(ITEMS[2], "Dépend de : #2", ItemState.CLOSED)
    decider.set_repository_visibility(FLUENCE, Visibility.PRIVATE)
    decider.open(PLAN, "Waits for: FLUENCE#1, #2")
    decider.type_on_terminal("status", "WAZAA#1")
    decider.type_on_terminal("link", "FLUENCE#1", "--as", "uses", "--from", "WAZAA#2")
    decider.remove(ITEMS[2], 1)
    decider.remove(ITEMS[3])
    return decider
