"""Actions: things to do on GitHub. A decision asks for them, and each is done once, for its cause.

A ``Desired`` action names a state to reach, not what to write: that is found out when it is done. A newer one replaces
an older one that still waits.
"""

from collections.abc import Iterator
from enum import StrEnum
from hashlib import sha256
from typing import TYPE_CHECKING, NewType

from bot.record.kind import kind
from bot.record.message import Message
from bot.vocabulary import CommentId, Instant, IssueId, RepoId, TextId

ActionId = NewType("ActionId", str)


class Reaction(StrEnum):
    """See https://docs.github.com/rest/reactions/reactions#about-reactions."""

    EYES = "eyes"
    ROCKET = "rocket"
    CONFUSED = "confused"


Aspect = NewType("Aspect", str)
"""Something that ecos keeps up to date on an item, by its name in the log. Each aspect has a row of ``Kept``."""
BLOCKED_LABEL = Aspect("blocked-label")


class Action:
    """Something to do on GitHub at ``item``. Each class, and each aspect, has a row of ``WriteKind``."""

    __slots__ = ()

    if TYPE_CHECKING:  # a dataclass would take a property for the default of its field

        @property
        def item(self) -> IssueId: ...

    @property
    def threads(self) -> tuple[IssueId, ...]:
        """The items in whose threads the action is visible."""
        return (self.item,)

    @property
    def repositories(self) -> tuple[RepoId, ...]:
        """The repositories that the action needs."""
        return tuple(item.repo for item in (self.item, *self.threads))


class Actions:
    """Actions inside a fact or a table. Not a tuple, so that msgspec asks the codec to write their kinds."""

    __slots__ = ("_actions",)

    def __init__(self, *actions: Action) -> None:
        self._all = actions

    def __iter__(self) -> Iterator[Action]:
        return iter(self._all)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Actions) and self._all == other._all

    __hash__ = None  # type: ignore[assignment] # never used as a key

    def __repr__(self) -> str:
        return f"Actions{self._all!r}"


class Desired(Action):
    """An action that brings ``what`` of ``item`` in line with the state."""

    __slots__ = ()

    @property
    def what(self) -> str:
        """The key of this desired state, unique within one item."""
        raise NotImplementedError


@kind("reply")
class Reply(Action):
    """One comment in the thread of ``item`` that answers all commands of one text.

    ``mistaken``: digests of the commands, if the reply does nothing but explain their mistakes. Once all are corrected,
    it is withdrawn. ``folds``: earlier replies to the same questions are folded; false in older logs.
    ``was_posted``: the text had its answer before a restore, so the comment is only looked for. ``counted``: if the
    text gets 😕, the digests of its commands that a restored ledger has to run all the same.
    """

    item: IssueId
    messages: tuple[Message, ...]
    mistaken: tuple[str, ...] = ()
    folds: bool = False
    was_posted: bool = False
    counted: tuple[str, ...] = ()

    @property
    def tells_of_failure(self) -> bool:
        return bool(self.mistaken) or any(message.failed for message in self.messages)


@kind("react")
class React(Action):
    """A reaction to a comment, or to the item itself if there is none."""

    item: IssueId
    comment: CommentId | None
    reaction: Reaction


@kind("unreact")
class Unreact(Action):
    """Take back a reaction by ecos, given as in :class:`React`."""

    item: IssueId
    comment: CommentId | None
    reaction: Reaction


@kind("refresh")
class Refresh(Desired):
    item: IssueId
    aspect: Aspect

    @property
    def what(self) -> str:
        return self.aspect


@kind("withdraw")
class Withdraw(Action):
    """Delete ``comment``, written by ecos: it names something that may not be named there any more, or explains a
    mistake that was corrected.

    With ``until``, delete all replies up to that time instead: they came with a transfer, which changes their ids.
    """

    item: IssueId
    comment: CommentId
    until: Instant | None = None


@kind("clean-up")
class CleanUp(Action):
    """``item`` was transferred here: remove the old roll-up by ecos, and its section in the body.

    ``replies``: remove all other comments by ecos too, since nobody knows which of them may be read here. ``until``:
    GitHub's time of the transfer; younger comments were written here.
    """

    item: IssueId
    until: Instant
    replies: bool


@kind("restore")
class Restore(Action):
    """Restore an edit of a body that a write by ecos overwrote: ``text`` replaces ``over``.

    Both are people's texts, without sections by ecos; ``None`` is empty. ``crossed``: ``over`` was itself restored, so
    its writer must be notified. ``doubted``: the webhook of ecos's write names another text as replaced, so the body is
    left alone and the thread is notified.
    """

    item: IssueId
    text: TextId | None
    over: TextId | None
    crossed: bool = False
    doubted: bool = False


Kind = tuple[type[Action], Aspect | None]


def kind_of(action: Action) -> Kind:
    """Actions of one kind are done in the same way: those of one class and one aspect."""
    return type(action), action.aspect if isinstance(action, Refresh) else None


def action_id(cause: str, ordinal: int) -> ActionId:
    """The name of the ``ordinal``-th action of a cause. It reveals nothing: nobody can guess the GUID of a delivery."""
    return ActionId(sha256(f"{cause}/{ordinal}".encode()).hexdigest()[:20])
