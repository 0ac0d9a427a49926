"""The command ``ecos scan``."""

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import partial

import click

from bot.cli.client.ledger import Opened, app_of, is_scanned
from bot.cli.client.targets import of_checkout, target_of
from bot.cli.output.formatting import counted, show, show_result, wants_json
from bot.cli.scan.github import RateLimited
from bot.cli.scan.report import Data, Report
from bot.cli.scan.repositories import Found
from bot.cli.scan.running import Reader, problem_of, scan_environment
from bot.cli.scan.screen import (
    GAPS,
    NEXT,
    NOT_SAVED,
    UNKNOWN,
    show_note,
    show_roll_up,
    show_screen,
)
from bot.cli.scan.session import Session
from bot.cli.terminal import Terminal, json_option
from bot.config.dashboard import PORT_VARIABLE
from bot.config.installation import find_installation, is_installation_overruled
from bot.config.settings import read_settings
from bot.config.values import parse_whole_number
from bot.config.variables import DEFAULT_DATA_DIR, get_data_dir, read_variables_with_defaults
from bot.errors import Misconfigured, Outage, UserMistake
from bot.orchestrator.say.audience import Audience
from bot.record.policy import Policy, is_selected
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.terminal import substitute_program_name
from bot.vocabulary import IssueId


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
    environment = scan_environment(terminal)
    settings = read_settings(environment, complete=False)
    port = (
        parse_whole_number(
            PORT_VARIABLE,
            read_variables_with_defaults(environment)[PORT_VARIABLE] or "0",
            0,
            65_535,
        )
        if web
        else 0
    )
    host = settings.github_host
    wanted = [target_of(one, host) for one in targets] or [of_checkout(host)]
    reader = Reader.of(terminal, settings)
    with reader.folder() as folder:
        session = reader.scan(folder, wanted, partial(_is_selected, settings.policy))
        problem = problem_of(session)
        if problem and not (session.state.items and _worth_showing(session)):
            raise UserMistake(problem)
        with reader.opened(folder) as found:
            _show(session, found, reader, terminal.environment)
            _warn_of_hidden_installation(terminal.environment)
            if problem:
                raise UserMistake(problem)
            if web:
                _open(found, port, session.plans)


def _warn_of_hidden_installation(environment: Mapping[str, str]) -> None:
    """Say that this scan comes before the user's bot now: `ecos brief` would miss all that needs them."""
    if environment.get("ECOS_DATA_DIR", "").strip():
        return
    installation = find_installation(environment)
    if installation not in (None, get_data_dir(environment).resolve()):
        show_note(
            f"Commands in this folder read this scan, and not your bot in {installation}, until you delete {DEFAULT_DATA_DIR}.",
            err=True,
        )


def _is_selected(policy: Policy | None, repository: Found) -> bool:
    """``select`` is about the policy's owners: of another one, all repositories are read."""
    if policy is None:
        return True
    owners = {owner.casefold() for owner in policy.owners}
    is_other = bool(owners) and repository.snapshot.name.owner.casefold() not in owners
    return is_other or is_selected(policy.selection, repository.candidate)


def _worth_showing(session: Session) -> bool:
    """After a rate limit, what was read is all that there is for an hour."""
    return session.failure is None or (
        isinstance(session.failure, RateLimited) and bool(session.repos)
    )


@contextmanager
def _open_bot(
    session: Session, reader: Reader, environment: Mapping[str, str]
) -> Iterator[Opened | None]:
    """Open the ledger of the user's bot: that of the data folder, or else their installation, if on the same GitHub."""
    if session.settings.data_dir != reader.settings.data_dir:
        with reader.opened(reader.settings.data_dir) as served:
            yield served
        return
    installation = (
        None if is_installation_overruled(environment) else find_installation(environment)
    )
    with ExitStack() as stack:
        bot = None
        # A scan needs no bot, and this one may never have run.
        with suppress(Misconfigured, Outage):
            if installation and not is_scanned({"ECOS_DATA_DIR": str(installation)}):
                bot = stack.enter_context(reader.opened(installation))
        yield bot if bot and app_of(bot.state).host == app_of(session.state).host else None


def _show(session: Session, found: Opened, reader: Reader, environment: Mapping[str, str]) -> None:
    folder = reader.settings.data_dir
    saved = session.settings.data_dir == folder
    audience = Audience(found.state, found.history.text, found.pages, now=wall_clock())
    report = Report(audience, session.repos or found.state.repositories)
    with _open_bot(session, reader, environment) as served:
        data = report.summary(served.audience() if served else None)
    roll_ups = [report.roll_up(one) for one in session.plans]
    if as_json := wants_json():
        show_result({**report.everything(), **data, "roll_ups": roll_ups})
    elif session.repos:
        show_screen(data)
    if not as_json:
        for nth, plan in enumerate(roll_ups):
            if nth or session.repos:
                show("")
            show_roll_up(plan)
    for note in _notes(data, session):
        show_note(note, err=as_json)
    if not as_json:
        show_note(substitute_program_name(NEXT if saved else NOT_SAVED).format(folder), err=False)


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
    return notes + _describe_gaps(data["plan_file_gaps"])


def _describe_gaps(gaps: list[Data]) -> list[str]:
    """Say which repositories may have more plan files than are listed."""
    notes = []
    for reason, note in GAPS.items():
        if names := [gap["repository"] for gap in gaps if gap["reason"] == reason]:
            more = f" and {len(names) - 1} more" if names[1:] else ""
            notes.append(substitute_program_name(note).format(names[0] + more))
    return notes


def _open(found: Opened, port: int, plans: Sequence[IssueId]) -> None:
    from bot.cli.scan import web  # noqa: PLC0415 only --web needs the server

    ref = (
        get_issue_ref(found.state, plans[0])
        if len(plans) == 1 and plans[0] in find_master_issues(found.state)
        else None
    )
    with suppress(KeyboardInterrupt), asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(web.serve(found, port, f"/masters/{ref.repo}/{ref.number}" if ref else "/"))
