"""The App of the demo, and its time limits: for the bot in the demo's process, and for replicas in others."""

from bot.app.adapters import ReplicaTimeouts
from bot.basics.vocabulary import Duration
from bot.cluster.pbft.engine import PbftRunnerSettings
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.github.limits import RateLimits as GitHubLimits
from bot.github.writes.task import WriteTimeouts
from bot.lab.demo.chaos import CLIENT_TIMEOUT, FASTER, HOOK, JOBS
from bot.orchestrator.runtime.limits import ReplicaLimits as LoopLimits

APP_ID = 29
SECRET = "one secret for both sides of the stage"
TIMEOUTS = ReplicaTimeouts(
    client_timeout=CLIENT_TIMEOUT,
    hook=HOOK,
    jobs=JOBS,
    slow_polling=None,
    github=GitHubLimits().speed_up(FASTER),
    pbft=PbftTimeouts(
        listed=5,
        poll=0.01,
        check=CLIENT_TIMEOUT,
        sweep=0.15,
        overdue=10,
        pace=PbftRunnerSettings(timeout=CLIENT_TIMEOUT),
    ),
    loop=LoopLimits(
        first_retry=Duration(50),
        longest_retry=Duration(1_000),
        roll_up_gap=Duration(3_000),
        thumbs=Duration(300),
        redraft=Duration(300),
        timeouts=WriteTimeouts(client_timeout=Duration(1_000), settle=Duration(500)),
    ),
)
"""Waits of minutes become waits of a second: the sandbox never needs more."""
