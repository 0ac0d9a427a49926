"""Runs a scan for a command: chooses its settings and its folder, and explains why it is incomplete if it is."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, contextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bot.basics.errors import Misconfigured
from bot.cli.client.ledger import LedgerView, is_served_as_user, open_ledger_view
from bot.cli.client.targets import ScanTarget
from bot.cli.output.formatting import format_count, print_safe_text
from bot.cli.output.times import format_output_time
from bot.cli.scan.github import ReadOnlyGitHub
from bot.cli.scan.replica import check_scan_folder
from bot.cli.scan.repositories import Found, RepositoryFinder
from bot.cli.scan.screen import show_progress_bar
from bot.cli.scan.session import ScanSession
from bot.cli.terminal import Terminal
from bot.config.folder import get_settings_path
from bot.config.settings import Settings
from bot.config.user_token import find_user_token
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.github.app_auth import ANONYMOUS, BearerToken
from bot.github.client import HttpGitHub
from bot.github.own.attribution import AuthorRewriter
from bot.github.own.port import AttributingGitHub
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.terminal import WINDOWS

API_URL_VARIABLE = "ECOS_GITHUB_API_URL"
REQUEST_TIMEOUT_SECONDS = 30.0
"""The time limit of one request. GitHub may take ten seconds for a page of 100 comments."""


@dataclass(frozen=True, slots=True)
class ScanClient:
    """Reads GitHub with the user's token, and runs scans with it."""

    settings: Settings
    token: BearerToken
    source: str
    """Where the token came from, or an empty string if there is no token."""
    is_set_up: bool = False
    """Whether a scan also learns who can read the private repositories of personal accounts."""
    reads_manifests: bool = False

    @classmethod
    def from_terminal(cls, terminal: Terminal, settings: Settings) -> ScanClient:
        """Create a client with the user's token, or an anonymous one, and have the terminal redact that token."""
        token, source = find_user_token(settings.github_host, terminal.environment)
        terminal.redaction.add([token.value] if token else [])
        return cls(settings, token or ANONYMOUS, source)

    def fetch_login(self) -> str | None:
        """Return the login of the account that the token belongs to, or None if there is none. Raises Outage."""

        async def ask_github() -> str | None:
            async with self.connect() as github:
                return await RepositoryFinder(github).fetch_login()

        return asyncio.run(ask_github())

    def scan(self, folder: Path, targets: Sequence[ScanTarget], is_selected: Callable[[Found], bool]) -> ScanSession:
        """Scan ``targets`` into the ledger in ``folder``, and return the finished session.

        ``is_selected`` says which repositories of an owner to read. Raises the same errors as
        ``ScanSession.run``.
        """
        try:
            with asyncio.Runner(loop_factory=new_event_loop) as runner:
                return runner.run(self._scan_with_progress_bar(folder, targets, is_selected))
        except KeyboardInterrupt:
            is_saved = folder == self.settings.data_dir
            print_safe_text(f"Stopped.{' The next scan goes on from here.' if is_saved else ''}", err=True)
            raise click.Abort from None

    @contextmanager
    def choose_folder(self) -> Iterator[Path]:
        """Yield the folder to scan into: the data folder, or a temporary one if a server uses the data folder.

        A scan cannot be written into the ledger of a server.
        """
        if not is_served_as_user({"ECOS_DATA_DIR": str(self.settings.data_dir)}):
            yield self.settings.data_dir
            return
        with TemporaryDirectory(prefix="ecos-scan-", ignore_cleanup_errors=WINDOWS) as temporary:
            yield Path(temporary)

    @contextmanager
    def open_ledger(self, folder: Path) -> Iterator[LedgerView]:
        variables = {"ECOS_DATA_DIR": str(folder), API_URL_VARIABLE: self.settings.github_api_url}
        with open_ledger_view(variables, quiet=True) as ledger:
            yield ledger

    @asynccontextmanager
    async def connect(self, *, attributed: bool = True) -> AsyncIterator[ReadOnlyGitHub]:
        """Yield a read-only GitHub client that uses the token.

        With ``attributed``, texts that any ecos wrote with a user's token are shown as written by a bot.
        """
        api = self.settings.github_api_url
        async with HttpGitHub(api, self.token, timeout=REQUEST_TIMEOUT_SECONDS) as client:
            github = AttributingGitHub(client, AuthorRewriter()) if attributed else client
            yield ReadOnlyGitHub(github, api, self.source)

    async def _scan_with_progress_bar(
        self, folder: Path, targets: Sequence[ScanTarget], is_selected: Callable[[Found], bool]
    ) -> ScanSession:
        async with self.connect() as github:
            session = ScanSession(
                replace(self.settings, data_dir=folder),
                github,
                is_selected,
                is_set_up=self.is_set_up,
                reads_manifests=self.reads_manifests,
            )
            with show_progress_bar() as (bar, task):

                def show_progress(label: str, done: int, total: int | None) -> None:
                    bar.update(task, description=add_rate_limit_wait(label, github), completed=done, total=total)

                await session.run(targets, show_progress)
        return session


def add_rate_limit_wait(label: str, github: ReadOnlyGitHub) -> str:
    """Return the label of a progress bar, with the end of the wait if GitHub has asked for one."""
    if github.resume_at <= wall_clock():
        return label
    return f"{label}; GitHub asks to wait until {format_output_time(github.resume_at, '%H:%M:%S %Z')}"


def read_scan_environment(terminal: Terminal) -> Mapping[str, str]:
    """Return the environment merged with the settings file, after checking that a scan may use the data folder.

    The settings file must not decide to which GitHub the token is sent. Raises Misconfigured.
    """
    folder = get_data_dir(terminal.environment)
    check_scan_folder(folder)
    environment = terminal.load_settings()
    if (
        read_variables_with_defaults(environment)[API_URL_VARIABLE]
        != read_variables_with_defaults(terminal.environment)[API_URL_VARIABLE]
    ):
        raise Misconfigured(
            f"{get_settings_path(folder)} names another GitHub server. "
            "To protect your token, a scan takes no address from a file: "
            f"set {API_URL_VARIABLE} as it is there, or name another folder in ECOS_DATA_DIR"
        )
    return environment


def describe_scan_problem(session: ScanSession) -> str | None:
    """Return one line that says why the scan is incomplete, or None if it is complete."""
    state = session.state
    if session.failure is not None:
        done_count = sum(repo_id not in state.imports for repo_id in session.repos)
        repository_progress = f", {done_count} of {len(session.repos)} repositories complete" if session.repos else ""
        progress = f"{format_count(len(state.items), 'item')}{repository_progress}"
        return f"{session.failure}. Read so far: {progress}; the next scan goes on from there."
    if not session.refused_lists:
        return None
    repo, list_name = min(session.refused_lists.items())
    more = f" and {len(session.refused_lists) - 1} more" if len(session.refused_lists) > 1 else ""
    return (
        f"GitHub does not show the {list_name} of {state.repositories[repo].snapshot.name}{more}: the token needs "
        "the permissions Issues and Pull requests (read), or as a classic one the scope `repo`."
    )
