"""The command ``ecos doctor``, which prints one line for each problem and how to fix it."""

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import Any

import click

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.checkup import deliveries, machine, polling, registration, runners
from bot.cli.checkup.base_branches import check_base_branches
from bot.cli.checkup.crews import check_crews
from bot.cli.checkup.dashboard import check_dashboard
from bot.cli.checkup.diagnosis import (
    Diagnosis,
    DiagnosisStatus,
    report_ok,
    report_skipped,
    report_warning,
    report_wrong,
)
from bot.cli.checkup.gates import check_gates
from bot.cli.checkup.group import check_first_start, check_group
from bot.cli.checkup.leftovers import check_leftovers
from bot.cli.checkup.messages import check_messages
from bot.cli.checkup.network import check_network
from bot.cli.checkup.policy import check_policy, check_privacy
from bot.cli.checkup.profiles import check_bubblewrap, check_pauses, check_profiles, check_variables
from bot.cli.checkup.reach import check_reach
from bot.cli.checkup.registration import AskViaBot, RegisteredApp, fetch_registered_app
from bot.cli.checkup.roll_ups import check_roll_ups
from bot.cli.checkup.runtime import check_messaging, check_runtime, check_start_obstacles
from bot.cli.client.ledger import find_pbft_member_name, is_scanned, open_ledger_reader
from bot.cli.client.loopback import send_operator_request
from bot.cli.client.service import (
    explain_why_nobody_is_served,
    fetch_bot_report,
    list_served_accounts,
    runs_with_user_token,
)
from bot.cli.output.formatting import format_count, print_safe_text, show_result, wants_json
from bot.cli.output.times import localize_times
from bot.cli.terminal import Terminal, json_option
from bot.cli.trial.command import run_trial
from bot.config.folder import get_ledger_path, get_settings_path
from bot.config.pbft import EXECUTOR_NAME, PbftFile, read_member_file
from bot.config.variables import get_data_dir
from bot.github.notices import describe_missing_feature
from bot.log.history import HistoryReader
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.waits import IN_PROGRESS_REASON, STOPPED_BOT_REPORT, PendingWork, list_pending_work
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.state.backlog import BacklogKind
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.system.terminal import substitute_program_name
from bot.text.advice import fit_on_one_line

_SUBJECTS_NEEDING_A_START = ("ledger", "replica", "service", "waits")
"""The subjects whose diagnoses mean nothing for a PBFT member that has never run."""
_ALWAYS_SHOWN_SUBJECTS = ("polling", "writes", "runner", "planner", "drafts", "/rpc")
"""The subjects whose diagnoses are printed even if the check passed."""
_NOT_SET_UP = """wrong  ecos is not set up here.
       If it is set up in another folder, name that in ECOS_DATA_DIR.
       On a laptop: `ecos up`
       On a server: `ecos setup`"""


@click.command("doctor")
@click.option(
    "--group",
    "file",
    metavar="FILE",
    help="Also check this member's file. A PBFT replica needs it before its first start.",
)
@click.option("--all", "everything", is_flag=True, help="Also show each check that passed.")
@click.option("--quick", is_flag=True, help="Do not run the tests of the base branches.")
@click.option(
    "--trial",
    nargs=2,
    metavar="OWNER/A OWNER/B",
    help="Instead, play the tutorial on GitHub, in two new private repositories that you have created.",
)
@click.option("--yes", is_flag=True, help="Start the trial without asking.")
@json_option()
@click.pass_obj
def doctor_command(
    terminal: Terminal, file: str | None, *, everything: bool, quick: bool, trial: tuple[str, str] | None, yes: bool
) -> int:
    """Check the settings, the database, the disk, the running bot, the GitHub App, ecosystem.yml and the model.

    Each problem gets a line that begins with `wrong` or `warn`, and says how to fix it. Lines with `skip` name what
    could not be checked, and `ok` counts the checks that passed. The exit code is 1 if anything is wrong.

    Where work awaits agents, it makes the checks of `ecos approve`, which run your tests on the base branch.

    On a runner's machine, with ECOS_URL and ECOS_TOKEN, it checks that machine and what the bot has for runners.

    If ECOS_LLM names a model, it is asked one small question, without any text of your repositories, unless
    the budget does not cover that. An invalid answer is asked for again.

    Only --trial writes on GitHub. It asks first, uses a scripted agent and a data folder of its own, and lists each
    step as passed or failed. After a failure, it saves a file for a bug report in the current folder.
    """
    if trial and (file or everything or quick):
        raise click.UsageError("--trial makes no other check: leave out --group, --all and --quick.")
    if trial:
        return run_trial(terminal, trial, yes=yes)
    if yes:
        raise click.UsageError("--yes needs --trial.")
    terminal.choose_data_folder("doctor")
    environment = terminal.environment
    settings_fault = None
    try:
        environment = terminal.load_settings()
    except Misconfigured as error:
        settings_fault = report_wrong("settings", str(error))
    if not (file or everything or settings_fault or wants_json() or _has_any_setup(environment)):
        print_safe_text(substitute_program_name(_NOT_SET_UP))
        return 1
    member_file = None if file is None else read_member_file(Path(file))
    member = member_file.name if isinstance(member_file, PbftFile) else find_pbft_member_name(environment)
    # Bot and runner often share a token, and so its diagnoses.
    diagnoses = [*dict.fromkeys(_run_checks(environment, settings_fault, member, quick=quick))]
    if isinstance(member_file, PbftFile) and not find_pbft_member_name(environment):  # it has never run here
        diagnoses = [diagnosis for diagnosis in diagnoses if diagnosis.about not in _SUBJECTS_NEEDING_A_START]
        diagnoses += check_first_start(member_file, Path(str(file)), get_ledger_path(get_data_dir(environment)))
    passed = all(diagnosis.status is not DiagnosisStatus.WRONG for diagnosis in diagnoses)
    redact = terminal.redaction
    rows = [
        {"level": row.status, "check": row.about, "message": redact(fit_on_one_line(row.words))} for row in diagnoses
    ]
    text = substitute_program_name(redact("\n".join(_render_diagnoses(diagnoses, everything=everything))))
    show_result({"passed": passed, "findings": rows}, [localize_times(text)])
    return 0 if passed else 1


def _has_any_setup(environment: Mapping[str, str]) -> bool:
    """Return whether there is anything to check: a data folder, or a variable of ecos."""
    has_variable = any(name.startswith("ECOS_") and value.strip() for name, value in environment.items())
    return has_variable or os.path.lexists(get_data_dir(environment))


def _render_diagnoses(diagnoses: Sequence[Diagnosis], *, everything: bool) -> Iterator[str]:
    """Yield one line for each diagnosis, the worst first. Unless ``everything`` is set, most passed checks are
    only counted.
    """
    for status in DiagnosisStatus:
        lines = [str(diagnosis) for diagnosis in diagnoses if diagnosis.status is status]
        if status is DiagnosisStatus.OK and lines and not everything:
            yield from (str(row) for row in diagnoses if row.status is status and row.about in _ALWAYS_SHOWN_SUBJECTS)
            yield f"{status:<5}  {format_count(len(lines), 'check')} passed\n       Show them: `ecos doctor --all`"
        else:
            yield from lines


def _run_checks(
    environment: Mapping[str, str], settings_fault: Diagnosis | None, member: str | None, *, quick: bool
) -> Iterator[Diagnosis]:
    """Run all checks that suit this installation, and yield their diagnoses.

    ``settings_fault`` says why the settings file cannot be used, if so. It replaces the diagnoses on single
    settings, most of which would only seem to be missing. ``member`` is this member's name in a PBFT group.
    """
    yield machine.check_disk(environment)
    if runners.is_runner_machine(environment) and not settings_fault:
        yield from runners.check_runner_machine(environment)
        return
    report = fetch_bot_report(environment)
    yield from check_network(environment, is_running=bool(report.get("running")))
    if "polling" not in report and _is_scan_without_app(environment):
        yield from _check_scanned_folder(environment)
        return
    keyless = member not in (None, EXECUTOR_NAME)
    replica_diagnoses = list(machine.check_replica(environment))
    running = all(diagnosis.status is DiagnosisStatus.OK for diagnosis in replica_diagnoses)
    run_mode = polling.detect_run_mode(environment, report)
    can_ask_github = running and not report.get("polling", {}).get("unreachable")
    if settings_fault:
        yield settings_fault
    else:
        settings = [*machine.check_settings(environment, running, keyless=keyless, unused=run_mode.unused_variables)]
        yield from settings
        replica_diagnoses = [machine.add_wrong_settings(row, settings, environment) for row in replica_diagnoses]
    ask = cache(partial(_ask_github_via_bot, environment))
    app = None
    with suppress(Outage, UserMistake):  # `_check_github` reports the reason.
        app = fetch_registered_app(ask, keyless=keyless) if can_ask_github and not run_mode.token else None
    yield from check_dashboard(environment, app)
    state = None
    grouped = False
    policy_path = environment.get("ECOS_ECOSYSTEM", "").strip()
    try:
        with open_ledger_reader(environment) as history:
            state = recover_state(history)
            grouped = history.get_meta("group") is not None and not member
            yield from machine.check_ledger(history, state)
            yield from _check_served_accounts(state, report, app)
            yield from _check_bot_report(state, history, report, running=running)
            yield from check_reach(state)
            yield from check_roll_ups(state)
            yield from check_privacy(state, history, policy_path)
            yield from check_leftovers(state)
    except (Misconfigured, Outage) as error:
        yield report_wrong("ledger", str(error))
    yield from machine.check_file_permissions(environment)
    yield from replica_diagnoses
    yield from check_runtime(environment)
    yield from check_messages(environment)
    yield from polling.check_polling_progress(report)
    if can_ask_github:
        yield from _check_github(environment, ask, state, run_mode, keyless)
    elif not running:
        yield from check_start_obstacles(environment)
        if run_mode.token and not settings_fault:
            yield from polling.check_token_available(environment)
    if keyless:
        executor_subjects = "deliveries, webhook, installations, ecosystem.yml and crews"
        yield report_skipped("executor", f"it has {executor_subjects}\nCheck them there: `ecos doctor`")
        return
    policy_diagnoses = check_policy(state or State(), policy_path, running=running, grouped=grouped, app=app)
    yield from (_drop_passed_diagnoses(policy_diagnoses) if settings_fault or state is None else policy_diagnoses)
    reported_causes = ReportedCauses()
    yield from check_bubblewrap(environment, reported_causes)
    yield from check_variables(environment)
    if state:
        yield from check_profiles(environment, state)
        yield from check_pauses(state, wall_clock())
    if not settings_fault:
        yield from check_crews(environment, state, wall_clock())
    if can_ask_github and report.get("running") and not settings_fault:
        yield from runners.check_server(environment, reported_causes, test_bases=not quick)


def _drop_passed_diagnoses(diagnoses: Iterable[Diagnosis]) -> Iterator[Diagnosis]:
    """Return the diagnoses without those that passed.

    This is for checks that lacked the settings or the log, where a pass cannot be trusted.
    """
    return (diagnosis for diagnosis in diagnoses if diagnosis.status is not DiagnosisStatus.OK)


def _check_github(
    environment: Mapping[str, str], ask: AskViaBot, state: State | None, run_mode: polling.RunMode, keyless: bool
) -> Iterator[Diagnosis]:
    """Run the checks that ask GitHub: the user's token or the App, the required checks, and the webhook deliveries."""
    owners = name_lookup.list_ecosystem_owners(state or State())
    try:
        if run_mode.token:
            yield from polling.check_user_token(ask, state or State())
            yield from check_base_branches(ask, state or State())
            yield from check_gates(ask, None, state or State())
            return
        yield from registration.check_app_registration(ask, owners, wall_clock, keyless=keyless, polls=run_mode.polls)
        app = fetch_registered_app(ask, keyless=keyless)
        if app is not None and state is not None and not keyless:
            yield from check_base_branches(ask, state)
            yield from check_gates(ask, app.number, state)
            if not run_mode.polls:
                with open_ledger_reader(environment) as history:
                    yield from deliveries.compare_deliveries_with_log(ask, app.number, history, state)
    except (Misconfigured, Outage, UserMistake) as error:
        yield report_warning("GitHub", f"not all was checked: {error}")


def _is_scan_without_app(environment: Mapping[str, str]) -> bool:
    """Return whether only a scan has filled the data folder, and no App is configured."""
    with suppress(Misconfigured, Outage):  # the usual checks say what is wrong
        return not environment.get("ECOS_APP_ID") and is_scanned(environment)
    return False


def _check_scanned_folder(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Run the checks that suit a data folder which a scan has filled and no bot has used yet."""
    if get_settings_path(get_data_dir(environment)).exists():
        yield report_skipped("service", "ecos is set up, and has not run yet\nStart it: `ecos up`")
    else:
        yield report_skipped("App", "`ecos scan` filled this data folder\nCreate an App for it: `ecos setup`")
    try:
        with open_ledger_reader(environment) as history:
            state = recover_state(history)
            if state.imports:
                yield report_warning("scan", "only a part was read\nRead all: `ecos scan OWNER/REPO`")
            yield from machine.check_ledger(history, state)
            if policy_path := environment.get("ECOS_ECOSYSTEM", "").strip():
                yield from check_privacy(state, history, policy_path)
    except (Misconfigured, Outage) as error:
        yield report_wrong("log", str(error))
    yield from machine.check_file_permissions(environment)


def _check_served_accounts(state: State, report: BotReport, app: RegisteredApp | None) -> Iterator[Diagnosis]:
    """Check that ecos works for at least one account, and does not stand back for another installation.

    With an App, an account in the log counts as served only if GitHub lists its installation too.
    """
    unserved_reason = explain_why_nobody_is_served(state, report)
    if is_standing_back(state):
        yield report_wrong("service", f"it stands back: {STANDING_BACK_MESSAGE}")
    elif unserved_reason is not None:
        make_diagnosis = report_warning if report.get("surveyed") is False else report_wrong
        yield make_diagnosis("service", f"nobody is served: {unserved_reason}")
    elif report.get("running") and runs_with_user_token(state, report):
        yield report_ok("service", f"for {', '.join(list_served_accounts(state))}")
    elif app is not None and app.installed is not None:
        uninstalled = ", ".join(
            account for account in list_served_accounts(state) if account.casefold() not in app.installed
        )
        if uninstalled:
            yield report_warning("service", f"GitHub lists no working installation for {uninstalled} any more")
        else:
            yield report_ok("service", f"for {', '.join(list_served_accounts(state))}")


def _check_bot_report(state: State, history: HistoryReader, report: BotReport, *, running: bool) -> Iterator[Diagnosis]:
    """Check what the running bot says in its ``report``: deliveries, signatures, its group, messaging and
    waiting work.
    """
    if running and report in ({}, STOPPED_BOT_REPORT):
        yield report_warning(
            "replica", "it gave no report, so signatures, events, queues and its group were not checked"
        )
    yield from deliveries.check_known_missing_deliveries(state, report)
    yield from _check_webhook_signatures(report)
    yield from check_group(report)
    yield from check_messaging(report)
    if sunset_notice := report.get("ending"):
        yield report_warning("GitHub", sunset_notice)
    for missing_name, problem in report.get("missing", {}).items():
        yield report_warning("GitHub", describe_missing_feature(missing_name, problem))
    for wait in list_pending_work(state, history, report):
        if wait.what is not BacklogKind.PARKED:  # they have a line of their own
            yield _check_waiting_work(wait, wall_clock())


def _check_waiting_work(wait: PendingWork, now: int) -> Diagnosis:
    """Return the diagnosis for work that waits. It passes only if the bot is working on it and it has not stalled."""
    if wait.why != IN_PROGRESS_REASON:
        return report_warning("waits", str(wait))
    if wait.is_stalled(now):
        return report_warning("waits", f"{wait}. Without progress, read the bot's log.\nProgress: `ecos status`")
    return report_ok("waits", str(wait))


def _check_webhook_signatures(report: BotReport) -> Iterator[Diagnosis]:
    signatures = report.get("signatures")
    if signatures is None or "polling" in report:
        return
    if not signatures["valid"] and not signatures["wrong"]:
        yield report_skipped("signatures", "no webhook came since the start, so the secret was not tried")
        return
    if signatures["last_valid"]:
        yield report_ok("signatures", f"{signatures['valid']} valid since the start, {signatures['wrong']} wrong")
        return
    refused = f"{signatures['wrong']} webhooks had a wrong signature since the start"
    advice = "compare ECOS_WEBHOOK_SECRET with the webhook secret in the App's settings"
    if signatures["valid"]:
        yield report_warning("signatures", f"{refused}: anybody can send such; if others are missing, {advice}")
    else:
        yield report_wrong("signatures", f"{refused}, and none a valid one: {advice}")


def _ask_github_via_bot(environment: Mapping[str, str], path: str, installation: int | None) -> Mapping[str, Any]:
    """Have the running bot request ``path`` from GitHub, as the App or as one of its installations."""
    return send_operator_request(environment, {"ask": path, "installation": installation})
