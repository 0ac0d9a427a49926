"""Words the pauses, faults and limits that hold up a profile, for the dry run and for ``ecos run status``."""

from bot.features.agents.runs.bookings.limits import ProfileBudget
from bot.features.agents.runs.faults import find_runner_faults
from bot.features.agents.runs.turn import TurnCause
from bot.messaging.events.formats import format_timestamp
from bot.runner_api import run_listing
from bot.state.feature_tables.accounts import ProfilePause, RunnerBackoff
from bot.work.status import WorkModel


def explain_runner_obstacle(obstacle: TurnCause, budget: ProfileBudget, runner: str) -> str:
    """Return the message that says why ``runner`` starts nothing, and what to do about it."""
    name = budget.profile
    if obstacle is TurnCause.PAUSED and budget.pause:
        return explain_pause(budget.pause, budget)
    if obstacle is TurnCause.BACKOFF and (backoff := budget.find_backoff(runner, None)):
        return _explain_missing_program(name, backoff)
    if obstacle is TurnCause.DISK:
        return "Nothing starts, since the runner's disk is nearly full. It goes on once you have freed some space."
    reserved = ", with what running attempts may still use" if budget.is_busy else ""
    option = obstacle.value.replace("_", "-")
    command = f"`ecos run set {name} --{option} N`"
    return f"{name} is at its limit {option} for today (UTC){reserved}.\nRaise it: {command}"


def explain_pause_or_fault(budget: ProfileBudget, work: WorkModel) -> str:
    """Return what holds up the profile on any of its runners, or an empty string. Limits are left out."""
    if budget.pause:
        return explain_pause(budget.pause, budget)
    backoffs = [backoff for backoff in budget.account.backoffs if backoff.is_in_force(budget.now)]
    for backoff in backoffs:
        if backoff.repo is None:
            return _explain_missing_program(budget.profile, backoff)
    repos = {backoff.repo for backoff in backoffs if backoff.repo}
    if repos and find_runner_faults(work, repos, budget.now, only_profile=budget.profile):
        return "A fault blocks the work in at least one repository.\nDetails: `ecos brief`"
    return ""


def explain_pause(pause: ProfilePause, budget: ProfileBudget) -> str:
    """Return the sentences that say why the profile of ``budget`` has this ``pause``, and how to end it."""
    name = budget.profile
    if pause.cause and pause.until:
        return run_listing.explain_automatic_pause(name, pause.cause, format_timestamp(pause.until))
    if budget.account.pause != pause:
        return f"{name} has the capacity 0 in the team.\nDetails: `ecos team`"
    return f"{name} is paused.\nResume: `ecos run resume {name}`"


def _explain_missing_program(name: str, backoff: RunnerBackoff) -> str:
    retry = f"The next try is at {format_timestamp(backoff.until)[:19]}Z.\nRetry now: `ecos run resume {name}`"
    if backoff.lacks_bubblewrap:
        return f"bubblewrap does not start, and {name} runs nothing without it. {retry}\nDiagnose: `ecos doctor`"
    return f"A program that {name} needs did not start. Check that it is installed. {retry}"
