"""The checks of ``ecos doctor`` for the bot's background tasks, events, queues and time, and for a lost ledger."""

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import suppress

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Instant
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_warning, report_wrong
from bot.cli.client.ledger import open_ledger_reader
from bot.cli.client.service import fetch_bot_report
from bot.config.folder import find_ledger_to_read
from bot.config.messaging import parse_redis_url
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.log.file_guard import LedgerLost, raise_if_ledger_lost
from bot.log.history import HistoryReader
from bot.messaging.bus.factory import open_bus
from bot.messaging.tokens import read_token_file
from bot.orchestrator.why.bot_report import BotReport
from bot.record.log_text import format_timestamp
from bot.state.pending import MAX_CLOCK_SKEW, is_beyond_clock_skew
from bot.system.clock import wall_clock


def check_runtime(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Yield the problems with the bot's background tasks, its clock, a lost ledger, and log entries dated in
    the future.

    Nothing is yielded for what is in order. That all tasks run is one of the bot's readiness checks, which
    have their own diagnoses.
    """
    report = fetch_bot_report(environment)
    yield from check_background_tasks(report)
    yield from check_clock_jump(report)
    with suppress(Misconfigured, Outage):  # the check of the ledger says why it cannot be read
        refuse_git_tracked_folder(get_data_dir(environment))
        try:
            raise_if_ledger_lost(find_ledger_to_read(get_data_dir(environment)))
        except LedgerLost as lost:
            if find_ledger_to_read(get_data_dir(environment)).exists():  # else the ledger's check says it
                yield report_wrong("ledger", str(lost))
        with open_ledger_reader(environment) as history:
            yield from check_future_entries(history, report.get("clock", {}).get("now") or wall_clock())


def check_background_tasks(report: BotReport) -> Iterator[Diagnosis]:
    """Report each background task that fails, except the tasks of messaging, which have diagnoses of their own."""
    messaging_faults = report.get("messaging", {}).get("faults", {})
    for name, fault in report.get("background", {}).get("faults", {}).items():
        if name not in messaging_faults:
            yield report_wrong(f"task {name}", f"{fault}; ecos keeps restarting it")


def check_clock_jump(full_report: BotReport) -> Iterator[Diagnosis]:
    """Report if the machine's clock differs from the time that the running bot goes by."""
    clock_report = full_report.get("clock")
    if not clock_report or not clock_report["ahead"]:
        return
    machine_time = format_timestamp(Instant(clock_report["now"] + clock_report["ahead"]))
    bot_time = format_timestamp(clock_report["now"])
    times = f"the machine's clock says {machine_time}, and ecos goes by {bot_time}"
    if clock_report["refuted"]:
        yield report_wrong("time", f"{times}, since GitHub disagrees: set the machine's clock")
    elif not full_report.get("polling", {}).get("unreachable"):  # else it has slept, and is offline
        yield report_warning("time", f"{times} until GitHub confirms it: check the clock and the network")


def check_future_entries(history: HistoryReader, now: Instant) -> Iterator[Diagnosis]:
    """Warn if the log ends with entries that are dated after ``now``."""
    last_recorded_at = history.get_head().recorded_at
    if last_recorded_at is None or not is_beyond_clock_skew(last_recorded_at, now):
        return
    first_future_index = history.find_index_at_time(Instant(now + MAX_CLOCK_SKEW)) + 1
    yield report_warning(
        "log",
        f"from entry {first_future_index} on it is dated in the future, up to {format_timestamp(last_recorded_at)}. "
        f"If it is not {format_timestamp(now)} now, set "
        "this machine's clock. Else a clock was ahead, and may have closed or deleted sessions: restore a backup "
        "from before that entry, or go on, and new entries get that date until it has come",
    )


def check_messaging(full_report: BotReport) -> Iterator[Diagnosis]:
    """Check the publishing of events and the job queues, from the report of the running bot."""
    messaging_report = full_report.get("messaging")
    if messaging_report is None:
        return
    faults = messaging_report["faults"]
    for fault in dict.fromkeys(faults.values()):
        yield report_wrong(", ".join(name for name in faults if faults[name] == fault), fault)
    if not faults:
        yield report_ok("events", f"published in {messaging_report['bus']}")
    for name, jobs in messaging_report["jobs"].items():
        if jobs["dead"]:
            yield report_warning(f"queue {name}", f"{jobs['dead']} dead\nDetails: `ecos jobs`")
        if jobs["waiting"] and not jobs["running"]:
            advice = "start a worker, or see ECOS_LOCAL_QUEUES\nStart one: `ecos worker`"
            yield report_warning(f"queue {name}", f"{jobs['waiting']} waiting, none running: {advice}")


def check_start_obstacles(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Report what would keep the bot from starting: an unusable token file, or a Redis that it cannot use.

    A malformed Redis address is not reported here, since the check of the settings does that.
    """

    async def try_bus_connection(url: str | None) -> None:
        await (await open_bus(url, folder)).close()

    folder = get_data_dir(environment)
    url = None
    with suppress(Misconfigured):
        url = parse_redis_url(read_variables_with_defaults(environment)["ECOS_REDIS_URL"])
    try:
        read_token_file(folder)
        if url is not None:
            asyncio.run(try_bus_connection(url))
    except Misconfigured as error:
        yield report_wrong("start", str(error))
