"""A state with items, plans and parts, built without a log, for rankings."""

from copy import replace

from bot.basics.vocabulary import (
    Index,
    InstallationId,
    Instant,
    IssueId,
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
from bot.orchestrator.say.audience import Audience
from bot.record.fact import Fact, InstallationObserved, ItemObserved, RepositoryObserved
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.snapshots import Actor, ItemSnapshot, RepositorySnapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.fold.facts import apply_fact
from bot.state.model import State

OWNER = Actor(UserId(1), "owner")
_INSTALLATION = InstallationId(1)


class Tracker:
    """The repositories of one owner, all of which ecos serves."""

    def __init__(self) -> None:
        self.state = State()
        self._texts: dict[TextId, str] = {}
        self._apply(InstallationObserved(_INSTALLATION, OWNER.id, OWNER.login))

    def add_repository(self, name: str, visibility: Visibility = Visibility.PUBLIC) -> RepoId:
        repo = RepoId(len(self.state.repositories) + 1)
        snapshot = RepositorySnapshot(repo, RepoName(OWNER.login, name), OWNER.id, visibility)
        self._apply(RepositoryObserved(snapshot, _INSTALLATION))
        return repo

    def open_item(
        self,
        item: IssueId,
        title: str,
        body: str = "",
        *,
        at: int,
        author: Actor = OWNER,
        kind: ItemKind = ItemKind.ISSUE,
    ) -> None:
        snapshot = ItemSnapshot(
            id=item,
            kind=kind,
            state=ItemState.OPEN,
            title=self._store_text(title),
            body=self._store_text(body) if body else None,
            author=author,
            created_at=Instant(at),
            updated_at=Instant(at),
        )
        self._apply(ItemObserved(snapshot, Instant(at)))

    def close_item(self, item: IssueId, state: ItemState, *, at: int) -> None:
        self._apply(ItemObserved(replace(self.state.items[item], state=state, updated_at=Instant(at)), Instant(at)))

    def track(self, plan: IssueId) -> None:
        self.state = self.state.create_branch()
        TRACKED_MASTERS.put(self.state, plan, True, None)

    def link(self, source: IssueId, relation: Relation, target: IssueId) -> None:
        by_owner = Provenance(OWNER.id, OWNER.login, Permission.ADMIN)
        self._apply(LinkAddedByCommand(Link(source, relation, target), Origin(source), by_owner))

    def build_audience(self, repo: RepoId | None = None) -> Audience:
        """Return the readers of a thread in ``repo``, or those who see everything."""
        where = self.state.repositories[repo].snapshot if repo else None
        return Audience(self.state, self._texts.get, "", where)

    def _store_text(self, content: str) -> TextId:
        text = TextId(str(len(self._texts)))
        self._texts[text] = content
        return text

    def _apply(self, fact: Fact) -> None:
        self.state = self.state.create_branch()
        self.state.applied_index = Index(self.state.applied_index + 1)
        apply_fact(fact, self.state, self.state.applied_index, Instant(0))
