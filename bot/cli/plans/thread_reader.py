"""Reads single issues and pull requests with any token, and replays them in order as if their webhooks came now.

The App knows all repositories of the ecosystem from the start. Here, a repository is looked up when a text
names it.
"""

import os
import re
from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import (
    CheckLevel,
    DeliveryId,
    InstallationId,
    IssueId,
    IssueRef,
    ItemKind,
    ItemState,
    Relation,
    RepoName,
    Visibility,
)
from bot.cli.client.dry_run import DryRun, run_without_event_loop
from bot.config.repository_file import build_config_file_record
from bot.features.upkeep.readers.listing import fetch_reader_change
from bot.github import listing, reader
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.listing import FetchedComment
from bot.github.native_relations import build_related_items_call, read_related_items
from bot.github.objects import FetchedItem
from bot.github.port import Call, Outcome
from bot.github.reader import NotOffered
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.admission import SURVEY_DELIVERY
from bot.orchestrator.sync.repository_import import Texts
from bot.record.inbound import (
    Actor,
    CommentSnapshot,
    CommentWritten,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemPollDue,
    ItemSnapshot,
    ItemWritten,
    RelationChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.link import Link
from bot.record.payload import ConfigFilesRead
from bot.record.policy import (
    CONFIG_FILE_PATHS,
    OWNER_CONFIG_REPOSITORY,
    ConfigFile,
    ConfigFileLocation,
    FileKind,
    Levels,
)
from bot.record.snapshots import GHOST
from bot.record.text import SALT_BYTES, Place
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.work.endings import is_done

MAX_EXTRA_THREADS = 20
"""The most threads that are read in addition to those of the items that the pull request names."""
_FOLLOWED_RELATIONS = (Relation.DEPENDS_ON, Relation.CLOSES, Relation.PART_OF, Relation.DUPLICATES)
MAX_REPOSITORIES_PER_TEXT = 50
"""The most repositories that are looked up for one text."""
_REPOSITORY_IN_REFERENCE = re.compile(
    r"(?:([A-Za-z0-9-]{1,39})/)?([\w.-]{1,100})(?:[ \u00a0\u202f]?#|/(?:issues|pull)/)[1-9]"
)
_REFERENCE_WITHOUT_HASH = re.compile(r":[ \t]*()([\w.-]{1,100})[ \t]+[1-9][0-9]*[ \t]*\r?$", re.MULTILINE)
"""Matches a line such as ``Depends-On: api 31``, which lacks the ``#`` and so names no item.

The check points that out if there is such a repository.
"""


@dataclass(slots=True)
class ThreadReader:
    """Reads items and their comments from GitHub, and feeds each into a dry run of the bot, whose state it changes."""

    dry_run: DryRun
    """The dry run that decides about everything that is read."""
    asked: set[RepoName] = field(default_factory=set)
    """The case-folded names of the repositories that were already looked up."""

    def read_repository(self, name: RepoName, *, is_asked_for: bool = False) -> RepositorySnapshot | None:
        """Fetch the repository ``name``, and from now on treat ecos as installed in it.

        Return None if GitHub hides it. Unless it ``is_asked_for``, the same holds if the policy does not select it.
        """
        self.asked.add(name.casefold())
        outcome = self._send_call(reader.build_repository_call(_PLACEHOLDER_INSTALLATION, name))
        repository = reader.read_repository(outcome)
        state = self.dry_run.state
        if repository is None or _is_served(repository, state):
            return repository
        selection = state.policy.selection
        if selection and not is_asked_for and not reader.read_is_repository_selected(outcome, selection, ()):
            return None
        account = Actor(repository.owner, repository.name.owner)
        installation = _make_installation_id(repository)
        # Under a policy with `select`, only a survey adds repositories.
        source = Source(SURVEY_DELIVERY, installation, None, account)
        added = InstallationChanged(source, installation, account, InstallationChange.REPOSITORIES, (repository,))
        self.dry_run.decide(f"repository:{repository.id}", added, ())
        if state.policy.trust_same_readers and repository.visibility is Visibility.PRIVATE:
            self._read_readers(repository)
        return repository

    def _read_readers(self, repository: RepositorySnapshot) -> None:
        """Read who can read ``repository``, as far as the token may know. That decides what its threads may name."""
        stored = self.dry_run.state.repositories.get(repository.id)
        if stored and (change := run_without_event_loop(fetch_reader_change(stored, self.dry_run.send))):
            self.dry_run.decide(f"readers:{repository.id}", change, ())

    def read_config_files(self, repository: RepositorySnapshot, level: CheckLevel | None) -> list[str]:
        """Read the configuration files that apply to ``repository``, and return the paths of those with mistakes.

        A file with mistakes has no effect. ``level``, if given, overrides the check level that the files set.
        """
        own_file = self._read_config_file(repository, FileKind.REPOSITORY)
        if level is not None:
            own_file = replace(own_file, settings=replace(own_file.settings, checks=Levels(level)))
        files = [(ConfigFileLocation(repository.id, FileKind.REPOSITORY), own_file)]
        owner_repository = self.read_repository(RepoName(repository.name.owner, OWNER_CONFIG_REPOSITORY))
        if owner_repository is not None:
            files.append(
                (
                    ConfigFileLocation(owner_repository.id, FileKind.OWNER),
                    self._read_config_file(owner_repository, FileKind.OWNER),
                )
            )
        self.dry_run.apply_payloads("files", ConfigFilesRead(tuple(files)))
        return [place.path for place, file in files if file.wrong]

    def _read_config_file(self, repository: RepositorySnapshot, kind: FileKind) -> ConfigFile:
        call = build_contents_call(_make_installation_id(repository), repository.name, CONFIG_FILE_PATHS[kind])
        data = read_contents(self._send_call(call))
        return ConfigFile() if data is None else build_config_file_record(data, kind, repository.name, None)

    def read_thread(self, repository: RepositorySnapshot, number: int) -> ItemSnapshot | None:
        """Read an item and its comments, except those of bots. Return the item, or None if GitHub does not show it."""
        ref = IssueRef(repository.name, number)
        fetched = reader.read_item(self._send_call(reader.build_item_call(_make_installation_id(repository), ref)))
        if fetched is None:
            return None
        if (fetched.repository.casefold(), fetched.number) != (repository.name.casefold(), number):
            return None
        item = self._replay_item(repository, fetched)
        if item.kind is ItemKind.ISSUE:
            self._read_native_relations(repository, item, Relation.DEPENDS_ON)
            if fetched.relatives.parent is not None:
                self._read_native_relations(repository, item, Relation.PART_OF)
        for comment in run_without_event_loop(
            listing.fetch_item_comments(self.dry_run.send, _make_installation_id(repository), fetched)
        ):
            if not comment.author.bot and comment.body is not None:
                self._replay_comment(repository, item, comment, comment.body)
        return item

    def read_dependencies(self, item: IssueId) -> None:
        """Read the items that decide whether ``item`` must wait: blockers, parents and originals, at any depth."""
        self.dry_run.decide("branches", ItemPollDue(item), ())
        self._read_referencing_items(item)
        visited = {item}
        queue = [*self._list_targets_to_follow(item)]
        max_threads = len(queue) + MAX_EXTRA_THREADS
        while queue and len(visited) <= max_threads:
            next_item = queue.pop(0)
            repository = self.dry_run.state.repositories.get(next_item.repo)
            if next_item not in visited and repository is not None and repository.installation is not None:
                visited.add(next_item)
                self.read_thread(repository.snapshot, next_item.number)
                if not is_done(next_item, self.dry_run.state):
                    queue.extend(self._list_targets_to_follow(next_item))

    def _read_referencing_items(self, item: IssueId) -> None:
        """Read the open items that refer to ``item`` on its timeline, since they may say that it depends on them."""
        state = self.dry_run.state
        repository = state.repositories[item.repo].snapshot
        call = listing.build_timeline_call(_make_installation_id(repository), IssueRef(repository.name, item.number))
        try:
            references = run_without_event_loop(
                listing.fetch_all_pages(self.dry_run.send, call, listing.read_cross_references)
            )
        except NotOffered:
            return
        own_references = (
            reference
            for reference in references
            if name_lookup.is_in_ecosystem(reference.repository, repository, state)
        )
        open_references = [reference for reference in own_references if reference.state is ItemState.OPEN]
        for open_reference in open_references[:MAX_EXTRA_THREADS]:
            if (other_repository := self.read_repository(open_reference.repository)) is not None:
                self.read_thread(other_repository, open_reference.number)

    def _list_targets_to_follow(self, item: IssueId) -> Iterator[IssueId]:
        """Yield the issues and open pull requests that ``item`` depends on, closes, is part of, or duplicates.

        Closed issues are included, since only their threads say whether they were dropped.
        """
        state = self.dry_run.state
        for link in state.list_links_in_effect(item):
            target = state.items.get(link.target)
            is_relevant = target is not None and (target.kind is ItemKind.ISSUE or target.is_open_pull)
            if link.source == item and link.relation in _FOLLOWED_RELATIONS and is_relevant:
                yield link.target

    def _replay_item(self, repository: RepositorySnapshot, fetched: FetchedItem) -> ItemSnapshot:
        """Feed a fetched item into the dry run as if it had just been opened, and return its snapshot."""
        self._look_up_named_repositories(repository, fetched.body or "")
        texts = _make_text_collector(Place(repository.id, fetched.number))
        item = texts.build_item_snapshot(fetched)
        marks = fetched.marks if fetched.kind is ItemKind.ISSUE else None
        written = ItemWritten(_make_webhook_source(repository, fetched.author), item, ItemChange.OPENED, marks=marks)
        self.dry_run.decide(f"item:{repository.id}/{fetched.number}", written, texts.all)
        return item

    def _read_native_relations(self, repository: RepositorySnapshot, item: ItemSnapshot, relation: Relation) -> None:
        """Read the blockers or the parent that GitHub itself records for an issue, and feed them into the dry run.

        Setting such a relation takes triage rights, and GitHub does not say who set it.
        """
        call = build_related_items_call(
            _make_installation_id(repository), IssueRef(repository.name, item.id.number), relation
        )
        try:
            others = (
                read_related_items(self._send_call(call))
                if relation is Relation.PART_OF
                else run_without_event_loop(listing.fetch_all_pages(self.dry_run.send, call, listing.read_items))
            )
        except NotOffered:
            return  # an older GitHub Enterprise Server has none
        for fetched in others:
            other_repository = self.read_repository(fetched.repository)
            if other_repository is not None:
                texts = _make_text_collector(Place(other_repository.id, fetched.number))
                other = texts.build_item_snapshot(replace(fetched, body=None))
                link = Link(item.id, relation, other.id)
                source = _make_webhook_source(repository, GHOST)
                change = RelationChanged(source, link, True, (item, other), other_repository)
                self.dry_run.decide(f"{relation.value}:{item.id}/{other.id}", change, texts.all)

    def _replay_comment(
        self, repository: RepositorySnapshot, item: ItemSnapshot, fetched: FetchedComment, words: str
    ) -> None:
        """Feed a fetched comment into the dry run as if it had just been written.

        Commands in it, such as a waiver, take effect. Nobody gets an answer, since nothing is written on
        GitHub.
        """
        texts = _make_text_collector(Place(repository.id, item.id.number, fetched.id))
        body = texts.add_text(words)
        comment = CommentSnapshot(fetched.id, fetched.author, body, fetched.created_at, fetched.updated_at)
        self._look_up_named_repositories(repository, words)
        written = CommentWritten(_make_webhook_source(repository, fetched.author), item, comment)
        self.dry_run.decide(f"comment:{repository.id}/{fetched.id}", written, texts.all)

    def _look_up_named_repositories(self, repository: RepositorySnapshot, words: str) -> None:
        """Look up the repositories that ``words`` may name, as far as they belong to the ecosystem."""
        state = self.dry_run.state
        aliases = resolve_settings(state, repository).aliases
        names = dict[RepoName, None]()
        for owner, name in (*_REPOSITORY_IN_REFERENCE.findall(words), *_REFERENCE_WITHOUT_HASH.findall(words)):
            usable_aliases = () if owner else aliases
            aliased = [row.repo for row in usable_aliases if row.alias.casefold() == name.casefold()]
            names |= dict.fromkeys(aliased or [RepoName(owner or repository.name.owner, name)])
        for candidate in [*names][:MAX_REPOSITORIES_PER_TEXT]:
            if candidate.casefold() not in self.asked and name_lookup.is_in_ecosystem(candidate, repository, state):
                self.read_repository(candidate)

    def _send_call(self, call: Call) -> Outcome:
        return self.dry_run.outcome(call)


_PLACEHOLDER_DELIVERY = DeliveryId("read")
_PLACEHOLDER_INSTALLATION = InstallationId(0)
"""The installation id for a call whose installation does not matter, since all calls use the same token."""


def _is_served(repository: RepositorySnapshot, state: State) -> bool:
    stored = state.repositories.get(repository.id)
    return stored is not None and stored.installation is not None


def _make_installation_id(repository: RepositorySnapshot) -> InstallationId:
    """Return a made-up installation id for ``repository``, which is the same for all repositories of its owner."""
    return InstallationId(repository.owner)


def _make_webhook_source(repository: RepositorySnapshot, sender: Actor) -> Source:
    return Source(_PLACEHOLDER_DELIVERY, _make_installation_id(repository), repository, sender)


def _make_text_collector(place: Place) -> Texts:
    return Texts(lambda: os.urandom(SALT_BYTES), place)
