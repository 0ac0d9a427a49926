"""Closes the issues that a merge settles and that GitHub leaves open.

These are issues that the description names in words which GitHub does not know, where ``close_issues`` is on; and
issues whose holder named the pull request in ``done``, or that have joined it.
"""

from collections.abc import Iterator
from dataclasses import replace

from bot.features.branches.tracking import carried_by
from bot.github import reader
from bot.github.writes.planned import closing_call, send_again, send_planned, unplanned
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.inputs import adoption, name_lookup, needs, reply_limit
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import EMPTY_PARSED_TEXT, Situation, TextRequest
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.action import Action, Reply
from bot.record.detail import Detail
from bot.record.inbound import Inbound, ItemChange, ItemWritten
from bot.record.kind import kind
from bot.record.link import Link, Origin
from bot.record.message import Message
from bot.state import table
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import is_declared_by_done, list_issues_closed_by
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, has_state, list_pull_members
from bot.state.feature_tables.silence import get_silence_end
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.repo_settings import should_close_issues
from bot.state.visibility import may_readers_know
from bot.text.links import in_pull_request
from bot.text.templates import Texts
from bot.vocabulary import Instant, IssueId, ItemState, Permission, Relation
from bot.work.closing import determine_closer_without_keyword
from bot.work.endings import is_done
from bot.work.grounds import find_status_inputs
from bot.work.status import build_work_for_readers, is_workable

TEXTS = Texts(__file__)
MOST = 50
"""The most issues that one description closes."""


@kind("closable-seen")
class ClosableSeen(Detail):
    """The issues that the description closed at the merge, in repositories where the merger has triage rights."""

    issues: tuple[IssueId, ...]


@kind("close-merged")
class CloseMerged(Action):
    """Close ``item`` for a merge ``at`` this time."""

    item: IssueId
    at: Instant


@kind("closed-by-merge")
class ClosedByMerge(Message):
    """``pull`` is ``None`` if the readers may not know of it."""

    pull: IssueId | None


def due(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    if is_imported(inbound):
        return
    state = changes.after
    pulls = dict(_promised(changes)) | dict(_list_joined(changes))
    pulls |= dict(_stated_closings(inbound, situation, state))
    for issue, pull in pulls.items():
        at = state.since.get(pull, situation.now)
        if not _is_unchanged(issue, at, state) or not adoption.is_adopted(issue.repo, state):
            continue
        yield CloseMerged(issue, at)
        speaks = get_silence_end(issue, state) <= situation.now and not _by_github(
            pull, issue, state
        )
        if speaks and reply_limit.has_room_for_reply(issue, situation):
            named = pull if may_readers_know(state, pull.repo, issue.repo) else None
            yield Reply(issue, (ClosedByMerge(named),))


def _stated_closings(
    inbound: Inbound, situation: Situation, state: State
) -> Iterator[tuple[IssueId, IssueId]]:
    seen = situation.observed.details.get(ClosableSeen)
    if seen is not None and isinstance(inbound, ItemWritten):
        work = build_work_for_readers(state, None)
        for issue in seen.issues:
            record = state.links.get(Link(inbound.item.id, Relation.CLOSES, issue))
            unlinked = record is not None and not record.is_in_effect
            if (
                issue in state.items
                and not unlinked
                and determine_closer_without_keyword(issue, work).closes_issue
            ):
                yield issue, inbound.item.id


def _promised(changes: DecisionChanges) -> Iterator[tuple[IssueId, IssueId]]:
    """The pull requests named in ``done`` that are newly named or newly on the default branch, with their issues."""
    before = changes.before
    after = changes.after
    links = {*table.find_changed_keys(before.links, after.links)}
    for pull in {*changes.faces, *BRANCHES.find_changed_keys(before, after)}:
        links.update(
            Link(pull, Relation.CLOSES, issue) for issue in list_issues_closed_by(pull, after)
        )

    def holds(link: Link, state: State) -> bool:
        pull = state.items.get(link.source)
        merged = pull is not None and pull.state is ItemState.MERGED
        return merged and is_declared_by_done(link, state) and is_done(link.source, state)

    for link in sorted(one for one in links if one.relation is Relation.CLOSES):
        if holds(link, after) and not holds(link, before):
            yield link.target, link.source


def _list_joined(changes: DecisionChanges) -> Iterator[tuple[IssueId, IssueId]]:
    """List the issues whose commit is newly on the default branch, if their pull request's description lacks them."""
    before = changes.before
    after = changes.after
    members = (
        JOINT_RUN_MEMBERS.of(after).get(issue)
        for issue in JOINT_RUN_MEMBERS.find_changed_keys(before, after)
    )
    newly_joined = {member.pull for member in members if member and member.pull}
    for pull in sorted({*changes.faces, *BRANCHES.find_changed_keys(before, after), *newly_joined}):
        landed_before = _list_landed_members(pull, before)
        for issue in _list_landed_members(pull, after):
            if issue not in landed_before and not _by_github(pull, issue, after):
                yield issue, pull


def _list_landed_members(pull: IssueId, state: State) -> list[IssueId]:
    has_landed = has_state(pull, ItemState.MERGED, state) and is_done(pull, state)
    return list(list_pull_members(pull, state)) if has_landed else []


def _by_github(pull: IssueId, issue: IssueId, state: State) -> bool:
    """Whether GitHub closes ``issue`` too, and says so itself."""
    statement = state.statements.get(Origin(pull))
    evidence = statement.evidence if statement else ()
    return any(one.keyword and one.link.target == issue for one in evidence)


def _is_unchanged(issue: IssueId, at: Instant, state: State) -> bool:
    """Whether ``issue`` is open, and nobody has reopened it since the merge."""
    return is_workable(issue, state) and state.since.get(issue, 0) <= at


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    for pull in carried_by(inbound, state):
        yield from map(
            make_item_key, (*list_issues_closed_by(pull, state), *list_pull_members(pull, state))
        )


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    merge = asked.inbound
    state = asked.state
    if not isinstance(merge, ItemWritten) or merge.change is not ItemChange.CLOSED:
        return (), ()
    if merge.branches is None or merge.branches.base or not merge.branches.merged_at:
        return (), ()
    homes = {
        repo: (one.installation, one.snapshot.name)
        for repo, one in state.repositories.items()
        if one.installation is not None and should_close_issues(state, one.snapshot)
    }
    named = await _left_by_github(merge, asked, asking) if homes else []
    issues = [one for one in named if one.repo in homes][:MOST]
    by = merge.merged_by or merge.source.sender
    repos = sorted({one.repo for one in issues})
    calls = tuple(reader.permission_call(*homes[repo], by.login) for repo in repos)
    outcomes = await needs.ask_github(asking, calls, asked.own)
    rights = {
        repo: reader.read_permission(one, by.id) for repo, one in zip(repos, outcomes, strict=True)
    }
    issues = [one for one in issues if rights[one.repo].is_at_least(Permission.TRIAGE)]
    asked.wanted.update(
        make_item_key(one) for issue in issues for one in find_status_inputs(issue, state)
    )
    return ((ClosableSeen(tuple(issues)),) if issues else ()), ()


async def _left_by_github(
    merge: ItemWritten, asked: GatherRequest, asking: GatherSources
) -> list[IssueId]:
    """The items that the description closes only in words which GitHub does not know.

    It is the description of the merge's own webhook: the state may know a later one already.
    """
    state = asked.state
    body = merge.item.body
    where = merge.source.repository
    if body is None:
        return []
    grammar = name_lookup.get_thread_grammar(state, asked.app, where)
    mute = (body,) if is_unregistered_bot(merge.item.author, merge.item.id.repo, state) else ()
    look = TextRequest((body,), ((body, None),), grammar, mute=mute, bodies=(body,), pulls=(body,))
    reading = (await asking.read_texts(look)).readings.get(body, EMPTY_PARSED_TEXT)
    named = set[IssueId]()
    known = set[IssueId]()
    for claim in in_pull_request(reading.claims):
        if claim.closes and (found := name_lookup.look_up_mention(claim.mention, where, state)):
            (known if claim.known_to_github else named).add(found[1])
    return sorted(named - known)


def _worded(task: Task, action: CloseMerged, audience: Audience) -> Task:
    if not _is_unchanged(action.item, action.at, audience.state):
        return task
    return replace(task, plan=closing_call(task))


WORDING = MessageRenderer(
    ClosedByMerge,
    lambda message, audience: TEXTS[audience.language].closed(
        name=audience.render_item_link(message.pull) if message.pull else ""
    ),
)
NEEDS = DecisionNeeds(_keys, ask=_ask)
WRITE = WriteKind(
    action=CloseMerged,
    target=make_item_target("state"),
    urgency=Urgency.GATE,
    late_duplicate=LateWriteHarm.NONE,
    perform=send_planned,
    settle=send_again,
    describe=lambda action, log: f"close {log.format_item(action.item)}",
    worded=_worded,
    idle=lambda task, _: unplanned(task),
)
