"""``ecos doctor``: what is wrong and how to fix it, one line each. It only reads."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import click

from bot.cli.checkup import machine, registration
from bot.cli.checkup.crews import crews
from bot.cli.checkup.dashboard import dashboard
from bot.cli.checkup.files import files
from bot.cli.checkup.finding import Finding, Status, ok, warn, wrong
from bot.cli.checkup.gates import gates
from bot.cli.checkup.group import first_start, group
from bot.cli.checkup.messaging import before_start, messaging
from bot.cli.checkup.policy import policy
from bot.cli.formatting import show
from bot.cli.loopback import speak
from bot.cli.opened import is_scanned, opened_ledger, pbft_member
from bot.cli.service import served, told_by_the_bot, unserved
from bot.cli.terminal import Terminal
from bot.cluster.history import Reading
from bot.config.clock import wall_clock
from bot.config.folder import ledger_in
from bot.config.pbft import EXECUTOR_NAME, PbftFile, read_member_file
from bot.config.settings import data_dir
from bot.errors import Misconfigured, Outage, UserMistake
from bot.github.notices import without
from bot.orchestrator import name_lookup
from bot.orchestrator.recovery import recover
from bot.orchestrator.why.waits import AT_WORK, waits
from bot.state.backlog import What
from bot.state.model import State

_NEED_A_START = ("ledger", "replica", "service", "waits")


@click.command("doctor")
@click.option(
    "--group",
    "file",
    metavar="FILE",
    help="Also check this member's file. A PBFT replica needs it before its first start.",
)
@click.pass_obj
def doctor_command(terminal: Terminal, file: str | None) -> int:
    """Check the settings, the ledger, the running bot, the App on GitHub, the policy and the crews.

    One line each: ok, warn or wrong, and how to fix it. Exits with 1 if anything is wrong.
    """
    environment, fault = terminal.environment, None
    try:
        environment = terminal.settings()
    except Misconfigured as error:
        fault = wrong("settings", str(error))
    own = None if file is None else read_member_file(Path(file))
    member = own.name if isinstance(own, PbftFile) else pbft_member(environment)
    found = list(_findings(environment, fault, member))
    if isinstance(own, PbftFile) and not pbft_member(environment):  # it has never run here
        found = [one for one in found if one.about not in _NEED_A_START]
        found += first_start(own, Path(str(file)), ledger_in(data_dir(environment)))
    show(terminal.redaction("\n".join(map(str, found))))
    return 1 if any(one.verdict is Status.WRONG for one in found) else 0


def _findings(
    environment: Mapping[str, str], fault: Finding | None, member: str | None
) -> Iterator[Finding]:
    """``fault``: why the settings file cannot be used. Most settings would only seem to be missing then.

    ``member``: its name in a PBFT group.
    """
    if _needs_no_app(environment):
        yield from _of_scan(environment)
        return
    keyless = member not in (None, EXECUTOR_NAME)
    replica = list(machine.replica(environment))
    running = all(one.verdict is Status.OK for one in replica)
    yield from [fault] if fault else machine.settings(environment, running, keyless=keyless)
    yield from dashboard(environment)
    state, grouped = State(), False
    try:
        with opened_ledger(environment) as history:
            state, grouped = recover(history), history.meta("group") is not None and not member
            yield from machine.ledger(history, state)
            yield from _service(state, history, told_by_the_bot(environment))
    except (Misconfigured, Outage) as error:
        yield wrong("ledger", str(error))
    yield from files(environment)
    yield from replica
    if running:
        owners, ask = name_lookup.owners(state), partial(_ask, environment)
        try:
            yield from registration.registration(ask, owners, wall_clock, keyless=keyless)
            yield from () if keyless else gates(ask, state)
        except (Outage, UserMistake) as error:
            yield warn("GitHub", f"not all was checked: {error}")
    else:
        yield from before_start(environment)
    if keyless:
        yield ok("executor", "run `ecos doctor` there for webhook, installations, policy and crews")
        return
    file = environment.get("ECOS_ECOSYSTEM", "").strip()
    yield from policy(state, file, running=running, grouped=grouped)
    yield from crews(environment, state, wall_clock())


def _needs_no_app(environment: Mapping[str, str]) -> bool:
    with suppress(Misconfigured, Outage):  # the usual checks say what is wrong
        return not environment.get("ECOS_APP_ID") and is_scanned(environment)
    return False


def _of_scan(environment: Mapping[str, str]) -> Iterator[Finding]:
    yield ok("scan", "`ecos scan` filled this data folder; `ecos setup` makes an App for it")
    try:
        with opened_ledger(environment) as history:
            state = recover(history)
            if state.imports:
                yield warn(
                    "scan", "only a part was read; `ecos scan` of the repositories reads all"
                )
            yield from machine.ledger(history, state)
    except (Misconfigured, Outage) as error:
        yield wrong("log", str(error))
    yield from files(environment)


def _service(state: State, history: Reading, told: Mapping[str, Any]) -> Iterator[Finding]:
    nobody = unserved(state, told)
    if nobody is not None:
        say = warn if told.get("surveyed") is False else wrong
        yield say("service", f"nobody is served: {nobody}")
    else:
        yield ok("service", f"for {', '.join(served(state))}")
    yield from _signatures(told)
    yield from group(told)
    yield from messaging(told)
    if told.get("ending"):
        yield warn("GitHub", told["ending"])
    for what, problem in told.get("missing", {}).items():
        yield warn("GitHub", without(what, problem))
    for wait in waits(state, history, told):
        if wait.what is not What.PARKED:  # they have a line of their own
            yield (ok if wait.why == AT_WORK else warn)("waits", str(wait))


def _signatures(told: Mapping[str, Any]) -> Iterator[Finding]:
    known = told.get("signatures")
    if known is None:
        return
    if known["last_valid"]:
        yield ok("signatures", f"{known['valid']} valid since the start, {known['wrong']} wrong")
        return
    counted = f"{known['wrong']} webhooks had a wrong signature since the start"
    compare = "compare ECOS_WEBHOOK_SECRET with the webhook secret in the App's settings"
    if known["valid"]:
        yield warn(
            "signatures", f"{counted}: anybody can send such; if others are missing, {compare}"
        )
    else:
        yield wrong("signatures", f"{counted}, and none a valid one: {compare}")


def _ask(environment: Mapping[str, str], path: str, installation: int | None) -> Mapping[str, Any]:
    return speak(environment, {"ask": path, "installation": installation})
