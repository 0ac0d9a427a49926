"""Collects the texts of a delivery, so that the types of the log contain only their ids. Salts come from a callable."""

from collections.abc import Callable

from bot.frozen import dataclass
from bot.github.objects import NOBODY, Item, Repository, actor, visibility
from bot.record.inbound import Actor, ItemSnapshot, RepositorySnapshot, Source
from bot.record.text import Place, Text, make_salted_text
from bot.vocabulary import (
    DeliveryId,
    InstallationId,
    ItemKind,
    RepoId,
    RepoName,
    TextId,
    UserId,
)
from bot.webhooks.translate.shapes import (
    Before,
    Given,
    InRepository,
    ListedRepository,
    Malformed,
    Renamed,
    RepositoryChanges,
    RepositoryEvent,
)


@dataclass(frozen=True, slots=True)
class Texts:
    """Where the ids of texts come from. ``salt`` returns a fresh salt at each call. ``standing`` returns the known text
    of an item with the same content, since each comment's webhook contains title and body of its issue again.
    ``is_agent``: whether the comments of a bot count.
    """

    salt: Callable[[], bytes]
    standing: Callable[[Place, str], TextId | None] = lambda place, content: None
    is_agent: Callable[[Actor, RepoId], bool] = lambda bot, repo: False


class TextCollector:
    """Collects the texts of one delivery while it is translated."""

    __slots__ = ("_callbacks", "delivery", "texts")

    def __init__(self, delivery: DeliveryId, ids: Texts) -> None:
        self.delivery = delivery
        self.texts: list[Text] = []
        self._ids = ids

    def lay_aside(self, content: str, place: Place) -> TextId:
        text = make_salted_text(content, self._ids.salt(), place)
        self.texts.append(text)
        return text.id

    def ignores(self, author: Actor, repo: RepoId) -> bool:
        return author.bot and not self._ids.is_agent(author, repo)

    def source(self, event: InRepository) -> Source:
        return Source(
            self.delivery,
            InstallationId(event.installation.id) if event.installation else None,
            event.repository.snapshot(event.enterprise),
            actor(event.sender),
        )

    def item(self, item: Item, home: Repository, kind: ItemKind | None = None) -> ItemSnapshot:
        """The item with what people wrote: sections by ecos are left out."""
        read = item.read(RepoName(home.owner.login, home.name), NOBODY, kind)
        place = Place(home.id, item.number)
        standing = self._ids.standing
        body = None
        title = standing(place, read.title) or self.lay_aside(read.title, place)
        if read.body:
            body = standing(place, read.body) or self.lay_aside(read.body, place)
        return read.snapshot(place.repo, title, body)


def listed(repository: ListedRepository, owner: UserId) -> RepositorySnapshot:
    login, _, name = repository.full_name.partition("/")
    if not (login and name):
        raise Malformed("a repository's full name is not owner/name")
    return RepositorySnapshot(
        RepoId(repository.id), RepoName(login, name), owner, visibility(None, repository.private)
    )


def former_name(event: RepositoryEvent) -> RepoName | None:
    """The name that people knew: before the repository was renamed, or belonged to somebody else."""
    repository = event.repository
    changes = event.changes
    match changes:
        case RepositoryChanges(repository=Renamed(name=Before(from_=str(name)))):
            return RepoName(repository.owner.login, name)
        case RepositoryChanges(owner=Given(from_=giver)):
            owner = giver.organization or giver.user
            return RepoName(owner.login, repository.name) if owner is not None else None
        case _:
            return None
