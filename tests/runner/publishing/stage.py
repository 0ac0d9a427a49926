"""Runs single attempts of the runner against the lab. Callbacks in the test act as the agent and the test command."""

import asyncio
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import aclosing, asynccontextmanager, closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from bot.basics.vocabulary import Duration
from bot.cli.client import remote
from bot.config.user_token import build_user_auth
from bot.lab.runs.lab import PROFILE, TOKEN, Lab
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api import runs
from bot.runner_api.operations import ENROLL, NEXT
from tests.runner_calls import EVERYBODY

_CALLBACK_CLIENT_SCRIPT = """
import _socket, os, sys
line = _socket.socket()
line.connect(("127.0.0.1", int(sys.argv[1])))
line.sendall(os.getcwdb() + b"\\n")
sys.exit(line.recv(1)[0])
"""
"""A script that sends its working folder to the test process, and exits with the code that it gets back."""


@asynccontextmanager
async def serve_command(callback: Callable[[Path], int]) -> AsyncIterator[tuple[str, ...]]:
    """Yield a command line that, when it is run, calls ``callback`` in this process.

    The callback gets the command's working folder, and its result becomes the command's exit code.
    """

    async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            if folder := (await reader.readline()).decode().strip():
                writer.write(bytes([callback(Path(folder))]))

    def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        tasks.create_task(answer(reader, writer))  # an error in it fails the test

    async with asyncio.TaskGroup() as tasks, await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        yield (sys.executable, "-I", "-S", "-c", _CALLBACK_CLIENT_SCRIPT, str(server.sockets[0].getsockname()[1]))


@dataclass
class Slot:
    """One slot of ``ecos run`` that asks for work only when the test calls ``run_attempt``."""

    parts: RunnerParts
    runner: str
    why_idle: str = ""
    """The bot's explanation from the last time that it had no work."""

    async def run_attempt(self) -> AttemptResult | None:
        """Ask the bot for a job, run one attempt at it, and return the result. Return None if the bot has no job."""
        request = runs.Next(PROFILE, self.runner, EVERYBODY, limits=runs.ProfileLimits(slots=1))
        answer = await self.parts.bot.call_with_retry(NEXT, request)
        if answer.job is None:
            self.why_idle = answer.message
            return None
        attempt = AttemptExecutor(self.parts, 1, answer.job, lambda _: None)
        result = await attempt.run()
        await attempt.claim.end(result)
        return result


@asynccontextmanager
async def open_slot(lab: Lab, profile: AgentLaunchProfile) -> AsyncIterator[Slot]:
    """Enroll the profile with the lab's bot, and yield a runner slot that is connected to the bot and to GitHub."""
    environment = lab.environment()
    api = lab.stage.box.api_url
    folder = Folder(lab.folder / "runner")
    bot = BotConnection(partial(remote.resolve_address, environment), Duration(60_000))
    auth = build_user_auth("127.0.0.1", environment)
    async with aclosing(bot), RunnerGitHub(api, auth) as github:
        await bot.call(ENROLL, runs.Enroll(PROFILE))
        pulls = PullRequestClient(github, api, lambda: TOKEN)
        parts = RunnerParts(
            profile=profile,
            bot=bot,
            folder=folder,
            pulls=pulls,
            workspaces=WorkspaceStore(folder.work_folder, pulls, environment),
            environment=environment,
            report=lambda _: None,
        )
        with folder.reserve_runner_name(PROFILE) as runner:
            yield Slot(parts, runner)
