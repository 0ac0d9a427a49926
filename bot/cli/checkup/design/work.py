"""Checks the deadlines, the queues, and whether all work depends on a single person or token."""

from collections.abc import Iterator

from bot.basics.backoff import compute_backoff
from bot.basics.vocabulary import DAY, ItemKind, ItemState
from bot.cli.checkup.design.model import (
    START_BOT_ADVICE,
    DesignDiagnosis,
    DiagnosisLevel,
    InspectedSetup,
    report_unchecked,
)
from bot.config.crews import BUDGET_VARIABLES
from bot.config.variables import CREWS_QUEUE, IMPORTS_QUEUE, QUEUES
from bot.crews.model_client import INITIAL_BACKOFF_SECONDS
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.taken import find_taken_reason

APPEND_RETRY_SECONDS = 4
"""The time for which a member retries an append to the log."""
MIN_ISSUES_FOR_HOLDER_WARNING = 5
UNREAD_WARNING_DAYS = 7
_EFFECT_OF_NO_WORKER = {CREWS_QUEUE: "Drafts that need a crew are not written.", IMPORTS_QUEUE: "Imports are slower."}


def check_deadlines(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Warn if the deadline of requests or of crews leaves no time for the retries."""
    if setup.acting_member_count > 1 and setup.request_deadline <= APPEND_RETRY_SECONDS * 1000:
        yield DesignDiagnosis(
            "request-deadline",
            f"A request ends after {setup.request_deadline // 1000} s, "
            f"but a member repeats a write for {APPEND_RETRY_SECONDS} s "
            "while the leader changes. The caller may get an error for something that is then done.",
            f"Set ECOS_REQUEST_DEADLINE to {APPEND_RETRY_SECONDS + 1} or more.",
        )
    if CREWS_QUEUE not in setup.queues.local:
        advice = "Run this with a worker's settings, too."
        yield report_unchecked("model", "Crews run on workers, which choose their own model.", advice)
    if setup.crews.model.name != EXTRACTIVE:
        yield from _check_model_retries(setup.crews)


def _check_model_retries(crews: CrewSettings) -> Iterator[DesignDiagnosis]:
    """Warn if the crew's deadline or a budget runs out before the last try of a model call can begin."""
    tries = crews.model.attempts
    timeout_seconds = crews.model.timeout // 1000
    earlier_tries_seconds = (tries - 1) * timeout_seconds
    backoff_seconds = sum(compute_backoff(INITIAL_BACKOFF_SECONDS, retry) for retry in range(tries - 1))
    retries_text = f"A call to the model gets {tries} tries of {timeout_seconds} s"
    if crews.deadline / 1000 <= earlier_tries_seconds + backoff_seconds:
        yield DesignDiagnosis(
            "model-retries:ECOS_CREW_DEADLINE",
            f"{retries_text}, but the crew is stopped after {crews.deadline // 1000} s, before the last can begin.",
            f"Set ECOS_CREW_DEADLINE to {tries * timeout_seconds} or more.",
        )
    for name, budget in zip(BUDGET_VARIABLES, (crews.run, crews.day), strict=True):
        if budget.millis / 1000 <= earlier_tries_seconds or budget.calls < tries:
            yield DesignDiagnosis(
                f"model-retries:{name}",
                f"{retries_text}, but calls={budget.calls} seconds={budget.millis // 1000} is used up before the last.",
                f"Give {name} at least calls={tries} and seconds={tries * timeout_seconds}.",
            )


def check_single_points_of_failure(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Warn if all agents act as one person, if one holder has all taken issues, or if only one token may run crews."""
    state = setup.state
    users = [(agent.user or "").casefold() for agent in list_all_agents(state)]
    if len(users) > 1 and len({*users}) == 1 and users[0]:
        yield DesignDiagnosis(
            f"one-person:{users[0]}",
            f"All {len(users)} agents have the access of {users[0]}. All stop if that person leaves or loses it.",
            "Let some act as another person, or give them `repositories` without `as`.",
        )
    if not setup.ledger:
        reason = "Tokens, claims, and agents that were added on the terminal are in the database."
        yield report_unchecked("holders", reason)
    holders = [
        holding.by
        for item, record in state.items.items()
        if record.state is ItemState.OPEN and record.kind is ItemKind.ISSUE
        if (holding := find_taken_reason(item, state)) and holding.by
    ]
    if len(holders) >= MIN_ISSUES_FOR_HOLDER_WARNING and len({*holders}) == 1:
        yield DesignDiagnosis(
            f"one-holder:{holders[0]}",
            f"{holders[0]} has all {len(holders)} issues that are claimed or assigned. They are ready for nobody else.",
            "Release or reassign some. If several agents share this name, give each its own.",
        )
    if CREWS_QUEUE not in setup.queues.local and len(tokens := setup.list_worker_tokens(CREWS_QUEUE)) == 1:
        yield DesignDiagnosis(
            f"one-token:{tokens[0]}",
            f"Only the token {tokens[0]} may run crews. They stop if it is revoked or its worker fails.",
            f"Start a second worker with a token of its own, or add {CREWS_QUEUE} to ECOS_LOCAL_QUEUES.",
        )


def check_queues(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Report queues that have no worker or whose jobs nobody works on, and readers of events that are far behind."""
    overview = setup.queues
    is_single_member = setup.acting_member_count == 1
    for name in (queue for queue in QUEUES if queue not in overview.local):
        if not setup.ledger:
            yield report_unchecked(name, f"The queue {name} needs a worker. Their tokens are in the database.")
        elif not setup.list_worker_tokens(name):
            yield DesignDiagnosis(
                f"no-worker:{name}",
                f"ECOS_LOCAL_QUEUES lacks {name}, and no token may take these jobs. "
                + (_EFFECT_OF_NO_WORKER[name] if is_single_member else "Only a member with other settings can."),
                f"Add {name} to ECOS_LOCAL_QUEUES, or run `ecos token add NAME --work {name}` and `ecos worker`.",
                DiagnosisLevel.WRONG if is_single_member and name == CREWS_QUEUE else DiagnosisLevel.WARN,
            )
    if overview.idle is None:
        yield report_unchecked("jobs", "No running bot said which jobs wait.", START_BOT_ADVICE)
    for name, count in (overview.idle or {}).items():
        yield DesignDiagnosis(
            f"idle-queue:{name}",
            f"The queue {name} has jobs ({count}), and nobody works on one now.",
            "Start `ecos worker`. `ecos jobs` shows whether they only wait for their next attempt.",
        )
    yield from _check_event_readers(setup)


def _check_event_readers(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    if not setup.ledger:
        yield report_unchecked("readers", "The readers of events are known only where the bot runs.")
    elif setup.queues.unread is None:
        advice = "See `lag` in `redis-cli XINFO GROUPS ecosystem_events`."
        yield report_unchecked("readers", "The readers of events are in Redis, which is not asked.", advice)
    for name, age in (setup.queues.unread or {}).items():
        if age >= UNREAD_WARNING_DAYS * DAY:
            yield DesignDiagnosis(
                f"unread-events:{name}",
                f"The readers of the group {name} are {age // DAY} days behind. Unread events are never deleted.",
                f"Start its reader, such as `ecos events --group {name}`.",
            )
