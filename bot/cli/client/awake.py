"""Keeps the machine awake while a run or a merge can go on, for ``ecos up``, ``ecos run`` and ``ecos merge``."""

import asyncio
import sys
import threading
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import aclosing, asynccontextmanager, closing

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.client import remote
from bot.config.values import parse_yes_or_no
from bot.config.variables import KEEP_AWAKE_VARIABLE, read_variables_with_defaults
from bot.runner_api.operations import LIST
from bot.runner_api.run_listing import List
from bot.system.tasks import cancel_and_wait
from bot.system.wake_lock import WakeLock

POLL_INTERVAL_SECONDS = 5.0
MAX_UNANSWERED_POLLS = 24
"""For how many polls the bot's last answer still counts, so that the machine does not sleep while the bot restarts."""
MAX_POLLS_FOR_MESSAGE = 60
"""For how many polls after the end of the work an unsent message keeps the machine awake."""
GRANTED_NOTICE = "This machine stays awake while the work goes on. Leave a laptop open and plugged in."
REFUSED_NOTICE = (
    "The system refused to keep this machine awake, and work stops while it sleeps. "
    f"Turn off sleep in its power settings; {KEEP_AWAKE_VARIABLE}=no then hides this line."
)


class SleepGuard:
    """Holds the wake lock for one command, and tells the user once whether the system granted it."""

    def __init__(self, environment: Mapping[str, str], refusal_delay_seconds: float = 0) -> None:
        """A command that ends within ``refusal_delay_seconds`` after a refusal does not mention it."""
        setting = read_variables_with_defaults(environment)[KEEP_AWAKE_VARIABLE]
        self.is_enabled = parse_yes_or_no(KEEP_AWAKE_VARIABLE, setting)
        self._lock = WakeLock(self._report_answer)
        self._reported_answers: set[bool] = set()
        self._refusal_notice = threading.Timer(refusal_delay_seconds, _print_notice, (REFUSED_NOTICE,))
        self._refusal_notice.daemon = True

    def set_needed(self, is_needed: bool) -> None:
        if is_needed and self.is_enabled:
            self._lock.acquire()
        else:
            self._lock.release()

    def close(self) -> None:
        self._refusal_notice.cancel()
        self._lock.release()

    def _report_answer(self, is_granted: bool) -> None:
        if is_granted not in self._reported_answers:
            self._reported_answers.add(is_granted)
            if is_granted:
                _print_notice(GRANTED_NOTICE)
            else:
                self._refusal_notice.start()


def _print_notice(notice: str) -> None:
    sys.stderr.write(f"{notice}\n")  # One write, since the main thread prints too.


@asynccontextmanager
async def stay_awake_for_work(
    environment: Mapping[str, str],
    *,
    has_attempt: Callable[[], bool] = lambda: False,
    has_message: Callable[[], bool] = lambda: False,
) -> AsyncIterator[None]:
    """During the block, keep the machine awake whenever the bot says that work can go on.

    ``has_attempt`` says whether an agent works in this process. That counts also if the bot does not answer.
    ``has_message`` says whether the user is still to be told why the work has ended, which a sleep would prevent.
    """
    with closing(SleepGuard(environment)) as guard:
        task = asyncio.create_task(_follow_work(guard, environment, has_attempt, has_message))
        try:
            yield
        finally:
            await cancel_and_wait(task)
        if not task.cancelled():
            task.result()  # A bug in it must not go unnoticed.


async def _follow_work(
    guard: SleepGuard, environment: Mapping[str, str], has_attempt: Callable[[], bool], has_message: Callable[[], bool]
) -> None:
    can_go_on = False
    unanswered_polls = 0
    idle_polls = MAX_POLLS_FOR_MESSAGE
    while guard.is_enabled:
        await asyncio.sleep(POLL_INTERVAL_SECONDS)
        try:
            can_go_on = has_attempt() or await _ask_if_work_can_go_on(environment)
            unanswered_polls = 0
        except Misconfigured, Outage, UserMistake:  # The command's own calls report these.
            unanswered_polls += 1
        has_work = can_go_on and unanswered_polls <= MAX_UNANSWERED_POLLS
        idle_polls = 0 if has_work else idle_polls + 1
        guard.set_needed(has_work or (idle_polls < MAX_POLLS_FOR_MESSAGE and has_message()))


async def _ask_if_work_can_go_on(environment: Mapping[str, str]) -> bool:
    async with aclosing(remote.create_rpc_client(environment)) as bot:
        listing = await bot.call(LIST, List())
    return listing.can_go_on
