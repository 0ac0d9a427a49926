"""Which texts an inbound contains, who is responsible for them, and whether they are new.

Pure; it never parses a text. Texts of bots are "mute": they confirm nothing, give no commands, and void what a person
had written there before. Registered agents count as people. Texts of ecos are skipped.
"""

from typing import assert_never

from bot.frozen import dataclass, replace
from bot.orchestrator.inputs import page_parts
from bot.record.fact import DELETED_TEXT_TIME
from bot.record.inbound import (
    Actor,
    CheckAsked,
    CommentDeleted,
    CommentWritten,
    FeatureInbound,
    ImportEnded,
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemSnapshot,
    ItemTransferred,
    ItemWritten,
    MergeGroupChanged,
    OperatorSpoke,
    Pushed,
    RelationChanged,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    ReviewDismissed,
    Source,
    SweepDue,
    TextDue,
    Webhook,
    WorkFailed,
    WorkflowRan,
)
from bot.record.link import Origin
from bot.record.listed import PageListed
from bot.record.observed import OTHER_STAND_IN_USER_ID, AppSeen
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.state.feature_tables.agents import is_registered_bot, is_unregistered_bot
from bot.state.feature_tables.commands_run import have_commands_run
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import State
from bot.vocabulary import InstallationId, Instant, IssueId, ItemKind, RepoId, TextId, UserId


@dataclass(frozen=True, slots=True)
class IncomingText:
    """``by`` wrote ``text``, which is at ``origin`` since ``at``; ``before`` is the text that was known there.

    ``commands``: commands that ``by`` added are carried out. ``edited``: ``by`` changed a text; ``replaced`` is the
    text before, if GitHub sent it. ``late``: a newer version arrived first. ``owed``: the words arrived earlier with
    somebody else's webhook, and only this one names their author. ``unrecorded``: the state has no statement or entries
    for it, and it is not an edit of a comment; it can be ignored if it has no links or commands. ``newer``: the comment
    changed after its known version. ``displaced``: a bot's edit replaced this description of a person's pull request
    by ``bot_text``, which does not count.
    ``listed``: it was edited, and none of its commands has been read before.
    ``created``: when its first version was written, if the commands count from then.
    """

    origin: Origin
    text: TextId | None
    before: TextId | None
    by: Actor
    at: Instant
    commands: bool
    late: bool = False
    owed: bool = False
    edited: bool = False
    replaced: TextId | None = None
    by_agent: bool = False
    unrecorded: bool = False
    newer: bool = False
    displaced: bool = False
    bot_text: TextId | None = None
    listed: bool = False
    created: Instant | None = None

    @property
    def written_at(self) -> Instant:
        """When its commands were written."""
        return self.created or self.at

    @property
    def mute(self) -> bool:
        return self.by.bot and not self.by_agent


# The union is built only once, since building it takes longer than the isinstance check.
_WITH_SOURCE = Webhook | TextDue | PageListed
_DELETED = (RepositoryChange.DELETED, InstallationChange.DELETED)


def source_of(inbound: Inbound) -> Source | None:
    """The envelope of a webhook, of a listed page, or of a text that is read again; all else has none."""
    return inbound.source if isinstance(inbound, _WITH_SOURCE) else None


def place_of(
    inbound: Inbound, state: State
) -> tuple[RepositorySnapshot | None, InstallationId | None]:
    """The repository of ``inbound``, and the installation for requests there."""
    source = source_of(inbound)
    if source is not None:
        return source.repository, source.installation
    if not isinstance(inbound, FeatureInbound):
        return None, None
    repository = state.repositories.get(inbound.item.repo)
    return (repository.snapshot, repository.installation) if repository else (None, None)


def spoken_in(inbound: Inbound) -> RepositorySnapshot | None:
    """The repository in which the words of ``inbound`` were written: ``#4`` is its item, also after a transfer."""
    if isinstance(inbound, ItemWritten) and inbound.moved_from is not None:
        return inbound.moved_from
    if isinstance(inbound, TextDue):
        return inbound.written_in
    source = source_of(inbound)
    return source.repository if source is not None else None


def item_of(inbound: Inbound) -> ItemSnapshot | None:
    match inbound:
        case CommentWritten() | CommentDeleted() | ItemWritten():
            return inbound.item
        case _:
            return None


def lane_of(inbound: Inbound) -> IssueId | None:
    """The item whose causes must be decided in order; ``None`` for what concerns no single item."""
    match inbound:
        case CommentWritten() | CommentDeleted() | ItemWritten():
            return inbound.item.id
        case ItemDeleted() | ItemTransferred() | ReviewDismissed():
            return inbound.item
        case RelationChanged(_, link):
            return link.source  # both ends send a webhook, so both must be in one lane
        case TextDue(_, origin):
            return origin.item
        case MergeGroupChanged():
            return inbound.pull
        case RepositoryChanged() | InstallationChanged() | CheckAsked() | Pushed() | WorkflowRan():
            return None
        case FeatureInbound() | WorkFailed():
            return inbound.item
        case OperatorSpoke() | SweepDue() | ImportEnded() | PageListed():
            return None
        case _:
            assert_never(inbound)


def repositories_of(inbound: Inbound) -> frozenset[RepoId]:
    """The repositories whose name, readers or installation the inbound changes."""
    match inbound:
        case RepositoryChanged(Source(repository=RepositorySnapshot(id=repo))):
            return frozenset((repo,))
        case InstallationChanged(added=added, removed=removed):
            return frozenset(
                (*(repository.id for repository in added), *removed, *inbound.out_of_reach)
            )
        case _:
            return frozenset()


def is_imported(inbound: Inbound) -> bool:
    """Whether ``inbound`` comes from an import or a re-read, not from a webhook."""
    listed = isinstance(inbound, (CommentWritten, ItemWritten)) and inbound.imported
    return listed or isinstance(inbound, (TextDue, PageListed))


def has_left(inbound: Inbound, known: State) -> bool:
    """Whether ``inbound`` is a webhook of a removed repository or installation, other than its deletion."""
    if not (known.left or known.uninstalled) or not isinstance(inbound, Webhook):
        return False
    if isinstance(inbound, (RepositoryChanged, InstallationChanged)) and inbound.change in _DELETED:
        return False
    source = inbound.source
    left = source.repository is not None and source.repository.id in known.left
    return left or source.installation in known.uninstalled


def is_late(inbound: Inbound, known: State) -> bool:
    """Whether ``inbound`` was imported from a repository or item that ecos lost access to before the decision."""
    if isinstance(inbound, PageListed):
        return not _reached(inbound.source, known)
    if not isinstance(inbound, (CommentWritten, ItemWritten)) or not inbound.imported:
        return False
    lost = isinstance(inbound, CommentWritten) and inbound.item.id not in known.items
    return lost or not _reached(inbound.source, known)


def _reached(source: Source, known: State) -> bool:
    repository = known.repositories.get(source.repository.id) if source.repository else None
    return repository is not None and repository.installation == source.installation


def incoming_texts(inbound: Inbound, known: State, me: UserId) -> tuple[IncomingText, ...]:
    """The texts of ``inbound`` that may be new compared with ``known``, the item's body first."""
    if is_late(inbound, known) or has_left(inbound, known):
        return ()
    if isinstance(inbound, ItemWritten) and inbound.replaced and is_bots_edit(inbound, known, me):
        return (_find_displaced(inbound, known),)
    texts = _spoken(inbound, known, me)
    return tuple([_of_agent(text, known, me) if text.by.bot else text for text in texts])


def is_bots_edit(written: ItemWritten, known: State, me: UserId) -> bool:
    """Tell whether a bot without rights edited the description of somebody else's pull request."""
    item = written.item
    editor = written.source.sender
    return (
        item.kind is ItemKind.PULL_REQUEST
        and written.change is ItemChange.EDITED
        and editor.id not in (me, item.author.id)
        and is_unregistered_bot(editor, item.id.repo, known)
    )


def _find_displaced(written: ItemWritten, known: State) -> IncomingText:
    """Return the description that a bot's edit replaced, since it goes on counting.

    Usually it is the known one. If not, webhooks came out of order, and it counts as the author's.
    """
    item = written.item
    origin = Origin(written.item.id)
    known_item = known.items.get(item.id)
    statement = known.statements.get(origin)
    before = known_item.body if known_item else None
    late = known_item is not None and known_item.updated_at > item.updated_at
    if late and statement is not None:
        before = statement.text
    return IncomingText(
        origin,
        written.replaced,
        before,
        item.author,
        item.updated_at,
        commands=False,
        late=late,
        owed=statement is None,
        displaced=True,
        bot_text=item.body,
    )


def _of_agent(text: IncomingText, known: State, me: UserId) -> IncomingText:
    agent = text.by.id != me and is_registered_bot(text.by, text.origin.item.repo, known)
    return replace(text, by_agent=True) if agent else text


def brought(inbound: Inbound, text: TextId, app: AppSeen | None) -> IncomingText | None:
    """``text`` as ``inbound`` contains it, regardless of the state.

    ``None`` if it does not contain it, or as a comment of ecos: that states nothing, whoever edits it.
    """
    comment = inbound.comment if isinstance(inbound, CommentWritten) else None
    if comment and app and (comment.body, comment.author.id) == (text, app.user):
        return None
    if isinstance(inbound, PageListed):
        items = (one.item for one in inbound.items if one.item.body == text)
        origins = [(Origin(one.id), one.author, one.updated_at) for one in items]
        origins += [(one.origin, one.by, one.at) for one in inbound.texts if one.text == text]
        return next(
            (
                IncomingText(origin=at, text=text, before=None, by=by, at=when, commands=False)
                for at, by, when in origins
            ),
            None,
        )
    spoken = _spoken(inbound, State(), UserId(0))
    return next((incoming for incoming in spoken if incoming.text == text), None)


def _spoken(inbound: Inbound, known: State, me: UserId) -> tuple[IncomingText, ...]:
    match inbound:
        case TextDue():
            return _again(inbound, known)
        case PageListed():
            return tuple([one for due in page_parts.texts(inbound) for one in _again(due, known)])
        case CommentWritten():
            old = inbound.imported or (
                inbound.source.sender.id == me and _is_replaced(inbound.item, known)
            )
            body = () if old else _body(inbound.item, inbound.item.author, known)
            return body + _comment(inbound, known, me)
        case CommentDeleted(_, item):
            return _body(item, item.author, known)
        case ItemWritten(source, item, relayed=True):
            return _body(item, source.sender, known, rewriting=True)
        case ItemWritten(Source(sender=Actor(id=by)), change=ItemChange.EDITED) if by == me:
            return ()  # the webhook of the person's edit says who wrote the text around ecos's section
        case ItemWritten(source, item, change, rewritten, moved_from=moved_from):
            # a transfer opens the issue elsewhere and says nothing new: its commands ran where it was opened first
            opening = change is ItemChange.OPENED and source.sender.id == item.author.id
            if opening and moved_from is None and not have_commands_run(Origin(item.id), known):
                return _body(item, source.sender, known, opening=True)
            if moved_from is not None and inbound.imported:
                # a list of its new repository may have come first, where `#8` means another issue
                again = _body(item, item.author, known, opening=True)
                return tuple(replace(one, commands=False, owed=True) for one in again)
            if source.delivery == LISTED_EDIT_DELIVERY and not have_commands_run(
                Origin(item.id), known
            ):
                texts = _body(item, source.sender, known, opening=True, rewriting=True)
                return tuple(replace(text, listed=True) for text in texts)
            if change is ItemChange.EDITED and rewritten:
                return _body(item, source.sender, known, rewriting=True)
            # Other changes, such as an edit of the title alone, say nothing new. If the body is new all the same, it
            # counts as its author's until the webhook of its edit comes.
            return _body(item, item.author, known)
        case _:
            return ()


def _is_replaced(item: ItemSnapshot, known: State) -> bool:
    """Whether ecos has edited the lines of this body. Its edit keeps the body's time, so times cannot tell."""
    return any(one.planned and one.replaced == item.body for one in known.bodies.get(item.id, ()))


def _again(due: TextDue, known: State) -> tuple[IncomingText, ...]:
    """The text, if it is still in its place, with the author that is known."""
    origin = due.origin
    item = known.items.get(due.origin.item)
    statement = known.statements.get(origin)
    if item is None or (statement is not None and statement.text != due.text):
        return ()
    if statement is None and not origin.comment and item.body != due.text:
        return ()
    by = due.by
    at = due.at
    if statement is not None:
        writer = statement.provenance
        at = statement.at
        bot = item.author.bot if writer.by == item.author.id else writer.login.endswith("[bot]")
        by = Actor(writer.by, writer.login, bot)
    return (IncomingText(origin, due.text, due.text, by, at, commands=False, owed=True),)


def _body(
    item: ItemSnapshot, by: Actor, known: State, *, opening: bool = False, rewriting: bool = False
) -> tuple[IncomingText, ...]:
    before = known.items.get(item.id)
    old = before.body if before else None
    if item.body == old and (old is None or not (rewriting or opening)):
        return ()  # the known text, or none
    origin = Origin(item.id)
    late = before is not None and before.updated_at > item.updated_at
    statement = known.statements.get(origin)
    owed = rewriting and (statement is None or statement.provenance.by != by.id)
    if (late or item.body == old) and not owed and not opening:
        return ()
    at = item.updated_at
    new = statement is None and item.id not in PLAN_ENTRIES.of(known)
    text = IncomingText(
        origin=origin,
        text=item.body,
        before=old,
        by=by,
        at=at,
        commands=opening,
        late=late,
        owed=owed,
        unrecorded=new,
    )
    return (replace(text, created=item.created_at) if opening else text,)


def _comment(inbound: CommentWritten, known: State, me: UserId) -> tuple[IncomingText, ...]:
    comment = inbound.comment
    by = comment.author if inbound.imported else inbound.source.sender
    origin = Origin(inbound.item.id, comment.id)
    statement = known.statements.get(origin)
    gone = statement is not None and statement.at == DELETED_TEXT_TIME
    # Another installation edits its comments under the user's name.
    if gone or me in (comment.author.id, by.id) or comment.author.id == OTHER_STAND_IN_USER_ID:
        return ()
    listed = inbound.source.delivery == LISTED_EDIT_DELIVERY and not have_commands_run(
        origin, known
    )
    return (
        IncomingText(
            origin,
            comment.body,
            statement.text if statement else None,
            by,
            comment.updated_at,
            commands=not inbound.imported
            and (inbound.edited or not have_commands_run(origin, known)),
            late=statement is not None and statement.at > comment.updated_at,
            edited=inbound.edited,
            replaced=inbound.replaced,
            unrecorded=statement is None and not inbound.edited,
            newer=statement is not None and statement.at < comment.updated_at,
            listed=listed,
            created=comment.created_at if listed else None,
        ),
    )
