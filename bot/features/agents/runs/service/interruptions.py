"""Finds what stops a running attempt, or delays its push, through no failure of its agent."""

from bot.api.caller import Caller
from bot.features.agents.runs import rules
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.push_guard import WAITS_TO_MERGE_MESSAGE, would_push_to_pull_awaiting_merge
from bot.features.agents.runs.shared_run_rules import find_closed_pull
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.feature_tables.repairs import has_withheld_question
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers, is_open_in_served_repo
from bot.work.stops import find_stopped_plan, has_own_stop


def find_interruption(caller: Caller, booking: AttemptBooking) -> tuple[AgentAttemptEnding, str] | None:
    """Return an ending and a message if the attempt cannot go on for a reason that is not its agent's failure."""
    item = booking.item
    state = caller.state
    if is_standing_back(state):
        return AgentAttemptEnding.STOPPED, "another installation of ecos goes on"
    if find_accepted_no_change(item, state):
        return AgentAttemptEnding.ASKED, "it needs no change"
    if item.repo not in caller.works or not is_open_in_served_repo(item, state):
        return AgentAttemptEnding.STOPPED, "the issue is closed or gone"
    if has_own_stop(item, state) or find_stopped_plan(item, build_work_for_readers(state, None)):
        return AgentAttemptEnding.STOPPED, "a person stopped it"
    questions = QUESTIONS.of(state).get(item)
    work = caller.build_work_model()
    if questions and not questions[-1].settled:
        return AgentAttemptEnding.ASKED, "it asked a person"
    if has_withheld_question(item, state) and rules.find_booking_claim(booking, state) is None:
        return AgentAttemptEnding.ASKED, "it found nothing to fix, so the failed checks run once more"
    if work.get_status(item) is WorkStatus.ON_HOLD:
        return AgentAttemptEnding.STOPPED, "the issue is on hold"
    if work.get_status(item) is WorkStatus.BLOCKED:
        return AgentAttemptEnding.BLOCKED, "the issue is blocked"
    member = SHARED_RUN_MEMBERS.of(state).get(item)
    if member and find_closed_pull(member.plan, item.repo, state):
        return AgentAttemptEnding.STOPPED, "the pull request of its plan was closed"
    if rules.find_booking_claim(booking, state) is None:
        return AgentAttemptEnding.STOPPED, "its claim has ended"
    if build_budget(caller.holder.agent, state, caller.ports.now()).is_paused_by_person:
        return AgentAttemptEnding.STOPPED, "the profile is paused"
    return None


def find_stop_for_pending_merge(caller: Caller, booking: AttemptBooking) -> tuple[AgentAttemptEnding, str] | None:
    """Return an ending and a message if the attempt would push to a pull request that waits to be merged.

    An attempt in a shared run is not stopped: it waits instead.
    """
    is_shared = booking.item in SHARED_RUN_MEMBERS.of(caller.state)
    if is_shared or not would_push_to_pull_awaiting_merge(booking.item, caller.build_work_model()):
        return None
    return AgentAttemptEnding.STOPPED, WAITS_TO_MERGE_MESSAGE


def explain_publishing_delay(caller: Caller, booking: AttemptBooking, staleness: StalenessSummary | None) -> str:
    """Return why the attempt must not publish anything for now, or an empty string if it may publish."""
    if staleness and not staleness.is_lasting:
        return staleness.message
    return WAITS_TO_MERGE_MESSAGE if would_push_to_pull_awaiting_merge(booking.item, caller.build_work_model()) else ""
