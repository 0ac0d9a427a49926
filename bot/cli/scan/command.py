"""Defines the command ``ecos scan``, and prints its results."""

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from copy import replace
from functools import partial
from pathlib import Path

import click

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView, get_app_or_default, is_scanned
from bot.cli.client.service import fetch_bot_report, read_live_facts
from bot.cli.client.targets import find_checkout_repository, parse_target
from bot.cli.output.formatting import format_count, print_safe_text, show_result, wants_json
from bot.cli.output.uses import format_uses
from bot.cli.scan.github import RateLimited
from bot.cli.scan.report import PlanReport
from bot.cli.scan.repositories import Found
from bot.cli.scan.rows import ScanSummary
from bot.cli.scan.running import ScanClient, describe_scan_problem, read_scan_environment
from bot.cli.scan.screen import (
    NEXT_STEPS_NOTE,
    NOT_SAVED_NOTE,
    PLAN_FILE_GAP_NOTES,
    UNKNOWN_RIGHTS_NOTE,
    show_note,
    show_roll_up,
    show_scan_summary,
)
from bot.cli.scan.session import ScanSession
from bot.cli.scan.web import serve_scan_dashboard
from bot.cli.terminal import Terminal, json_option
from bot.config.dashboard import PORT_VARIABLE
from bot.config.folder import get_bot_address_path, is_folder_of_server
from bot.config.installation import find_installation, is_installation_overruled
from bot.config.settings import read_settings
from bot.config.values import parse_whole_number
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.features.upkeep.plan_finder.report import FileListGap
from bot.features.upkeep.plan_finder.uses.report import describe_uses
from bot.orchestrator.say.audience import Audience
from bot.record.policy import Policy, is_selected
from bot.state.feature_tables.uses import list_uses
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.terminal import substitute_program_name


@click.command("scan")
@click.argument("targets", nargs=-1, metavar="[TARGET]...")
@json_option("Print one JSON object, with all items and links.")
@click.option("--web", is_flag=True, help="Open the dashboard after the scan. Only this machine can reach it.")
@click.option("--uses", is_flag=True, help="Also show which repository uses which. Each manifest costs a request.")
@click.pass_obj
def scan_command(terminal: Terminal, targets: Sequence[str], *, web: bool, uses: bool) -> None:
    """Read repositories on GitHub, and show their plans, what needs a person, and what can start.

    A TARGET is OWNER, OWNER/REPO, or an issue as 'OWNER/REPO#12' or its address. Without one, it is the remote of this
    git checkout. The token comes from GH_TOKEN, GITHUB_TOKEN or `gh auth token`. A scan never writes on GitHub.

    Afterwards `ecos status`, `ready`, `brief`, `graph` and `plan` answer from the data folder. The next scan reads only
    what changed. docs/try.md#scan-your-repositories has more.
    """
    environment = read_scan_environment(terminal)
    settings = read_settings(environment, complete=False)
    port = (
        parse_whole_number(PORT_VARIABLE, read_variables_with_defaults(environment)[PORT_VARIABLE] or "0", 0, 65_535)
        if web
        else 0
    )
    host = settings.github_host
    parsed_targets = [parse_target(target, host) for target in targets] or [find_checkout_repository(host)]
    reader = replace(ScanClient.from_terminal(terminal, settings), reads_manifests=uses)
    with reader.choose_folder() as folder:
        session = reader.scan(folder, parsed_targets, partial(_is_selected, settings.policy))
        problem = describe_scan_problem(session)
        if problem and not (session.state.items and _is_worth_showing(session)):
            raise UserMistake(problem)
        with reader.open_ledger(folder) as ledger:
            _show_scan_results(session, ledger, reader, terminal.environment)
            _explain_which_folder_answers(terminal.environment)
            if problem:
                raise UserMistake(problem)
            if web:
                _serve_dashboard(ledger, port, session.plans)


def _explain_which_folder_answers(environment: Mapping[str, str]) -> None:
    """Say whether commands in this folder will read the scan or the user's bot, if there are both."""
    if is_installation_overruled(environment):
        return
    installation = find_installation(environment)
    folder = get_data_dir(environment)
    if installation is None or installation == folder.resolve():
        return
    if is_folder_of_server(folder):
        note = f"Commands in this folder use {folder}, and not your bot in {installation}."
    elif get_bot_address_path(installation).exists():
        note = (
            f"Commands still use your bot in {installation}. "
            f"To read this scan with them, set ECOS_DATA_DIR to {folder}."
        )
    else:
        note = f"Reports in this folder show this scan, and not your bot in {installation}, until you start the bot."
    show_note(note, err=True)


def _is_selected(policy: Policy | None, repository: Found) -> bool:
    """Return whether the policy lets the scan read ``repository``.

    The policy's ``select`` applies only to its own owners. Of any other owner, all repositories are read.
    """
    if policy is None:
        return True
    owners = {owner.casefold() for owner in policy.owners}
    is_other = bool(owners) and repository.snapshot.name.owner.casefold() not in owners
    return is_other or is_selected(policy.selection, repository.candidate)


def _is_worth_showing(session: ScanSession) -> bool:
    """Return whether the scan's results should be shown: it did not fail, or only hit a rate limit.

    After a rate limit, what was read is all that there will be for an hour.
    """
    return session.failure is None or (isinstance(session.failure, RateLimited) and bool(session.repos))


@contextmanager
def _open_bot_ledger(
    session: ScanSession, reader: ScanClient, environment: Mapping[str, str]
) -> Iterator[tuple[LedgerView, Path] | None]:
    """Yield the ledger of the user's bot with its data folder, or None if they have no bot.

    That is the bot of the data folder, or else the user's installation if it is on the same GitHub as the
    scan.
    """
    if session.settings.data_dir != reader.settings.data_dir:
        with reader.open_ledger(reader.settings.data_dir) as bot_ledger:
            yield bot_ledger, reader.settings.data_dir
        return
    installation = None if is_installation_overruled(environment) else find_installation(environment)
    with ExitStack() as stack:
        bot = None
        # A scan needs no bot, and this one may never have run.
        with suppress(Misconfigured, Outage):
            if installation and not is_scanned({"ECOS_DATA_DIR": str(installation)}):
                bot = stack.enter_context(reader.open_ledger(installation))
        yield (
            (bot, installation)
            if bot and installation and get_app_or_default(bot.state).host == get_app_or_default(session.state).host
            else None
        )


def _show_scan_results(
    session: ScanSession, ledger: LedgerView, reader: ScanClient, environment: Mapping[str, str]
) -> None:
    folder = reader.settings.data_dir
    is_saved = session.settings.data_dir == folder
    audience = Audience(ledger.state, ledger.history.get_text, ledger.pages_base_url, now=wall_clock())
    report = PlanReport(audience, session.repos or ledger.state.repositories)
    with _open_bot_ledger(session, reader, environment) as bot:
        if bot:
            bot_ledger, bot_folder = bot
            bot_report = fetch_bot_report({**environment, "ECOS_DATA_DIR": str(bot_folder)})
            bot_view = bot_ledger.build_audience()
            data = report.build_summary(bot_view, read_live_facts(bot_report))
        else:
            data = report.build_summary()
    roll_ups = [report.build_roll_up(plan_id) for plan_id in session.plans]
    uses = describe_uses(ledger.state, (use for use in list_uses(ledger.state) if use.user in session.repos))
    if as_json := wants_json():
        requested = {"uses": uses} if session.reads_manifests else {}
        show_result({**report.list_items_and_links(), **data, "roll_ups": roll_ups, **requested})
    elif session.repos:
        show_scan_summary(data)
        if session.reads_manifests:
            show_result(uses, ["", *format_uses(uses)])
    if not as_json:
        for index, plan in enumerate(roll_ups):
            if index or session.repos:
                print_safe_text("")
            show_roll_up(plan)
    for note in _list_caveats(data, session):
        show_note(note, err=as_json)
    if not as_json:
        show_note(substitute_program_name(NEXT_STEPS_NOTE if is_saved else NOT_SAVED_NOTE).format(folder), err=False)


def _list_caveats(data: ScanSummary, session: ScanSession) -> list[str]:
    """Return the notes that say in which ways the scan's results may be incomplete or unreliable."""
    notes = [UNKNOWN_RIGHTS_NOTE] if data["rights_unknown"] else []
    if not session.github.token_source and session.failure is None:
        notes.append("Without a token, only public repositories were read, and GitHub allows 60 requests an hour.")
    if parked_count := data["counts"]["parked"]:
        notes.append(f"{format_count(parked_count, 'event')} could not be handled.\n  List them: `ecos parked`")
    if not session.repos and data["partial"]:
        notes.append("Only these issues and their related items were read, so the data folder is partial.")
    return notes + session.describe_blocked() + _describe_gaps(data["plan_file_gaps"])


def _describe_gaps(gaps: list[FileListGap]) -> list[str]:
    """Say which repositories may have more plan files than are listed."""
    notes = []
    for reason, note in PLAN_FILE_GAP_NOTES.items():
        if names := [gap["repository"] for gap in gaps if gap["reason"] == reason]:
            more = f" and {len(names) - 1} more" if names[1:] else ""
            notes.append(substitute_program_name(note).format(names[0] + more))
    return notes


def _serve_dashboard(ledger: LedgerView, port: int, plans: Sequence[IssueId]) -> None:
    ref = (
        get_issue_ref(ledger.state, plans[0])
        if len(plans) == 1 and plans[0] in find_master_issues(ledger.state)
        else None
    )
    with suppress(KeyboardInterrupt), asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(serve_scan_dashboard(ledger, port, f"/masters/{ref.repo}/{ref.number}" if ref else "/"))
