"""Works out what must be asked of GitHub before one inbound can be decided, and interprets the responses.

It builds calls and reads their outcomes, but sends nothing. ``GitHubLookups.read_keys`` lists every key of
the state that is read.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping

from bot.basics.record import Record, replace
from bot.basics.vocabulary import (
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
from bot.commands.command import Command, CommandMistake, list_command_mentions
from bot.commands.parser import parse_terminal_line
from bot.github import reader
from bot.github.comment import build_comment_call, read_comment_body
from bot.github.objects import FetchedItem
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.inputs import name_lookup, upstream
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.decision_needs import DECISION_NEEDS, AwaitedItem
from bot.orchestrator.inputs.incoming_text import (
    get_inbound_item,
    get_repository_and_installation,
    get_repository_written_in,
    is_imported,
)
from bot.orchestrator.inputs.pull_clues import PullClues
from bot.orchestrator.inputs.situation import TextUpdate
from bot.orchestrator.inputs.state_keys import list_inbound_keys
from bot.orchestrator.rules import command_table
from bot.record.inbound import (
    Actor,
    CommentWritten,
    DashboardCommandSubmitted,
    Inbound,
    ItemPollDue,
    ItemSnapshot,
    ItemWritten,
    RepositorySnapshot,
    TerminalCommandSubmitted,
    TextRereadDue,
)
from bot.record.link import Origin
from bot.record.observed import AppIdentitySeen, ItemLookupResult, PermissionSeen
from bot.record.text import Place, Text, make_salted_text
from bot.state import keys
from bot.state.feature_tables.agents import is_registered_bot
from bot.state.graph import find_inferred_proofs
from bot.state.imports import get_items_known_until
from bot.state.model import State, Statement
from bot.state.slice import ALWAYS_READ_KEYS
from bot.state.visibility import may_name_repository
from bot.text.mentions import ItemMention

MAX_TARGETS = 500
"""The maximum number of distinct items that are looked up for one text. The rest are ignored.

If the items are new, fewer than this fit into one log entry.
"""


class LookupInputs(Record):
    """What the lookups for a decision use besides the state."""

    contents: Mapping[TextId, str]
    """The content of each text, by its id."""
    salt: Callable[[], bytes]
    """Returns a random salt for a new text."""
    targets: int = MAX_TARGETS
    """How many items may be looked up because they are named."""
    fetches: bool = True
    """Whether the items that an imported text names are fetched."""


class GitHubLookups:
    """Tracks the permissions, repositories and items to look up on GitHub for one inbound, and the results so far."""

    def __init__(self, inbound: Inbound, state: State, app: AppIdentitySeen, inputs: LookupInputs) -> None:
        self.read_keys: set[str] = {*ALWAYS_READ_KEYS, *list_inbound_keys(inbound, state)}
        self.permissions: list[PermissionSeen] = []
        self.items: dict[IssueRef, ItemLookupResult] = {}
        self.texts: list[Text] = []
        self.overtaken: CommentId | None = None
        self.commands: list[tuple[Command, IssueId | None]] = []
        self._event_repository, self._installation = get_repository_and_installation(inbound, state)
        self._written_in = get_repository_written_in(inbound)
        self._event_item = get_inbound_item(inbound)
        self._comment = inbound.comment if isinstance(inbound, CommentWritten) else None
        self._state = state
        self._fetches_branches = isinstance(inbound, ItemPollDue)
        self._inputs = inputs
        self._is_scanning = app.is_accountless_scan
        self._is_imported = is_imported(inbound) and not isinstance(inbound, TextRereadDue)
        self._refs: dict[IssueRef, Instant] = {}  # with the time of the newest text that names each
        self._actors: dict[Actor, None] = {}
        self._fetched_repositories: dict[RepoName, RepositorySnapshot] = {}
        self._actors_in_other_repositories: dict[tuple[Actor, RepoId], None] = {}
        self._stated_dependencies: list[tuple[Actor | None, list[IssueRef]]] = []
        """The stated dependencies of open items, each list with the writer of its text or command."""
        self._unserved_refs: set[IssueRef] = set()
        """The dependencies that are fetched even if they are known, since they send no webhooks."""
        self._hidden_repositories: set[RepoName] = set()
        self._uses_decoy_calls = inputs.fetches and not is_imported(inbound)
        self._decoy_refs: set[IssueRef] = set()
        """The items that are fetched only to hide timing, and whose responses are not used: see
        :meth:`_needs_decoy_calls`.
        """
        for need in DECISION_NEEDS.rows:
            if need.people:
                self._actors |= dict.fromkeys(need.people(inbound, state))
        if isinstance(inbound, TerminalCommandSubmitted):
            for command in parse_terminal_line(inbound.words, name_lookup.get_thread_grammar(state, app, None)):
                self._add_command_lookups(command, None, None)
        if isinstance(inbound, DashboardCommandSubmitted):
            for command in parse_terminal_line(inbound.words, name_lookup.get_thread_grammar(state, app, None)):
                self._add_command_lookups(command, inbound.item, inbound.by)
            self._actors[inbound.by] = None
        self._actors.pop(DASHBOARD_OPERATOR, None)  # GitHub has no such account
        if self._has_same_second_conflict() and not _is_own_edit_of_stored_body(inbound, state):
            self._refs[self._build_event_item_ref()] = FOREVER
        if isinstance(inbound, ItemPollDue) and self._event_repository is not None and inbound.item in state.items:
            ref = IssueRef(self._event_repository.name, inbound.item.number)
            self._stated_dependencies.append((None, [ref]))
            self._refs[ref] = FOREVER

    def add_text_lookups(self, read_text: TextUpdate) -> None:
        """Note what must be looked up for a new text: its author's permission, and the items that it names."""
        incoming = read_text.incoming
        parsed = read_text.parsed
        needs_permission = parsed.claims or parsed.placed or parsed.unread or parsed.has_sequence
        if needs_permission and incoming.by.login:  # a deleted account has none
            self._actors[incoming.by] = None
            written_in = self._written_in.id if self._written_in else incoming.origin.item.repo
            if written_in != incoming.origin.item.repo and written_in in self._state.repositories:
                # The issue was transferred from there.
                self._actors_in_other_repositories[incoming.by, written_in] = None
        written_at = incoming.at if self._is_imported else FOREVER
        self._add_mentions([claim.mention for claim in parsed.claims], self._written_in, written_at)
        item = self._event_item or self._state.items.get(incoming.origin.item)
        if parsed.claims and item is not None and item.state is ItemState.OPEN:
            self._add_dependencies(parsed.dependency_mentions, self._written_in, incoming.by)
        for placed in parsed.placed:
            self._add_command_lookups(placed.command, incoming.origin.item, incoming.by)

    def add_pull_lookups(self, clues: PullClues) -> None:
        """Note what must be looked up to infer the issues of a pull request: these issues, and its author's
        permission.
        """
        pull = clues.pull
        mentions = [mention for title in clues.titles.values() for mention in title]
        self._add_mentions(mentions, None, pull.updated_at if self._is_imported else FOREVER)
        issues = [link.target for link, _ in find_inferred_proofs(self._state, pull.id)]
        links = self._state.links_of.get(pull.id, ())
        linked_items = [link.target for link in links if link.source == pull.id]
        if not self._fetches_branches:  # Otherwise the branch may turn out to name any of them.
            linked_items = [item for item in linked_items if item.number == clues.branch_number]
        issues += linked_items[:MAX_TARGETS]
        self.read_keys.update(map(keys.make_item_key, issues))
        newly_named = any(ref.number == clues.branch_number for ref in self._refs)
        if (mentions or issues or newly_named) and pull.author.login:
            self._actors[pull.author] = None
        if clues.revert:
            self._actors |= dict.fromkeys(clues.revert.possible_editors)

    def may_need_calls(self) -> bool:
        """Return whether there may be anything to ask GitHub. Most texts name no item and contain no command."""
        return bool(
            self._actors
            or self._refs
            or self._stated_dependencies
            or self._actors_in_other_repositories
            or self.build_comment_calls()
        )

    def build_other_permission_calls(self) -> dict[tuple[Actor, RepoId], Call]:
        """Return the calls for people's permissions in other repositories, where their command acts or their
        text was written.
        """
        repositories = ((place, self._state.repositories[place[1]]) for place in self._actors_in_other_repositories)
        return {
            place: reader.build_permission_call(repository.installation, repository.snapshot.name, place[0].login)
            for place, repository in repositories
            if repository.installation is not None
        }

    def record_permission_in(self, place: tuple[Actor, RepoId], outcome: Outcome) -> Permission:
        """Record and return the permission that ``outcome`` shows for the actor and the repository in ``place``."""
        actor, repo = place
        permission = reader.read_permission(outcome, actor.id, or_unknown=self._is_scanning)
        if actor.bot:  # its right comes from its registration alone
            is_agent_here = is_registered_bot(actor, repo, self._state)
            permission = Permission.TRIAGE if is_agent_here else Permission.NONE
        self.permissions.append(PermissionSeen(repo, actor.id, permission))
        return permission

    def build_permission_calls(self, cached_rights: PermissionCache) -> dict[Actor, Call]:
        """Return the calls for the permissions in the event's repository that are not cached.

        The cached ones are added to ``permissions`` at once.
        """
        if self._event_repository is None or self._installation is None:
            return {}
        for actor in [*self._actors]:
            if not actor.bot and (right := cached_rights.get_permission(actor.id)) is not None:
                del self._actors[actor]
                self.permissions.append(PermissionSeen(self._event_repository.id, actor.id, right))
        return {
            actor: reader.build_permission_call(self._installation, self._event_repository.name, actor.login)
            for actor in self._actors
        }

    def record_permission(self, actor: Actor, outcome: Outcome) -> Permission:
        """Record and return the permission that ``outcome`` shows for ``actor`` in the event's repository."""
        assert self._event_repository is not None
        return self.record_permission_in((actor, self._event_repository.id), outcome)

    def build_comment_calls(self) -> tuple[Call, ...]:
        """Return a call to fetch the event's comment if its known version has the same timestamp but another
        text; else none.
        """
        statement = self._find_stored_comment()
        if statement is None or self._comment is None or statement.written_at != self._comment.updated_at:
            return ()
        if self._get_content(statement.text) == self._get_content(self._comment.body):
            return ()
        if self._installation is None or self._event_repository is None or self._event_item is None:
            return ()
        origin = Origin(self._event_item.id, self._comment.id)
        return (build_comment_call(self._installation, self._event_repository.name, origin),)

    def record_comment(self, outcome: Outcome) -> None:
        """Mark the event's comment as overtaken if GitHub still shows the text that the state already has."""
        statement = self._find_stored_comment()
        current_text = read_comment_body(outcome)
        if statement is not None and self._comment is not None and current_text == self._get_content(statement.text):
            self.overtaken = self._comment.id

    def build_repository_calls(self) -> dict[RepoName, Call]:
        """Return the calls for the named repositories that the state does not know, or that need decoy calls."""
        calls = {}
        for ref in self._refs:
            installation = self._choose_installation(ref)
            is_unknown = self._state.resolve_repository_name(ref.repo) is None
            if installation is not None and (is_unknown or self._needs_decoy_calls(ref.repo)):
                calls[ref.repo] = reader.build_repository_call(installation, ref.repo)
        return calls

    def record_repository(self, name: RepoName, outcome: Outcome) -> None:
        """Record a fetched repository if its current name belongs to the ecosystem. GitHub also finds it by
        former names.
        """
        if self._state.resolve_repository_name(name) is not None:
            return
        repository = reader.read_repository(outcome)
        if repository is not None and self._is_in_ecosystem(repository.name):
            self._fetched_repositories[name] = repository

    def build_upstream_repository_calls(self) -> dict[RepoName, Call]:
        """Choose the upstream items to read, and return the calls for their repositories. Permissions must be
        known by now.
        """
        for writer, refs in self._stated_dependencies:
            outside_refs = [ref for ref in refs if ref not in self._refs and not self._is_in_ecosystem(ref.repo)]
            has_right = writer is None or any(
                seen.user == writer.id and seen.permission.is_at_least(Permission.TRIAGE) for seen in self.permissions
            )
            upstream_count = len(self._unserved_refs)
            for ref in upstream.select_refs_within_limits(
                outside_refs, self._state, has_triage_right=has_right, already_added=upstream_count
            ):
                self._refs[ref] = FOREVER
            self._unserved_refs.update(ref for ref in refs if ref in self._refs and self._is_unserved(ref.repo))
        candidates = ((ref.repo, self._choose_installation(ref)) for ref in sorted(self._unserved_refs))
        return {
            name: reader.build_repository_call(installation, name)
            for name, installation in candidates
            if installation is not None and name not in self._fetched_repositories
        }

    def record_upstream_repository(self, name: RepoName, outcome: Outcome) -> None:
        """Record the fetched repository of an upstream item, or mark it as hidden.

        Outside the ecosystem only a public repository counts. One that has taken the name of a known
        repository never counts.
        """
        fetched = reader.read_repository(outcome)
        stored = self._state.resolve_repository_name(name)
        is_same_repository = fetched is not None and (stored is None or stored.snapshot.id == fetched.id)
        if (
            fetched
            and is_same_repository
            and (fetched.visibility is Visibility.PUBLIC or self._is_in_ecosystem(fetched.name))
        ):
            self._fetched_repositories[name] = fetched
        elif not isinstance(outcome, NoToken):
            self._hidden_repositories.add(name)

    def list_dependencies(self) -> Iterator[AwaitedItem]:
        """Yield the stated dependencies of open items, as far as they were found."""
        for ref in dict.fromkeys(ref for _, refs in self._stated_dependencies for ref in refs):
            repository = self._find_repository(ref.repo)
            seen = self.items.get(ref)
            installation = self._choose_installation(ref)
            if repository is not None and installation is not None and ref in self._refs:
                stored_item = self._state.items.get(IssueId(repository.id, ref.number))
                if (item := (seen.item if seen else None) or stored_item) is not None:
                    yield AwaitedItem(item, repository.name, installation)

    def build_item_calls(self) -> dict[IssueRef, Call]:
        """Return the calls for the named items that must be fetched.

        The key of every item whose repository was found is added to ``read_keys``.
        """
        calls = {}
        for ref, named_at in self._refs.items():
            repository = self._find_repository(ref.repo)
            if repository is None:
                self.items[ref] = ItemLookupResult(ref, None, None)
                continue
            item = IssueId(repository.id, ref.number)
            self.read_keys.add(keys.make_item_key(item))
            if item in self._state.transferred_to:
                self.read_keys.add(keys.make_item_key(self._state.transferred_to[item]))
                continue
            installation = self._choose_installation(ref)
            if installation is not None and (ref in self._unserved_refs or self._must_fetch(item, named_at)):
                calls[ref] = reader.build_item_call(installation, IssueRef(repository.name, ref.number))
            elif ref.repo in self._fetched_repositories:  # known, but not by this name
                self.items[ref] = ItemLookupResult(ref, None, repository)
        called_repositories = {ref.repo for ref in calls}
        for ref in self._refs:
            installation = self._choose_installation(ref)
            if installation is not None and ref.repo not in called_repositories and self._needs_decoy_calls(ref.repo):
                calls[ref] = reader.build_item_call(installation, ref)
                called_repositories.add(ref.repo)
                self._decoy_refs.add(ref)
        return calls

    def record_item(self, ref: IssueRef, outcome: Outcome) -> None:
        """Record in ``items`` what GitHub returned for ``ref``, unless the call was a decoy."""
        if ref in self._decoy_refs:
            return
        fetched = reader.read_item(outcome)
        repository = self._find_repository(ref.repo)
        requested_ref = repository and IssueRef(repository.name.casefold(), ref.number)
        actual_ref = fetched and IssueRef(fetched.repository.casefold(), fetched.number)
        if fetched is None or repository is None:
            self.items[ref] = ItemLookupResult(ref, None, repository)
            return
        item_id = IssueId(repository.id, ref.number)
        item = stored_item = self._state.items.get(item_id) if ref in self._unserved_refs else None
        if actual_ref != requested_ref:
            # The item was transferred, and the readers may not know its new repository.
            # An upstream item still gets its new state, so that it can end.
            item = stored_item and replace(stored_item, state=fetched.state, updated_at=fetched.updated_at)
        elif stored_item is None or (stored_item.state, stored_item.updated_at) != (fetched.state, fetched.updated_at):
            item = self._build_snapshot(item_id, fetched)
        self.items[ref] = ItemLookupResult(ref, item, repository, fetched.marks.not_planned)

    def _add_command_lookups(
        self, command: Command | CommandMistake, thread: IssueId | None, writer: Actor | None
    ) -> None:
        """Note what must be looked up for a ``command`` by ``writer`` in ``thread``. Both are ``None`` on the
        terminal.
        """
        self._add_mentions(list_command_mentions(command), None, FOREVER)
        if isinstance(command, CommandMistake):
            return
        self.commands.append((command, thread))
        self._add_dependencies(command_table.list_added_dependencies(command), None, writer)
        self.read_keys.update(command_table.list_command_keys(command, thread, self._event_repository, self._state))
        if writer is not None:
            repos = command_table.list_other_affected_repos(command, thread, self._event_repository, self._state)
            self._actors_in_other_repositories |= {(writer, repo): None for repo in repos}

    def _add_mentions(
        self, mentions: Iterable[ItemMention], written_in: RepositorySnapshot | None, written_at: Instant
    ) -> None:
        """Note the items that ``mentions`` name, up to the limit.

        An item outside the ecosystem is not looked up here, but its key is read if the state knows it.
        """
        for mention in mentions:
            ref = name_lookup.resolve_mention(mention, written_in or self._event_repository, self._state)
            if ref is None or len(self._refs) >= self._inputs.targets:
                continue
            if name_lookup.find_foreign_ref(mention, written_in or self._event_repository, self._state) is None:
                self._refs[ref] = max(written_at, self._refs.get(ref, written_at))
            elif (resolved := name_lookup.look_up_ref(ref, self._state)) and resolved[1] in self._state.items:
                self.read_keys.add(keys.make_item_key(resolved[1]))

    def _add_dependencies(
        self, mentions: Iterable[ItemMention], written_in: RepositorySnapshot | None, writer: Actor | None
    ) -> None:
        """Note the items that ``mentions`` name as dependencies that ``writer`` has stated."""
        written_in = written_in or self._event_repository
        state = self._state
        refs = (
            name_lookup.find_foreign_ref(mention, written_in, state)
            or name_lookup.resolve_mention(mention, written_in, state)
            for mention in mentions
        )
        if unique_refs := [*dict.fromkeys(filter(None, refs))]:
            self._stated_dependencies.append((writer, unique_refs))

    def _is_in_ecosystem(self, name: RepoName) -> bool:
        return name_lookup.is_in_ecosystem(name, self._event_repository, self._state)

    def _needs_decoy_calls(self, name: RepoName) -> bool:
        """Return whether the repository ``name`` is hidden from the thread or does not exist.

        Either way ecos asks for the repository and then for an item, even if it knows the answers. Otherwise
        the delay of its reply would reveal which of the two it is.
        """
        if not self._uses_decoy_calls or self._event_repository is None or not self._is_in_ecosystem(name):
            return False
        repository = self._find_repository(name)
        return repository is None or not may_name_repository(
            repository, self._event_repository, self._state.policy, self._state.repositories
        )

    def _is_unserved(self, name: RepoName) -> bool:
        """Return whether ecos is not installed in the repository ``name``, so that its items must be fetched."""
        if not self._inputs.fetches and self._is_in_ecosystem(name):
            return False
        if (repository := self._state.resolve_repository_name(name)) is not None:
            return repository.installation is None
        return name in self._fetched_repositories or not self._is_in_ecosystem(name)

    def _find_stored_comment(self) -> Statement | None:
        """Return what the state has for the event's comment, if anything."""
        if self._event_item is None or self._comment is None:
            return None
        return self._state.statements.get(Origin(self._event_item.id, self._comment.id))

    def _has_same_second_conflict(self) -> bool:
        """Return whether the event's item differs from the stored one, although both have the same timestamp.

        GitHub's times are whole seconds, so the order of the two changes is unknown, and GitHub must be
        asked.
        """
        event_item = self._event_item
        stored_item = self._state.items.get(event_item.id) if event_item else None
        if (
            event_item is None
            or stored_item is None
            or stored_item == event_item
            or stored_item.updated_at != event_item.updated_at
        ):
            return False
        return stored_item.state is not event_item.state or self._has_different_text(stored_item, event_item)

    def _has_different_text(self, stored_item: ItemSnapshot, event_item: ItemSnapshot) -> bool:
        get_content = self._get_content
        return get_content(stored_item.title) != get_content(event_item.title) or get_content(
            stored_item.body
        ) != get_content(event_item.body)

    def _get_content(self, text: TextId | None) -> str:
        """Return the content of ``text``, or an empty string if there is none."""
        return self._inputs.contents.get(text, "") if text is not None else ""

    def _build_event_item_ref(self) -> IssueRef:
        assert self._event_item is not None
        assert self._event_repository is not None
        return IssueRef(self._event_repository.name, self._event_item.id.number)

    def _must_fetch(self, item: IssueId, named_at: Instant) -> bool:
        """Return whether ``item`` must be fetched from GitHub.

        An unknown item is not fetched if its repository was listed after ``named_at``, the time at which the
        text was written.
        """
        if self._event_item is not None and item == self._event_item.id:
            return self._has_same_second_conflict()
        may_be_unlisted = self._inputs.fetches and named_at >= get_items_known_until(self._state, item.repo)
        return item not in self._state.items and may_be_unlisted

    def _find_repository(self, name: RepoName) -> RepositorySnapshot | None:
        """Return the repository called ``name``, whether fetched, stored or the event's own; ``None`` if
        hidden or unknown.
        """
        if name in self._hidden_repositories or name in self._fetched_repositories:
            return self._fetched_repositories.get(name)
        stored = self._state.resolve_repository_name(name)
        if stored is not None:
            return stored.snapshot
        if self._event_repository is not None and name.casefold() == self._event_repository.name.casefold():
            return self._event_repository
        return None

    def _choose_installation(self, ref: IssueRef) -> InstallationId | None:
        """Return the installation whose token is used to look up ``ref``, or ``None`` if there is none."""
        owner = ref.repo.owner.casefold()
        is_same_owner = self._event_repository is not None and owner == self._event_repository.name.owner.casefold()
        installation = self._installation if is_same_owner else name_lookup.find_owner_installation(owner, self._state)
        if installation is not None or ref not in self._unserved_refs:
            return installation
        return self._installation or upstream.pick_reading_installation(self._state, scans=self._is_scanning)

    def _build_snapshot(self, item_id: IssueId, fetched: FetchedItem) -> ItemSnapshot:
        """Return the snapshot of a fetched item. Only the event's item gets a body, since other items'
        webhooks bring theirs.
        """
        body = self._choose_current_body(fetched) if self._event_item and self._event_item.id == item_id else None
        return fetched.to_snapshot(item_id.repo, self._store_title(item_id, fetched.title), body)

    def _store_title(self, item: IssueId, content: str) -> TextId:
        """Return the id of a fetched title, and store it as a new text if needed.

        For the event's item, the id of the stored title or of the webhook's title is reused if it has the
        same ``content``.
        """
        if self._event_item is not None and self._event_item.id == item:
            for version in (self._state.items.get(item, self._event_item), self._event_item):
                if self._get_content(version.title) == content:
                    return version.title
        title = make_salted_text(content, self._inputs.salt(), Place(item.repo, item.number))
        self.texts.append(title)
        return title.id

    def _choose_current_body(self, fetched: FetchedItem) -> TextId | None:
        """Return the stored body of the event's item if GitHub still shows it, or else the webhook's body.

        A third version will arrive with its own webhook.
        """
        assert self._event_item is not None
        stored_item = self._state.items.get(self._event_item.id)
        current_body = fetched.body or ""
        if stored_item is not None and self._get_content(stored_item.body) == current_body:
            return stored_item.body
        return self._event_item.body


def _is_own_edit_of_stored_body(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` is ecos's edit of the stored description, so that their order is certain."""
    if not isinstance(inbound, ItemWritten) or not inbound.relayed:
        return False
    stored_item = state.items[inbound.item.id]
    edits = state.body_edits.get(stored_item.id, ())
    # If the item has changed since ecos planned the edit, a person may have put the same description back.
    is_unchanged = any(edit.planned and edit.at == stored_item.updated_at for edit in edits)
    return is_unchanged and stored_item.body == inbound.replaced
