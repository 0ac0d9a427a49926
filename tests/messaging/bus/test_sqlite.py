"""Tests the SQLite bus when its file is damaged, locked, or was written with a wrong clock."""

from pathlib import Path

import apsw
import pytest

from bot.basics.errors import Outage
from bot.messaging.bus.sqlite import SqliteBus
from tests.messaging.bus.numbered import TOPIC, publish_up_to, receive_and_confirm

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.parametrize("intact", [0, 4096])
async def test_damaged_sqlite_bus_file_raises_outage_with_advice_to_delete_the_file(
    tmp_path: Path, intact: int
) -> None:
    file = tmp_path / "bus"
    bus = SqliteBus(file)
    await publish_up_to(bus, 2)
    await bus.close()
    file.write_bytes(file.read_bytes()[:intact].ljust(file.stat().st_size, b"x"))

    for call in (publish_up_to(bus, 3), receive_and_confirm(bus), bus.compare_and_swap_queue("q", b"", b"x")):
        with pytest.raises(Outage, match=r"is damaged .* delete it"):
            await call
    await bus.close()
    file.unlink()
    await publish_up_to(bus, 3)
    assert await receive_and_confirm(bus) == [1, 2, 3]
    await bus.close()


async def test_locked_sqlite_bus_file_raises_outage_until_the_lock_is_released(tmp_path: Path) -> None:
    bus = SqliteBus(tmp_path / "bus")
    await publish_up_to(bus, 1)
    other = apsw.Connection(str(tmp_path / "bus"))
    other.execute("BEGIN IMMEDIATE")
    with pytest.raises(Outage, match="locked"):
        await publish_up_to(bus, 2)
    other.close()
    await publish_up_to(bus, 2)
    assert await receive_and_confirm(bus) == [1, 2]
    await bus.close()


async def test_trimming_leaves_no_gap_when_message_timestamps_are_out_of_order(tmp_path: Path) -> None:
    bus = SqliteBus(tmp_path / "bus")
    await publish_up_to(bus, 4)
    other = apsw.Connection(str(tmp_path / "bus"))
    other.execute("UPDATE messages SET at = 0 WHERE position IN (1, 3)")
    other.close()
    await bus.trim_topic(TOPIC)

    assert await receive_and_confirm(bus) == [2, 3, 4]
    await bus.close()
