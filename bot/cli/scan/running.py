"""Runs a scan for a command: with which settings, in which folder, and what to say if it is not complete."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bot.cli.client.ledger import Opened, is_served_as_user, opened
from bot.cli.client.targets import Target
from bot.cli.output.formatting import counted, show
from bot.cli.scan.github import ReadOnly
from bot.cli.scan.replica import check_folder
from bot.cli.scan.repositories import Found, Repositories
from bot.cli.scan.screen import progress_bar
from bot.cli.scan.session import Session
from bot.cli.terminal import Terminal
from bot.config.folder import get_settings_path
from bot.config.settings import Settings
from bot.config.user_token import find_user_token
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.errors import Misconfigured
from bot.github.app_auth import ANONYMOUS, BearerToken
from bot.github.client import HttpGitHub
from bot.github.own.attribution import Attribution
from bot.github.own.port import AttributingGitHub
from bot.orchestrator.say.log_text import format_timestamp
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.terminal import WINDOWS

API = "ECOS_GITHUB_API_URL"
TIMEOUT = 30.0
"""Seconds for one request: a page of 100 comments may take GitHub ten."""


@dataclass(frozen=True, slots=True)
class Reader:
    """GitHub with the user's token. ``source``: of the token; empty without one."""

    settings: Settings
    token: BearerToken
    source: str
    reads_collaborators: bool = False

    @classmethod
    def of(cls, terminal: Terminal, settings: Settings) -> "Reader":
        token, source = find_user_token(settings.github_host, terminal.environment)
        terminal.redaction.add([token.value] if token else [])
        return cls(settings, token or ANONYMOUS, source)

    def login(self) -> str | None:
        """Whose token it is. Raises Outage."""

        async def ask() -> str | None:
            async with self.connect() as github:
                return await Repositories(github).login()

        return asyncio.run(ask())

    def scan(
        self, folder: Path, targets: Sequence[Target], wanted: Callable[[Found], bool]
    ) -> Session:
        """Raises as ``Session.run`` does."""
        try:
            with asyncio.Runner(loop_factory=new_event_loop) as runner:
                return runner.run(self._scan(folder, targets, wanted))
        except KeyboardInterrupt:
            saved = folder == self.settings.data_dir
            show(f"Stopped.{' The next scan goes on from here.' if saved else ''}", err=True)
            raise click.Abort from None

    @contextmanager
    def folder(self) -> Iterator[Path]:
        """Where to scan. The ledger of a server takes no scan, so beside one it is a temporary folder."""
        if not is_served_as_user({"ECOS_DATA_DIR": str(self.settings.data_dir)}):
            yield self.settings.data_dir
            return
        with TemporaryDirectory(prefix="ecos-scan-", ignore_cleanup_errors=WINDOWS) as temporary:
            yield Path(temporary)

    @contextmanager
    def opened(self, folder: Path) -> Iterator[Opened]:
        variables = {"ECOS_DATA_DIR": str(folder), API: self.settings.github_api_url}
        with opened(variables, quiet=True) as ledger:
            yield ledger

    @asynccontextmanager
    async def connect(self, *, attributed: bool = True) -> AsyncIterator[ReadOnly]:
        """``attributed``: what any ecos wrote with a user's token is shown as a bot's."""
        api = self.settings.github_api_url
        async with HttpGitHub(api, self.token, timeout=TIMEOUT) as client:
            github = AttributingGitHub(client, Attribution()) if attributed else client
            yield ReadOnly(github, api, self.source)

    async def _scan(
        self, folder: Path, targets: Sequence[Target], wanted: Callable[[Found], bool]
    ) -> Session:
        async with self.connect() as github:
            session = Session(
                replace(self.settings, data_dir=folder), github, wanted, self.reads_collaborators
            )
            with progress_bar() as (bar, task):

                def shown(label: str, done: int, total: int | None) -> None:
                    if github.resume > wall_clock():
                        label += f"; GitHub asks to wait until {format_timestamp(github.resume)[11:19]} UTC"
                    bar.update(task, description=label, completed=done, total=total)

                await session.run(targets, shown)
        return session


def scan_environment(terminal: Terminal) -> Mapping[str, str]:
    """The environment with the settings file, which must not say where the token goes. Raises Misconfigured."""
    folder = get_data_dir(terminal.environment)
    check_folder(folder)
    environment = terminal.settings()
    if (
        read_variables_with_defaults(environment)[API]
        != read_variables_with_defaults(terminal.environment)[API]
    ):
        raise Misconfigured(
            f"{get_settings_path(folder)} names another GitHub, and no file may say where a scan sends your token: "
            f"set {API} as it is there, or name another folder in ECOS_DATA_DIR"
        )
    return environment


def problem_of(session: Session) -> str | None:
    """Why the scan is not complete, in one line."""
    state = session.state
    if session.failure is not None:
        done = sum(one not in state.imports for one in session.repos)
        of = f", {done} of {len(session.repos)} repositories complete" if session.repos else ""
        read = f"{counted(len(state.items), 'item')}{of}"
        return f"{session.failure}. Read so far: {read}; the next scan goes on from there."
    if not session.refused:
        return None
    repo, what = min(session.refused.items())
    more = f" and {len(session.refused) - 1} more" if len(session.refused) > 1 else ""
    return (
        f"GitHub does not show the {what} of {state.repositories[repo].snapshot.name}{more}: the token needs "
        "the permissions Issues and Pull requests (read), or as a classic one the scope `repo`."
    )
