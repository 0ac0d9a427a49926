"""Reads single threads from GitHub with anybody's token, as if their webhooks came now, in order.

The App knows all repositories of the ecosystem from the start. Here, one is looked up when a text names it.
"""

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from bot.cli.client.dry_run import DryRun, at_once
from bot.config.repository_file import build_config_file_record
from bot.github import listing, reader
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.listing import FetchedComment
from bot.github.objects import GHOST, FetchedItem
from bot.github.port import Call, Outcome
from bot.github.reader import NotOffered
from bot.github.standing import build_related_items_call, read_related_items
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.sync.import_piece import Texts
from bot.record.inbound import (
    Actor,
    CommentSnapshot,
    CommentWritten,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemSnapshot,
    ItemWritten,
    LookDue,
    RelationChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.link import Link
from bot.record.payload import FilesRead
from bot.record.policy import (
    CONFIG_FILE_PATHS,
    OWNER_CONFIG_REPOSITORY,
    ConfigFile,
    FileKind,
    FilePlace,
    Levels,
)
from bot.record.text import SALT_BYTES, Place
from bot.state.repo_settings import resolve_settings
from bot.vocabulary import (
    CheckLevel,
    DeliveryId,
    InstallationId,
    IssueId,
    IssueRef,
    ItemKind,
    ItemState,
    Relation,
    RepoName,
)
from bot.work.endings import is_done

MOST_THREADS = 20
"""Threads that are read besides those of the items that the pull request names, at most."""
_FOLLOWED = (Relation.DEPENDS_ON, Relation.CLOSES, Relation.PART_OF, Relation.DUPLICATES)
MOST_NAMES = 50
"""Repositories that are looked up for one text, at most."""
_NAMED = re.compile(
    r"(?:([A-Za-z0-9-]{1,39})/)?([\w.-]{1,100})(?:[ \u00a0\u202f]?#|/(?:issues|pull)/)[1-9]"
)
_BARE = re.compile(r":[ \t]*()([\w.-]{1,100})[ \t]+[1-9][0-9]*[ \t]*\r?$", re.MULTILINE)
"""``Depends-On: WAZAA 31`` names nothing, and the check says so if there is such a repository."""


@dataclass(slots=True)
class ThreadReader:
    """Each thread that is read changes the state of the ``rehearsal``."""

    rehearsal: DryRun
    asked: set[RepoName] = field(default_factory=set)

    def repository(self, name: RepoName) -> RepositorySnapshot | None:
        """The repository, which counts as one with ecos from now on; ``None`` if GitHub does not show it."""
        self.asked.add(name.casefold())
        found = reader.read_repository(self._ask(reader.build_repository_call(_NOBODYS, name)))
        if found is not None:
            account = Actor(found.owner, found.name.owner)
            source = Source(_DELIVERY, _installation(found), None, account)
            change = InstallationChange.REPOSITORIES
            self.rehearsal.decide(
                f"repository:{found.id}",
                InstallationChanged(source, _installation(found), account, change, (found,)),
                (),
            )
        return found

    def settings(self, home: RepositorySnapshot, level: CheckLevel | None) -> list[str]:
        """Read the configuration files that apply to ``home``. Returns those with mistakes, which do not count.

        ``level`` takes the place of what they say.
        """
        own = self._file(home, FileKind.REPOSITORY)
        if level is not None:
            own = replace(own, settings=replace(own.settings, checks=Levels(level)))
        files = [(FilePlace(home.id, FileKind.REPOSITORY), own)]
        shared = self.repository(RepoName(home.name.owner, OWNER_CONFIG_REPOSITORY))
        if shared is not None:
            files.append((FilePlace(shared.id, FileKind.OWNER), self._file(shared, FileKind.OWNER)))
        self.rehearsal.record("files", FilesRead(tuple(files)))
        return [place.path for place, file in files if file.wrong]

    def _file(self, home: RepositorySnapshot, kind: FileKind) -> ConfigFile:
        call = build_contents_call(_installation(home), home.name, CONFIG_FILE_PATHS[kind])
        data = read_contents(self._ask(call))
        return (
            ConfigFile() if data is None else build_config_file_record(data, kind, home.name, None)
        )

    def thread(self, home: RepositorySnapshot, number: int) -> ItemSnapshot | None:
        """The item and its comments, those of bots excepted; ``None`` if GitHub does not show it."""
        ref = IssueRef(home.name, number)
        found = reader.read_item(self._ask(reader.build_item_call(_installation(home), ref)))
        if found is None:
            return None
        if (found.repository.casefold(), found.number) != (home.name.casefold(), number):
            return None
        item = self._item(home, found)
        if item.kind is ItemKind.ISSUE:
            self._relations(home, item, Relation.DEPENDS_ON)
            if found.relatives.parent is not None:
                self._relations(home, item, Relation.PART_OF)
        for comment in at_once(
            listing.fetch_item_comments(self.rehearsal.send, _installation(home), found)
        ):
            if not comment.author.bot and comment.body is not None:
                self._comment(home, item, comment, comment.body)
        return item

    def dependencies(self, item: IssueId) -> None:
        """Read what decides whether ``item`` waits: blockers, parents and originals, at any depth."""
        self.rehearsal.decide("branches", LookDue(item), ())
        self._naming(item)
        read = {item}
        due = [*self._onward(item)]
        most = len(due) + MOST_THREADS
        while due and len(read) <= most:
            one = due.pop(0)
            known = self.rehearsal.state.repositories.get(one.repo)
            if one not in read and known is not None and known.installation is not None:
                read.add(one)
                self.thread(known.snapshot, one.number)
                if not is_done(one, self.rehearsal.state):
                    due.extend(self._onward(one))

    def _naming(self, item: IssueId) -> None:
        """Read the open items that name ``item`` on its timeline: they may say that it needs them."""
        state = self.rehearsal.state
        home = state.repositories[item.repo].snapshot
        call = listing.build_timeline_call(_installation(home), IssueRef(home.name, item.number))
        try:
            naming = at_once(
                listing.fetch_all_pages(self.rehearsal.send, call, listing.read_cross_references)
            )
        except NotOffered:
            return
        ours = (one for one in naming if name_lookup.is_in_ecosystem(one.repository, home, state))
        open_references = [one for one in ours if one.state is ItemState.OPEN]
        for found in open_references[:MOST_THREADS]:
            if (there := self.repository(found.repository)) is not None:
                self.thread(there, found.number)

    def _onward(self, item: IssueId) -> Iterator[IssueId]:
        """Also closed issues: only their threads say whether they were dropped."""
        state = self.rehearsal.state
        for link in state.list_links_in_effect(item):
            known = state.items.get(link.target)
            telling = known is not None and (known.kind is ItemKind.ISSUE or known.is_open_pull)
            if link.source == item and link.relation in _FOLLOWED and telling:
                yield link.target

    def _item(self, home: RepositorySnapshot, found: FetchedItem) -> ItemSnapshot:
        self._look_up(home, found.body or "")
        texts = _texts(Place(home.id, found.number))
        item = texts.build_item_snapshot(found)
        marks = found.marks if found.kind is ItemKind.ISSUE else None
        written = ItemWritten(_source(home, found.author), item, ItemChange.OPENED, marks=marks)
        self.rehearsal.decide(f"item:{home.id}/{found.number}", written, texts.all)
        return item

    def _relations(self, home: RepositorySnapshot, item: ItemSnapshot, relation: Relation) -> None:
        """GitHub's own blockers or parent of an issue. They take triage rights, and GitHub names nobody."""
        first = build_related_items_call(
            _installation(home), IssueRef(home.name, item.id.number), relation
        )
        try:
            others = (
                read_related_items(self._ask(first))
                if relation is Relation.PART_OF
                else at_once(
                    listing.fetch_all_pages(self.rehearsal.send, first, listing.read_items)
                )
            )
        except NotOffered:
            return  # an older GitHub Enterprise Server has none
        for found in others:
            there = self.repository(found.repository)
            if there is not None:
                texts = _texts(Place(there.id, found.number))
                other = texts.build_item_snapshot(replace(found, body=None))
                link = Link(item.id, relation, other.id)
                source = _source(home, GHOST)
                made = RelationChanged(source, link, True, (item, other), there)
                self.rehearsal.decide(f"{relation.value}:{item.id}/{other.id}", made, texts.all)

    def _comment(
        self, home: RepositorySnapshot, item: ItemSnapshot, found: FetchedComment, words: str
    ) -> None:
        """Commands count, such as a waiver: nobody is answered, since nothing is written."""
        texts = _texts(Place(home.id, item.id.number, found.id))
        body = texts.add_text(words)
        comment = CommentSnapshot(found.id, found.author, body, found.created_at, found.updated_at)
        self._look_up(home, words)
        written = CommentWritten(_source(home, found.author), item, comment)
        self.rehearsal.decide(f"comment:{home.id}/{found.id}", written, texts.all)

    def _look_up(self, home: RepositorySnapshot, words: str) -> None:
        """Look up the repositories that ``words`` may name, as far as they belong to the ecosystem."""
        state = self.rehearsal.state
        aliases = resolve_settings(state, home).aliases
        names = dict[RepoName, None]()
        for owner, name in (*_NAMED.findall(words), *_BARE.findall(words)):
            short = () if owner else aliases
            meant = [row.repo for row in short if row.alias.casefold() == name.casefold()]
            names |= dict.fromkeys(meant or [RepoName(owner or home.name.owner, name)])
        for one in [*names][:MOST_NAMES]:
            if one.casefold() not in self.asked and name_lookup.is_in_ecosystem(one, home, state):
                self.repository(one)

    def _ask(self, call: Call) -> Outcome:
        return self.rehearsal.outcome(call)


_DELIVERY = DeliveryId("read")
_NOBODYS = InstallationId(0)
"""The token is the same for all."""


def _installation(home: RepositorySnapshot) -> InstallationId:
    """One for each owner."""
    return InstallationId(home.owner)


def _source(home: RepositorySnapshot, sender: Actor) -> Source:
    return Source(_DELIVERY, _installation(home), home, sender)


def _texts(place: Place) -> Texts:
    return Texts(lambda: os.urandom(SALT_BYTES), place)
