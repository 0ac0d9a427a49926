"""Chaos: the faults of a run, all drawn from one seed. The result must be the same as without them.

One call in five fails, takes effect late or returns old data; webhooks arrive twice, late, out of order or never; and
the bot is killed 20 times, about half of them by a power loss. Chaos must affect the bot only as GitHub and a machine
can.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from functools import partial
from operator import itemgetter

from bot.app.adapters import ReplicaTimeouts
from bot.basics.vocabulary import DAY, Duration
from bot.github.limits import RateLimits as GitHubLimits
from bot.github.writes.task import WriteTimeouts
from bot.lab.demo.crashable_bot import CrashKind
from bot.lab.sandbox.faults import API_END, FaultSchedule, Rates, WebhookRates, within
from bot.messaging.bus.queue import QueueLimits
from bot.orchestrator.runtime.limits import ReplicaLimits as LoopLimits
from bot.webhooks.endpoint import WebhookSettings

KILLS = 20
MOMENTS = 40
"""How many moments a kill is drawn from: before and after each write to the log and each call to GitHub."""

FASTER = 100
"""By how much a minute and an hour are shortened in a run, for the sandbox's limits and for the bot that obeys them."""

CLIENT_TIMEOUT = DAY / 1000
"""In seconds. The sandbox, not the bot, ends a call without an answer, so that a slow machine changes nothing."""
JOBS = QueueLimits(lease=DAY)
"""No lease ends because the machine is slow."""
HOOK = partial(WebhookSettings, body_timeout=DAY, commit_timeout=DAY)

TIMEOUTS = ReplicaTimeouts(
    client_timeout=CLIENT_TIMEOUT,
    hook=HOOK,
    jobs=JOBS,
    github=GitHubLimits().speed_up(FASTER),
    loop=LoopLimits(
        first_retry=Duration(50),
        longest_retry=Duration(500),
        reconcile=Duration(5_000),
        grace=Duration(1_000),
        thumbs=Duration(500),
        redraft=Duration(500),
        timeouts=WriteTimeouts(client_timeout=Duration(500), settle=Duration(400)),
    ),
)
"""``timeouts`` is longer than the latest write and the oldest list below, and ``grace`` than the latest webhook."""
_RATES = Rates(
    server_error=0.08,
    too_many=0.005,
    secondary=0.005,
    timeout_before=0.03,
    timeout_after=0.04,
    late_write=0.04,
    collision=0.1,
    too_quick=0.05,
)
_WEBHOOKS = WebhookRates(duplicated=0.2, delayed=0.1, reordered=0.2, dropped=0.05, longest_delay=Duration(500))
_DEATHS = (CrashKind.KILLED, CrashKind.POWER_LOSS)
_LATEST_WRITE, _OLDEST_LIST = Duration(400), Duration(400)
_PARENT_BUSY = Duration(10)


@dataclass(slots=True)
class Chaos:
    """``scenes``: how many scenes the run has; each kill belongs to one of them, or to the start."""

    seed: int
    scenes: int
    _due: dict[int, list[tuple[int, CrashKind]]] = field(default_factory=lambda: defaultdict(list))
    _left: list[tuple[int, CrashKind]] = field(default_factory=list)
    _crossed: int = 0

    def __post_init__(self) -> None:
        for kill in range(KILLS):
            scene = within(self.scenes, self.seed, "scene", kill)
            moment = 1 + within(MOMENTS - 1, self.seed, "moment", kill)
            self._due[scene].append((moment, _DEATHS[within(1, self.seed, "death", kill)]))
        self.enter(0)

    @property
    def faults(self) -> FaultSchedule:
        return FaultSchedule(
            rates=_RATES,
            webhooks=_WEBHOOKS,
            stale_lists=_OLDEST_LIST,
            retry_after_s=1,
            longest_late_write=_LATEST_WRITE,
            seed=self.seed,
            parent_busy=_PARENT_BUSY,
            sunset=API_END,
            dependabot=0.1,
        )

    def enter(self, scene: int) -> None:
        """Count moments from here, for ``scene``."""
        self._left, self._crossed = sorted(self._due[scene], key=itemgetter(0)), 0

    def moment(self) -> CrashKind | None:
        """Count one moment. Returns how the bot dies at it, if it does."""
        self._crossed += 1
        return self.overdue() if self._left and self._left[0][0] <= self._crossed else None

    def overdue(self) -> CrashKind | None:
        """A kill that is left in this scene, which had fewer moments than expected. It is due now."""
        return self._left.pop(0)[1] if self._left else None
