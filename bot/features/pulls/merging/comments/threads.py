"""Lists the threads in which people comment on the work of a plan or a pull request, with their recipients. Pure."""

from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, IssueId
from bot.features.pulls.merging.comments.rule import Recipient, ThreadKind
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.features.pulls.merging.request.selection import find_open_pulls, find_parts
from bot.orchestrator.say.audience import Audience
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.state.feature_tables.attempts import AGENT_RUNS, find_intervention_reason
from bot.state.feature_tables.comment_receipts import list_handed_versions, map_delivered_versions
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_open_repair_requests, takes_feedback
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.model import State
from bot.work.surrounding_plans import list_nearest_plans


class Thread(Record):
    item: IssueId
    kind: ThreadKind
    recipients: tuple[Recipient, ...]
    """There are none for a pull request that no runner can repair."""


def list_threads(item: IssueId, audience: Audience) -> list[Thread]:
    """List the open pull requests of ``item``, the issues whose agents have finished, and the plans of those."""
    state = audience.state
    threads = []
    waiting = {
        issue: _describe_recipient(issue, issue, state)
        for issue in sorted(find_parts(item, audience, FOREVER))
        if audience.is_open(issue) and is_waiting_for_answer(issue, state)
    }
    for pull in sorted(find_open_pulls(item, audience)):
        recipients = {
            issue: _describe_recipient(issue, issue if issue.repo == pull.repo else pull, state, pull)
            for issue in sorted(list_issues_of_pull(pull, state))
            if _has_run(issue, state) and audience.is_open(issue) and takes_feedback(pull, state)
        }
        waiting |= recipients
        threads.append(Thread(pull, ThreadKind.PULL, tuple(recipients.values())))
    waiting = {issue: recipient for issue, recipient in waiting.items() if audience.can_see_item(issue)}
    threads += (Thread(issue, ThreadKind.ISSUE, (recipient,)) for issue, recipient in waiting.items())
    plans = {plan for issue in waiting for plan in list_nearest_plans(issue, audience.work)}
    for plan in sorted(plans - waiting.keys()):
        parts = (part for part in sorted(find_parts(plan, audience, FOREVER)) if _has_run(part, state))
        of_plan = tuple(waiting.get(part) or _describe_recipient(part, None, state) for part in parts)
        threads.append(Thread(plan, ThreadKind.PLAN, of_plan))
    return [thread for thread in threads if thread.item in state.items and audience.can_see_item(thread.item)]


def is_waiting_for_answer(issue: IssueId, state: State) -> bool:
    """Return whether the agent has only asked, or said "Already done". An answer starts it again, not a repair."""
    if not (_has_run(issue, state) and find_open_question(issue, state)):
        return False
    last = AGENT_RUNS.of(state)[issue].attempts[-1]
    return last.ending is AgentAttemptEnding.ASKED and not last.repairs


def _has_run(issue: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(issue)
    return bool(run and run.attempts and issue in state.items)


def _describe_recipient(
    issue: IssueId, address: IssueId | None, state: State, pull: IssueId | None = None
) -> Recipient:
    run = AGENT_RUNS.of(state)[issue]
    delivered = map_delivered_versions(issue, state)
    return Recipient(
        issue=issue,
        created_at=state.items[issue].created_at,
        address=address,
        delivered=frozenset(delivered),
        delivered_on_request=frozenset(
            version
            for version, attempts in delivered.items()
            if any(not FEEDBACK_REASONS.isdisjoint(attempt.repairs) for attempt in attempts)
        ),
        in_hand=frozenset(_list_versions_in_hand(issue, state) if run.is_running else ()),
        is_repair_due=pull is not None and _is_repair_due(issue, pull, state),
    )


def _list_versions_in_hand(issue: IssueId, state: State) -> tuple[str, ...]:
    attempt = AGENT_RUNS.of(state)[issue].attempts[-1]
    may_skip_agent = attempt.repairs and FEEDBACK_REASONS.isdisjoint(attempt.repairs)
    return () if may_skip_agent else list_handed_versions(issue, attempt.token, state)


def _is_repair_due(issue: IssueId, pull: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state)[issue]
    if find_intervention_reason(issue, state) or find_open_question(issue, state):
        return False
    begun = get_repair_state(pull, state).handed if run.is_running else ()
    return any(
        (request.issue or find_issue_for_repair(pull, state)) == issue
        for request in list_open_repair_requests(pull, state)
        if request.flaw in FEEDBACK_REASONS and request.key not in begun
    )
