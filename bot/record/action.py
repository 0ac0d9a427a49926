"""Defines actions: things to do on GitHub. A decision asks for them, and each is done once for its cause.

A ``DesiredStateAction`` names a state to reach. What to write is worked out only when the action is
performed. A newer one replaces an older one that still waits.
"""

from collections.abc import Iterator
from enum import StrEnum
from hashlib import sha256
from typing import TYPE_CHECKING, Any, NewType

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, RepoId, TextId
from bot.record.kind import kind
from bot.record.message import Message

ActionId = NewType("ActionId", str)


class Reaction(StrEnum):
    """The emoji reactions that ecos gives. See https://docs.github.com/rest/reactions/reactions#about-reactions."""

    EYES = "eyes"
    ROCKET = "rocket"
    CONFUSED = "confused"


Aspect = NewType("Aspect", str)
"""The name in the log of something that ecos keeps up to date on an item, such as a label.

Each has a ``MaintainedAspect`` row.
"""
BLOCKED_LABEL = Aspect("blocked-label")


class Action(Record):
    """The base class of everything that ecos does on GitHub, at the issue or pull request ``item``.

    A ``WriteKind`` says how it is performed. A subclass returns that from its class method ``define_write``. That of an
    aspect, or of a class that is declared below the code of its write, is a row of ``WRITE_KINDS``.
    """

    if TYPE_CHECKING:  # else the property would hide the field of each subclass

        @property
        def item(self) -> IssueId: ...

    @property
    def affected_threads(self) -> tuple[IssueId, ...]:
        """The items in whose threads the action is visible."""
        return (self.item,)

    @property
    def required_repositories(self) -> tuple[RepoId, ...]:
        """The repositories that the action needs."""
        return tuple(item.repo for item in (self.item, *self.affected_threads))

    def fold_done(self, branch: Any, pending: Any, done: Any, index: Index, now: Instant) -> None:
        """Update ``branch``, a ``State``, when this action is done. It gets its ``PendingAction`` and its ``Done``."""

    def fold_refusal(self, branch: Any, reason: str, index: Index) -> None:
        """Update ``branch``, a ``State``, when GitHub has permanently refused this action."""


class Actions:
    """A sequence of actions that is stored inside a fact or a table.

    It is not a tuple, so that msgspec asks the codec to write the kind of each action.
    """

    __slots__ = ("_actions",)

    def __init__(self, *actions: Action) -> None:
        self._actions = actions

    def __iter__(self) -> Iterator[Action]:
        return iter(self._actions)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Actions) and self._actions == other._actions

    __hash__ = None  # type: ignore[assignment] # never used as a key

    def __repr__(self) -> str:
        return f"Actions{self._actions!r}"


class DesiredStateAction(Action):
    """An action that makes one property of an item on GitHub, such as a label, match ecos's state."""

    @property
    def updated_property_key(self) -> str:
        """The key of the property that this action updates, unique within one item."""
        raise NotImplementedError


@kind("reply")
class Reply(Action):
    """The action that posts one comment in the thread of ``item``, which answers all commands of one text."""

    item: IssueId
    messages: tuple[Message, ...]
    mistaken: tuple[str, ...] = ()
    """The digests of the commands, if the reply only explains their mistakes. It is withdrawn once all are
    corrected.
    """
    folds: bool = False
    """Whether earlier replies to the same questions are collapsed. It is false in older logs."""
    was_posted: bool = False
    """Whether the text was answered before a backup was restored, so that the comment is only looked for."""
    counted: tuple[str, ...] = ()
    """If the text gets 😕, the digests of those of its commands that a restored ledger must run anyway."""

    @property
    def reports_failure(self) -> bool:
        """Whether the reply says that a command was mistaken or did nothing."""
        return bool(self.mistaken) or any(message.failed for message in self.messages)


@kind("react")
class React(Action):
    """The action that adds a reaction to ``comment``, or to the item itself if ``comment`` is ``None``."""

    item: IssueId
    comment: CommentId | None
    reaction: Reaction


@kind("unreact")
class Unreact(Action):
    """The action that removes one of ecos's reactions. Its fields are those of :class:`React`."""

    item: IssueId
    comment: CommentId | None
    reaction: Reaction


@kind("refresh")
class RefreshItemAspect(DesiredStateAction):
    """The action that brings one ``aspect`` of ``item``, such as its roll-up or a label, up to date."""

    item: IssueId
    aspect: Aspect

    @property
    def updated_property_key(self) -> str:
        return self.aspect


@kind("withdraw")
class WithdrawOwnComment(Action):
    """The action that deletes a ``comment`` that ecos wrote.

    The comment names something that may not be named there any more, or explains a mistake that was
    corrected.
    """

    item: IssueId
    comment: CommentId
    until: Instant | None = None
    """If set, all replies up to this time are deleted instead: they came with a transfer, which changes their ids."""


@kind("clean-up")
class CleanUpAfterTransfer(Action):
    """The action that removes ecos's old roll-up, and its section in the body, from an ``item`` that was
    transferred.
    """

    item: IssueId
    until: Instant
    """GitHub's time of the transfer. Later comments were written in the new repository."""
    replies: bool
    """Whether to remove all other comments by ecos too, since it is unknown which may be read in the new repository."""


@kind("restore")
class Restore(Action):
    """The action that restores a person's edit of a body, which a write by ecos overwrote.

    ``text`` and ``over`` are people's texts, without sections by ecos. ``None`` stands for an empty text.
    """

    item: IssueId
    text: TextId | None
    """The overwritten text, which is put back."""
    over: TextId | None
    """The text that ``text`` replaces."""
    crossed: bool = False
    """Whether ``over`` was itself restored, so that its writer must be notified."""
    doubted: bool = False
    """Whether the webhook of ecos's write names another text as replaced. Then the body is left alone, and
    the thread is notified.
    """
    edited_at: Instant | None = None
    """When the person made a doubted edit, since a later edit may give the same text. Older entries lack it."""


ActionKind = tuple[type[Action], Aspect | None]
"""The class of an action and, for a refresh, its aspect."""


def get_action_kind(action: Action) -> ActionKind:
    """Return the class and the aspect of ``action``. Actions of the same kind are performed in the same way."""
    return type(action), action.aspect if isinstance(action, RefreshItemAspect) else None


def make_action_id(cause: str, ordinal: int) -> ActionId:
    """Return the id of the action at position ``ordinal`` in the decision on ``cause``.

    The id is a hash and reveals nothing, since nobody can guess the GUID of a delivery.
    """
    return ActionId(sha256(f"{cause}/{ordinal}".encode()).hexdigest()[:20])
