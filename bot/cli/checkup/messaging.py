"""What ``ecos doctor`` says about events and queues."""

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from bot.cli.checkup.finding import Finding, ok, warn, wrong
from bot.config.messaging import redis_url
from bot.config.variables import data_dir, texts_of
from bot.errors import Misconfigured
from bot.messaging.bus.choice import open_bus
from bot.messaging.tokens import tokens_of_file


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

    folder, url = data_dir(environment), None
    with suppress(Misconfigured):
        url = redis_url(texts_of(environment)["ECOS_REDIS_URL"])
    try:
        tokens_of_file(folder)
        if url is not None:
            asyncio.run(connect(url))
    except Misconfigured as error:
        yield wrong("start", str(error))
