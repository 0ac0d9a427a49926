"""What ``ecos doctor`` says about the bot's background tasks, events, queues, time, and a ledger that was lost."""

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from bot.cli.checkup.finding import Finding, ok, warn, wrong
from bot.cli.client.ledger import opened_ledger
from bot.cli.client.service import bot_report
from bot.config.folder import find_ledger_to_read
from bot.config.messaging import parse_redis_url
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.errors import Misconfigured, Outage
from bot.log.file_guard import LedgerLost, refuse_lost
from bot.log.history import Reading
from bot.messaging.bus.choice import open_bus
from bot.messaging.tokens import tokens_of_file
from bot.orchestrator.say.log_text import format_timestamp
from bot.state.pending import MAX_CLOCK_SKEW, is_beyond_clock_skew
from bot.system.clock import wall_clock
from bot.vocabulary import Instant


def runtime(environment: Mapping[str, str]) -> Iterator[Finding]:
    """Only problems. That all tasks run is one of the bot's own checks, which have their lines."""
    report = bot_report(environment)
    yield from tasks(report)
    yield from clock(report)
    with suppress(Misconfigured, Outage):  # the check of the ledger says why it cannot be read
        refuse_git_tracked_folder(get_data_dir(environment))
        try:
            refuse_lost(find_ledger_to_read(get_data_dir(environment)))
        except LedgerLost as lost:
            if find_ledger_to_read(
                get_data_dir(environment)
            ).exists():  # else the ledger's check says it
                yield wrong("ledger", str(lost))
        with opened_ledger(environment) as history:
            yield from future(history, report.get("clock", {}).get("now") or wall_clock())


def tasks(report: Mapping[str, Any]) -> Iterator[Finding]:
    """Without the parts of messaging, which have lines of their own."""
    named = report.get("messaging", {}).get("faults", {})
    for name, fault in report.get("background", {}).get("faults", {}).items():
        if name not in named:
            yield wrong(f"task {name}", f"{fault}; ecos keeps restarting it")


def clock(bot_state: Mapping[str, Any]) -> Iterator[Finding]:
    report = bot_state.get("clock")
    if not report or not report["ahead"]:
        return
    machine = format_timestamp(report["now"] + report["ahead"])
    own = format_timestamp(report["now"])
    times = f"the machine's clock says {machine}, and ecos goes by {own}"
    if report["refuted"]:
        yield wrong("time", f"{times}, since GitHub disagrees: set the machine's clock")
    elif not bot_state.get("polling", {}).get("unreachable"):  # else it has slept, and is offline
        yield warn("time", f"{times} until GitHub confirms it: check the clock and the network")


def future(history: Reading, now: Instant) -> Iterator[Finding]:
    last = history.head().recorded_at
    if last is None or not is_beyond_clock_skew(last, now):
        return
    first = history.at(Instant(now + MAX_CLOCK_SKEW)) + 1
    yield warn(
        "log",
        f"from entry {first} on it is dated in the future, up to {format_timestamp(last)}. If it is not {format_timestamp(now)} now, set "
        "this machine's clock. Else a clock was ahead, and may have closed or deleted sessions: restore a backup "
        "from before that entry, or go on, and new entries get that date until it has come",
    )


def messaging(bot_state: Mapping[str, Any]) -> Iterator[Finding]:
    """``bot_state``: the report of the running bot."""
    report = bot_state.get("messaging")
    if report is None:
        return
    faults = report["faults"]
    for fault in dict.fromkeys(faults.values()):
        yield wrong(", ".join(name for name in faults if faults[name] == fault), fault)
    if not faults:
        yield ok("events", f"published in {report['bus']}")
    for name, jobs in report["jobs"].items():
        if jobs["dead"]:
            yield warn(f"queue {name}", f"{jobs['dead']} dead: `ecos jobs` says why")
        if jobs["waiting"] and not jobs["running"]:
            advice = "start `ecos worker`, or see ECOS_LOCAL_QUEUES"
            yield warn(f"queue {name}", f"{jobs['waiting']} waiting, none running: {advice}")


def before_start(environment: Mapping[str, str]) -> Iterator[Finding]:
    """What would keep the bot from starting. A Redis address that is none has a line of its own."""

    async def connect(url: str | None) -> None:
        await (await open_bus(url, folder)).close()

    folder = get_data_dir(environment)
    url = None
    with suppress(Misconfigured):
        url = parse_redis_url(read_variables_with_defaults(environment)["ECOS_REDIS_URL"])
    try:
        tokens_of_file(folder)
        if url is not None:
            asyncio.run(connect(url))
    except Misconfigured as error:
        yield wrong("start", str(error))
