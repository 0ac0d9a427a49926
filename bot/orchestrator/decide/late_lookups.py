"""Asks GitHub what has happened since a late command was written.

The state cannot tell: while ecos catches up, it may lack later changes, and it does not know the time of
each. All functions may raise Outage.
"""

from collections.abc import Callable, Sequence
from functools import partial

from bot.basics.record import Record
from bot.basics.vocabulary import HOUR, Duration, InstallationId, Instant, IssueId, IssueRef, ItemState, Permission
from bot.commands.command import Command
from bot.github import changes, listing, reader
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent, Json
from bot.github.comment import build_comment_call, read_comment_body
from bot.github.objects import GitHubAccount, Pull, parse_shape, to_actor, to_instant
from bot.github.port import Call, Outcome
from bot.github.reconcile import read_date_header
from bot.github.thumbs import GitHubReaction, build_reactions_call
from bot.github.writes.marker import FAILURE_MARK, build_reply_marker, find_marker, parse_counted_commands_mark
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import CommandSubject, predict_command_item
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.incoming_text import get_repository_and_installation
from bot.orchestrator.inputs.situation import TextUpdate
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.rules.command_table import get_command_subject
from bot.orchestrator.rules.late_command import list_watched_items
from bot.record import action
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Origin
from bot.record.observed import (
    LATE_COMMAND_AGE,
    OTHER_PLACEHOLDER_USER_ID,
    Change,
    CommandsReadLate,
    EarlierCommandOutcome,
    LateCommandSkipReason,
    PermissionSeen,
)
from bot.record.snapshots import GHOST
from bot.state.feature_tables.standing_back import KeptAnswer
from bot.state.visibility import may_readers_know

_HINDRANCE_BY_EVENT = {"reopened": LateCommandSkipReason.REOPENED, "renamed": LateCommandSkipReason.EDITED}
_REPLY_ORDINAL = 1
"""The position of the reply among the actions for a command. It follows the 👀 reaction."""


async def look_up_late_commands(
    texts: Sequence[TextUpdate], rights: Sequence[PermissionSeen], request: GatherRequest, asking: GatherSources
) -> list[CommandsReadLate]:
    """Return, for each of the ``texts`` that has late commands, what has happened since it was written.

    A command that has an answer already counts as late. A command that is in time, and was written after the
    start, costs no request.
    """
    results = [await _look_up_text(read_text, rights, request, asking) for read_text in texts]
    return [late for late in results if late is not None]


async def _look_up_text(
    read_text: TextUpdate, rights: Sequence[PermissionSeen], request: GatherRequest, asking: GatherSources
) -> CommandsReadLate | None:
    """Return what has happened since the commands of one text were written; ``None`` if it has no late
    command to answer.
    """
    incoming = read_text.incoming
    state = request.state
    repository, installation = get_repository_and_installation(request.inbound, state)
    if not read_text.parsed.placed or repository is None or installation is None:
        return None
    is_before_start = incoming.written_at < request.began and not incoming.edited
    if request.now - incoming.written_at < LATE_COMMAND_AGE and not is_before_start:
        return None
    has_rights = any(
        (seen.user, seen.repo) == (incoming.by.id, repository.id) and seen.permission.is_at_least(Permission.TRIAGE)
        for seen in rights
    )
    if request.app.as_user and not has_rights:
        return None  # It gets no answer.
    thread = _ItemHistoryReader(
        id=incoming.origin.item,
        home=repository,
        installation=installation,
        since=incoming.written_at,
        asked=request,
        asking=asking,
    )
    call = build_reactions_call(installation, repository.name, incoming.origin)
    reactions = await thread.send(call) if call else None
    github_time = read_date_header(reactions) if reactions else None  # The laptop's clock may be wrong.
    age = max(0, (github_time or request.now) - incoming.written_at)
    if age < LATE_COMMAND_AGE and not is_before_start:
        return None
    earlier = await thread.read_earlier_answer(reactions)
    lacks_reaction = False
    if earlier is EarlierCommandOutcome.NONE:
        earlier = await thread.read_earlier_reply(_list_subjects(read_text))
        lacks_reaction = earlier is not EarlierCommandOutcome.NONE
    if age < LATE_COMMAND_AGE and earlier is EarlierCommandOutcome.NONE:
        return None
    later_changes = await _find_changes(read_text, thread) if has_rights else ()
    replies = await thread.list_replies() if earlier is EarlierCommandOutcome.FAILED else []
    counted = tuple(digest for reply in replies for digest in parse_counted_commands_mark(reply))
    rounded_age = Duration(age - age % HOUR)
    return CommandsReadLate(
        origin=incoming.origin,
        age=rounded_age,
        earlier=earlier,
        changes=later_changes,
        lacks_reaction=lacks_reaction,
        counted=counted,
    )


async def look_up_earlier_answer(
    kept_answer: KeptAnswer, request: GatherRequest, asking: GatherSources
) -> CommandsReadLate | None:
    """Ask GitHub how much of ``kept_answer`` any installation has already posted. Return ``None`` if its
    command is gone.
    """
    repository, installation = get_repository_and_installation(request.inbound, request.state)
    if repository is None or installation is None:
        return None
    origin = kept_answer.origin
    thread = _ItemHistoryReader(
        id=origin.item, home=repository, installation=installation, since=Instant(0), asked=request, asking=asking
    )
    if origin.comment:
        comment_outcome = await thread.send(build_comment_call(installation, repository.name, origin))
        if read_comment_body(comment_outcome) is None:
            return None
    call = build_reactions_call(installation, repository.name, origin)
    earlier = await thread.read_earlier_answer(await thread.send(call) if call else None)
    if earlier is not EarlierCommandOutcome.NONE:
        return CommandsReadLate(origin, Duration(0), earlier)
    markers = {find_marker(reply) for reply in await thread.list_replies()}
    if markers.isdisjoint(map(build_reply_marker, kept_answer.replies)):
        return CommandsReadLate(origin, Duration(0))
    return CommandsReadLate(origin, Duration(0), EarlierCommandOutcome.RAN, lacks_reaction=True)


def _list_subjects(read_text: TextUpdate) -> list[CommandSubject]:
    commands = (placed.command for placed in read_text.parsed.placed)
    return [get_command_subject(command) for command in commands if isinstance(command, Command)]


async def _find_changes(read_text: TextUpdate, thread: _ItemHistoryReader) -> tuple[Change, ...]:
    """Return the changes, since the text was written, to the items that its commands depend on."""
    state = thread.asked.state
    thread_repository = thread.home
    watched: dict[IssueId, set[LateCommandSkipReason]] = {}
    found_changes: list[Change] = []
    for subject in _list_subjects(read_text):
        named_items = (predict_command_item(mention, thread.id, thread_repository, state) for mention in subject.items)
        relevant = {*subject.hindered_by, *subject.inspects}
        if relevant:
            for item in filter(None, named_items):
                for other in list_watched_items(item, subject, state):
                    watched.setdefault(other, set()).update(relevant)
        if await thread.is_revoked(subject, read_text.incoming.origin):
            found_changes.append(Change(thread.id, LateCommandSkipReason.OVERRULED))
    for item, hindrances in watched.items():
        if item == thread.id:
            found_changes += await thread.list_changes(hindrances)
            continue
        repository = state.repositories.get(item.repo)
        if repository and repository.installation and may_readers_know(state, item.repo, thread_repository.id):
            other_item = _ItemHistoryReader(
                id=item,
                home=repository.snapshot,
                installation=repository.installation,
                since=thread.since,
                asked=thread.asked,
                asking=thread.asking,
            )
            found_changes += await other_item.list_changes(hindrances)
    return tuple(found_changes)


class _ItemHistoryReader(Record):
    """Reads from GitHub what has happened to one item after the time ``since``."""

    id: IssueId
    home: RepositorySnapshot
    """The item's repository."""
    installation: InstallationId
    since: Instant
    asked: GatherRequest
    asking: GatherSources

    @property
    def ref(self) -> IssueRef:
        return IssueRef(self.home.name, self.id.number)

    async def send(self, call: Call) -> Outcome:
        (outcome,) = await ask_github(self.asking, (call,), self.installation)
        return outcome

    async def read_earlier_answer(self, outcome: Outcome | None) -> EarlierCommandOutcome:
        """Return how a command was answered before, judging by its reactions in ``outcome``: 👀 with 🚀 or 😕.

        After a backup was restored, ecos's reactions may look like its user's. So those of anybody who may
        write count too.
        """
        if outcome is None or reader.require_answer(outcome, "reactions").status != 200:
            return EarlierCommandOutcome.NONE
        reactions = reader.parse_answer(outcome, list[GitHubReaction], "reactions")
        for eyes in reactions:
            if eyes.content != action.Reaction.EYES.value or eyes.user is None:
                continue
            user_reactions = {reaction.content for reaction in reactions if reaction.user == eyes.user}
            has_failed = action.Reaction.CONFUSED.value in user_reactions
            if not has_failed and action.Reaction.ROCKET.value not in user_reactions:
                continue
            if eyes.user.id == self.asked.app.user or await self._may_write(eyes.user):
                return EarlierCommandOutcome.FAILED if has_failed else EarlierCommandOutcome.RAN
        return EarlierCommandOutcome.NONE

    async def read_earlier_reply(self, subjects: Sequence[CommandSubject]) -> EarlierCommandOutcome:
        """Return how a command was answered before, judging by ecos's own reply to this cause, or by its report."""
        action_id = action.make_action_id(self.asked.cause, _REPLY_ORDINAL)
        for comment in await self._list_later_comments():
            body = comment.body or ""
            if comment.user and self.asked.is_reply_of_action(action_id, comment.user.id, body):
                return (
                    EarlierCommandOutcome.FAILED
                    if build_reply_marker(action_id) + FAILURE_MARK in body
                    else EarlierCommandOutcome.RAN
                )
        phrases = [subject.report_phrase for subject in subjects if subject.report_phrase]
        replies = await self.list_replies() if phrases else []
        is_reported = any(phrase in reply for phrase in phrases for reply in replies)
        return EarlierCommandOutcome.RAN if is_reported else EarlierCommandOutcome.NONE

    async def list_replies(self) -> list[str]:
        """Return the bodies of the later comments that this or any other installation of ecos wrote."""
        writers = self.asked.app.user, OTHER_PLACEHOLDER_USER_ID
        comments = await self._list_later_comments()
        return [comment.body or "" for comment in comments if comment.user and comment.user.id in writers]

    async def is_revoked(self, subject: CommandSubject, origin: Origin) -> bool:
        """Return whether a later comment in this thread, by somebody who may write, revokes the command at
        ``origin``.
        """
        if subject.revoked_by is None:
            return False
        grammar = name_lookup.get_thread_grammar(self.asked.state, self.asked.app, self.home)
        for comment in await self._list_later_comments():
            if (to_instant(comment.created_at), comment.id) <= (self.since, origin.comment):
                continue
            placed = parse_content(comment.body or "", grammar, plan=False).placed
            revokes = any(subject.revoked_by(line.command) for line in placed)
            if revokes and await self._may_write(comment.user):
                return True
        return False

    async def list_changes(self, relevant: set[LateCommandSkipReason]) -> list[Change]:
        """Return those of the ``relevant`` changes that have happened to the item. What ecos did itself does
        not count.
        """
        outcome = await self.send(reader.build_item_call(self.installation, self.ref))
        item_json = reader.parse_if_present(outcome, Json, "an item")
        if item_json is None:
            return []
        item = parse_shape(item_json, ChangedItem, "an item")
        parsed = reader.convert_issue(item)
        if parsed.updated_at <= self.since:
            return []
        happened = set[LateCommandSkipReason]()
        is_closed_since = parsed.state is not ItemState.OPEN and (parsed.closed_at or 0) > self.since
        if is_closed_since and not self._is_ecos(item_json.get("closed_by")):
            happened.add(LateCommandSkipReason.CLOSED)
        if relevant.intersection(_HINDRANCE_BY_EVENT.values()):
            happened |= await self._fetch_event_hindrances()
        if LateCommandSkipReason.EDITED in relevant and await self._is_edited(item.node_id):
            happened.add(LateCommandSkipReason.EDITED)
        if LateCommandSkipReason.PUSHED in relevant and item.pull_request and await self._has_new_head():
            happened.add(LateCommandSkipReason.PUSHED)
        return [Change(self.id, hindrance) for hindrance in LateCommandSkipReason if hindrance in happened & relevant]

    async def _list_later_comments(self) -> list[ChangedComment]:
        call = listing.add_since_filter(changes.build_issue_comments_call(self.installation, self.ref), self.since)
        parse_page = partial(changes.parse_entries, shape=ChangedComment, subject="comments")
        return [listed.read for listed in await self._fetch_all_pages(call, parse_page)]

    async def _fetch_event_hindrances(self) -> set[LateCommandSkipReason]:
        """Return whether the item was reopened or renamed after ``since``, as a set of hindrances."""
        parse_page = partial(changes.parse_entries, shape=IssueEvent, subject="issue events")
        events = await self._fetch_all_pages(changes.build_issue_events_call(self.installation, self.ref), parse_page)
        later_events = (event.read for event in events if to_instant(event.read.created_at) > self.since)
        return {_HINDRANCE_BY_EVENT[event.event] for event in later_events if event.event in _HINDRANCE_BY_EVENT}

    async def _is_edited(self, node: str) -> bool:
        """Return whether somebody other than ecos last edited the item's body, and did so after ``since``."""
        outcome = await self.send(changes.build_editors_call(self.installation, [node]))
        edit = changes.read_editors(outcome).get(node)
        return edit is not None and edit.at > self.since and not self._is_ecos(edit.by)

    async def _has_new_head(self) -> bool:
        """Return whether the pull request got a new head commit after ``since``.

        GitHub does not say when a commit was pushed. So a head counts as new unless ecos saw it by that time.
        """
        outcome = await self.send(changes.build_pull_call(self.installation, self.ref))
        pull = reader.parse_if_present(outcome, Pull, "a pull request")
        if pull is None or pull.head is None:
            return False
        state = self.asked.state
        return state.head_commits.get(self.id) != pull.head.sha or state.head_reported_at[self.id] > self.since

    async def _fetch_all_pages[T](self, call: Call, parse_page: Callable[[Outcome], Sequence[T]]) -> Sequence[T]:
        """Return the entries of all pages of a list, or none if this GitHub server does not offer it."""
        try:
            return await listing.fetch_all_pages(self.send, call, parse_page)
        except reader.NotOffered:
            return ()

    async def _may_write(self, account: GitHubAccount | None) -> bool:
        person = to_actor(account, GHOST)
        if person.bot or not person.login:
            return False
        call = reader.build_permission_call(self.installation, self.home.name, person.login)
        return reader.read_permission(await self.send(call), person.id).is_at_least(Permission.WRITE)

    def _is_ecos(self, account: Json | None) -> bool:
        return account is not None and account.get("id") == self.asked.app.user
