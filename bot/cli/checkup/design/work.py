"""Deadlines, queues, and the people and tokens that all work depends on."""

from collections.abc import Iterator

from bot.cli.checkup.design.model import START_THE_BOT, Finding, Level, Setup, unchecked
from bot.config.crews import BUDGET_VARIABLES
from bot.config.messaging import CREWS_QUEUE, IMPORTS_QUEUE, QUEUES
from bot.crews.model_client import INITIAL_BACKOFF_SECONDS
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.claims import find_taken_reason
from bot.vocabulary import DAY, ItemKind, ItemState

APPEND = 4
"""Seconds for which a member repeats an append."""
MANY_ISSUES = 5
UNREAD_DAYS = 7
_WITHOUT_WORKER = {
    CREWS_QUEUE: "Drafts that need a crew are not written.",
    IMPORTS_QUEUE: "Imports are slower.",
}


def deadlines(setup: Setup) -> Iterator[Finding]:
    if setup.members > 1 and setup.request_deadline <= APPEND * 1000:
        yield Finding(
            "request-deadline",
            f"A request ends after {setup.request_deadline // 1000} s, but a member repeats a write for {APPEND} s "
            "while the leader changes. The caller may get an error for something that is then done.",
            f"Set ECOS_REQUEST_DEADLINE to {APPEND + 1} or more.",
        )
    if CREWS_QUEUE not in setup.queues.local:
        mend = "Run this with a worker's settings, too."
        yield unchecked("model", "Crews run on workers, which choose their own model.", mend)
    if setup.crews.model.name != EXTRACTIVE:
        yield from _model_retries(setup.crews)


def _model_retries(crews: CrewSettings) -> Iterator[Finding]:
    tries = crews.model.attempts
    each = crews.model.timeout // 1000
    calling = (tries - 1) * each
    pauses = INITIAL_BACKOFF_SECONDS * (2 ** (tries - 1) - 1)
    retries = f"A call to the model gets {tries} tries of {each} s"
    if crews.deadline / 1000 <= calling + pauses:
        yield Finding(
            "model-retries:ECOS_CREW_DEADLINE",
            f"{retries}, but the crew is stopped after {crews.deadline // 1000} s, before the last can begin.",
            f"Set ECOS_CREW_DEADLINE to {tries * each} or more.",
        )
    for name, budget in zip(BUDGET_VARIABLES, (crews.run, crews.day), strict=True):
        if budget.millis / 1000 <= calling or budget.calls < tries:
            yield Finding(
                f"model-retries:{name}",
                f"{retries}, but calls={budget.calls} seconds={budget.millis // 1000} is used up before the last.",
                f"Give {name} at least calls={tries} and seconds={tries * each}.",
            )


def single_points(setup: Setup) -> Iterator[Finding]:
    state = setup.state
    users = [(one.user or "").casefold() for one in list_all_agents(state)]
    if len(users) > 1 and len({*users}) == 1 and users[0]:
        yield Finding(
            f"one-person:{users[0]}",
            f"All {len(users)} agents have the rights of {users[0]}. All stop if that person leaves or loses them.",
            "Let some act as another person, or give them `repositories` without `as`.",
        )
    if not setup.ledger:
        reason = "Tokens, claims, and agents that were added on the terminal are in the ledger."
        yield unchecked("holders", reason)
    holders = [
        held.by
        for item, known in state.items.items()
        if known.state is ItemState.OPEN and known.kind is ItemKind.ISSUE
        if (held := find_taken_reason(item, state)) and held.by
    ]
    if len(holders) >= MANY_ISSUES and len({*holders}) == 1:
        yield Finding(
            f"one-holder:{holders[0]}",
            f"{holders[0]} has all {len(holders)} issues that are claimed or assigned. They are ready for nobody else.",
            "Release or reassign some. If several agents share this name, give each its own.",
        )
    if CREWS_QUEUE not in setup.queues.local and len(tokens := setup.workers(CREWS_QUEUE)) == 1:
        yield Finding(
            f"one-token:{tokens[0]}",
            f"Only the token {tokens[0]} may run crews. They stop if it is revoked or its worker fails.",
            f"Start a second worker with a token of its own, or add {CREWS_QUEUE} to ECOS_LOCAL_QUEUES.",
        )


def queues(setup: Setup) -> Iterator[Finding]:
    found = setup.queues
    alone = setup.members == 1
    for name in (one for one in QUEUES if one not in found.local):
        if not setup.ledger:
            yield unchecked(
                name, f"The queue {name} needs a worker. Their tokens are in the ledger."
            )
        elif not setup.workers(name):
            yield Finding(
                f"no-worker:{name}",
                f"ECOS_LOCAL_QUEUES lacks {name}, and no token may take these jobs. "
                + (_WITHOUT_WORKER[name] if alone else "Only a member with other settings can."),
                f"Add {name} to ECOS_LOCAL_QUEUES, or run `ecos token add NAME --work {name}` and `ecos worker`.",
                Level.WRONG if alone and name == CREWS_QUEUE else Level.WARN,
            )
    if found.idle is None:
        yield unchecked("jobs", "No running bot said which jobs wait.", START_THE_BOT)
    for name, count in (found.idle or {}).items():
        yield Finding(
            f"idle-queue:{name}",
            f"The queue {name} has jobs ({count}), and nobody works on one now.",
            "Start `ecos worker`. `ecos jobs` shows whether they only wait for their next attempt.",
        )
    yield from _readers(setup)


def _readers(setup: Setup) -> Iterator[Finding]:
    if not setup.ledger:
        yield unchecked("readers", "The readers of events are known only where the bot runs.")
    elif setup.queues.unread is None:
        mend = "See `lag` in `redis-cli XINFO GROUPS ecosystem_events`."
        yield unchecked("readers", "The readers of events are in Redis, which is not asked.", mend)
    for name, age in (setup.queues.unread or {}).items():
        if age >= UNREAD_DAYS * DAY:
            yield Finding(
                f"unread-events:{name}",
                f"The readers of the group {name} are {age // DAY} days behind. Unread events are never deleted.",
                f"Start its reader, such as `ecos events --group {name}`.",
            )
