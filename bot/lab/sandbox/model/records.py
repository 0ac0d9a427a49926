"""GitHub's objects as frozen records; ``store.py`` keeps them."""

from collections.abc import Mapping
from hashlib import sha256
from typing import Literal

from bot.basics.persistent_map import Map
from bot.basics.record import Record
from bot.basics.vocabulary import (
    CommentId,
    DeliveryId,
    InstallationId,
    Instant,
    IssueId,
    ItemKind,
    RepoId,
    UserId,
    Visibility,
)
from bot.lab.sandbox.model.git import Git
from bot.lab.sandbox.model.tree import Tree, extract_files

UserKind = Literal["User", "Bot", "Organization"]
StateReason = Literal["completed", "not_planned", "duplicate", "reopened"]
CLOSED_AS: tuple[StateReason, ...] = ("completed", "not_planned", "duplicate")
REVIEW_STANCES = ("commented", "approved", "changes_requested")
Access = Literal["read", "write", "admin"]
Permissions = Mapping[str, Access]

MERGE_METHODS = ("merge", "squash", "rebase")
MAIN = "main"
"""The default branch of a repository, unless its story names another."""
BODY_LIMIT = 65_536
"""The most characters that GitHub accepts in a body."""


class Stamp(Record):
    """Who did it, and when."""

    by: UserId
    at: Instant


class User(Record):
    """``free``: on the free plan, where only public repositories have rules."""

    id: UserId
    login: str
    kind: UserKind = "User"
    enterprise: str | None = None
    free: bool = False


class Repository(Record):
    """``is_strict``: a pull request must be up to date with the default branch. ``admins_pass``: its rules do not
    bind administrators, as is the default for branch protection. ``needs_linear_history``: that branch takes no
    merge commit. ``pushers``: if set, the only people besides administrators who may push to it.
    ``updaters``: if set, a ruleset restricts updates of that branch, and only these accounts bypass it.
    ``required_approvals`` and ``rule_merge_methods``: what a ruleset asks of a pull request for that branch.
    ``needs_merge_queue``: a ruleset lets only the merge queue merge into it.
    ``needs_signatures``: a ruleset lets only verified commits into it.
    """

    id: RepoId
    owner: UserId
    name: str
    visibility: Visibility
    created_at: Instant
    archived: bool = False
    fork: bool = False
    topics: tuple[str, ...] = ()
    description: str | None = None
    default_branch: str = MAIN
    has_issues: bool = True
    has_pull_requests: bool = True
    merge_methods: tuple[str, ...] = MERGE_METHODS
    closes_issues_on_merge: bool = True
    """The setting "Auto-close issues with merged linked pull requests", which no API shows."""
    is_strict: bool = False
    needs_linear_history: bool = False
    admins_pass: bool = False
    pushers: tuple[UserId, ...] | None = None
    updaters: tuple[UserId, ...] | None = None
    needs_signatures: bool = False
    required_approvals: int = 0
    rule_merge_methods: tuple[str, ...] = MERGE_METHODS
    needs_merge_queue: bool = False
    block_reason: str | None = None
    """Why GitHub has blocked the repository, if it has: a key of ``STATUS_BY_BLOCK_REASON``."""


class Commit(Record):
    """``pull``: the pull request that brought it. ``merges``: its second parent.

    ``is_signed``: GitHub has made and signed it, or it was pushed with a signature. Each signature counts as verified.
    """

    sha: str
    parent: str | None
    repo: RepoId
    branch: str
    source: Tree | Git
    """Its tree, or the git that has it. Of a long history, few trees are ever read."""
    message: str
    author: Stamp
    pull: IssueId | None = None
    merges: str | None = None
    is_signed: bool = False

    @property
    def tree(self) -> Tree:
        """All its entries, also unchanged ones."""
        if isinstance(self.source, Map):
            return self.source
        return self.source.read_tree(self.repo, self.sha)

    @property
    def files(self) -> dict[str, bytes]:
        return extract_files(self.tree)


class Ref(Record):
    """Names a branch of a repository, or of the fork that ``fork`` owns."""

    repo: RepoId
    name: str
    fork: UserId | None = None


class Branch(Record):
    """The branch of a pull request: its newest commit, and the one it is based on. ``merged``: what merging made.

    ``into``: the name of the branch that it is to be merged into. ``stack``: the numbers of the pull requests in its
    stack, from the bottom to the top, if it is in one.
    """

    ref: Ref
    into: str
    head: str
    base: str
    merged: str | None = None
    draft: bool = False
    stack: tuple[int, ...] = ()

    @property
    def fork(self) -> bool:
        return self.ref.fork is not None


class Issue(Record):
    """An issue or pull request. Only pull requests have a ``branch``, and may have ``merged_at``."""

    id: int
    at: IssueId
    kind: ItemKind
    title: str
    body: str | None
    author: UserId
    created_at: Instant
    updated_at: Instant
    open: bool = True
    reason: StateReason | None = None
    closed_at: Instant | None = None
    closed_by: UserId | None = None
    merged_at: Instant | None = None
    branch: Branch | None = None
    labels: tuple[int, ...] = ()
    assignees: tuple[UserId, ...] = ()
    via_app: bool = False
    is_locked: bool = False


class DiffAnchor(Record):
    """The line on which a review comment was written. ``hunk`` is the diff up to that line."""

    path: str
    line: int
    side: str
    hunk: str


class Comment(Record):
    """At most one comment of an issue has a ``pin``. A review has a ``verdict``, and the ``commit`` that it is of."""

    id: CommentId
    on: IssueId
    author: UserId
    body: str
    created_at: Instant
    updated_at: Instant
    via_app: bool = False
    pin: Stamp | None = None
    minimized: bool = False
    resolved: bool = False
    verdict: str = "commented"
    commit: str | None = None
    anchor: DiffAnchor | None = None


Target = IssueId | CommentId
"""What a reaction belongs to."""


class Reaction(Record):
    id: int
    on: Target
    author: UserId
    content: str
    created_at: Instant


class Label(Record):
    id: int
    repo: RepoId
    name: str
    color: str = "ededed"
    description: str | None = None


class App(Record):
    """The GitHub App under test. ``public_key`` is a PEM; ``user`` is its bot account."""

    id: int
    slug: str
    owner: UserId
    user: UserId
    public_key: str
    webhook_secret: str
    permissions: Permissions
    events: tuple[str, ...]
    created_at: Instant
    webhook_url: str | None = None
    callbacks: tuple[str, ...] = ()

    @property
    def client_id(self) -> str:
        return f"Iv1.{self.id:016x}"

    @property
    def client_secret(self) -> str:
        return sha256(f"client/{self.webhook_secret}".encode()).hexdigest()[:40]


class Authorization(Record):
    """A sign-in whose code is not yet exchanged. ``challenge`` is empty without PKCE."""

    user: UserId
    callback: str
    challenge: str
    at: Instant


class Installation(Record):
    """``repositories`` is None if the App is installed on all of the account's.

    While the installation is ``suspended``, its tokens do not work, and it gets no webhooks.
    """

    id: InstallationId
    account: UserId
    repositories: frozenset[RepoId] | None
    created_at: Instant
    updated_at: Instant
    suspended: Stamp | None = None


class Token(Record):
    text: str
    installation: InstallationId
    repositories: frozenset[RepoId] | None
    permissions: Permissions
    expires_at: Instant


class Attempt(Record):
    """One attempt to send a delivery; ``status`` is None until it has ended, 0 if it was lost.

    ``listed``: GitHub does not show it before this time.
    """

    id: int
    at: Instant
    status: int | None
    redelivery: bool
    listed: Instant


class Delivery(Record):
    """One event for the App with every attempt to send it, oldest first."""

    guid: DeliveryId
    event: str
    action: str | None
    repo: RepoId | None
    installation: InstallationId | None
    body: bytes
    created_at: Instant
    attempts: tuple[Attempt, ...] = ()


class Links(Record):
    """The addresses of this GitHub: origin of the web pages and root of the API, without a trailing slash."""

    web: str = "https://github.com"
    api: str = "https://api.github.com"


GITHUB = Links()
