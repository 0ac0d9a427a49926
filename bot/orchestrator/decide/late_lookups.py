"""Asks GitHub what has happened since a late command was written.

The state cannot say: while ecos catches up, it may lack later changes, and it does not know the time of each.
All functions raise Outage.
"""

from collections.abc import Callable, Sequence
from functools import partial
from typing import TypeVar

from bot.commands.command import Command
from bot.frozen import dataclass
from bot.github import changes, listing, reader
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent, Json
from bot.github.comment import comment_call, read_comment
from bot.github.objects import GHOST, Account, Pull, actor, instant, parse
from bot.github.port import Call, Outcome
from bot.github.reconcile import date_of
from bot.github.thumbs import Reaction, reactions_call
from bot.github.writes.marker import FAILURE_MARK, marker_of, read_counted, reply_marker
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import Subject, item_named
from bot.orchestrator.inputs.incoming_text import place_of
from bot.orchestrator.inputs.needs import Asked, Asking, ask
from bot.orchestrator.inputs.situation import ReadText
from bot.orchestrator.inputs.text_parsing import reading_of
from bot.orchestrator.rules.command_table import subject_of
from bot.orchestrator.rules.late_command import list_watched
from bot.record import action
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Origin
from bot.record.observed import (
    LATE_COMMAND_AGE,
    OTHER_STAND_IN_USER_ID,
    Change,
    EarlierAnswer,
    Hindrance,
    PermissionSeen,
    ReadLate,
)
from bot.state.feature_tables.standing_back import KeptAnswer
from bot.state.visibility import may_readers_know
from bot.vocabulary import (
    HOUR,
    Duration,
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    ItemState,
    Permission,
)

T = TypeVar("T")
_EVENTS = {"reopened": Hindrance.REOPENED, "renamed": Hindrance.EDITED}
_PLACE_OF_REPLY = 1
"""Among the actions for a command, its reply follows 👀."""


async def look_up(
    texts: Sequence[ReadText], rights: Sequence[PermissionSeen], asked: Asked, asking: Asking
) -> list[ReadLate]:
    """Return what the late commands in ``texts`` must know. One that has an answer already counts as late.

    A command that is in time, and was written after the start, costs no request.
    """
    found = [await _look_up_text(heard, rights, asked, asking) for heard in texts]
    return [late for late in found if late is not None]


async def _look_up_text(
    heard: ReadText, rights: Sequence[PermissionSeen], asked: Asked, asking: Asking
) -> ReadLate | None:
    incoming = heard.incoming
    state = asked.state
    where, installation = place_of(asked.inbound, state)
    if not heard.reading.placed or where is None or installation is None:
        return None
    is_before_start = incoming.written_at < asked.began and not incoming.edited
    if asked.now - incoming.written_at < LATE_COMMAND_AGE and not is_before_start:
        return None
    has_rights = any(
        (seen.user, seen.repo) == (incoming.by.id, where.id)
        and seen.permission.covers(Permission.TRIAGE)
        for seen in rights
    )
    if asked.app.as_user and not has_rights:
        return None  # It gets no answer.
    thread = _Item(
        id=incoming.origin.item,
        home=where,
        installation=installation,
        since=incoming.written_at,
        asked=asked,
        asking=asking,
    )
    call = reactions_call(installation, where.name, incoming.origin)
    reactions = await thread.send(call) if call else None
    github_time = date_of(reactions) if reactions else None  # The laptop's clock may be wrong.
    age = max(0, (github_time or asked.now) - incoming.written_at)
    if age < LATE_COMMAND_AGE and not is_before_start:
        return None
    earlier = await thread.read_earlier_answer(reactions)
    lacks_reaction = False
    if earlier is EarlierAnswer.NONE:
        earlier = await thread.read_earlier_reply()
        lacks_reaction = earlier is not EarlierAnswer.NONE
    if age < LATE_COMMAND_AGE and earlier is EarlierAnswer.NONE:
        return None
    found = await _find_changes(heard, thread) if has_rights else ()
    replies = await thread.list_replies() if earlier is EarlierAnswer.FAILED else []
    counted = tuple(digest for reply in replies for digest in read_counted(reply))
    hours = Duration(age - age % HOUR)
    return ReadLate(
        origin=incoming.origin,
        age=hours,
        earlier=earlier,
        changes=found,
        lacks_reaction=lacks_reaction,
        counted=counted,
    )


async def look_for_answer(kept: KeptAnswer, asked: Asked, asking: Asking) -> ReadLate | None:
    """Ask GitHub what any installation has given of the answer ``kept``. Return ``None`` if its command is gone."""
    where, installation = place_of(asked.inbound, asked.state)
    if where is None or installation is None:
        return None
    origin = kept.origin
    thread = _Item(
        id=origin.item,
        home=where,
        installation=installation,
        since=Instant(0),
        asked=asked,
        asking=asking,
    )
    if origin.comment:
        shown = await thread.send(comment_call(installation, where.name, origin))
        if read_comment(shown) is None:
            return None
    call = reactions_call(installation, where.name, origin)
    earlier = await thread.read_earlier_answer(await thread.send(call) if call else None)
    if earlier is not EarlierAnswer.NONE:
        return ReadLate(origin, Duration(0), earlier)
    markers = {marker_of(reply) for reply in await thread.list_replies()}
    if markers.isdisjoint(map(reply_marker, kept.replies)):
        return ReadLate(origin, Duration(0))
    return ReadLate(origin, Duration(0), EarlierAnswer.RAN, lacks_reaction=True)


async def _find_changes(heard: ReadText, thread: "_Item") -> tuple[Change, ...]:
    state = thread.asked.state
    where = thread.home
    commands = (placed.command for placed in heard.reading.placed)
    subjects = [subject_of(command) for command in commands if isinstance(command, Command)]
    watched: dict[IssueId, set[Hindrance]] = {}
    found: list[Change] = []
    for subject in subjects:
        named = (item_named(mention, thread.id, where, state) for mention in subject.items)
        wanted = {*subject.hindered_by, *subject.inspects}
        if wanted:
            for item in filter(None, named):
                for other in list_watched(item, subject, state):
                    watched.setdefault(other, set()).update(wanted)
        if await thread.is_revoked(subject, heard.incoming.origin):
            found.append(Change(thread.id, Hindrance.OVERRULED))
    for item, hindrances in watched.items():
        if item == thread.id:
            found += await thread.list_changes(hindrances)
            continue
        home = state.repositories.get(item.repo)
        if home and home.installation and may_readers_know(state, item.repo, where.id):
            other_item = _Item(
                id=item,
                home=home.snapshot,
                installation=home.installation,
                since=thread.since,
                asked=thread.asked,
                asking=thread.asking,
            )
            found += await other_item.list_changes(hindrances)
    return tuple(found)


@dataclass(frozen=True, slots=True)
class _Item:
    """An item on GitHub, of which the changes after ``since`` matter."""

    id: IssueId
    home: RepositorySnapshot
    installation: InstallationId
    since: Instant
    asked: Asked
    asking: Asking

    @property
    def ref(self) -> IssueRef:
        return IssueRef(self.home.name, self.id.number)

    async def send(self, call: Call) -> Outcome:
        (outcome,) = await ask(self.asking, (call,), self.installation)
        return outcome

    async def read_earlier_answer(self, outcome: Outcome | None) -> EarlierAnswer:
        """Look for 👀 with 🚀 or 😕. After a restore, those of ecos may look like its user's."""
        if outcome is None or reader.spoken(outcome, "reactions").status != 200:
            return EarlierAnswer.NONE
        reactions = reader.parsed(outcome, list[Reaction], "reactions")
        for eyes in reactions:
            if eyes.content != action.Reaction.EYES.value or eyes.user is None:
                continue
            given = {reaction.content for reaction in reactions if reaction.user == eyes.user}
            has_failed = action.Reaction.CONFUSED.value in given
            if not has_failed and action.Reaction.ROCKET.value not in given:
                continue
            if eyes.user.id == self.asked.app.user or await self._may_write(eyes.user):
                return EarlierAnswer.FAILED if has_failed else EarlierAnswer.RAN
        return EarlierAnswer.NONE

    async def read_earlier_reply(self) -> EarlierAnswer:
        """Look for the reply that ecos has posted itself for this cause."""
        marker = reply_marker(action.make_action_id(self.asked.cause, _PLACE_OF_REPLY))
        for comment in await self._list_later_comments():
            body = comment.body or ""
            if (
                comment.user
                and comment.user.id == self.asked.app.user
                and marker_of(body) == marker
            ):
                return EarlierAnswer.FAILED if marker + FAILURE_MARK in body else EarlierAnswer.RAN
        return EarlierAnswer.NONE

    async def list_replies(self) -> list[str]:
        """List the later comments of this installation and of any other."""
        writers = self.asked.app.user, OTHER_STAND_IN_USER_ID
        comments = await self._list_later_comments()
        return [
            comment.body or ""
            for comment in comments
            if comment.user and comment.user.id in writers
        ]

    async def is_revoked(self, subject: Subject, origin: Origin) -> bool:
        """Whether a later comment in this thread, of somebody who may write, revokes the command at ``origin``."""
        if subject.revoked_by is None:
            return False
        grammar = name_lookup.grammar_of(self.asked.state, self.asked.app, self.home)
        for comment in await self._list_later_comments():
            if (instant(comment.created_at), comment.id) <= (self.since, origin.comment):
                continue
            placed = reading_of(comment.body or "", grammar, plan=False).placed
            revokes = any(subject.revoked_by(line.command) for line in placed)
            if revokes and await self._may_write(comment.user):
                return True
        return False

    async def list_changes(self, wanted: set[Hindrance]) -> list[Change]:
        """List those of the ``wanted`` changes that happened. What ecos did itself is none."""
        outcome = await self.send(reader.item_call(self.installation, self.ref))
        shown = reader.if_present(outcome, Json, "an item")
        if shown is None:
            return []
        item = parse(shown, ChangedItem, "an item")
        read = reader.item_from(item)
        if read.updated_at <= self.since:
            return []
        happened = set[Hindrance]()
        is_closed_since = read.state is not ItemState.OPEN and (read.closed_at or 0) > self.since
        if is_closed_since and not self._is_ecos(shown.get("closed_by")):
            happened.add(Hindrance.CLOSED)
        if wanted.intersection(_EVENTS.values()):
            happened |= await self._read_events()
        if Hindrance.EDITED in wanted and await self._is_edited(item.node_id):
            happened.add(Hindrance.EDITED)
        if Hindrance.PUSHED in wanted and item.pull_request and await self._has_new_head():
            happened.add(Hindrance.PUSHED)
        return [Change(self.id, what) for what in Hindrance if what in happened & wanted]

    async def _list_later_comments(self) -> list[ChangedComment]:
        call = listing.changed_since(changes.thread_call(self.installation, self.ref), self.since)
        read = partial(changes.entries, shape=ChangedComment, what="comments")
        return [listed.read for listed in await self._list(call, read)]

    async def _read_events(self) -> set[Hindrance]:
        read = partial(changes.entries, shape=IssueEvent, what="issue events")
        events = await self._list(changes.events_call(self.installation, self.ref), read)
        later = (event.read for event in events if instant(event.read.created_at) > self.since)
        return {_EVENTS[event.event] for event in later if event.event in _EVENTS}

    async def _is_edited(self, node: str) -> bool:
        outcome = await self.send(changes.editors_call(self.installation, [node]))
        edit = changes.read_editors(outcome).get(node)
        return edit is not None and edit.at > self.since and not self._is_ecos(edit.by)

    async def _has_new_head(self) -> bool:
        """GitHub does not say when a commit was pushed. So a head is new unless ecos saw it by the time ``since``."""
        outcome = await self.send(changes.pull_call(self.installation, self.ref))
        pull = reader.if_present(outcome, Pull, "a pull request")
        if pull is None or pull.head is None:
            return False
        state = self.asked.state
        return state.heads.get(self.id) != pull.head.sha or state.headed[self.id] > self.since

    async def _list(self, call: Call, read: Callable[[Outcome], Sequence[T]]) -> Sequence[T]:
        try:
            return await listing.whole(self.send, call, read)
        except reader.NotOffered:
            return ()

    async def _may_write(self, account: Account | None) -> bool:
        person = actor(account, GHOST)
        if person.bot or not person.login:
            return False
        call = reader.permission_call(self.installation, self.home.name, person.login)
        return reader.read_permission(await self.send(call), person.id).covers(Permission.WRITE)

    def _is_ecos(self, account: Json | None) -> bool:
        return account is not None and account.get("id") == self.asked.app.user
