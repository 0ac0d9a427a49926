"""What must be asked of GitHub before one inbound can be decided, and what the answers mean.

Collects calls and reads their outcomes, but sends nothing. ``wanted`` lists every key of the state that is read.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping

from bot.commands.command import Command, Mistake, mentions_of
from bot.commands.parser import parse_line
from bot.frozen import dataclass, replace
from bot.github import reader
from bot.github.comment import comment_call, read_comment
from bot.github.objects import ItemRead
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.decide.writer_rights import Rights
from bot.orchestrator.inputs import name_lookup, upstream
from bot.orchestrator.inputs.command_answer import KEY_HOLDER
from bot.orchestrator.inputs.incoming_text import is_imported, item_of, place_of, spoken_in
from bot.orchestrator.inputs.needs import NEEDS, Awaited
from bot.orchestrator.inputs.pull_clues import PullClues
from bot.orchestrator.inputs.situation import ReadText
from bot.orchestrator.inputs.state_keys import keys_read
from bot.orchestrator.rules import command_table
from bot.record.inbound import (
    Actor,
    CommandSubmitted,
    CommentWritten,
    Inbound,
    ItemSnapshot,
    ItemWritten,
    LookDue,
    OperatorSpoke,
    RepositorySnapshot,
    TextDue,
)
from bot.record.link import Origin
from bot.record.observed import AppSeen, ItemSeen, PermissionSeen
from bot.record.text import Place, Text, make_salted_text
from bot.state import keys
from bot.state.feature_tables.agents import is_registered_bot
from bot.state.graph import find_inferred_proofs
from bot.state.imports import get_items_known_until
from bot.state.model import State, Statement
from bot.state.slice import ALWAYS_READ_KEYS
from bot.state.visibility import may_name_repository
from bot.text.mentions import Mention
from bot.vocabulary import (
    FOREVER,
    CommentId,
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    ItemState,
    Permission,
    RepoId,
    RepoName,
    TextId,
    Visibility,
)

TARGET_LIMIT = 500
"""The most distinct items that are looked up for one text; the rest are ignored. Fewer new ones fit into an entry."""


@dataclass(frozen=True, slots=True)
class LookupInputs:
    """What a decision has besides the state: the words of the texts, random salts for new ones, and how many items it
    may look up because they are named. ``fetches``: as in ``GatherDependencies``.
    """

    contents: Mapping[TextId, str]
    salt: Callable[[], bytes]
    targets: int = TARGET_LIMIT
    fetches: bool = True


class Questions:
    """The open questions of one inbound and the answers so far."""

    def __init__(self, inbound: Inbound, state: State, app: AppSeen, inputs: LookupInputs) -> None:
        self.wanted: set[str] = {*ALWAYS_READ_KEYS, *keys_read(inbound, state)}
        self.permissions: list[PermissionSeen] = []
        self.items: dict[IssueRef, ItemSeen] = {}
        self.texts: list[Text] = []
        self.overtaken: CommentId | None = None
        self.commands: list[tuple[Command, IssueId | None]] = []
        self._where, self._installation = place_of(inbound, state)
        self._spoken_in = spoken_in(inbound)
        self._own = item_of(inbound)
        self._comment = inbound.comment if isinstance(inbound, CommentWritten) else None
        self._state = state
        self._fetches_branches = isinstance(inbound, LookDue)
        self._inputs = inputs
        self._scans = app.is_scanning
        self._imported = is_imported(inbound) and not isinstance(inbound, TextDue)
        self._refs: dict[IssueRef, Instant] = {}  # with the time of the newest text that names each
        self._actors: dict[Actor, None] = {}
        self._repositories: dict[RepoName, RepositorySnapshot] = {}
        self._elsewhere: dict[tuple[Actor, RepoId], None] = {}
        self._awaited: list[tuple[Actor | None, list[IssueRef]]] = []
        """The stated dependencies of open items, by the writer of the text or command."""
        self._unserved: set[IssueRef] = set()
        """The dependencies that are fetched even if they are known, since they send no webhooks."""
        self._hidden: set[RepoName] = set()
        self._pads = inputs.fetches and not is_imported(inbound)
        self._padding: set[IssueRef] = set()
        """The items whose answer is not used: see :meth:`_is_padded`."""
        for one in NEEDS.rows:
            if one.people:
                self._actors |= dict.fromkeys(one.people(inbound, state))
        if isinstance(inbound, OperatorSpoke):
            meant = parse_line(inbound.words, name_lookup.grammar_of(state, app, None))
            self._hear(meant, None, None)
        if isinstance(inbound, CommandSubmitted):
            meant = parse_line(inbound.words, name_lookup.grammar_of(state, app, None))
            self._hear(meant, inbound.item, inbound.by)
            self._actors[inbound.by] = None
        self._actors.pop(KEY_HOLDER, None)  # GitHub has no such account
        if self._same_second() and not _follows_known(inbound, state):
            self._refs[self._own_ref()] = FOREVER
        if isinstance(inbound, LookDue) and self._where is not None and inbound.item in state.items:
            ref = IssueRef(self._where.name, inbound.item.number)
            self._awaited.append((None, [ref]))
            self._refs[ref] = FOREVER

    def ask_about(self, heard: ReadText) -> None:
        """Note what a new text requires: its author's right, and the items that it names."""
        incoming = heard.incoming
        reading = heard.reading
        says = reading.claims or reading.placed or reading.unread or reading.has_order
        if says and incoming.by.login:  # a deleted account has none
            self._actors[incoming.by] = None
            written_in = self._spoken_in.id if self._spoken_in else incoming.origin.item.repo
            if written_in != incoming.origin.item.repo and written_in in self._state.repositories:
                # The issue was transferred from there.
                self._elsewhere[incoming.by, written_in] = None
        at = incoming.at if self._imported else FOREVER
        self._name([claim.mention for claim in reading.claims], self._spoken_in, at)
        item = self._own or self._state.items.get(incoming.origin.item)
        if reading.claims and item is not None and item.state is ItemState.OPEN:
            self._await(reading.awaited, self._spoken_in, incoming.by)
        for one in reading.placed:
            self._hear(one.command, incoming.origin.item, incoming.by)

    def ask_about_pull(self, clues: PullClues) -> None:
        """Note what inferring the issues of a pull request requires: these issues, and its author's right."""
        pull = clues.pull
        mentions = [mention for title in clues.titles.values() for mention in title]
        self._name(mentions, None, pull.updated_at if self._imported else FOREVER)
        issues = [link.target for link, _ in find_inferred_proofs(self._state, pull.id)]
        links = self._state.links_of.get(pull.id, ())
        named = [link.target for link in links if link.source == pull.id]
        if not self._fetches_branches:  # Otherwise the branch may turn out to name any of them.
            named = [item for item in named if item.number == clues.branch_number]
        issues += named[:TARGET_LIMIT]
        self.wanted.update(map(keys.make_item_key, issues))
        newly_named = any(ref.number == clues.branch_number for ref in self._refs)
        if (mentions or issues or newly_named) and pull.author.login:
            self._actors[pull.author] = None

    def is_open(self) -> bool:
        """Whether there may be anything to ask: most texts name no item and contain no command."""
        return bool(
            self._actors or self._refs or self._awaited or self._elsewhere or self.unclear_comment()
        )

    def rights_elsewhere(self) -> dict[tuple[Actor, RepoId], Call]:
        """Calls for the rights of people in another repository, where their command acts or their text was written."""
        known = ((place, self._state.repositories[place[1]]) for place in self._elsewhere)
        return {
            place: reader.permission_call(
                repository.installation, repository.snapshot.name, place[0].login
            )
            for place, repository in known
            if repository.installation is not None
        }

    def learn_right_in(self, place: tuple[Actor, RepoId], outcome: Outcome) -> Permission:
        actor, repo = place
        permission = reader.read_permission(outcome, actor.id, or_unknown=self._scans)
        if actor.bot:  # its right comes from its registration alone
            works = is_registered_bot(actor, repo, self._state)
            permission = Permission.TRIAGE if works else Permission.NONE
        self.permissions.append(PermissionSeen(repo, actor.id, permission))
        return permission

    def rights(self, remembered: Rights) -> dict[Actor, Call]:
        """Calls for the rights that are not ``remembered``; the others are added to ``permissions``."""
        if self._where is None or self._installation is None:
            return {}
        for actor in [*self._actors]:
            if not actor.bot and (right := remembered.of(actor.id)) is not None:
                del self._actors[actor]
                self.permissions.append(PermissionSeen(self._where.id, actor.id, right))
        return {
            actor: reader.permission_call(self._installation, self._where.name, actor.login)
            for actor in self._actors
        }

    def learn_right(self, actor: Actor, outcome: Outcome) -> Permission:
        assert self._where is not None
        return self.learn_right_in((actor, self._where.id), outcome)

    def unclear_comment(self) -> tuple[Call, ...]:
        """A call to fetch the comment, if the known version has the same timestamp and another text."""
        known = self._known_comment()
        if known is None or self._comment is None or known.at != self._comment.updated_at:
            return ()
        if self._words(known.text) == self._words(self._comment.body):
            return ()
        if self._installation is None or self._where is None or self._own is None:
            return ()
        at = Origin(self._own.id, self._comment.id)
        return (comment_call(self._installation, self._where.name, at),)

    def learn_comment(self, outcome: Outcome) -> None:
        known = self._known_comment()
        stands = read_comment(outcome)
        if known is not None and self._comment is not None and stands == self._words(known.text):
            self.overtaken = self._comment.id

    def unknown_repositories(self) -> dict[RepoName, Call]:
        calls = {}
        for ref in self._refs:
            installation = self._installation_for(ref)
            unknown = self._state.resolve_repository_name(ref.repo) is None
            if installation is not None and (unknown or self._is_padded(ref.repo)):
                calls[ref.repo] = reader.repository_call(installation, ref.repo)
        return calls

    def learn_repository(self, name: RepoName, outcome: Outcome) -> None:
        """Note a repository if its current name belongs to the ecosystem: GitHub finds it by former names too."""
        if self._state.resolve_repository_name(name) is not None:
            return
        repository = reader.read_repository(outcome)
        if repository is not None and self._is_ours(repository.name):
            self._repositories[name] = repository

    def upstream_repositories(self) -> dict[RepoName, Call]:
        """Calls for the repositories of the upstream items that are to be read. Rights must be known by now."""
        for by, refs in self._awaited:
            outside = [ref for ref in refs if ref not in self._refs and not self._is_ours(ref.repo)]
            right = by is None or any(
                seen.user == by.id and seen.permission.covers(Permission.TRIAGE)
                for seen in self.permissions
            )
            taken = len(self._unserved)
            for ref in upstream.admitted(outside, self._state, by_right=right, taken=taken):
                self._refs[ref] = FOREVER
            self._unserved.update(
                ref for ref in refs if ref in self._refs and self._is_unserved(ref.repo)
            )
        asked = ((ref.repo, self._installation_for(ref)) for ref in sorted(self._unserved))
        return {
            name: reader.repository_call(installation, name)
            for name, installation in asked
            if installation is not None and name not in self._repositories
        }

    def learn_upstream_repository(self, name: RepoName, outcome: Outcome) -> None:
        """Outside the ecosystem only a public repository counts, and never one that took a known one's name."""
        found = reader.read_repository(outcome)
        known = self._state.resolve_repository_name(name)
        same = found is not None and (known is None or known.snapshot.id == found.id)
        if found and same and (found.visibility is Visibility.PUBLIC or self._is_ours(found.name)):
            self._repositories[name] = found
        elif not isinstance(outcome, NoToken):
            self._hidden.add(name)

    def awaited(self) -> Iterator[Awaited]:
        """The stated dependencies of open items, as far as they were found."""
        for ref in dict.fromkeys(ref for _, refs in self._awaited for ref in refs):
            home = self._repository(ref.repo)
            seen = self.items.get(ref)
            installation = self._installation_for(ref)
            if home is not None and installation is not None and ref in self._refs:
                known = self._state.items.get(IssueId(home.id, ref.number))
                if (item := (seen.item if seen else None) or known) is not None:
                    yield Awaited(item, home.name, installation)

    def unknown_items(self) -> dict[IssueRef, Call]:
        """Calls for the unknown items. Adds the key of every known one to ``wanted``."""
        calls = {}
        for ref, at in self._refs.items():
            repository = self._repository(ref.repo)
            if repository is None:
                self.items[ref] = ItemSeen(ref, None, None)
                continue
            item = IssueId(repository.id, ref.number)
            self.wanted.add(keys.make_item_key(item))
            if item in self._state.moved:
                self.wanted.add(keys.make_item_key(self._state.moved[item]))
                continue
            installation = self._installation_for(ref)
            if installation is not None and (ref in self._unserved or self._must_fetch(item, at)):
                calls[ref] = reader.item_call(installation, IssueRef(repository.name, ref.number))
            elif ref.repo in self._repositories:  # known, but not by this name
                self.items[ref] = ItemSeen(ref, None, repository)
        asked = {ref.repo for ref in calls}
        for ref in self._refs:
            installation = self._installation_for(ref)
            if installation is not None and ref.repo not in asked and self._is_padded(ref.repo):
                calls[ref] = reader.item_call(installation, ref)
                asked.add(ref.repo)
                self._padding.add(ref)
        return calls

    def learn_item(self, ref: IssueRef, outcome: Outcome) -> None:
        if ref in self._padding:
            return
        found = reader.read_item(outcome)
        repository = self._repository(ref.repo)
        wanted = repository and IssueRef(repository.name.folded(), ref.number)
        stands = found and IssueRef(found.repository.folded(), found.number)
        if found is None or repository is None:
            self.items[ref] = ItemSeen(ref, None, repository)
            return
        id_ = IssueId(repository.id, ref.number)
        item = known = self._state.items.get(id_) if ref in self._unserved else None
        if stands != wanted:
            # The item was transferred, and the readers may not know its new repository.
            # An upstream item still gets its new state, so that it can end.
            item = known and replace(known, state=found.state, updated_at=found.updated_at)
        elif known is None or (known.state, known.updated_at) != (found.state, found.updated_at):
            item = self._snapshot(id_, found)
        self.items[ref] = ItemSeen(ref, item, repository, found.marks.not_planned)

    def _hear(self, command: Command | Mistake, here: IssueId | None, by: Actor | None) -> None:
        """Note what a ``command`` by ``by`` in the thread of ``here`` requires; both are ``None`` on the terminal."""
        self._name(mentions_of(command), None, FOREVER)
        if isinstance(command, Mistake):
            return
        self.commands.append((command, here))
        self._await(command_table.awaited(command), None, by)
        self.wanted.update(command_table.reads(command, here, self._where, self._state))
        if by is not None:
            places = command_table.elsewhere(command, here, self._where, self._state)
            self._elsewhere |= {(by, repo): None for repo in places}

    def _name(
        self, mentions: Iterable[Mention], where: RepositorySnapshot | None, at: Instant
    ) -> None:
        for mention in mentions:
            ref = name_lookup.resolve(mention, where or self._where, self._state)
            if ref is None or len(self._refs) >= self._inputs.targets:
                continue
            if name_lookup.foreign(mention, where or self._where, self._state) is None:
                self._refs[ref] = max(at, self._refs.get(ref, at))
            elif (found := name_lookup.find(ref, self._state)) and found[1] in self._state.items:
                self.wanted.add(keys.make_item_key(found[1]))

    def _await(
        self, mentions: Iterable[Mention], where: RepositorySnapshot | None, by: Actor | None
    ) -> None:
        where = where or self._where
        state = self._state
        refs = (
            name_lookup.foreign(one, where, state) or name_lookup.resolve(one, where, state)
            for one in mentions
        )
        if found := [*dict.fromkeys(filter(None, refs))]:
            self._awaited.append((by, found))

    def _is_ours(self, name: RepoName) -> bool:
        return name_lookup.is_ours(name, self._where, self._state)

    def _is_padded(self, name: RepoName) -> bool:
        """Whether ``name`` is hidden from the thread or does not exist. Either way ecos asks for the repository and
        then an item, even if it knows the answers: else the delay of its reply would show which of the two it is.
        """
        if not self._pads or self._where is None or not self._is_ours(name):
            return False
        found = self._repository(name)
        return found is None or not may_name_repository(
            found, self._where, self._state.policy, self._state.repositories
        )

    def _is_unserved(self, name: RepoName) -> bool:
        if not self._inputs.fetches and self._is_ours(name):
            return False
        if (known := self._state.resolve_repository_name(name)) is not None:
            return known.installation is None
        return name in self._repositories or not self._is_ours(name)

    def _known_comment(self) -> Statement | None:
        if self._own is None or self._comment is None:
            return None
        return self._state.statements.get(Origin(self._own.id, self._comment.id))

    def _same_second(self) -> bool:
        """Whether the order of two changes is unknown, since GitHub's times are whole seconds. Then GitHub is asked."""
        own = self._own
        before = self._state.items.get(own.id) if own else None
        if own is None or before is None or before == own or before.updated_at != own.updated_at:
            return False
        return before.state is not own.state or self._changed(before, own)

    def _changed(self, before: ItemSnapshot, own: ItemSnapshot) -> bool:
        words = self._words
        return words(before.title) != words(own.title) or words(before.body) != words(own.body)

    def _words(self, text: TextId | None) -> str:
        return self._inputs.contents.get(text, "") if text is not None else ""

    def _own_ref(self) -> IssueRef:
        assert self._own is not None
        assert self._where is not None
        return IssueRef(self._where.name, self._own.id.number)

    def _must_fetch(self, item: IssueId, at: Instant) -> bool:
        """An item is not fetched if its repository was listed after ``at``, when the text was written."""
        if self._own is not None and item == self._own.id:
            return self._same_second()
        unlisted = self._inputs.fetches and at >= get_items_known_until(self._state, item.repo)
        return item not in self._state.items and unlisted

    def _repository(self, name: RepoName) -> RepositorySnapshot | None:
        if name in self._hidden or name in self._repositories:
            return self._repositories.get(name)
        known = self._state.resolve_repository_name(name)
        if known is not None:
            return known.snapshot
        if self._where is not None and name.folded() == self._where.name.folded():
            return self._where
        return None

    def _installation_for(self, ref: IssueRef) -> InstallationId | None:
        owner = ref.repo.owner.casefold()
        near = self._where is not None and owner == self._where.name.owner.casefold()
        own = self._installation if near else name_lookup.installation_of(owner, self._state)
        if own is not None or ref not in self._unserved:
            return own
        return self._installation or upstream.reader_of(self._state, scans=self._scans)

    def _snapshot(self, id_: IssueId, found: ItemRead) -> ItemSnapshot:
        """The fetched item as a snapshot. Bodies of other items are not read: their own webhooks bring them."""
        body = self._body_of_own(found) if self._own and self._own.id == id_ else None
        return found.snapshot(id_.repo, self._store_title(id_, found.title), body)

    def _store_title(self, item: IssueId, words: str) -> TextId:
        """Return the id of a fetched title: that of the known or the webhook's one if it has the same ``words``."""
        if self._own is not None and self._own.id == item:
            for version in (self._state.items.get(item, self._own), self._own):
                if self._words(version.title) == words:
                    return version.title
        title = make_salted_text(words, self._inputs.salt(), Place(item.repo, item.number))
        self.texts.append(title)
        return title.id

    def _body_of_own(self, found: ItemRead) -> TextId | None:
        """Which of the two known bodies GitHub shows. A third version will arrive with its own webhook."""
        assert self._own is not None
        before = self._state.items.get(self._own.id)
        stands = found.body or ""
        if before is not None and self._words(before.body) == stands:
            return before.body
        return self._own.body


def _follows_known(inbound: Inbound, state: State) -> bool:
    """Whether ``inbound`` is ecos's edit of the known description, so that their order is certain."""
    if not isinstance(inbound, ItemWritten) or not inbound.relayed:
        return False
    return state.items[inbound.item.id].body == inbound.replaced
