"""The types of the state: frozen records in persistent maps, so that a copy costs nothing and an old state never
changes.

The docstrings give the invariants. Only ``evolve`` and its folds make a new state from an old one.
"""

import dataclasses
from dataclasses import field, fields
from typing import Any

from immutables import Map

from bot.frozen import dataclass
from bot.record.action import ActionId, Aspect, Restore
from bot.record.draft import Spent
from bot.record.fact import BodySeen
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.link import Clue, Evidence, Link, Origin, Provenance, StatedBlocker
from bot.record.observed import AppSeen
from bot.record.payload import DeliveryMissed
from bot.record.policy import ConfigFile, FilePlace, Policy
from bot.record.text import Place, Span
from bot.registry import Registry
from bot.state.native import NOT_NATIVE, Native
from bot.state.pending import DueErasure, Mistaken, Own, Pending, PostedReply, Refusal, Waiting
from bot.state.table import Table, Transient
from bot.vocabulary import (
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


@dataclass(frozen=True, slots=True)
class Declaration:
    """A link that was made by command."""

    provenance: Provenance
    origin: Origin | None
    at: Instant


@dataclass(frozen=True, slots=True)
class Vouch:
    """Who confirms a mention, and for which texts."""

    provenance: Provenance
    texts: tuple[TextId, ...]


@dataclass(frozen=True, slots=True)
class Account:
    """``suspended``: no access, as of GitHub's time ``at``. ``former``: earlier logins, case-folded."""

    id: UserId
    login: str
    suspended: bool = False
    at: Instant = Instant(0)
    former: tuple[str, ...] = ()

    def called(self, login: str) -> bool:
        """Whether ``login`` is the account's current or former name."""
        return login.casefold() in (self.login.casefold(), *self.former)


NEVER = Index(0)
"""The version of a key that no entry has changed."""


@dataclass(frozen=True, slots=True)
class Absence:
    """A time in which a user's token did not reach a repository. Its changes before ``read_until`` were in the log."""

    began: Instant
    read_until: Instant
    ended: Instant | None = None


@dataclass(frozen=True, slots=True)
class Repository:
    """``installation``: the installation that ecos writes with; ``None`` where ecos is not installed."""

    snapshot: RepositorySnapshot
    installation: InstallationId | None
    readers: tuple[UserId, ...] = ()
    """All who can read a private repository of a personal account, sorted; empty if they are unknown."""
    absence: Absence | None = None
    """The present or last time in which it was out of reach."""

    @property
    def is_out_of_reach(self) -> bool:
        return self.absence is not None and self.absence.ended is None


@dataclass(frozen=True, slots=True)
class Statement:
    """What the text at an origin proves, who wrote its current version, and when; the rest as in ``EvidenceStated``.
    An edited or deleted text keeps its statement even without evidence, so that an older webhook does not bring it
    back.
    """

    text: TextId | None
    provenance: Provenance
    at: Instant
    evidence: tuple[Evidence, ...]
    partly: bool = False
    missing: tuple[IssueId, ...] = ()
    waits: bool = False
    blockers: tuple[StatedBlocker, ...] = ()


@dataclass(frozen=True, slots=True)
class Proof:
    """One piece of evidence for a link. ``at``: when its text first said so. ``either``: see ``Evidence``."""

    origin: Origin
    words: Span
    provenance: Provenance
    at: Instant
    either: int = 0
    clue: Clue | None = None
    """What the link is inferred from; ``None`` if the words state it."""

    @property
    def by_right(self) -> bool:
        """Whether the writer has the right to confirm a link."""
        return self.provenance.right.covers(Permission.TRIAGE)


@dataclass(frozen=True, slots=True)
class LinkRecord:
    """Why a link exists. ``proofs`` are sorted; ``declined`` are the texts that a person overruled.

    ``unlabelled``: the texts that proved the link when a person undid the "blocked" label; ``None`` if nobody did.

    Invariants: kept iff the link is proved, declared or known from GitHub itself; declined and vouched texts are among
    the proofs.
    """

    proofs: tuple[Proof, ...] = ()
    declaration: Declaration | None = None
    declined: tuple[TextId, ...] = ()
    vouched: Vouch | None = None
    native: Native = NOT_NATIVE
    unlabelled: tuple[TextId, ...] | None = None

    @property
    def since(self) -> Instant:
        """When the link began, according to its current evidence: unconfirmed mentions make no confirmed link older."""
        proofs = self.weighty if self.confirmed else self.live
        times = [proof.at for proof in proofs]
        if self.declaration:
            times.append(self.declaration.at)
        if self.native.by:
            times.append(self.native.heard_at)
        return min(times, default=Instant(0))

    @property
    def stands(self) -> bool:
        """Whether the link is in effect: declared, native, or proved by a text that is not overruled."""
        return self.by_deed or bool(self.live)

    @property
    def live(self) -> tuple[Proof, ...]:
        """The proofs that nobody overruled."""
        if not self.declined:
            return self.proofs
        return tuple(proof for proof in self.proofs if proof.words.text not in self.declined)

    @property
    def confirmed(self) -> bool:
        """Whether somebody with triage rights confirms the link. Unconfirmed mentions are shown to nobody."""
        return self.by_deed or any(map(self._has_weight, self.live))

    def confirmed_at(self, origin: Origin) -> bool:
        """Whether the text at ``origin`` confirms the link."""
        return any(one.origin == origin and self._has_weight(one) for one in self.live)

    @property
    def explicit(self) -> bool:
        """Whether a text or command confirms the link. Once a person removed its relation, only a new text counts."""
        overruled = self.native.declined
        if overruled is None:
            return self.declaration is not None or any(map(self._has_weight, self.live))
        return self._stated_beside(overruled)

    @property
    def weighty(self) -> tuple[Proof, ...]:
        """The proofs that confirm the link."""
        return tuple(filter(self._has_weight, self.live))

    @property
    def is_inferred(self) -> bool:
        """Whether only the title or the branch of a pull request supports the link."""
        proofs = self.weighty or self.live
        return not self.by_deed and bool(proofs) and all(proof.clue for proof in proofs)

    @property
    def is_alternative(self) -> bool:
        """Whether the link is only stated as one of several alternatives."""
        proofs = self.weighty or self.live
        return not self.by_deed and bool(proofs) and all(one.either for one in proofs)

    @property
    def labelled(self) -> bool:
        """Whether the link may cause the "blocked" label. Once a person undid that, a new text must confirm it."""
        return self.confirmed if self.unlabelled is None else self._stated_beside(self.unlabelled)

    @property
    def taken_back(self) -> bool:
        """Whether a person removed the relation or the label that showed the link on GitHub."""
        return self.native.declined is not None or self.unlabelled is not None

    @property
    def by_deed(self) -> bool:
        """Whether a command, or a relation that a person made on GitHub, states the link."""
        return self.declaration is not None or self.native.by is not None

    def _stated_beside(self, texts: tuple[TextId, ...]) -> bool:
        """Whether a text other than ``texts`` confirms the link."""
        return any(self._has_weight(one) and one.words.text not in texts for one in self.live)

    def _has_weight(self, proof: Proof) -> bool:
        vouched = self.vouched.texts if self.vouched else ()
        return proof.by_right or proof.words.text in vouched


TABLE_NAMES = Registry[str]()


def _tables() -> Map[str, Table[Any, Any]]:
    return Map({name: Map() for name in TABLE_NAMES.rows})


@dataclasses.dataclass
class State:
    """Everything that ecos knows, as of entry ``applied``. Treat it as frozen: a fold writes only on its own branch.

    - ``files``: the configuration files that repositories have
    - ``saved``: how many edits of comments were not needed, since a later one included them
    - ``missed``: cause → a delivery that did not arrive; complete for all that GitHub sent before ``reconciled``
    - ``left``, ``uninstalled``: a repository that left the App and has not returned, or a deleted installation
      → the entry that said so. Their late webhooks are ignored
    - ``imports``: repository whose earlier items are not all read → the entry that brought it
    - ``changed``: for an import that reads only what changed: since when
    - ``names``, ``former``: current names, and former ones that nobody else has, case-folded
    - ``moved``: where a transferred item is now
    - ``since``: when an item got its state; missing for one that was closed before ecos knew it
    - ``turned``: the newest such time that GitHub told, and that was not inferred from a later event
    - ``heads``: open pull request → its newest commit, as far as GitHub said
    - ``headed``: the same → when GitHub said so
    - ``origins_of``: item → its texts with a statement, sorted
    - ``links_of``: item → the links that have it at either end, sorted
    - ``away``: links of repositories that were removed, and may return
    - ``mistaken``: at each item, the comments with commands that are mistakes
    - ``restores``: the last edits that were put back
    - ``bodies``: the last edits of a body, by people, then by ecos
    - ``desired``: (item, what to bring up to date) → the one action of the outbox for it that nobody has begun
    - ``erasing``: places that are gone, with texts that may still be in the side table
    - ``briefed``: item → the others whose texts crews were given for it, while the side table may hold them at ``CREW``
    - ``spent``: the day (UTC, from 1970) when a model was last used, and what it used
    - ``tables``: those of features, by name; see ``FeatureTable``
    - ``written``: when ecos last wrote content, oldest first, for a new leader; see ``outbox.WRITTEN``
    - ``versions``: key → index of the last entry that changed it; see ``keys``
    """

    applied: Index = Index(0)
    recorded_at: Instant = Instant(0)
    term: Term = Term(0)
    policy: Policy = field(default_factory=Policy)
    policy_hash: str = ""
    files: Table[FilePlace, ConfigFile] = field(default_factory=Map)
    app: AppSeen | None = None
    first_owner: str | None = None
    saved: int = 0
    reconciled: Instant = Instant(0)
    installations: Table[InstallationId, Account] = field(default_factory=Map)
    repositories: Table[RepoId, Repository] = field(default_factory=Map)
    left: Table[RepoId, Index] = field(default_factory=Map)
    uninstalled: Table[InstallationId, Index] = field(default_factory=Map)
    imports: Table[RepoId, Index] = field(default_factory=Map)
    changed: Table[RepoId, Instant] = field(default_factory=Map)
    names: Table[RepoName, RepoId] = field(default_factory=Map)
    former: Table[RepoName, RepoId] = field(default_factory=Map)
    items: Table[IssueId, ItemSnapshot] = field(default_factory=Map)
    moved: Table[IssueId, IssueId] = field(default_factory=Map)
    since: Table[IssueId, Instant] = field(default_factory=Map)
    turned: Table[IssueId, Instant] = field(default_factory=Map)
    heads: Table[IssueId, str] = field(default_factory=Map)
    headed: Table[IssueId, Instant] = field(default_factory=Map)
    statements: Table[Origin, Statement] = field(default_factory=Map)
    origins_of: Table[IssueId, tuple[Origin, ...]] = field(default_factory=Map)
    links: Table[Link, LinkRecord] = field(default_factory=Map)
    links_of: Table[IssueId, tuple[Link, ...]] = field(default_factory=Map)
    away: Table[Link, LinkRecord] = field(default_factory=Map)
    replies: Table[IssueId, tuple[Instant, ...]] = field(default_factory=Map)
    limited: Table[IssueId, Instant] = field(default_factory=Map)
    spoken: Table[IssueId, tuple[PostedReply, ...]] = field(default_factory=Map)
    mistaken: Table[IssueId, tuple[Mistaken, ...]] = field(default_factory=Map)
    refused: Table[IssueId, tuple[Refusal, ...]] = field(default_factory=Map)
    own: Table[tuple[IssueId, Aspect], Own] = field(default_factory=Map)
    restores: Table[IssueId, tuple[Restore, ...]] = field(default_factory=Map)
    bodies: Table[IssueId, tuple[BodySeen, ...]] = field(default_factory=Map)
    waiting: Table[str, Waiting] = field(default_factory=Map)
    missed: Table[str, DeliveryMissed] = field(default_factory=Map)
    outbox: Table[ActionId, Pending] = field(default_factory=Map)
    desired: Table[tuple[IssueId, str], ActionId] = field(default_factory=Map)
    erasing: Table[Place, DueErasure] = field(default_factory=Map)
    briefed: Table[IssueId, tuple[IssueId, ...]] = field(default_factory=Map)
    spent: tuple[int, Spent] = (0, Spent())
    written: Table[InstallationId, tuple[Instant, ...]] = field(default_factory=Map)
    tables: Map[str, Table[Any, Any]] = field(default_factory=_tables)
    versions: Table[str, Index] = field(default_factory=Map)

    def branch(self) -> "State":
        """A copy to write on; it shares each table until that is replaced."""
        state = object.__new__(State)
        state.__dict__ = self.__dict__.copy()  # faster than ``__init__``
        return state

    def transient(self) -> "State":
        """A copy for many entries in a row: its tables are changed in place, until it is :meth:`persistent`."""
        state = self.branch()
        for name in TABLES:
            setattr(state, name, Transient(getattr(self, name)))
        state.tables = Map({name: Transient(table) for name, table in self.tables.items()})
        return state

    def persistent(self, but: tuple[str, ...] = ()) -> "State":
        """A copy of a transient state that no longer changes, except in the tables ``but``."""
        state = self.branch()
        for name in TABLES:
            if name not in but:
                setattr(state, name, Map(getattr(self, name)))
        state.tables = Map({name: Map(table) for name, table in self.tables.items()})
        return state

    def version(self, key: str) -> Index:
        return self.versions.get(key, NEVER)

    def suspended(self, installation: InstallationId | None) -> bool:
        """Whether GitHub refuses all requests for this installation, as far as ecos knows."""
        account = self.installations.get(installation) if installation is not None else None
        return account is not None and account.suspended

    def is_out_of_reach(self, repo: RepoId) -> bool:
        """Whether the user's token does not reach ``repo`` at present; see ``bot.state.reach``."""
        home = self.repositories.get(repo)
        return home is not None and home.is_out_of_reach

    def is_cut_off(self, home: Repository) -> bool:
        """Whether GitHub refuses all requests about ``home``: it is out of reach, or its installation is suspended."""
        return home.is_out_of_reach or self.suspended(home.installation)

    def with_out_of_reach(self) -> "State":
        """The state in which to look for what is out of reach. Only a viewer's part of a state returns another."""
        return self

    def let_in(self, installation: InstallationId | None) -> Instant:
        """Since when the installation is not suspended. Failures before that do not count as an outage."""
        account = self.installations.get(installation) if installation is not None else None
        return account.at if account is not None else Instant(0)

    def links_at(self, item: IssueId) -> tuple[Link, ...]:
        """The links in effect that have ``item`` at either end, sorted."""
        return tuple(link for link in self.links_of.get(item, ()) if self.links[link].stands)

    def named(self, name: RepoName) -> Repository | None:
        """The repository with this ``name``, in any case."""
        repo = self.names.get(name.folded())
        return None if repo is None else self.repositories.get(repo)

    def meant(self, name: RepoName) -> Repository | None:
        """The repository with this ``name`` or, if there is none, the one that had it before."""
        former = self.former.get(name.folded())
        return self.named(name) or (None if former is None else self.repositories.get(former))


FIELDS = tuple(one.name for one in fields(State))
TABLES = tuple(one.name for one in fields(State) if one.default_factory is Map)
"""The names of the fields that are tables."""
