"""Answers ``ecos ready`` from the data folder of a scan, with no bot and no request to GitHub."""

import asyncio

from bot.api.caller import build_caller
from bot.basics.vocabulary import Permission, ReplicaId, RepoId
from bot.cli.client.ledger import LedgerView
from bot.cli.scan.report import is_trusted_author
from bot.features.agents.tools.backlog import RankedBacklog, list_ready_issues
from bot.github.port import Call, NoAnswer
from bot.log.memory import MemoryHistory
from bot.log.solo import SoloLog
from bot.messaging.access import RepositoryAccess
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.ports import Ports
from bot.record.snapshots import Actor
from bot.runner_api import agent_tools as tools
from bot.system.clock import wall_clock


class _OfflineGitHub:
    """A GitHub client that sends nothing, and reports for every call that there was no answer."""

    async def send(self, call: Call) -> NoAnswer:
        return NoAnswer("only the data folder is read", sent=False)


class _RecordedAccess(RepositoryAccess):
    """Looks up people's roles in what the last scan recorded, without asking GitHub."""

    async def fetch_role(self, user: Actor, repo: RepoId) -> Permission:
        return Permission.TRIAGE if is_trusted_author(user, repo, self.state()) else Permission.UNKNOWN


def list_ready_offline(ledger: LedgerView, request: tools.Ready) -> tools.ReadyList:
    """Return the issues that are ready to start, using only the scan in ``ledger``. Raises UserMistake."""

    async def list_ready() -> tools.ReadyList:
        unused_log = SoloLog(MemoryHistory(), ReplicaId("none"), wall_clock)
        ports = Ports(wall_clock, ledger.history, unused_log, _OfflineGitHub(), pages=ledger.pages_base_url)
        access = _RecordedAccess(lambda: ledger.state, ports.github, wall_clock)
        return await list_ready_issues(RankedBacklog(), await build_caller(OPERATOR_GRANT, access, ports), request)

    return asyncio.run(list_ready())
