"""Lets ``ecos up`` wait for room after a full disk has stopped its bot."""

from contextlib import suppress
from pathlib import Path

from bot.cli.up.needs import print_with_time
from bot.system.disk import (
    BYTES_PER_MB,
    DISK_NEARLY_FULL_BYTES,
    find_disk_shortage,
    mentions_full_disk,
)
from bot.system.signals import create_stop_event
from bot.system.tasks import wait_for

CHECK_INTERVAL_SECONDS = 5


def is_caused_by_full_disk(error: Exception, folder: Path) -> bool:
    """Return whether ``error`` names a full disk, or came while the disk of ``folder`` is full."""
    shortage = find_disk_shortage(folder)
    return mentions_full_disk(str(error)) or (shortage is not None and shortage.is_full)


async def wait_for_room(folder: Path) -> bool:
    """Wait until the bot can write in ``folder`` again. Return False if the user presses Ctrl-C before that."""
    stop = create_stop_event()
    with suppress(OSError):  # The output may go to a file on that disk.
        print_with_time(
            f"ecos pauses, since the disk of {folder} is full. "
            f"Make room: it goes on once {DISK_NEARLY_FULL_BYTES // BYTES_PER_MB} MB are free."
        )
    while True:
        with suppress(TimeoutError):
            await wait_for(stop.wait(), CHECK_INTERVAL_SECONDS)
            return False
        shortage = find_disk_shortage(folder)
        if shortage is None or not shortage.is_nearly_full:
            return True
