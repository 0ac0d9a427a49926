"""Converts accounts, repositories, items and times from GitHub's types to those of the log.

Texts are collected separately, so that the types contain only their ids; the salts come from a callable. A repository
must never be shown as more public than it is.
"""

from collections.abc import Callable

from bot.frozen import dataclass
from bot.github.objects import (
    Item,
    actor,
    instant,
    repository,
    state,
    visibility,
)
from bot.record.inbound import Actor, ItemSnapshot, RepositorySnapshot, Source
from bot.record.text import Place, Text, salted
from bot.text.section import without_sections
from bot.vocabulary import (
    DeliveryId,
    InstallationId,
    IssueId,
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

    __slots__ = ("_ids", "delivery", "texts")

    def __init__(self, delivery: DeliveryId, ids: Texts) -> None:
        self.delivery = delivery
        self.texts: list[Text] = []
        self._ids = ids

    def lay_aside(self, content: str, place: Place) -> TextId:
        text = salted(content, self._ids.salt(), place)
        self.texts.append(text)
        return text.id

    def ignores(self, author: Actor, repo: RepoId) -> bool:
        return author.bot and not self._ids.is_agent(author, repo)

    def _of_item(self, content: str, place: Place) -> TextId:
        return self._ids.standing(place, content) or self.lay_aside(content, place)

    def source(self, event: InRepository) -> Source:
        return Source(
            self.delivery,
            InstallationId(event.installation.id) if event.installation else None,
            repository(event.repository, event.enterprise),
            actor(event.sender),
        )

    def item(self, item: Item, repo: int, kind: ItemKind | None = None) -> ItemSnapshot:
        """The item with what people wrote: sections by ecos are left out."""
        place = Place(RepoId(repo), item.number)
        body = without_sections(item.body)
        return ItemSnapshot(
            IssueId(place.repo, place.number),
            kind or (ItemKind.PULL_REQUEST if item.pull_request else ItemKind.ISSUE),
            state(item),
            self._of_item(item.title, place),
            self._of_item(body, place) if body else None,
            actor(item.user),
            instant(item.created_at),
            instant(item.updated_at),
        )


def listed(repository: ListedRepository, owner: UserId) -> RepositorySnapshot:
    login, _, name = repository.full_name.partition("/")
    if not (login and name):
        raise Malformed("a repository's full name is not owner/name")
    return RepositorySnapshot(
        RepoId(repository.id), RepoName(login, name), owner, visibility(None, repository.private)
    )


def former_name(event: RepositoryEvent) -> RepoName | None:
    """The name that people knew: before the repository was renamed, or belonged to somebody else."""
    repository, changes = event.repository, event.changes
    match changes:
        case RepositoryChanges(repository=Renamed(name=Before(from_=str(name)))):
            return RepoName(repository.owner.login, name)
        case RepositoryChanges(owner=Given(from_=giver)):
            owner = giver.organization or giver.user
            return RepoName(owner.login, repository.name) if owner is not None else None
        case _:
            return None
