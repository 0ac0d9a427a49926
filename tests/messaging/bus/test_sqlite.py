"""The bus in a file that is damaged, locked, or written with a wrong clock."""

from pathlib import Path

import apsw
import pytest

from bot.errors import Outage
from bot.messaging.bus.sqlite import SqliteBus
from tests.messaging.bus.numbered import (
    TOPIC,
    fill,
    take,
)

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize("intact", [0, 4096])
async def test_a_damaged_file_says_what_to_do(tmp_path: Path, intact: int) -> None:
    file = tmp_path / "bus"
    bus = SqliteBus(file)
    await fill(bus, 2)
    await bus.close()
    file.write_bytes(file.read_bytes()[:intact].ljust(file.stat().st_size, b"x"))

    for call in (fill(bus, 3), take(bus), bus.compare_and_swap_queue("q", b"", b"x")):
        with pytest.raises(Outage, match=r"is damaged .* delete it"):
            await call
    await bus.close()
    file.unlink()
    await fill(bus, 3)
    assert await take(bus) == [1, 2, 3]
    await bus.close()


async def test_a_locked_file_is_an_outage_that_ends(tmp_path: Path) -> None:
    bus = SqliteBus(tmp_path / "bus")
    await fill(bus, 1)
    other = apsw.Connection(str(tmp_path / "bus"))
    other.execute("BEGIN IMMEDIATE")
    with pytest.raises(Outage, match="locked"):
        await fill(bus, 2)
    other.close()
    await fill(bus, 2)
    assert await take(bus) == [1, 2]
    await bus.close()


async def test_trimming_leaves_no_gap_if_the_clock_was_wrong(tmp_path: Path) -> None:
    bus = SqliteBus(tmp_path / "bus")
    await fill(bus, 4)
    other = apsw.Connection(str(tmp_path / "bus"))
    other.execute("UPDATE messages SET at = 0 WHERE position IN (1, 3)")
    other.close()
    await bus.trim_topic(TOPIC)

    assert await take(bus) == [2, 3, 4]
    await bus.close()
