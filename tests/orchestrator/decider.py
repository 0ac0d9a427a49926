"""A log whose decisions were really made: what came, what GitHub said, and the rules."""

from dataclasses import dataclass, field, replace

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
    OperatorSpoke,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.observed import AppSeen, Observed, PermissionSeen
from bot.record.payload import Decided, PolicyAdopted, Received
from bot.record.policy import Policy, RelationWords
from bot.record.text import make_salted_text
from bot.state import keys
from bot.state.slice import ALWAYS_READ_KEYS, build_slice, list_key_versions
from bot.vocabulary import (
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
from tests.state.logs import START, Writer

ANNA, BOB = Actor(UserId(1), "anna"), Actor(UserId(2), "bob")
OWNER = Actor(UserId(7), "gerivdb")
APP = AppSeen("ecos", UserId(99), "github.com")
HERE = InstallationId(5)
WAZAA = RepositorySnapshot(RepoId(1), RepoName("gerivdb", "WAZAA"), OWNER.id, Visibility.PUBLIC)
FLUENCE = RepositorySnapshot(RepoId(2), RepoName("gerivdb", "FLUENCE"), OWNER.id, Visibility.PUBLIC)
PLAN = IssueId(WAZAA.id, 1)
ITEMS = tuple(IssueId(repo.id, number) for repo in (WAZAA, FLUENCE) for number in (1, 2))
REPOSITORIES = {WAZAA.id: WAZAA, FLUENCE.id: FLUENCE}
POLICY = Policy(
    masters=(IssueRef(WAZAA.name, 1),),
    words=(RelationWords("waits for", Relation.DEPENDS_ON),),
    blocked_label="blocked",
    adopted=(OWNER.login,),
)


@dataclass
class Decider(Writer):
    """Receives and decides at once, and keeps the side table."""

    texts: dict[TextId, str] = field(default_factory=dict)

    def words(self, text: TextId) -> str | None:
        return self.texts.get(text)

    def text(self, content: str) -> TextId:
        text = make_salted_text(content, len(self.texts).to_bytes(16, "big"))
        self.texts[text.id] = content
        return text.id

    def hear(self, inbound: Inbound, *rights: PermissionSeen) -> None:
        cause = f"1/{len(self.entries)}"
        self.write(Received(inbound), cause)
        self.write(self.decided(cause, inbound, rights), cause)

    def decided(self, cause: str, inbound: Inbound, rights: tuple[PermissionSeen, ...]) -> Decided:
        observed = Observed(self.state.recorded_at, APP, rights)
        own = get_ordering_item(inbound)
        wanted = (*ALWAYS_READ_KEYS, *map(keys.make_item_key, {*ITEMS, *([own] if own else [])}))
        known = build_slice(self.state, wanted)
        looked = fetch_and_parse_texts(build_text_request(inbound, known, APP), self.words)
        situation = build_situation_if_current(cause, inbound, observed, known, looked)
        assert situation is not None
        decision = decide(inbound, situation)
        return Decided(
            cause,
            list_key_versions(self.state, wanted),
            observed,
            self.state.policy_hash,
            RULES_VERSION,
            decision.facts,
            decision.actions,
        )

    def settle_in(self) -> None:
        """The App is installed, a policy adopted, and every item known."""
        self.write(PolicyAdopted("0f", POLICY), "policy")
        source = Source(DeliveryId("0"), HERE, None, OWNER)
        added = tuple(REPOSITORIES.values())
        self.hear(InstallationChanged(source, HERE, OWNER, InstallationChange.CREATED, added))
        for item in ITEMS:
            self.open(item, "")

    def source(self, item: IssueId, by: Actor = ANNA) -> Source:
        delivery = DeliveryId(f"{len(self.entries)}")
        return Source(delivery, HERE, REPOSITORIES[item.repo], by)

    def open(
        self, item: IssueId, body: str, state: ItemState = ItemState.OPEN, by: Actor = ANNA
    ) -> None:
        known = item in self.state.items
        change = ItemChange.EDITED if known else ItemChange.OPENED
        snapshot = self.snapshot(item, body, state)
        self.hear(ItemWritten(self.source(item, by), snapshot, change), *self.rights(item))

    def snapshot(self, item: IssueId, body: str, state: ItemState) -> ItemSnapshot:
        title, now = self.text(f"title {item.number}"), Instant(START + len(self.entries))
        text = self.text(body) if body else None
        return ItemSnapshot(item, ItemKind.ISSUE, state, title, text, ANNA, START, now)

    def comment(self, item: IssueId, number: int, body: str, by: Actor = ANNA) -> None:
        known = self.state.items.get(item) or self.snapshot(item, "", ItemState.OPEN)
        now = Instant(START + len(self.entries))
        comment = CommentSnapshot(
            CommentId(number), by, self.text(body) if body else None, START, now
        )
        heard = CommentWritten(self.source(item, by), known, comment, edited=number > 1)
        self.hear(heard, *self.rights(item))

    def remark(self, item: IssueId, body: str, state: ItemState | None = None) -> None:
        """A new comment. As on GitHub, the item gets a new time. The webhook may be the first to show a ``state``."""
        known = self.state.items.get(item) or self.snapshot(item, "", ItemState.OPEN)
        now = Instant(START + len(self.entries))
        comment = CommentSnapshot(
            CommentId(10 + len(self.entries)), ANNA, self.text(body), now, now
        )
        shown = replace(known, updated_at=now, state=state or known.state)
        self.hear(CommentWritten(self.source(item), shown, comment), *self.rights(item))

    def remove(self, item: IssueId, number: int | None = None) -> None:
        known = self.state.items.get(item)
        if number is None or known is None:
            self.hear(ItemDeleted(self.source(item), item))
        else:
            self.hear(CommentDeleted(self.source(item), known, CommentId(number)))

    def hide(self, repository: RepositorySnapshot, visibility: Visibility) -> None:
        source = replace(self.source(PLAN), repository=replace(repository, visibility=visibility))
        self.hear(RepositoryChanged(source, RepositoryChange.CHANGED))

    def type(self, *words: str) -> None:
        """On the terminal."""
        self.hear(OperatorSpoke("root", words))

    def rights(self, item: IssueId) -> tuple[PermissionSeen, ...]:
        return (
            PermissionSeen(item.repo, ANNA.id, Permission.TRIAGE),
            PermissionSeen(item.repo, BOB.id, Permission.READ),
        )


def a_decider() -> Decider:
    """One of everything."""
    decider = Decider()
    decider.settle_in()
    decider.open(PLAN, "Waits for: FLUENCE#1, FLUENCE#2\n\nsee also #2")
    decider.comment(ITEMS[2], 1, "Needed-By: WAZAA#1\n\n/ecos status\n/ecos lnik WAZAA#2", BOB)
    decider.comment(ITEMS[2], 2, "/ecos link WAZAA#2 as part-of")
    decider.comment(ITEMS[3], 1, "/ecos unlink WAZAA#1\n/ecos why", BOB)
    decider.open(ITEMS[2], "Dépend de : #2", ItemState.CLOSED)
    decider.hide(FLUENCE, Visibility.PRIVATE)
    decider.open(PLAN, "Waits for: FLUENCE#1, #2")
    decider.type("status", "WAZAA#1")
    decider.type("link", "FLUENCE#1", "--as", "uses", "--from", "WAZAA#2")
    decider.remove(ITEMS[2], 1)
    decider.remove(ITEMS[3])
    return decider
