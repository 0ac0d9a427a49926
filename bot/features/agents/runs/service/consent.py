"""Asks GitHub what decides whether a runner may act on a request, and records the operator's consent."""

from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId, IssueRef, Language, Permission, RepoId, UserId
from bot.features.agents.runs.consent.facts import RequestsSeen
from bot.features.agents.runs.consent.texts import explain_request_wait
from bot.features.agents.runs.service.issue_text import hash_stored_issue_text
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.tools.repairs import find_repairable_pull
from bot.github import changes, listing, reader
from bot.github.objects import NOBODY, GitHubAccount, parse_shape, to_actor, to_instant
from bot.orchestrator.say.audience import Audience
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor, hash_branch_name
from bot.runner_api import consent as types
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.consent import (
    NOTED_REQUESTS,
    RequestKind,
    WorkRequest,
    list_request_waits,
    list_unnoted_requests,
    move_to_end_of_second,
)
from bot.state.feature_tables.landings import OWN_MERGES
from bot.state.model import State
from bot.text.skills import hash_label_as_skill
from bot.work.named_people import NamedPeople
from bot.work.requests import attach_consents, list_attempt_requests


def read_named_people(works_for: types.WorksFor) -> NamedPeople:
    account = _convert_account(works_for.account) if works_for.account else None
    return NamedPeople(account, works_for.logins, works_for.includes_writers)


def _convert_account(account: types.Account) -> Actor:
    return Actor(UserId(account.id), account.login, bot=account.login.endswith("[bot]"))


def list_requesters(caller: Caller, profile: str) -> tuple[str, ...]:
    """List the people whose requests wait for the runner of ``profile``, as far as ``caller`` may see them."""
    waits = (wait for wait in list_request_waits(caller.state) if wait.item.repo in caller.sees)
    return tuple(sorted({wait.by.login for wait in waits if wait.profile == profile} - {""}))


async def fetch_writers(
    caller: Caller, people: NamedPeople, requests: Iterable[WorkRequest]
) -> frozenset[tuple[UserId, RepoId]]:
    """Fetch who has write access, among those on whose access ``requests`` depend. Raises Outage."""
    writers = set()
    for request in people.list_unallowed(requests, lambda *_: False):
        for person in people.list_possible_writers(request):
            if (await caller.access.fetch_role(person, request.item.repo)).is_at_least(Permission.WRITE):
                writers.add((person.id, request.item.repo))
    return frozenset(writers)


async def fetch_unallowed(
    caller: Caller, people: NamedPeople, issue: IssueId, pull: IssueId | None
) -> list[WorkRequest]:
    """List the requests that keep an attempt at ``issue`` from starting, as of the state on return. Raises Outage."""
    writers = await fetch_writers(caller, people, list_attempt_requests(issue, pull, caller.build_work_model()))
    requests = list_attempt_requests(issue, pull, caller.build_work_model())
    return people.list_unallowed(requests, lambda *writer: writer in writers)


async def read_unseen_changes(calls: Calls, caller: Caller, people: NamedPeople, issue: IssueId) -> None:
    """Record who has labelled and edited ``issue``, since ecos may have imported it or missed a webhook.

    GitHub is not asked if a named person has approved the text. Raises Outage.
    """
    state = caller.state
    approval = find_current_approval(issue, state)
    if issue not in state.items or (approval and people.names(approval.by)):
        return
    own_accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
    requests = [request for request in await _fetch_changes(caller, issue) if request.by.id not in own_accounts]
    await _record_requests(calls, issue, [request for request in requests if not people.names(request.by)])


async def _fetch_changes(caller: Caller, issue: IssueId) -> list[WorkRequest]:
    """Fetch each change of the title, the last edit of the body, and who has last set the label for agents."""
    repository = caller.state.repositories[issue.repo]
    if (installation := repository.installation) is None:
        return []
    send = caller.access.github.send
    ref = IssueRef(repository.snapshot.name, issue.number)
    label = caller.state.policy.agent_rules.runner_label
    label_digest = hash_label_as_skill(label) if label else None
    read_events = partial(changes.parse_entries, shape=changes.IssueEvent, subject="the events of an issue")
    labels = []
    edits = []
    for entry in await listing.fetch_all_pages(send, changes.build_issue_events_call(installation, ref), read_events):
        event = entry.read
        at = to_instant(event.created_at)
        if event.event == "renamed":
            edits.append(WorkRequest(RequestKind.EDIT, to_actor(event.actor), move_to_end_of_second(at), issue))
        elif event.event == "labeled" and event.label and hash_label_as_skill(event.label.name) == label_digest:
            labels = [WorkRequest(RequestKind.START, to_actor(event.actor), at, issue)]
    shown = reader.parse_if_present(
        await send(reader.build_item_call(installation, ref)), changes.ChangedItem, "an item"
    )
    if shown and shown.node_id:
        last_edits = changes.read_editors(await send(changes.build_editors_call(installation, [shown.node_id])))
        if edit := last_edits.get(shown.node_id):
            editor = to_actor(parse_shape(edit.by, GitHubAccount, "an editor")) if edit.by else NOBODY
            edits.append(WorkRequest(RequestKind.EDIT, editor, move_to_end_of_second(edit.at), issue))
    return [*labels, *edits]


async def _record_requests(calls: Calls, item: IssueId, requests: Iterable[WorkRequest]) -> None:
    if news := list_unnoted_requests(item, requests, calls.replica.state):
        await calls.submit_and_await_decision(RequestsSeen(item, news))


async def check_pushes(calls: Calls, caller: Caller, params: types.CheckPushes) -> str:
    """Say whom the work on the item waits for, if it may not have these pushes. Raises Outage and UserMistake."""
    item = caller.resolve_workable_item(params.item)
    people = read_named_people(params.works_for)
    pushes = (push for push in params.pushes if push.repository_id in caller.sees)
    requests = [_describe_push(push, item, caller.state, caller.ports.now()) for push in pushes]
    if len(requests) < len(params.pushes):
        return "it needs commits of a repository that ecos does not show to this runner"
    requests = [attach_consents(request, caller.state) for request in requests]
    writers = await fetch_writers(caller, people, requests)
    if not (unallowed := people.list_unallowed(requests, lambda *writer: writer in writers)):
        return ""
    await _record_requests(calls, item, [replace(request, allowed_by=()) for request in unallowed])
    return _explain_wait(caller, people, item, unallowed)


async def check_words(calls: Calls, caller: Caller, params: types.CheckWords) -> str:
    """Say whom an attempt waits for, if its context has words that are not allowed. Raises Outage and UserMistake."""
    item = caller.resolve_workable_item(params.item)
    people = read_named_people(params.works_for)
    if hash_stored_issue_text(caller, item) != params.text_digest:
        await read_unseen_changes(calls, caller, people, item)
    unallowed = await fetch_unallowed(caller, people, item, find_repairable_pull(caller, item))
    return _explain_wait(caller, people, item, unallowed) if unallowed else ""


def find_named_people(item: IssueId, state: State, runners: Iterable[Runner]) -> NamedPeople | None:
    """Return the people for whom the runner of the attempt at ``item`` works, if the bot knows them."""
    if (run := AGENT_RUNS.of(state).get(item)) is None:
        return None
    attempt = run.attempts[-1]
    booking = find_booking(attempt.profile, attempt.token, state)
    same_process = (runner for runner in runners if booking and runner.name == booking.runner)
    members = (member for runner in same_process for member in runner.chain)
    return next((member.people for member in members if member.profile == attempt.profile), None)


async def refuse_unallowed_words(caller: Caller, item: IssueId, people: NamedPeople | None) -> None:
    """Raise UserMistake if the agent at work on ``item`` would read words that nobody has allowed. Raises Outage."""
    if (run := AGENT_RUNS.of(caller.state).get(item)) is None:
        return
    attempt = run.attempts[-1]
    unallowed = await fetch_unallowed(caller, people or NamedPeople(), item, find_repairable_pull(caller, item))
    words = (request for request in unallowed if request.kind.has_words or request.kind is RequestKind.TEXT)
    # After a restart of the bot, a busy runner has not yet said for whom it works. It has checked the older words.
    if any(people or request.at >= attempt.began for request in words):
        raise UserMistake(
            "somebody has written on this issue or its plan since you began, and nobody has allowed you to read that. "
            "Go on with the task as your prompt has it."
        )


def _explain_wait(caller: Caller, people: NamedPeople, item: IssueId, unallowed: Sequence[WorkRequest]) -> str:
    audience = Audience(caller.state, lambda _: None, caller.ports.pages)  # An agent may read how an attempt ended.
    wait = people.describe_wait(unallowed, caller.holder.agent)
    return f"it {explain_request_wait(item, wait, audience, Language.ENGLISH)}".rstrip(".")


def _describe_push(push: types.ReportedPush, item: IssueId, state: State, now: Instant) -> WorkRequest:
    """Describe ``push`` as a request at the pull request that has it, or else at ``item``."""
    by = _find_pusher(push, state)
    at = None if push.at is None else move_to_end_of_second(Instant(push.at))
    if push.is_to_source:
        batch = BATCH_ISSUES.of(state).get(item)
        return WorkRequest(RequestKind.SOURCE, by, at or now, batch.plan if batch else item)
    pull = next(_list_pulls_of_push(push, item, state), None)
    if pull is None:
        noted = (row for row in NOTED_REQUESTS.of(state).get(item, ()) if row.kind is RequestKind.PUSH)
        first_seen = next((row.at for row in noted if (row.by, row.item) == (by, item)), now)
        # No pull request has shown these commits, so an earlier consent was not about them.
        return WorkRequest(RequestKind.PUSH, by, max(at or first_seen, first_seen), item)
    snapshot = state.items[pull]
    at = at or state.head_reported_at.get(pull) or snapshot.updated_at
    # Whoever allows a pull request has seen the commits with which it was opened, even in that second.
    at = snapshot.created_at if at <= move_to_end_of_second(snapshot.created_at) else at
    return WorkRequest(RequestKind.PUSH, by, at, pull, state.head_commits.get(pull, ""))


def _find_pusher(push: types.ReportedPush, state: State) -> Actor:
    """Return who has made ``push``. GitHub names ecos's own account for a merge, whoever has asked for that."""
    merges = (merge for pull, merge in OWN_MERGES.of(state).items() if pull.repo == push.repository_id)
    if own_merge := next((merge for merge in merges if merge.commit == push.commit), None):
        return own_merge.asked_by
    return _convert_account(push.account) if push.account else NOBODY


def _list_pulls_of_push(push: types.ReportedPush, item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the open pull requests whose branches have ``push``, those of ``item`` first."""
    digests = {hash_branch_name(branch) for branch in push.branches}
    branches = BRANCHES.of(state)
    for pull in (item, *sorted(find_closing_items(item, state)), *sorted(state.head_commits)):
        is_open = pull.repo == push.repository_id and pull in state.items and state.items[pull].is_open_pull
        if is_open and pull in branches and branches[pull].head in digests:
            yield pull
