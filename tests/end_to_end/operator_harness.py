"""Reads a bot's data folder, and builds a ledger with parked events."""

import asyncio
from pathlib import Path

from bot.basics.vocabulary import ReplicaId
from bot.log.ledger import Ledger
from bot.log.solo import SoloLog
from bot.record import codec
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Parked, Received
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.system.clock import wall_clock
from tests.cli.living import LiveSandbox


def read_data_folder(life: LiveSandbox) -> str:
    """Return the contents of all files in the data folder as one string."""
    files = Path(life.environment["ECOS_DATA_DIR"]).iterdir()
    return "".join(file.read_bytes().decode("utf-8", "replace") for file in files)


async def park(life: LiveSandbox, *causes: str) -> None:
    """A ledger in which ``causes`` are parked, as a bot leaves it whose rules broke."""
    settings = life.settings()
    await asyncio.to_thread(settings.data_dir.mkdir, parents=True)
    ledger = Ledger(settings.ledger_path, DEDUPLICATED_KINDS)
    agreement = SoloLog(ledger, ReplicaId("past"), wall_clock)
    await agreement.claim_leadership()
    for cause in causes:
        asked = Received(TerminalCommandSubmitted("anna", ("help",)))
        for payload in (asked, Parked(cause, "a rule broke")):
            await agreement.append([codec.encode_as_proposal(payload, cause)])
    await agreement.close()
    ledger.close()
