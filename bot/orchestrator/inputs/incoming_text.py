"""Finds which texts an inbound contains, who is responsible for them, and whether they are new.

All functions are pure, and none parses a text. Texts of bots are "mute": they confirm nothing, give no
commands, and void what a person had written there before. Registered agents count as people. Texts of ecos
itself are skipped.
"""

from typing import assert_never

from bot.basics.record import Record, replace
from bot.basics.vocabulary import InstallationId, Instant, IssueId, ItemKind, RepoId, TextId, UserId
from bot.orchestrator.inputs import page_parts
from bot.record.fact import DELETED_TEXT_TIME
from bot.record.import_pages import PageListed
from bot.record.inbound import (
    Actor,
    BackgroundWorkFailed,
    CheckRerunOrActionRequested,
    CiRunEnded,
    CommentDeleted,
    CommentWritten,
    CommitsPushed,
    FeatureInbound,
    ImportEnded,
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemRefreshSweepDue,
    ItemSnapshot,
    ItemTransferred,
    ItemWritten,
    MergeGroupChanged,
    RelationChanged,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    ReviewDismissed,
    Source,
    TerminalCommandSubmitted,
    TextRereadDue,
    Webhook,
)
from bot.record.link import Origin
from bot.record.observed import OTHER_PLACEHOLDER_USER_ID, AppIdentitySeen
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.state.feature_tables.agents import is_registered_bot, is_unregistered_bot
from bot.state.feature_tables.approvals import list_bot_editors
from bot.state.feature_tables.commands_run import have_commands_run
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import State


class IncomingText(Record):
    """A description or comment that an inbound contains, with its writer and how it relates to the known version."""

    origin: Origin
    text: TextId | None
    before: TextId | None
    """The text that was known at ``origin`` until now."""
    by: Actor
    """The account that wrote ``text``."""
    at: Instant
    """The time since which ``text`` is at ``origin``."""
    commands: bool
    """Whether the commands that the writer added are carried out."""
    late: bool = False
    """Whether a newer version of the text arrived first."""
    owed: bool = False
    """Whether the words arrived earlier with somebody else's webhook, and only this one names their author."""
    edited: bool = False
    """Whether the writer changed an existing text."""
    replaced: TextId | None = None
    """The text before the edit, if GitHub sent it."""
    by_agent: bool = False
    """Whether the writer is the bot account of a registered agent."""
    unrecorded: bool = False
    """Whether the state has no statement or entries for the text, and it is not an edit of a comment.

    Such a text can be ignored if it has no links or commands.
    """
    newer: bool = False
    """Whether the comment changed after its known version."""
    displaced: bool = False
    """Whether this is the description of a person's pull request that a bot's edit replaced by ``bot_text``."""
    bot_text: TextId | None = None
    """The text with which a bot replaced this description. It does not count."""
    listed: bool = False
    """Whether the text was edited, and none of its commands has been read before."""
    created: Instant | None = None
    """When the first version of the text was written, if its commands count from then."""
    has_other_author: bool = False
    """Whether the writer changed somebody else's comment, or one that a bot has edited."""

    @property
    def written_at(self) -> Instant:
        """The time at which the commands of the text were written."""
        return self.created or self.at

    @property
    def is_by_mute_bot(self) -> bool:
        """Whether the writer is a bot that is not a registered agent, so that the text confirms and commands
        nothing.
        """
        return self.by.bot and not self.by_agent


# The union is built only once, since building it takes longer than the isinstance check.
_INBOUNDS_WITH_SOURCE = Webhook | TextRereadDue | PageListed
_DELETIONS = (RepositoryChange.DELETED, InstallationChange.DELETED)


def get_inbound_source(inbound: Inbound) -> Source | None:
    """Return the source (delivery, installation, repository and sender) of ``inbound``, or None if it has none.

    Only a webhook, a listed page and a text that is read again have a source.
    """
    return inbound.source if isinstance(inbound, _INBOUNDS_WITH_SOURCE) else None


def get_repository_and_installation(
    inbound: Inbound, state: State
) -> tuple[RepositorySnapshot | None, InstallationId | None]:
    """Return the repository of ``inbound``, and the installation to use for requests there."""
    source = get_inbound_source(inbound)
    if source is not None:
        return source.repository, source.installation
    if not isinstance(inbound, FeatureInbound):
        return None, None
    repository = state.repositories.get(inbound.item.repo)
    return (repository.snapshot, repository.installation) if repository else (None, None)


def get_repository_written_in(inbound: Inbound) -> RepositorySnapshot | None:
    """Return the repository in which the text of ``inbound`` was written.

    A bare number such as ``#4`` means an item of that repository, also after a transfer.
    """
    if isinstance(inbound, ItemWritten) and inbound.moved_from is not None:
        return inbound.moved_from
    if isinstance(inbound, TextRereadDue):
        return inbound.written_in
    source = get_inbound_source(inbound)
    return source.repository if source is not None else None


def get_inbound_item(inbound: Inbound) -> ItemSnapshot | None:
    """Return the snapshot of the item that was written, or whose comment was written or deleted; otherwise None."""
    match inbound:
        case CommentWritten() | CommentDeleted() | ItemWritten():
            return inbound.item
        case _:
            return None


def get_ordering_item(inbound: Inbound) -> IssueId | None:
    """Return the item that serves as the lane of ``inbound``: all causes in one lane must be decided in order.

    An inbound that concerns no single item has no lane, and gives None.
    """
    match inbound:
        case CommentWritten() | CommentDeleted() | ItemWritten():
            return inbound.item.id
        case ItemDeleted() | ItemTransferred() | ReviewDismissed():
            return inbound.item
        case RelationChanged(_, link):
            return link.source  # both ends send a webhook, so both must be in one lane
        case TextRereadDue(_, origin):
            return origin.item
        case MergeGroupChanged():
            return inbound.pull
        case (
            RepositoryChanged() | InstallationChanged() | CheckRerunOrActionRequested() | CommitsPushed() | CiRunEnded()
        ):
            return None
        case FeatureInbound() | BackgroundWorkFailed():
            return inbound.item
        case TerminalCommandSubmitted() | ItemRefreshSweepDue() | ImportEnded() | PageListed():
            return None
        case _:
            assert_never(inbound)


def get_changed_repositories(inbound: Inbound) -> frozenset[RepoId]:
    """Return the repositories whose name, readers or installation ``inbound`` changes."""
    match inbound:
        case RepositoryChanged(Source(repository=RepositorySnapshot(id=repo))):
            return frozenset((repo,))
        case InstallationChanged(added=added, removed=removed):
            return frozenset((*(repository.id for repository in added), *removed, *inbound.out_of_reach))
        case _:
            return frozenset()


def is_imported(inbound: Inbound) -> bool:
    """Return whether ``inbound`` comes from an import or from reading a text again, and not from a webhook."""
    is_imported_text = isinstance(inbound, (CommentWritten, ItemWritten)) and inbound.imported
    return is_imported_text or isinstance(inbound, (TextRereadDue, PageListed))


def is_from_removed_source(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` is a webhook of a removed repository or installation, other than its deletion."""
    if not (state.removed_repos or state.deleted_installations) or not isinstance(inbound, Webhook):
        return False
    if isinstance(inbound, (RepositoryChanged, InstallationChanged)) and inbound.change in _DELETIONS:
        return False
    source = inbound.source
    is_repository_removed = source.repository is not None and source.repository.id in state.removed_repos
    return is_repository_removed or source.installation in state.deleted_installations


def is_stale_import(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` was imported from a repository or item that ecos lost access to before the
    decision.
    """
    if isinstance(inbound, PageListed):
        return not _is_source_accessible(inbound.source, state)
    if not isinstance(inbound, (CommentWritten, ItemWritten)) or not inbound.imported:
        return False
    is_item_gone = isinstance(inbound, CommentWritten) and inbound.item.id not in state.items
    return is_item_gone or not _is_source_accessible(inbound.source, state)


def _is_source_accessible(source: Source, state: State) -> bool:
    """Return whether the repository of ``source`` is still known, and still belongs to the same installation."""
    repository = state.repositories.get(source.repository.id) if source.repository else None
    return repository is not None and repository.installation == source.installation


def list_incoming_texts(inbound: Inbound, state: State, own_user: UserId) -> tuple[IncomingText, ...]:
    """Return the texts of ``inbound`` that may be new compared with ``state``, the item's body first."""
    if is_stale_import(inbound, state) or is_from_removed_source(inbound, state):
        return ()
    if isinstance(inbound, ItemWritten) and inbound.replaced and is_description_edit_by_bot(inbound, state, own_user):
        return (_find_displaced_description(inbound, state),)
    texts = _extract_texts(inbound, state, own_user)
    return tuple([_mark_if_by_agent(text, state, own_user) if text.by.bot else text for text in texts])


def is_description_edit_by_bot(written: ItemWritten, state: State, own_user: UserId) -> bool:
    """Tell whether a bot without rights edited the description of somebody else's pull request."""
    item = written.item
    editor = written.source.sender
    return (
        item.kind is ItemKind.PULL_REQUEST
        and written.change is ItemChange.EDITED
        and editor.id not in (own_user, item.author.id)
        and is_unregistered_bot(editor, item.id.repo, state)
    )


def _find_displaced_description(written: ItemWritten, state: State) -> IncomingText:
    """Return the description that a bot's edit replaced, since it goes on counting.

    Usually it is the known one. If not, webhooks came out of order, and it counts as the author's.
    """
    item = written.item
    origin = Origin(written.item.id)
    known_item = state.items.get(item.id)
    statement = state.statements.get(origin)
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


def _mark_if_by_agent(text: IncomingText, state: State, own_user: UserId) -> IncomingText:
    """Return ``text``, with ``by_agent`` set if its writer is the bot of an agent that works in the repository."""
    is_agent = text.by.id != own_user and is_registered_bot(text.by, text.origin.item.repo, state)
    return replace(text, by_agent=True) if is_agent else text


def find_text_in_inbound(inbound: Inbound, text: TextId, app: AppIdentitySeen | None) -> IncomingText | None:
    """Return the place, writer and time of ``text`` as ``inbound`` contains it, regardless of the state.

    Return None if ``inbound`` does not contain the text, or contains it as a comment of ecos. Such a comment
    states nothing, whoever edits it.
    """
    comment = inbound.comment if isinstance(inbound, CommentWritten) else None
    if comment and app and (comment.body, comment.author.id) == (text, app.user):
        return None
    if isinstance(inbound, PageListed):
        items = (listed_item.item for listed_item in inbound.items if listed_item.item.body == text)
        origins = [(Origin(item.id), item.author, item.updated_at) for item in items]
        origins += [
            (listed_text.origin, listed_text.by, listed_text.at)
            for listed_text in inbound.texts
            if listed_text.text == text
        ]
        return next(
            (
                IncomingText(origin=origin, text=text, before=None, by=by, at=written_at, commands=False)
                for origin, by, written_at in origins
            ),
            None,
        )
    incoming_texts = _extract_texts(inbound, State(), UserId(0))
    return next((incoming for incoming in incoming_texts if incoming.text == text), None)


def _extract_texts(inbound: Inbound, state: State, own_user: UserId) -> tuple[IncomingText, ...]:
    """Return the texts of ``inbound`` that may be new, each with its writer. Texts of agents are not marked yet."""
    match inbound:
        case TextRereadDue():
            return _extract_reread_text(inbound, state)
        case PageListed():
            return tuple(
                [text for due in page_parts.list_page_texts(inbound) for text in _extract_reread_text(due, state)]
            )
        case CommentWritten():
            is_body_outdated = inbound.imported or (
                inbound.source.sender.id == own_user and _is_body_replaced_by_ecos(inbound.item, state)
            )
            body = () if is_body_outdated else _extract_body_text(inbound.item, inbound.item.author, state)
            return body + _extract_comment_text(inbound, state, own_user)
        case CommentDeleted(_, item):
            return _extract_body_text(item, item.author, state)
        case ItemWritten(source, item, relayed=True):
            return _extract_body_text(item, source.sender, state, rewriting=True)
        case ItemWritten(Source(sender=Actor(id=by)), change=ItemChange.EDITED) if by == own_user:
            return ()  # the webhook of the person's edit says who wrote the text around ecos's section
        case ItemWritten(source, item, change, rewritten, moved_from=moved_from):
            # a transfer opens the issue elsewhere and says nothing new: its commands ran where it was opened first
            is_opened_by_author = change is ItemChange.OPENED and source.sender.id == item.author.id
            if is_opened_by_author and moved_from is None and not have_commands_run(Origin(item.id), state):
                return _extract_body_text(item, source.sender, state, opening=True)
            if moved_from is not None and inbound.imported:
                # a list of its new repository may have come first, where `#8` means another issue
                body_texts = _extract_body_text(item, item.author, state, opening=True)
                return tuple(replace(text, commands=False, owed=True) for text in body_texts)
            if source.delivery == LISTED_EDIT_DELIVERY and not have_commands_run(Origin(item.id), state):
                texts = _extract_body_text(item, source.sender, state, opening=True, rewriting=True)
                return tuple(replace(text, listed=True) for text in texts)
            if change is ItemChange.EDITED and rewritten:
                return _extract_body_text(item, source.sender, state, rewriting=True)
            # Other changes, such as an edit of the title alone, say nothing new. If the body is new all the same, it
            # counts as its author's until the webhook of its edit comes.
            return _extract_body_text(item, item.author, state)
        case _:
            return ()


def _is_body_replaced_by_ecos(item: ItemSnapshot, state: State) -> bool:
    """Return whether ecos has edited the lines of this version of the item's body.

    An edit by ecos keeps the body's time, so comparing times cannot tell.
    """
    return any(edit.planned and edit.replaced == item.body for edit in state.body_edits.get(item.id, ()))


def _extract_reread_text(due: TextRereadDue, state: State) -> tuple[IncomingText, ...]:
    """Return the text that ``due`` asks to read again, with its known author, if the text is still in its place."""
    origin = due.origin
    item = state.items.get(due.origin.item)
    statement = state.statements.get(origin)
    if item is None or (statement is not None and statement.text != due.text):
        return ()
    if statement is None and not origin.comment and item.body != due.text:
        return ()
    author = due.by
    written_at = due.at
    if statement is not None:
        writer = statement.provenance
        written_at = statement.written_at
        is_bot = item.author.bot if writer.by == item.author.id else writer.login.endswith("[bot]")
        author = Actor(writer.by, writer.login, is_bot)
    return (IncomingText(origin, due.text, due.text, author, written_at, commands=False, owed=True),)


def _extract_body_text(
    item: ItemSnapshot, writer: Actor, state: State, *, opening: bool = False, rewriting: bool = False
) -> tuple[IncomingText, ...]:
    """Return the body of ``item`` as a text by ``writer``, or nothing if it brings no news.

    ``opening`` says that the writer opened the item, so its commands run. ``rewriting`` says that the writer
    edited the body.
    """
    known_item = state.items.get(item.id)
    known_body = known_item.body if known_item else None
    if item.body == known_body and (known_body is None or not (rewriting or opening)):
        return ()  # the known text, or none
    origin = Origin(item.id)
    late = known_item is not None and known_item.updated_at > item.updated_at
    statement = state.statements.get(origin)
    owed = rewriting and (statement is None or statement.provenance.by != writer.id)
    if (late or item.body == known_body) and not owed and not opening:
        return ()
    updated_at = item.updated_at
    is_unrecorded = statement is None and item.id not in PLAN_ENTRIES.of(state)
    text = IncomingText(
        origin=origin,
        text=item.body,
        before=known_body,
        by=writer,
        at=updated_at,
        commands=opening,
        late=late,
        owed=owed,
        unrecorded=is_unrecorded,
    )
    return (replace(text, created=item.created_at) if opening else text,)


def _extract_comment_text(inbound: CommentWritten, state: State, own_user: UserId) -> tuple[IncomingText, ...]:
    """Return the comment of ``inbound`` as an incoming text, or nothing if it is deleted or ecos wrote or edited it."""
    comment = inbound.comment
    writer = comment.author if inbound.imported else inbound.source.sender
    origin = Origin(inbound.item.id, comment.id)
    statement = state.statements.get(origin)
    is_deleted = statement is not None and statement.written_at == DELETED_TEXT_TIME
    # Another installation edits its comments under the user's name.
    if is_deleted or own_user in (comment.author.id, writer.id) or comment.author.id == OTHER_PLACEHOLDER_USER_ID:
        return ()
    listed = inbound.source.delivery == LISTED_EDIT_DELIVERY and not have_commands_run(origin, state)
    bot_editors = list_bot_editors(origin.item, comment.created_at, state) if inbound.edited else []
    return (
        IncomingText(
            origin,
            comment.body,
            statement.text if statement else None,
            writer,
            comment.updated_at,
            commands=not inbound.imported and (inbound.edited or not have_commands_run(origin, state)),
            late=statement is not None and statement.written_at > comment.updated_at,
            edited=inbound.edited,
            replaced=inbound.replaced,
            unrecorded=statement is None and not inbound.edited,
            newer=statement is not None and statement.written_at < comment.updated_at,
            listed=listed,
            created=comment.created_at if listed else None,
            has_other_author=writer.id != comment.author.id or bool(bot_editors),
        ),
    )
