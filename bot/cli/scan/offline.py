"""``ecos ready`` from the data folder of a scan, with no bot and no request to GitHub."""

import asyncio

from bot.api.caller import caller_of
from bot.cli.client.ledger import Opened
from bot.cli.scan.report import trusted
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import Backlog, list_ready_issues
from bot.github.port import Call, NoAnswer
from bot.log.memory import Memory
from bot.log.solo import Solo
from bot.messaging.access import Access
from bot.messaging.tokens import OPERATOR
from bot.orchestrator.runtime.ports import Ports
from bot.record.snapshots import Actor
from bot.system.clock import wall_clock
from bot.vocabulary import Permission, ReplicaId, RepoId


class _NoGitHub:
    async def send(self, call: Call) -> NoAnswer:
        return NoAnswer("only the data folder is read", sent=False)


class _Recorded(Access):
    async def role(self, user: Actor, repo: RepoId) -> Permission:
        return Permission.TRIAGE if trusted(user, repo, self.state()) else Permission.UNKNOWN


def ready_in(found: Opened, asked: tools.Ready) -> tools.ReadyList:
    """Raises UserMistake."""

    async def answer() -> tools.ReadyList:
        unused = Solo(Memory(), ReplicaId("none"), wall_clock)
        ports = Ports(wall_clock, found.history, unused, _NoGitHub(), pages=found.pages)
        access = _Recorded(lambda: found.state, ports.github, wall_clock)
        return await list_ready_issues(Backlog(), await caller_of(OPERATOR, access, ports), asked)

    return asyncio.run(answer())
