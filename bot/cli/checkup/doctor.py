"""``ecos doctor``: what is wrong and how to fix it, one line each. It only reads."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import Any

import click

from bot.cli.checkup import deliveries, machine, polling, registration
from bot.cli.checkup.crews import crews
from bot.cli.checkup.dashboard import dashboard
from bot.cli.checkup.finding import Finding, Status, ok, skip, warn, wrong
from bot.cli.checkup.gates import gates
from bot.cli.checkup.group import first_start, group
from bot.cli.checkup.leftovers import check_leftovers
from bot.cli.checkup.network import check_network
from bot.cli.checkup.policy import check_privacy, policy
from bot.cli.checkup.profiles import check_profiles
from bot.cli.checkup.reach import check_reach
from bot.cli.checkup.registration import Ask, Registered, registered
from bot.cli.checkup.runtime import before_start, messaging, runtime
from bot.cli.client.ledger import is_scanned, opened_ledger, pbft_member
from bot.cli.client.loopback import speak
from bot.cli.client.service import bot_report, has_token, served, unserved
from bot.cli.output.formatting import counted, show_result
from bot.cli.terminal import Terminal, json_option
from bot.config.folder import get_ledger_path, get_settings_path
from bot.config.pbft import EXECUTOR_NAME, PbftFile, read_member_file
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage, UserMistake
from bot.github.notices import describe_missing_feature
from bot.log.history import Reading
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.waits import (
    IN_PROGRESS_REASON,
    STOPPED_BOT_REPORT,
    Wait,
    list_pending_work,
)
from bot.state.backlog import BacklogKind
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.system.terminal import substitute_program_name
from bot.vocabulary import Duration

_NEED_A_START = ("ledger", "replica", "service", "waits")
_ALWAYS = ("polling", "writes")
"""These are shown even if they are in order."""
STALLED = Duration(15 * 60_000)
"""Work that has waited for longer, for no known reason, gives a warning."""


@click.command("doctor")
@click.option(
    "--group",
    "file",
    metavar="FILE",
    help="Also check this member's file. A PBFT replica needs it before its first start.",
)
@click.option("--all", "everything", is_flag=True, help="Also show each check that passed.")
@json_option()
@click.pass_obj
def doctor_command(terminal: Terminal, file: str | None, everything: bool) -> int:
    """Check the settings, the ledger, the disk, the running bot, the App on GitHub, the policy and the crews.

    A line for each problem (wrong or warn) says how to fix it. Then comes what cannot be checked (skip), and how many
    checks passed (ok). Exits with 1 if anything is wrong.

    If ECOS_LLM names a model, it is asked one small question, without any text of your repositories.
    """
    terminal.use_installation("doctor")
    environment = terminal.environment
    fault = None
    try:
        environment = terminal.settings()
    except Misconfigured as error:
        fault = wrong("settings", str(error))
    own = None if file is None else read_member_file(Path(file))
    member = own.name if isinstance(own, PbftFile) else pbft_member(environment)
    found = list(_findings(environment, fault, member))
    if isinstance(own, PbftFile) and not pbft_member(environment):  # it has never run here
        found = [one for one in found if one.about not in _NEED_A_START]
        found += first_start(own, Path(str(file)), get_ledger_path(get_data_dir(environment)))
    passed = all(finding.verdict is not Status.WRONG for finding in found)
    hide = terminal.redaction
    rows = [{"level": row.verdict, "check": row.about, "message": hide(row.words)} for row in found]
    text = substitute_program_name(hide("\n".join(_lines(found, everything=everything))))
    show_result({"passed": passed, "findings": rows}, [text])
    return 0 if passed else 1


def _lines(found: Sequence[Finding], *, everything: bool) -> Iterator[str]:
    """The worst first."""
    for status in Status:
        lines = [str(one) for one in found if one.verdict is status]
        if status is Status.OK and lines and not everything:
            yield from (str(row) for row in found if row.verdict is status and row.about in _ALWAYS)
            yield f"{status:<5}  {counted(len(lines), 'check')} passed: `ecos doctor --all` shows them"
        else:
            yield from lines


def _findings(
    environment: Mapping[str, str], fault: Finding | None, member: str | None
) -> Iterator[Finding]:
    """``fault``: why the settings file cannot be used. Most settings would only seem to be missing then.

    ``member``: its name in a PBFT group.
    """
    yield machine.disk(environment)
    report = bot_report(environment)
    yield from check_network(environment, is_running=bool(report.get("running")))
    if "polling" not in report and _needs_no_app(environment):
        yield from _of_scan(environment)
        return
    keyless = member not in (None, EXECUTOR_NAME)
    replica = list(machine.replica(environment))
    running = all(one.verdict is Status.OK for one in replica)
    way = polling.way_of(environment, report)
    asks = running and not report.get("polling", {}).get("unreachable")
    if fault:
        yield fault
    else:
        yield from machine.settings(environment, running, keyless=keyless, unused=way.unused)
    ask = cache(partial(_ask, environment))
    app = None
    with suppress(Outage, UserMistake):  # `_check_github` reports the reason.
        app = registered(ask, keyless=keyless) if asks and not way.token else None
    yield from dashboard(environment, app)
    state = None
    grouped = False
    file = environment.get("ECOS_ECOSYSTEM", "").strip()
    try:
        with opened_ledger(environment) as history:
            state = recover_state(history)
            grouped = history.meta("group") is not None and not member
            yield from machine.ledger(history, state)
            yield from _service(state, report, app)
            yield from _report(state, history, report, running=running)
            yield from check_reach(state)
            yield from check_privacy(state, history, file)
            yield from check_leftovers(state)
    except (Misconfigured, Outage) as error:
        yield wrong("ledger", str(error))
    yield from machine.files(environment)
    yield from replica
    yield from runtime(environment)
    yield from polling.progress(report)
    if asks:
        yield from _github(environment, ask, state, way, keyless)
    elif not running:
        yield from before_start(environment)
        if way.token and not fault:
            yield from polling.token_to_start(environment)
    if keyless:
        there = "deliveries, webhook, installations, policy and crews"
        yield skip("executor", f"run `ecos doctor` there for {there}")
        return
    found = policy(state or State(), file, running=running, grouped=grouped, app=app)
    yield from _problems(found) if fault or state is None else found
    if state:
        yield from check_profiles(environment, state)
    if not fault:
        yield from crews(environment, state, wall_clock())


def _problems(found: Iterable[Finding]) -> Iterator[Finding]:
    """For checks that lacked the settings or the log: what they find in order may not be."""
    return (one for one in found if one.verdict is not Status.OK)


def _github(
    environment: Mapping[str, str], ask: Ask, state: State | None, way: polling.Way, keyless: bool
) -> Iterator[Finding]:
    owners = name_lookup.list_ecosystem_owners(state or State())
    try:
        if way.token:
            yield from polling.user(ask, state or State())
            yield from gates(ask, None, state or State())
            return
        yield from registration.registration(
            ask, owners, wall_clock, keyless=keyless, polls=way.polls
        )
        app = registered(ask, keyless=keyless)
        if app is not None and state is not None and not keyless:
            yield from gates(ask, app.number, state)
            if not way.polls:
                with opened_ledger(environment) as history:
                    yield from deliveries.listed(ask, app.number, history, state)
    except (Misconfigured, Outage, UserMistake) as error:
        yield warn("GitHub", f"not all was checked: {error}")


def _needs_no_app(environment: Mapping[str, str]) -> bool:
    with suppress(Misconfigured, Outage):  # the usual checks say what is wrong
        return not environment.get("ECOS_APP_ID") and is_scanned(environment)
    return False


def _of_scan(environment: Mapping[str, str]) -> Iterator[Finding]:
    if get_settings_path(get_data_dir(environment)).exists():
        start = "start it with `ecos up`, or with `ecos serve --poll`"
        yield skip("service", f"ecos is set up, and has not run yet: {start}")
    else:
        yield skip("App", "`ecos scan` filled this data folder; `ecos setup` makes an App for it")
    try:
        with opened_ledger(environment) as history:
            state = recover_state(history)
            if state.imports:
                yield warn(
                    "scan", "only a part was read; `ecos scan` of the repositories reads all"
                )
            yield from machine.ledger(history, state)
            if file := environment.get("ECOS_ECOSYSTEM", "").strip():
                yield from check_privacy(state, history, file)
    except (Misconfigured, Outage) as error:
        yield wrong("log", str(error))
    yield from machine.files(environment)


def _service(state: State, report: Mapping[str, Any], app: Registered | None) -> Iterator[Finding]:
    """Those whom the log names are served only if GitHub lists them too."""
    nobody = unserved(state, report)
    if is_standing_back(state):
        yield wrong("service", f"it stands back: {STANDING_BACK_MESSAGE}")
    elif nobody is not None:
        say = warn if report.get("surveyed") is False else wrong
        yield say("service", f"nobody is served: {nobody}")
    elif report.get("running") and has_token(state, report):
        yield ok("service", f"for {', '.join(served(state))}")
    elif app is not None and app.installed is not None:
        gone = ", ".join(one for one in served(state) if one.casefold() not in app.installed)
        if gone:
            yield warn("service", f"GitHub lists no working installation for {gone} any more")
        else:
            yield ok("service", f"for {', '.join(served(state))}")


def _report(
    state: State, history: Reading, report: Mapping[str, Any], *, running: bool
) -> Iterator[Finding]:
    """``report``: the report of the running bot."""
    if running and report in ({}, STOPPED_BOT_REPORT):
        yield warn(
            "replica",
            "it gave no report, so signatures, events, queues and its group were not checked",
        )
    yield from deliveries.noted(state, report)
    yield from _signatures(report)
    yield from group(report)
    yield from messaging(report)
    if report.get("ending"):
        yield warn("GitHub", report["ending"])
    for what, problem in report.get("missing", {}).items():
        yield warn("GitHub", describe_missing_feature(what, problem))
    for wait in list_pending_work(state, history, report):
        if wait.what is not BacklogKind.PARKED:  # they have a line of their own
            yield _wait(wait, wall_clock())


def _wait(wait: Wait, now: int) -> Finding:
    if wait.why != IN_PROGRESS_REASON:
        return warn("waits", str(wait))
    if now - wait.since > STALLED:
        return warn("waits", f"{wait}; if `ecos status` shows no progress, read the bot's log")
    return ok("waits", str(wait))


def _signatures(report: Mapping[str, Any]) -> Iterator[Finding]:
    known = report.get("signatures")
    if known is None or "polling" in report:
        return
    if not known["valid"] and not known["wrong"]:
        yield skip("signatures", "no webhook came since the start, so the secret was not tried")
        return
    if known["last_valid"]:
        yield ok("signatures", f"{known['valid']} valid since the start, {known['wrong']} wrong")
        return
    refused = f"{known['wrong']} webhooks had a wrong signature since the start"
    compare = "compare ECOS_WEBHOOK_SECRET with the webhook secret in the App's settings"
    if known["valid"]:
        yield warn(
            "signatures", f"{refused}: anybody can send such; if others are missing, {compare}"
        )
    else:
        yield wrong("signatures", f"{refused}, and none a valid one: {compare}")


def _ask(environment: Mapping[str, str], path: str, installation: int | None) -> Mapping[str, Any]:
    return speak(environment, {"ask": path, "installation": installation})
