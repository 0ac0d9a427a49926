"""Builds the snapshots of a delivery and collects its texts, so that the log's types contain only the texts' ids.

The salts come from a callable.
"""

from collections.abc import Callable

from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId, InstallationId, ItemKind, RepoId, RepoName, TextId, UserId
from bot.github.objects import NOBODY, GitHubItem, GitHubRepository, resolve_visibility, to_actor
from bot.record.inbound import Actor, ItemSnapshot, RepositorySnapshot, Source
from bot.record.snapshots import hash_branch_name
from bot.record.text import Place, Text, make_salted_text
from bot.webhooks.translate.shapes import (
    ListedRepository,
    Malformed,
    NameChange,
    OwnerChange,
    PreviousValue,
    RepositoryChanges,
    RepositoryEnvelope,
    RepositoryEvent,
    RepositoryWithDefaultBranch,
)


class Texts(Record):
    """The callbacks with which the translation of a webhook gives ids to texts, and decides which texts to keep."""

    salt: Callable[[], bytes]
    """Returns a fresh salt at each call."""
    standing: Callable[[Place, str], TextId | None] = lambda place, content: None
    """Returns the id of an item's known text with the same content, if there is one.

    It avoids copies, since the webhook of each comment contains the title and the body of its issue again.
    """
    is_agent: Callable[[Actor, RepoId], bool] = lambda bot, repo: False
    """Returns whether a bot is an agent in a repository, so that its comments count."""
    find_base: Callable[[RepoId], str | None] = lambda repo: None
    """Returns the base that the policy names for a repository, so that its pushes and its CI count."""


class TextCollector:
    """Collects the texts of one delivery while it is translated."""

    __slots__ = ("_callbacks", "delivery", "texts")

    def __init__(self, delivery: DeliveryId, callbacks: Texts) -> None:
        self.delivery = delivery
        self.texts: list[Text] = []
        self._callbacks = callbacks

    def store_text(self, content: str, place: Place) -> TextId:
        """Salt ``content``, add it to the collected texts, and return its id."""
        text = make_salted_text(content, self._callbacks.salt(), place)
        self.texts.append(text)
        return text.id

    def is_ignored_bot(self, author: Actor, repo: RepoId) -> bool:
        """Return whether ``author`` is a bot that is not an agent in ``repo``."""
        return author.bot and not self._callbacks.is_agent(author, repo)

    def map_base_and_default(self, repository: RepositoryWithDefaultBranch) -> dict[str, str]:
        """Map the names of the repository's base and default branch to what ``RunSnapshot.branch`` has for them."""
        base = self._callbacks.find_base(repository.id)
        return {**({base: hash_branch_name(base)} if base else {}), repository.default_branch: ""}

    def build_source(self, event: RepositoryEnvelope) -> Source:
        """Return the envelope of the delivery: its installation, repository and sender."""
        return Source(
            self.delivery,
            InstallationId(event.installation.id) if event.installation else None,
            event.repository.to_snapshot(event.enterprise),
            to_actor(event.sender),
        )

    def build_item_snapshot(
        self, item: GitHubItem, repository: GitHubRepository, kind: ItemKind | None = None
    ) -> ItemSnapshot:
        """Return the snapshot of ``item``, and collect its title and body if they are new.

        The body has only what people wrote: sections by ecos are left out.
        """
        parsed = item.to_fetched_item(RepoName(repository.owner.login, repository.name), NOBODY, kind)
        place = Place(repository.id, item.number)
        find_known_text = self._callbacks.standing
        body = None
        title = find_known_text(place, parsed.title) or self.store_text(parsed.title, place)
        if parsed.body:
            body = find_known_text(place, parsed.body) or self.store_text(parsed.body, place)
        return parsed.to_snapshot(place.repo, title, body)


def build_listed_repository_snapshot(repository: ListedRepository, owner: UserId) -> RepositorySnapshot:
    """Return the snapshot of a repository that the webhook of an installation lists. Raises Malformed."""
    login, _, name = repository.full_name.partition("/")
    if not (login and name):
        raise Malformed("a repository's full name is not owner/name")
    return RepositorySnapshot(
        RepoId(repository.id), RepoName(login, name), owner, resolve_visibility(None, repository.private)
    )


def find_former_name(event: RepositoryEvent) -> RepoName | None:
    """Return the name that a repository had before it was renamed or transferred; ``None`` for other events."""
    repository = event.repository
    changes = event.changes
    match changes:
        case RepositoryChanges(repository=NameChange(name=PreviousValue(from_=str(name)))):
            return RepoName(repository.owner.login, name)
        case RepositoryChanges(owner=OwnerChange(from_=previous_owner)):
            owner = previous_owner.organization or previous_owner.user
            return RepoName(owner.login, repository.name) if owner is not None else None
        case _:
            return None
