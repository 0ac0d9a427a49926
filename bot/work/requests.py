"""Lists what people have done that a piece of work would act on, each with those who have allowed it. Pure.

``named_people.py`` says which of these requests a runner accepts.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId
from bot.record.link import Provenance
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import PLAN_APPROVERS, find_current_approval
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.consent import (
    NOTED_REQUESTS,
    WORK_CONSENTS,
    Consent,
    RequestComment,
    RequestKind,
    WorkRequest,
)
from bot.state.feature_tables.holds import find_unsettled_question
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES, RecurringChange
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import Request, is_agent_pull, is_persons_pull
from bot.state.feature_tables.run_requests import RUN_REQUESTS, find_script, lacks_required_label
from bot.state.feature_tables.shared_runs import find_joined_pull, list_pull_members
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import WorkModel
from bot.work.surrounding_plans import list_links_to_plan, list_nearest_plans

_KINDS_OF_CONTENT = (RequestKind.EDIT, RequestKind.PUSH, RequestKind.SOURCE)


def list_attempt_requests(issue: IssueId, pull: IssueId | None, work: WorkModel) -> list[WorkRequest]:
    """List the requests behind an attempt at ``issue``. ``pull`` is the pull request that it would repair."""
    state = work.state
    if issue not in state.items:
        return []
    requests = [
        *_list_task_requests(issue, work),
        *_list_noted(issue, state, RequestKind.EDIT, RequestKind.PUSH, RequestKind.SOURCE),
        *_list_words_beside_task(issue, work),
        *_list_plan_feedback(issue, state),
    ]
    question = find_unsettled_question(issue, state)
    if question and (answer := question.answer) and answer.author:
        request = _build_request(RequestKind.ANSWER, answer.author, answer.at, issue, state)
        requests.append(
            replace(request, comment=RequestComment(answer.comment, answer.text) if answer.comment else None)
        )
    if pull:
        requests += (
            replace(
                _build_request(RequestKind.FEEDBACK, asker, repair.written, pull, state),
                comment=_find_comment(repair, pull),
            )
            for repair in list_open_repair_requests(pull, state)
            if (asker := repair.asker)
        )
        requests += _list_noted(pull, state, RequestKind.FEEDBACK, RequestKind.RESUME)
    return requests


def _find_comment(repair: Request, pull: IssueId) -> RequestComment | None:
    """Return the comment or review that asks for ``repair``, if it is on ``pull``. Other threads have other readers."""
    comment = repair.review or (repair.comment if repair.thread in (None, pull) else None)
    text = repair.wish.words.text if repair.wish else repair.text
    return RequestComment(comment, text) if comment else None


def list_test_requests(pull: IssueId, state: State, asked: tuple[Actor, Instant] | None = None) -> list[WorkRequest]:
    """List the requests behind a job that runs the code of ``pull``. ``asked`` is who has asked for it, and when."""
    requests = _list_noted(pull, state, RequestKind.PUSH)
    snapshot = state.items.get(pull)
    # An agent's pull request may have any author. The runner looks who has pushed its commits.
    if snapshot and not is_agent_pull(pull, state):
        requests.append(_build_request(RequestKind.TEST, snapshot.author, snapshot.created_at, pull, state))
    if asked:
        requests.append(_build_request(RequestKind.TEST, *asked, pull, state))
    return requests


def list_merge_requests(pull: IssueId, by: Actor, asked_at: Instant, state: State) -> list[WorkRequest]:
    """List the requests behind a test of ``pull`` for the merge that ``by`` has asked for."""
    return [*list_test_requests(pull, state), _build_request(RequestKind.MERGE, by, asked_at, pull, state)]


def list_split_requests(plan: IssueId, asker: Provenance, asked_at: Instant, state: State) -> list[WorkRequest]:
    """List the requests behind a job that plans ``plan``, or tries a script for it. Asking allows its text for that."""
    person = Actor(asker.by, asker.login)
    own_request = _build_request(RequestKind.SPLIT, person, asked_at, plan, state)
    return [own_request, *list_plan_requests(plan, state, Consent(person, asked_at, asked_at))]


def list_plan_requests(plan: IssueId, state: State, consent: Consent | None) -> list[WorkRequest]:
    """List the requests behind a job whose agent reads ``plan``. ``consent`` holds for this job alone."""
    if (snapshot := state.items.get(plan)) is None:
        return []
    # A consent came after the plan, also if this machine's clock is behind GitHub's.
    written_at = min(snapshot.created_at, consent.at) if consent else snapshot.created_at
    requests = [
        _build_request(RequestKind.TEXT, snapshot.author, written_at, plan, state),
        *_list_noted(plan, state, RequestKind.EDIT, RequestKind.PUSH),
    ]
    consents = [consent] if consent else []
    return [request if request.kind is RequestKind.PUSH else _add_consents(request, consents) for request in requests]


def build_recurring_change_request(plan: IssueId, recurring_change: RecurringChange, state: State) -> WorkRequest:
    """Return the request behind each repetition of the script or copy that was approved in ``plan``."""
    return _build_request(
        RequestKind.TEXT,
        Actor(recurring_change.by.by, recurring_change.by.login),
        recurring_change.given_at,
        plan,
        state,
    )


def find_recurring_change_of_occurrence(item: IssueId, state: State) -> tuple[IssueId, RecurringChange] | None:
    """Return the order of which ``item`` is a repetition or an issue of one, with the plan that approved it."""
    batch = BATCH_ISSUES.of(state).get(item)
    master = batch.plan if batch else item
    return next((row for row in RECURRING_CHANGES.of(state).items() if row[1].last_round == master != row[0]), None)


def attach_consents(request: WorkRequest, state: State) -> WorkRequest:
    """Return ``request`` with the people who have allowed it at its item."""
    request = _add_consents(request, _list_consents(request.item, state))
    if request.kind is RequestKind.SOURCE and (repeated := find_recurring_change_of_occurrence(request.item, state)):
        plan, recurring_change = repeated
        approval = Consent(
            Actor(recurring_change.by.by, recurring_change.by.login),
            recurring_change.given_at,
            recurring_change.given_at,
        )
        request = _add_consents(request, (approval, *WORK_CONSENTS.of(state).get(plan, ())))
    if request.kind in (RequestKind.TEXT, RequestKind.EDIT) and (text := find_current_approval(request.item, state)):
        request = replace(request, allowed_by=(*request.allowed_by, text.by))  # A later edit would have ended it.
    return request


def _list_task_requests(issue: IssueId, work: WorkModel) -> Iterator[WorkRequest]:
    """Yield the requests of whoever has written ``issue``, and of whoever has given it to agents."""
    state = work.state
    text = _build_text_request(issue, state)
    for request in (text, *_list_start_requests(issue, state)):
        yield (
            _trace_to_plan(request, work) if state.items[issue].author.bot and request.by.id == text.by.id else request
        )


def _build_text_request(item: IssueId, state: State) -> WorkRequest:
    """Return the request of whoever has written ``item``. For what a bot has filed, that is who has approved it."""
    snapshot = state.items[item]
    approval = find_current_approval(item, state)
    writer = approval.by if approval and snapshot.author.bot else snapshot.author
    return _build_request(RequestKind.TEXT, writer, snapshot.created_at, item, state)


def _list_start_requests(issue: IssueId, state: State) -> list[WorkRequest]:
    """List who has given ``issue`` to agents. Either the label or a command does that, so one named person will do."""
    if not state.policy.agent_rules.runner_label:
        return []
    starts = []
    if not lacks_required_label(issue, state):
        starts = _list_noted(issue, state, RequestKind.START)
        if not starts:
            return []  # ecos has set it, or has imported it. GitHub is asked about that before an attempt.
    if run := RUN_REQUESTS.of(state).get(issue):
        starts.append(_build_request(RequestKind.START, run.by, run.at, issue, state))
    people = tuple(person for start in starts for person in start.people)
    return [replace(start, allowed_by=people) for start in starts[:1]]


def _trace_to_plan(request: WorkRequest, work: WorkModel) -> WorkRequest:
    """Move ``request`` to the plan for which ecos has filed its issue, so that one consent there allows all of them."""
    state = work.state
    if repeated := find_recurring_change_of_occurrence(request.item, state):
        plan, recurring_change = repeated
        if recurring_change.by.by != request.by.id:
            return request
        allowed_by = (*request.allowed_by, *build_recurring_change_request(plan, recurring_change, state).allowed_by)
        return attach_consents(replace(request, item=recurring_change.last_round, allowed_by=allowed_by), state)
    for plan in sorted(work.list_open_containing_items(request.item)):
        if (approver := PLAN_APPROVERS.of(state).get(plan)) and approver.id == request.by.id:
            return _add_consents(replace(request, item=plan), WORK_CONSENTS.of(state).get(plan, ()))
    return request


def _list_words_beside_task(issue: IssueId, work: WorkModel) -> list[WorkRequest]:
    """List the comments, plans and other issues that the agent of ``issue`` reads, and who has resumed it or a plan.

    Whoever has written, approved or allowed the issue since has allowed them for it, if it led to that plan by then.
    """
    state = work.state
    requests = _list_noted(issue, state, RequestKind.FEEDBACK)
    for plan in () if find_script(issue, state) else list_nearest_plans(issue, work):
        requests += (*list_description_requests(plan, work), *_list_noted(plan, state, RequestKind.FEEDBACK))
    if joined_pull := find_joined_pull(issue, state):
        others = (other for other in list_pull_members(joined_pull, state) if other != issue)
        requests += (edit for other in others for edit in _list_noted(other, state, RequestKind.EDIT))
    elif is_persons_pull(issue, state):
        for closed in work.get_neighbours(issue).closes:
            requests += list_description_requests(closed, work)
    for item in sorted({issue, *find_reachable(issue, work.find_containing_items)}):
        requests += _list_noted(item, state, RequestKind.RESUME)
    snapshot = state.items[issue]
    consents = [*WORK_CONSENTS.of(state).get(issue, ())]
    if not snapshot.author.bot:
        consents.append(Consent(snapshot.author, snapshot.created_at, snapshot.created_at))
    if approval := find_current_approval(issue, state):
        consents.append(Consent(approval.by, approval.at, approval.at))
    requests += _repeat_for_later_links(requests, consents, issue, work)
    return [request if request.item == issue else _add_consents(request, consents) for request in requests]


def list_description_requests(item: IssueId, work: WorkModel) -> list[WorkRequest]:
    """List who has written and edited ``item``, whose description an agent reads beside its task."""
    state = work.state
    requests = _list_noted(item, state, RequestKind.EDIT)
    if item in state.items and not (text := _build_text_request(item, state)).by.bot:
        requests.append(_trace_to_plan(text, work) if state.items[item].author.bot else text)
    return requests


def _repeat_for_later_links(
    requests: Iterable[WorkRequest], consents: Sequence[Consent], issue: IssueId, work: WorkModel
) -> list[WorkRequest]:
    """Repeat the words on plans that ``consents`` cover, for each link that has brought them to ``issue`` later.

    Whoever has made the link has allowed them.
    """
    state = work.state
    own_user = state.app and state.app.user
    list_links = cache(lambda plan: list_links_to_plan(issue, plan, work))
    repeated = []
    for request in requests:
        is_on_plan = request.item != issue and request.kind is not RequestKind.RESUME
        if not (is_on_plan and any(_covers(consent, request) for consent in consents)):
            continue
        for link in list_links(request.item):
            makers = [Actor(maker.by, maker.login) for maker in link.makers]
            if link.began_at > request.at and any(maker.id != own_user for maker in makers):
                repeated.append(replace(request, at=link.began_at, allowed_by=(*request.allowed_by, *makers)))
    return repeated


def _list_plan_feedback(issue: IssueId, state: State) -> Iterator[WorkRequest]:
    """Yield the feedback on plans that the next agent of ``issue`` reads with its task."""
    for plan, plan_feedback in PLAN_FEEDBACK.of(state).items():
        for feedback in plan_feedback:
            if issue in (*feedback.pending, *feedback.unbegun):
                request = _build_request(RequestKind.FEEDBACK, feedback.by, feedback.written, plan, state)
                yield _add_consents(request, WORK_CONSENTS.of(state).get(issue, ()))


def _list_noted(item: IssueId, state: State, *kinds: RequestKind) -> list[WorkRequest]:
    return [
        attach_consents(request, state)
        for request in NOTED_REQUESTS.of(state).get(item, ())
        if request.kind in kinds and not _is_outdated(request, state)
    ]


def _is_outdated(request: WorkRequest, state: State) -> bool:
    """Return whether the pull request of a push has ended or changed, so that a runner must look again."""
    if not request.head:
        return False
    pull = state.items.get(request.item)
    return pull is None or not pull.is_open_pull or state.head_commits.get(request.item) != request.head


def _build_request(kind: RequestKind, by: Actor, at: Instant, item: IssueId, state: State) -> WorkRequest:
    return attach_consents(WorkRequest(kind, by, at, item), state)


def _list_consents(item: IssueId, state: State) -> Iterator[Consent]:
    yield from WORK_CONSENTS.of(state).get(item, ())
    if merge := find_merge_request(item, state):
        request, _ = merge
        yield Consent(request.by, request.at, request.informed_at, is_for_tests=True)


def _add_consents(request: WorkRequest, consents: Iterable[Consent]) -> WorkRequest:
    people = (consent.by for consent in consents if _covers(consent, request))
    return replace(request, allowed_by=tuple(dict.fromkeys((*request.allowed_by, *people))))


def _covers(consent: Consent, request: WorkRequest) -> bool:
    if consent.is_for_tests and not request.kind.is_about_commits:
        return False
    return request.at <= (consent.content_at if request.kind in _KINDS_OF_CONTENT else consent.at)
