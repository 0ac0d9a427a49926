"""Connects the loop of jobs with the settings of a command, such as ``ecos up`` or ``ecos merge``."""

import asyncio
import secrets
from collections.abc import AsyncIterator, Callable, Iterable, Iterator, Mapping
from contextlib import aclosing, asynccontextmanager, closing, contextmanager
from functools import cache, partial

from bot.basics.errors import Misconfigured
from bot.cli.agents.long_waits import tell_long_waits
from bot.cli.agents.preload import preload_github_client
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.client import remote
from bot.config.messaging import read_remote_settings
from bot.config.settings_file import load_settings
from bot.config.variables import read_variables_with_defaults
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.jobs.local import MACHINE_KINDS, LocalProfiles
from bot.runner.jobs.loop import JobLoop
from bot.runner.parts import RunnerParts
from bot.runner.profiles.renames import follow_renames_of_bot, keep_following_renames
from bot.runner_api.jobs import TakeJob
from bot.system.tasks import cancel_and_wait

_LASTING_RUNNER_NAME = "up"


def _as_operator(environment: Mapping[str, str]) -> dict[str, str]:
    return {**environment, "ECOS_TOKEN": "", "ECOS_URL": ""}


def connect_as_operator(environment: Mapping[str, str]) -> BotConnection:
    """Return a connection to the bot of the data folder. Raises Outage if none runs."""
    settings = read_remote_settings(read_variables_with_defaults(remote.with_long_deadline(environment)))
    return BotConnection(partial(remote.resolve_address, _as_operator(environment)), settings.deadline)


@asynccontextmanager
async def _open_parts(
    environment: Mapping[str, str], folder: Folder, profile: AgentLaunchProfile
) -> AsyncIterator[RunnerParts]:
    await preload_github_client()
    async with open_runner_parts(environment, profile, await asyncio.to_thread(folder.create)) as parts:
        yield parts


class LocalJobs:
    """Does jobs with the profiles of this machine: those for the subjects ``only``, or without any, all of them.

    With ``machine_kinds``, it does only the jobs of these kinds, which need no agent.
    ``tell`` prints a sentence for the user. Raises Misconfigured if there is no folder for workspaces, and Outage.
    """

    def __init__(
        self,
        environment: Mapping[str, str],
        tell: Callable[[str], None],
        only: Iterable[str] = (),
        machine_kinds: tuple[str, ...] = (),
    ) -> None:
        # `ecos split` has read no settings, among which the set-up has saved its choice of bubblewrap.
        environment = _as_operator(load_settings(environment))
        folder = locate_runner_folder(environment, None)
        subjects = tuple(only)
        stays = not (subjects or machine_kinds)
        self._environment = environment
        self._tell = tell
        self._tell_once = cache(tell)
        self.bot = connect_as_operator(environment)
        self.profiles = LocalProfiles(
            environment=environment,
            folder=folder,
            bot=self.bot,
            open_runner_parts=partial(_open_parts, environment, folder),
            tell=tell,
            machine_kinds=MACHINE_KINDS if stays else machine_kinds,
            offers_profiles=not machine_kinds,
            own_subjects=subjects,
        )
        # The registrations of `ecos up` outlast it, for the comments written while ecos is off.
        runner = _LASTING_RUNNER_NAME if stays else secrets.token_hex(4)
        self.loop = JobLoop(self.bot, self.profiles, TakeJob(runner=runner, only=subjects, stays=stays), tell)

    async def run(self) -> None:
        """Do jobs until this is cancelled."""
        async with aclosing(self.bot):
            renaming = asyncio.create_task(keep_following_renames(self.bot, self._environment, self._tell_once))
            try:
                await self.loop.run()
            finally:
                await cancel_and_wait(renaming)

    def do_due_jobs(self) -> None:
        """Do the jobs that are due now. Raises Outage."""

        async def run_until_idle() -> None:
            async with aclosing(self.bot), tell_long_waits(self._tell):
                await follow_renames_of_bot(self.bot, self._environment, self._tell_once)
                await self.loop.run_until_idle()

        asyncio.run(run_until_idle())

    def close(self) -> None:
        """Tell the bot that this process takes no more jobs."""

        async def sign_off() -> None:
            async with aclosing(self.bot):
                await self.loop.sign_off()

        asyncio.run(sign_off())


@contextmanager
def do_own_jobs(
    environment: Mapping[str, str], tell: Callable[[str], None], subjects: Iterable[str]
) -> Iterator[Callable[[], None]]:
    """Yield a function that does the due jobs for ``subjects``, as far as this machine can. Sign off at the end."""
    try:
        jobs = LocalJobs(environment, tell, only=subjects)
    except Misconfigured:  # A server may have no home folder, and leaves the jobs to its runners.
        jobs = None
    if jobs is None:
        yield lambda: None
        return
    with closing(jobs):
        yield jobs.do_due_jobs
