"""The result of a change: the new store, what was done, and the events for the App."""

from dataclasses import dataclass
from typing import Literal, cast

from msgspec import to_builtins

from bot.basics.vocabulary import CommentId, InstallationId, IssueId, RepoId, UserId
from bot.lab.sandbox.model.check_records import CheckRun, CommitStatus
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json

EffectKind = Literal[
    "comment-created", "comment-edited", "comment-deleted",
    "comment-pinned", "comment-unpinned", "comment-minimized", "review-dismissed", "thread-resolved",
    "issue-opened", "issue-edited", "issue-closed", "issue-reopened", "issue-merged",
    "issue-deleted", "issue-transferred", "issue-locked", "issue-unlocked",
    "sub-issue-added", "sub-issue-removed", "blocker-added", "blocker-removed",
    "reaction-created", "reaction-deleted",
    "label-created", "label-added", "label-removed", "assigned", "unassigned",
    "commits-pushed", "branch-deleted", "marked-ready",
    "stacked", "unstacked", "queue-required", "queue-not-required",
    "queued", "unqueued", "workflow-ended", "workflow-rerun", "workflow-set",
    "check-required", "check-not-required",
    "check-created", "check-updated", "check-rerequested", "checks-rerequested", "check-pressed",
    "status-created",
    "repository-renamed", "repository-visibility", "repository-archived",
    "repository-topics", "repository-pull-requests",
    "repository-unarchived", "repository-transferred", "repository-deleted", "role-set",
    "installed", "uninstalled", "installation-changed", "suspended", "unsuspended",
    "account-renamed",
    "token-minted", "redelivery-asked",
]  # fmt: skip


@dataclass(frozen=True, slots=True)
class By:
    """Who does it; ``app`` if the App acts with its own token."""

    user: UserId
    app: bool = False


@dataclass(frozen=True, slots=True)
class Effect:
    """What changed, for the journal. ``repo`` and ``number`` say where.

    ``id`` is the database id of what was created or changed, ``content`` its body, reaction or label. A relation is
    recorded at the sub-issue or the blocked issue, and ``content`` is the other end: ``17#4`` is number 4 of repository
    17. ``comment`` is the comment that a reaction belongs to, None if that is the item itself. ``check`` is a check run
    as it was then, ``status`` a new commit status.
    """

    kind: EffectKind
    id: int
    repo: RepoId | None = None
    number: int | None = None
    content: str = ""
    by: str = ""
    comment: CommentId | None = None
    check: CheckRun | None = None
    status: CommitStatus | None = None

    def json(self) -> Json:
        return cast("Json", to_builtins(self))


@dataclass(frozen=True, slots=True)
class Happening:
    """One event for the App; ``payload`` has everything except what all webhooks have in common.

    ``heard``: the App is installed there. ``ends``: of a relation, the one in this repository first.
    """

    event: str
    action: str | None
    sender: UserId
    payload: Json
    repo: Json | None = None
    repo_id: RepoId | None = None
    installation: InstallationId | None = None
    heard: bool = True
    ends: tuple[IssueId, IssueId] | None = None


@dataclass(frozen=True, slots=True)
class Change:
    store: Store
    effect: Effect
    happened: tuple[Happening, ...] = ()
