"""Lets ``ecos up`` wait for room after a full disk has stopped its bot."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from bot.basics.vocabulary import Language
from bot.cli.notify.address import select_sender_variables
from bot.cli.notify.wording import TEXTS
from bot.cli.up.needs import print_with_time
from bot.config.notify import read_notify_addresses
from bot.config.settings import Settings
from bot.system.disk import BYTES_PER_MB, DISK_NEARLY_FULL_BYTES, find_disk_shortage, mentions_full_disk
from bot.system.network.messages import Request, run_apprise
from bot.system.signals import create_stop_event
from bot.system.tasks import cancel_and_wait, wait_for

CHECK_INTERVAL_SECONDS = 5


def is_caused_by_full_disk(error: Exception, folder: Path) -> bool:
    """Return whether ``error`` names a full disk, or came while the disk of ``folder`` is full."""
    shortage = find_disk_shortage(folder)
    return mentions_full_disk(str(error)) or (shortage is not None and shortage.is_full)


async def wait_for_room(settings: Settings, environment: Mapping[str, str]) -> bool:
    """Wait until the bot can write again. Return False if the user presses Ctrl-C before that."""
    folder = settings.data_dir
    stop = create_stop_event()
    with suppress(OSError):  # The output may go to a file on that disk.
        print_with_time(
            f"ecos pauses, since the disk of {folder} is full. "
            f"Make room: it goes on once {DISK_NEARLY_FULL_BYTES // BYTES_PER_MB} MB are free."
        )
    message_task = None
    try:
        while True:
            with suppress(TimeoutError):
                await wait_for(stop.wait(), CHECK_INTERVAL_SECONDS)
                return False
            shortage = find_disk_shortage(folder)
            if shortage is None or not shortage.is_nearly_full:
                return True
            if message_task is None:
                message_task = asyncio.create_task(_send_message(settings, environment))
    finally:
        if message_task:
            await cancel_and_wait(message_task)


async def _send_message(settings: Settings, environment: Mapping[str, str]) -> None:
    """Tell the person of the full disk, since the bot that sends the other messages has stopped."""
    language = settings.policy.language if settings.policy else Language.ENGLISH
    body = str(TEXTS[language].announcement(event="disk", more=0))
    variables = select_sender_variables(environment)
    for address in read_notify_addresses(environment):
        if failure := await run_apprise(Request(address, "ecos", body), variables):
            print_with_time(f"A message did not go out: {failure}.")
