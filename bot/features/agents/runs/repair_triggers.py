"""Lists the causes of a repair together with their words. Pure."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.ci_runs import list_failed_head_runs
from bot.state.feature_tables.repair_causes import format_check_key, list_postponed_requests, list_repair_causes
from bot.state.feature_tables.repair_triggers import RepairTrigger
from bot.state.feature_tables.repairs import Request, get_repair_state
from bot.state.model import State


def list_repair_triggers(pull: IssueId, issue: IssueId, state: State) -> tuple[RepairTrigger, ...]:
    """List what a repair of ``pull`` for ``issue`` would answer if it began now."""
    requests = {request.key: request for request in get_repair_state(pull, state).requests}
    postponed = {request.key for request in list_postponed_requests(pull, issue, state)}
    check_names = {format_check_key(run): run.name for run in list_failed_head_runs(pull, state)}
    return tuple(
        build_request_trigger(requests[cause.key])
        if cause.key in requests
        else RepairTrigger(cause.flaw.value, cause.at, text=check_names.get(cause.key.partition(":")[2]))
        for cause in list_repair_causes(pull, state)
        if cause.key not in postponed
    )


def build_request_trigger(request: Request) -> RepairTrigger:
    feedback = request.wish
    place = feedback.place if feedback else None
    return RepairTrigger(
        reason=request.flaw.value,
        at=request.at,
        login=feedback.by.login if feedback else request.login,
        text=request.text,
        wish=feedback.words if feedback else None,
        path=place.path if place else None,
        line=place.line if place else None,
        review=request.review,
    )
