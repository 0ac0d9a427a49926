"""Builds a state from facts, from which a roll-up is rendered."""

from copy import replace

from bot.basics.vocabulary import (
    Index,
    InstallationId,
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    Language,
    Permission,
    Relation,
    RepoId,
    RepoName,
    TextId,
    UserId,
    Visibility,
)
from bot.features.plans.rollup.layout import render_roll_up
from bot.orchestrator.say.audience import Audience
from bot.record.fact import Fact, ItemObserved, RepositoryObserved
from bot.record.inbound import Actor, ItemSnapshot, RepositorySnapshot
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.state.fold import facts
from bot.state.model import State
from bot.state.pending import WrittenAspect

DAY = 24 * 3_600_000
ANNA = Provenance(UserId(1), "anna", Permission.ADMIN)
REPO = RepositorySnapshot(RepoId(1), RepoName("gerivdb", "WAZAA"), UserId(7), Visibility.PUBLIC)
PLAN = IssueId(REPO.id, 1)


class RollUpScene:
    """A state that a test builds from facts, with the texts of its titles, from which a roll-up can be rendered."""

    def __init__(self) -> None:
        self.state = State()
        self.titles: dict[TextId, str] = {}
        self.tell(RepositoryObserved(REPO, InstallationId(1)))

    def tell(self, *found: Fact) -> None:
        """Fold the facts into the state."""
        for fact in found:
            facts.apply_fact(fact, self.state, Index(1), Instant(0))

    def item(
        self,
        number: int,
        title: str = "A title",
        state: ItemState = ItemState.OPEN,
        at: Instant = Instant(DAY),
        kind: ItemKind = ItemKind.ISSUE,
    ) -> IssueId:
        """Add or update the item ``number``, and return its id."""
        id_, text = IssueId(REPO.id, number), TextId(f"title {number}")
        self.titles[text] = title
        author = Actor(UserId(1), "anna")
        item = ItemSnapshot(id_, kind, state, text, None, author, at, at)
        self.tell(ItemObserved(item))
        return id_

    def link(self, source: IssueId, relation: Relation, target: IssueId, at: int = DAY) -> None:
        self.tell(LinkAddedByCommand(Link(source, relation, target), None, ANNA, Instant(at)))

    def shown(self, language: Language = Language.ENGLISH, last_write: WrittenAspect | None = None) -> str:
        """Render the roll-up of ``PLAN``."""
        self.state.policy = replace(self.state.policy, language=language)
        text = render_roll_up(PLAN, Audience(self.state, self.titles.get, "https://github.com", REPO), last_write)
        assert text is not None
        return text


def build_scene_with_plan(title: str = "The plan") -> RollUpScene:
    """Return a scene that contains only the master issue ``PLAN``."""
    made = RollUpScene()
    made.item(1, title)
    return made
