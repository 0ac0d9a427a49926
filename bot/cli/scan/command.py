"""The command ``ecos scan``."""

import asyncio
from collections.abc import Sequence
from contextlib import suppress

import click

from bot.cli.client.ledger import Opened, opened
from bot.cli.output.formatting import counted, show, show_result, wants_json
from bot.cli.scan.github import RateLimited, ReadOnly
from bot.cli.scan.replica import check_folder
from bot.cli.scan.report import Data, Report
from bot.cli.scan.screen import NEXT, UNKNOWN, progress_bar, show_note, show_roll_up, show_screen
from bot.cli.scan.session import Session
from bot.cli.scan.targets import Target, of_checkout, target_of
from bot.cli.terminal import Terminal, json_option
from bot.config.dashboard import PORT
from bot.config.settings import Settings, read_settings
from bot.config.user_token import token_for
from bot.config.values import whole_number
from bot.config.variables import texts_of
from bot.errors import UserMistake
from bot.github.app_auth import ANONYMOUS, Token
from bot.github.client import GithubkitClient
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import when
from bot.state.repo_settings import masters
from bot.state.views import ref_of
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.shell import renamed
from bot.vocabulary import IssueId

TIMEOUT = 30.0
"""Seconds for one request: a page of 100 comments may take GitHub ten."""


@click.command("scan")
@click.argument("targets", nargs=-1, metavar="[TARGET]...")
@json_option("One JSON object, with all items and links.")
@click.option("--web", is_flag=True, help="Then open the dashboard, on this machine only.")
@click.pass_obj
def scan_command(terminal: Terminal, targets: Sequence[str], web: bool) -> None:
    """Read repositories on GitHub, and show their plans, what needs a person, and what can start.

    A TARGET is OWNER, OWNER/REPO, or an issue as 'OWNER/REPO#12' or its address. Without one, it is the remote of this
    git checkout. The token comes from GH_TOKEN, GITHUB_TOKEN or `gh auth token`. A scan never writes on GitHub.

    Afterwards `ecos status`, `ready`, `brief`, `graph` and `plan` answer from the data folder. The next scan reads only
    what changed. docs/try.md#scan-your-repositories has more.
    """
    # Never the settings file: it must not say where the token goes.
    environment = terminal.environment
    settings = read_settings(environment, complete=False)
    port = whole_number(PORT, texts_of(environment)[PORT] or "0", 0, 65_535) if web else 0
    host = settings.github_host
    wanted = [target_of(one, host) for one in targets] or [of_checkout(host)]
    check_folder(settings.data_dir)
    token, source = token_for(host, environment)
    terminal.redaction.add([token.value] if token else [])
    try:
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            session = runner.run(_scan(settings, token or ANONYMOUS, source, wanted))
    except KeyboardInterrupt:
        show("Stopped. The next scan goes on from here.", err=True)
        raise click.Abort from None
    problem = _problem(session)
    if problem and not (session.state.items and _worth_showing(session)):
        raise UserMistake(problem)
    with opened(environment, quiet=True) as found:
        _show(session, found)
        if problem:
            raise UserMistake(problem)
        if web:
            _open(found, port, session.plans)


async def _scan(settings: Settings, token: Token, source: str, targets: list[Target]) -> Session:
    api = settings.github_api_url
    async with GithubkitClient(api, token, timeout=TIMEOUT) as client:
        session = Session(settings, ReadOnly(client, api, source))
        with progress_bar() as (bar, task):

            def shown(label: str, done: int, total: int | None) -> None:
                if session.github.resume > wall_clock():
                    label += f"; GitHub asks to wait until {when(session.github.resume)[11:19]} UTC"
                bar.update(task, description=label, completed=done, total=total)

            await session.run(targets, shown)
    return session


def _worth_showing(session: Session) -> bool:
    """After a rate limit, what was read is all that there is for an hour."""
    return session.failure is None or (
        isinstance(session.failure, RateLimited) and bool(session.repos)
    )


def _problem(session: Session) -> str | None:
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


def _show(session: Session, found: Opened) -> None:
    audience = Audience(found.state, found.history.text, found.pages, now=wall_clock())
    report = Report(audience, session.repos or found.state.repositories)
    data = report.summary()
    roll_ups = [report.roll_up(one) for one in session.plans]
    if as_json := wants_json():
        show_result({**report.everything(), **data, "roll_ups": roll_ups})
    elif session.repos:
        show_screen(data)
    for nth, plan in enumerate(() if as_json else roll_ups):
        if nth or session.repos:
            show("")
        show_roll_up(plan)
    for note in _notes(data, session):
        show_note(note, err=as_json)
    if not as_json:
        show_note(renamed(NEXT).format(session.settings.data_dir), err=False)


def _notes(data: Data, session: Session) -> list[str]:
    notes = [UNKNOWN] if data["rights_unknown"] else []
    if not session.github.source and session.failure is None:
        notes.append(
            "Without a token, only public repositories were read, and GitHub allows 60 requests an hour."
        )
    if stuck := data["counts"]["parked"]:
        notes.append(f"{counted(stuck, 'event')} could not be handled: `ecos parked` lists them.")
    if not session.repos and data["partial"]:
        notes.append(
            "Only these issues and their related items were read, so the data folder is partial."
        )
    return notes


def _open(found: Opened, port: int, plans: Sequence[IssueId]) -> None:
    from bot.cli.scan import web  # noqa: PLC0415 only --web needs the server

    ref = (
        ref_of(found.state, plans[0])
        if len(plans) == 1 and plans[0] in masters(found.state)
        else None
    )
    with suppress(KeyboardInterrupt), asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(web.serve(found, port, f"/masters/{ref.repo}/{ref.number}" if ref else "/"))
