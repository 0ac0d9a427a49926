"""Defines the types of the state, which consists of frozen records in persistent maps.

So a copy costs nothing, and an old state never changes. The docstrings give the invariants. Only ``fold_entry``
and its folds make a new state from an old one.
"""

from dataclasses import dataclass, field, fields
from typing import Any

import msgspec

from bot.basics.persistent_map import Map
from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import (
    DraftId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    Permission,
    RepoId,
    RepoName,
    Term,
    TextId,
    UserId,
)
from bot.record.action import ActionId, Aspect, Restore
from bot.record.draft import ModelUsage
from bot.record.fact import ItemBodyTextSeen
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.link import Evidence, InferredLinkClue, Link, Origin, Provenance, StatedBlocker
from bot.record.observed import AppIdentitySeen
from bot.record.payload import DeliveryMissed
from bot.record.policy import ConfigFile, ConfigFileLocation, Policy
from bot.record.text import Place, Span
from bot.state.native_relations import NO_NATIVE_RELATION, Native
from bot.state.pending import (
    ActionRefusal,
    DueErasure,
    MistakenCommands,
    PendingAction,
    PostedReply,
    WaitingCause,
    WrittenAspect,
)
from bot.state.table import Table, TransientTable


class Declaration(Record):
    """The record that a link was made by a command: by whom, where and when."""

    provenance: Provenance
    origin: Origin | None
    at: Instant
    draft: DraftId | None = None
    """The draft that listed the link, if the command was its approval."""


class Vouch(Record):
    """The record that somebody confirms an unconfirmed mention of a link: who did, and for which texts."""

    provenance: Provenance
    texts: tuple[TextId, ...]


class Account(Record):
    """The GitHub user or organization that an installation belongs to."""

    id: UserId
    login: str
    suspended: bool = False
    """Whether the installation is suspended, so that ecos has no access."""
    at: Instant = Instant(0)
    """GitHub's time as of which ``suspended`` holds."""
    former: tuple[str, ...] = ()
    """The account's earlier logins, case-folded."""

    def has_or_had_login(self, login: str) -> bool:
        """Return whether ``login`` is the account's current login or a former one."""
        return login.casefold() in (self.login.casefold(), *self.former)


INITIAL_VERSION = Index(0)
"""The version of a key that no log entry has changed."""


class Absence(Record):
    """A period during which a user's token could not reach a repository."""

    began: Instant
    read_until: Instant
    """The repository's changes before this time were in the log when the period began."""
    ended: Instant | None = None
    """When the token reached the repository again, or None while it does not."""


class Repository(Record):
    """What ecos knows about one repository."""

    snapshot: RepositorySnapshot
    installation: InstallationId | None
    """The installation that ecos writes with, or None if ecos is not installed in the repository."""
    readers: tuple[UserId, ...] = ()
    """Everybody who can read a private repository of a personal account, sorted. It is empty if they are unknown."""
    absence: Absence | None = None
    """The current or most recent period in which the repository was out of reach, if any."""

    @property
    def is_out_of_reach(self) -> bool:
        return self.absence is not None and self.absence.ended is None


class Statement(Record):
    """What one text, a description or a comment, says about links, and who wrote its current version and when.

    The values come from ``LinkEvidenceStated``. An edited or deleted text keeps its statement even without
    evidence, so that an older webhook does not bring the evidence back.
    """

    text: TextId | None
    provenance: Provenance
    written_at: Instant = msgspec.field(name="at")
    evidence: tuple[Evidence, ...]
    is_partial: bool = msgspec.field(default=False, name="partly")
    """Whether the text is too long, or names too many items, to count in full."""
    missing_items: tuple[IssueId, ...] = msgspec.field(default=(), name="missing")
    """The items that the text names and that do not exist yet."""
    states_dependency: bool = msgspec.field(default=False, name="waits")
    """Whether the text says that its item depends on something, whether or not that was found."""
    blockers: tuple[StatedBlocker, ...] = ()


class Proof(Record):
    """One piece of evidence for a link: the words in one text that state it, and who wrote them."""

    origin: Origin
    words: Span
    provenance: Provenance
    at: Instant
    """When the text first stated the link."""
    either: int = 0
    """Of the dependencies that share this number in one text, one is enough. It is 0 for all others; see
    ``Evidence``.
    """
    clue: InferredLinkClue | None = None
    """What the link is inferred from, or None if the words state it."""

    @property
    def has_triage_rights(self) -> bool:
        """Whether the writer has triage rights, and so may confirm a link."""
        return self.provenance.right.is_at_least(Permission.TRIAGE)


class LinkRecord(Record):
    """Everything that supports or overrules one link: texts, commands, and GitHub's own relation.

    Invariants: a record is kept if and only if the link is proved, declared or known from GitHub itself. The
    declined and the vouched texts are among those of the proofs.
    """

    proofs: tuple[Proof, ...] = ()
    """The passages of text that state the link, sorted."""
    declaration: Declaration | None = None
    declined: tuple[TextId, ...] = ()
    """The texts that prove the link and that a person overruled."""
    vouched: Vouch | None = None
    native: Native = NO_NATIVE_RELATION
    unlabelled: tuple[TextId, ...] | None = None
    """The texts that proved the link when a person undid the "blocked" label, or None if nobody did."""

    @property
    def began_at(self) -> Instant:
        """When the link began, according to its current evidence.

        An unconfirmed mention does not make a confirmed link older.
        """
        proofs = self.confirming_proofs if self.is_confirmed else self.active_proofs
        times = [proof.at for proof in proofs]
        if self.declaration:
            times.append(self.declaration.at)
        if self.native.by:
            times.append(self.native.heard_at)
        return min(times, default=Instant(0))

    @property
    def makers(self) -> tuple[Provenance, ...]:
        """Who has confirmed the link: in a text, by a command, or on GitHub."""
        writers = (proof.provenance for proof in self.active_proofs if proof.has_triage_rights)
        commands = (command.provenance for command in (self.declaration, self.vouched) if command)
        return *writers, *commands, *filter(None, [self.native.by])

    @property
    def is_in_effect(self) -> bool:
        """Whether the link is in effect: made by a command or on GitHub, or proved by a text that is not overruled."""
        return self.is_declared_or_native or bool(self.active_proofs)

    @property
    def active_proofs(self) -> tuple[Proof, ...]:
        """The proofs that nobody overruled."""
        if not self.declined:
            return self.proofs
        return tuple(proof for proof in self.proofs if proof.words.text not in self.declined)

    @property
    def is_confirmed(self) -> bool:
        """Whether somebody with triage rights confirms the link. Unconfirmed mentions are shown to nobody."""
        return self.is_declared_or_native or any(map(self._is_confirming_proof, self.active_proofs))

    def is_confirmed_by_text(self, origin: Origin) -> bool:
        """Return whether the text at ``origin`` confirms the link."""
        return any(proof.origin == origin and self._is_confirming_proof(proof) for proof in self.active_proofs)

    @property
    def is_confirmed_by_text_or_command(self) -> bool:
        """Whether a text or a command confirms the link.

        Once a person has removed the link's relation on GitHub, only a new text counts.
        """
        overruled_texts = self.native.declined
        if overruled_texts is None:
            return self.declaration is not None or any(map(self._is_confirming_proof, self.active_proofs))
        return self._is_confirmed_by_other_text(overruled_texts)

    @property
    def confirming_proofs(self) -> tuple[Proof, ...]:
        """The active proofs that confirm the link, because their writer has triage rights or somebody vouched
        for them.
        """
        return tuple(filter(self._is_confirming_proof, self.active_proofs))

    @property
    def is_inferred(self) -> bool:
        """Whether only the title or the branch of a pull request supports the link."""
        proofs = self.confirming_proofs or self.active_proofs
        return not self.is_declared_or_native and bool(proofs) and all(proof.clue for proof in proofs)

    @property
    def is_alternative(self) -> bool:
        """Whether the link is only stated as one of several alternatives."""
        proofs = self.confirming_proofs or self.active_proofs
        return not self.is_declared_or_native and bool(proofs) and all(proof.either for proof in proofs)

    @property
    def may_cause_blocked_label(self) -> bool:
        """Whether the link may cause the "blocked" label. Once a person has undone the label, a new text must
        confirm it.
        """
        return self.is_confirmed if self.unlabelled is None else self._is_confirmed_by_other_text(self.unlabelled)

    @property
    def was_undone_on_github(self) -> bool:
        """Whether a person removed the relation or the label that showed the link on GitHub."""
        return self.native.declined is not None or self.unlabelled is not None

    @property
    def is_declared_or_native(self) -> bool:
        """Whether a command, or a relation that a person made on GitHub, states the link."""
        return self.declaration is not None or self.native.by is not None

    def _is_confirmed_by_other_text(self, excluded_texts: tuple[TextId, ...]) -> bool:
        """Return whether a text other than ``excluded_texts`` confirms the link."""
        return any(
            self._is_confirming_proof(proof) and proof.words.text not in excluded_texts for proof in self.active_proofs
        )

    def _is_confirming_proof(self, proof: Proof) -> bool:
        """Return whether the writer of ``proof`` has triage rights, or somebody vouched for its text."""
        vouched_texts = self.vouched.texts if self.vouched else ()
        return proof.has_triage_rights or proof.words.text in vouched_texts


FEATURE_TABLE_NAMES = Registry[str]()


def _create_empty_feature_tables() -> Map[str, Table[Any, Any]]:
    return Map({name: Map() for name in FEATURE_TABLE_NAMES.rows})


@dataclass
class State:
    """Everything that ecos knows, as of the log entry ``applied_index``.

    Treat a state as frozen: a fold writes only on its own branch, which is a copy of the state.
    """

    applied_index: Index = Index(0)
    """The index of the last log entry that was folded into this state."""
    recorded_at: Instant = Instant(0)
    term: Term = Term(0)
    policy: Policy = field(default_factory=Policy)
    policy_hash: str = ""
    config_files: Table[ConfigFileLocation, ConfigFile] = field(default_factory=Map)
    """The configuration files that repositories have."""
    app: AppIdentitySeen | None = None
    first_owner: str | None = None
    """The login of the first account that installed ecos."""
    saved_edit_count: int = 0
    """How many edits of comments were not needed, since a later edit included them."""
    reconciled_until: Instant = Instant(0)
    """Every delivery that GitHub sent before this time has arrived or is in ``missed_deliveries``."""
    installations: Table[InstallationId, Account] = field(default_factory=Map)
    repositories: Table[RepoId, Repository] = field(default_factory=Map)
    removed_repos: Table[RepoId, Index] = field(default_factory=Map)
    """The repositories that left the App and have not returned, each with the log entry that said so.

    Their late webhooks are ignored.
    """
    deleted_installations: Table[InstallationId, Index] = field(default_factory=Map)
    """The deleted installations, each with the log entry that said so. Their late webhooks are ignored."""
    imports: Table[RepoId, Index] = field(default_factory=Map)
    """The repositories whose earlier items are not all read yet, each with the log entry that began the import."""
    import_changes_since: Table[RepoId, Instant] = field(default_factory=Map)
    """For each import that reads only what has changed, the time since which it reads changes."""
    repos_by_name: Table[RepoName, RepoId] = field(default_factory=Map)
    """The current names of repositories, case-folded."""
    repos_by_former_name: Table[RepoName, RepoId] = field(default_factory=Map)
    """The former names of repositories that no other repository has now, case-folded."""
    items: Table[IssueId, ItemSnapshot] = field(default_factory=Map)
    transferred_to: Table[IssueId, IssueId] = field(default_factory=Map)
    """For each transferred item, where it is now."""
    in_state_since: Table[IssueId, Instant] = field(default_factory=Map)
    """When each item got its present state. It is missing for an item that was closed before ecos knew it."""
    state_changed_at: Table[IssueId, Instant] = field(default_factory=Map)
    """The newest time of each item's change of state that GitHub reported, rather than one inferred from a
    later event.
    """
    head_commits: Table[IssueId, str] = field(default_factory=Map)
    """The newest commit of each open pull request, as far as GitHub has reported it."""
    head_reported_at: Table[IssueId, Instant] = field(default_factory=Map)
    """For each pull request in ``head_commits``, when GitHub reported that commit."""
    statements: Table[Origin, Statement] = field(default_factory=Map)
    origins_of: Table[IssueId, tuple[Origin, ...]] = field(default_factory=Map)
    """For each item, the places of its texts that have a statement, sorted."""
    links: Table[Link, LinkRecord] = field(default_factory=Map)
    links_of: Table[IssueId, tuple[Link, ...]] = field(default_factory=Map)
    """For each item, the links that have it at either end, sorted."""
    retained_links: Table[Link, LinkRecord] = field(default_factory=Map)
    """The links of repositories that were removed and may return."""
    reply_times: Table[IssueId, tuple[Instant, ...]] = field(default_factory=Map)
    """For each item, the times of the recent replies that count against its thread's budget."""
    reply_limit_noticed_at: Table[IssueId, Instant] = field(default_factory=Map)
    """For each item, when ecos last decided to post the notice that the limit of replies is reached."""
    posted_replies: Table[IssueId, tuple[PostedReply, ...]] = field(default_factory=Map)
    """For each item, the replies of ecos that it may have to withdraw."""
    mistaken_commands: Table[IssueId, tuple[MistakenCommands, ...]] = field(default_factory=Map)
    """For each item, the comments with commands that are mistakes."""
    refused_actions: Table[IssueId, tuple[ActionRefusal, ...]] = field(default_factory=Map)
    written_aspects: Table[tuple[IssueId, Aspect], WrittenAspect] = field(default_factory=Map)
    """What ecos has written for each aspect that it keeps up to date at an item."""
    restored_edits: Table[IssueId, tuple[Restore, ...]] = field(default_factory=Map)
    """For each item, the last edits of its body that ecos put back."""
    body_edits: Table[IssueId, tuple[ItemBodyTextSeen, ...]] = field(default_factory=Map)
    """For each item, the last edits of its body: first those by people, then those by ecos."""
    waiting_causes: Table[str, WaitingCause] = field(default_factory=Map)
    """The causes that have no decision yet."""
    missed_deliveries: Table[str, DeliveryMissed] = field(default_factory=Map)
    """The deliveries that did not arrive, by cause. It is complete up to ``reconciled_until``."""
    outbox: Table[ActionId, PendingAction] = field(default_factory=Map)
    unstarted_updates: Table[tuple[IssueId, str], ActionId] = field(default_factory=Map)
    """For an item and what to bring up to date there, the one action of the outbox for it that nobody has begun."""
    due_erasures: Table[Place, DueErasure] = field(default_factory=Map)
    """The places that are gone, and whose texts may still be in the side table."""
    briefed_items: Table[IssueId, tuple[IssueId, ...]] = field(default_factory=Map)
    """For each item, the other items whose texts crews were given for it.

    A row stays for as long as the side table may hold those texts at ``CREW``.
    """
    daily_model_usage: tuple[int, ModelUsage] = (0, ModelUsage())
    """The day (UTC, counted from 1970) on which a language model was last used, and what models used on that day."""
    write_times: Table[InstallationId, tuple[Instant, ...]] = field(default_factory=Map)
    """For each installation, when ecos last wrote content, oldest first.

    A new leader needs these times. :mod:`bot.state.fold.outbox` limits how many are kept.
    """
    tables: Map[str, Table[Any, Any]] = field(default_factory=_create_empty_feature_tables)
    """The tables of features, by name; see ``FeatureTable``."""
    versions: Table[str, Index] = field(default_factory=Map)
    """For each key, the index of the last log entry that changed it; see ``keys``."""

    def create_branch(self) -> State:
        """Return a copy of the state to write on. It shares each table with this state until that table is replaced."""
        state = object.__new__(State)
        state.__dict__ = self.__dict__.copy()  # faster than ``__init__``
        return state

    def to_transient(self) -> State:
        """Return a copy whose tables are changed in place, for folding many entries in a row.

        Call :meth:`to_persistent` on the copy afterwards.
        """
        state = self.create_branch()
        for name in STATE_TABLE_NAMES:
            setattr(state, name, TransientTable(getattr(self, name)))
        state.tables = Map({name: TransientTable(table) for name, table in self.tables.items()})
        return state

    def to_persistent(self, skipped_tables: tuple[str, ...] = ()) -> State:
        """Return an immutable copy of a transient state. The ``skipped_tables`` are not converted, and can
        still change.
        """
        state = self.create_branch()
        for name in STATE_TABLE_NAMES:
            if name not in skipped_tables:
                setattr(state, name, Map(getattr(self, name)))
        state.tables = Map({name: Map(table) for name, table in self.tables.items()})
        return state

    def get_version(self, key: str) -> Index:
        """Return the index of the last log entry that changed ``key``, or 0 if none has."""
        return self.versions.get(key, INITIAL_VERSION)

    def is_suspended(self, installation: InstallationId | None) -> bool:
        """Return whether GitHub refuses all requests for ``installation``, as far as ecos knows."""
        account = self.installations.get(installation) if installation is not None else None
        return account is not None and account.suspended

    def is_out_of_reach(self, repo: RepoId) -> bool:
        """Return whether the user's token cannot reach ``repo`` at present; see ``bot.state.reachability``."""
        repository = self.repositories.get(repo)
        return repository is not None and repository.is_out_of_reach

    def is_inaccessible(self, repository: Repository) -> bool:
        """Return whether GitHub refuses all requests about ``repository``.

        That is so if the repository is out of reach, or its installation is suspended.
        """
        return repository.is_out_of_reach or self.is_suspended(repository.installation)

    @property
    def is_sandbox(self) -> bool:
        """Whether this ecos runs under ``ecos sandbox --up``, which only a new start gives another agent."""
        return self.app is not None and self.app.is_sandbox

    def include_unreachable_repos(self) -> State:
        """Return the state that also contains the repositories that are out of reach.

        That is this state itself. Only a subclass that holds one viewer's part of a state returns another.
        """
        return self

    def get_installation_active_since(self, installation: InstallationId | None) -> Instant:
        """Return the time since which ``installation`` is not suspended. Failures before it do not count as
        an outage.
        """
        account = self.installations.get(installation) if installation is not None else None
        return account.at if account is not None else Instant(0)

    def list_links_in_effect(self, item: IssueId) -> tuple[Link, ...]:
        """Return the links in effect that have ``item`` at either end, sorted."""
        return tuple(link for link in self.links_of.get(item, ()) if self.links[link].is_in_effect)

    def find_repository_by_name(self, name: RepoName) -> Repository | None:
        """Return the repository that is now called ``name``, ignoring case, or None if there is none."""
        repo = self.repos_by_name.get(name.casefold())
        return None if repo is None else self.repositories.get(repo)

    def resolve_repository_name(self, name: RepoName) -> Repository | None:
        """Return the repository that is called ``name`` or, if there is none, the one that had that name before."""
        former_repo = self.repos_by_former_name.get(name.casefold())
        return self.find_repository_by_name(name) or (
            None if former_repo is None else self.repositories.get(former_repo)
        )


STATE_FIELD_NAMES = tuple(state_field.name for state_field in fields(State))
STATE_TABLE_NAMES = tuple(state_field.name for state_field in fields(State) if state_field.default_factory is Map)
"""The names of the fields of ``State`` that are tables."""
