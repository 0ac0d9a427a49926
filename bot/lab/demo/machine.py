"""The machine of a bot under chaos: after a power loss, its ledger has what was synced, and little more.

It must not be more reliable than a real disk: nothing may depend on writes that were not synced.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from bot.app.adapters import open_ledger
from bot.lab.demo.power import Disk, plugged_in
from bot.log.ledger import Ledger
from bot.system.private_files import ensure_private_file


@dataclass(slots=True)
class Machine:
    """``seed`` decides what a power loss leaves of each write. ``lies``: its disk reports a sync without doing it.

    ``losses``: how often the power went.
    """

    ledger: Path
    seed: int
    lies: bool = False
    losses: int = 0
    _disk: Disk = field(init=False)

    def __post_init__(self) -> None:
        self._disk = Disk(self.seed, lies=self.lies)

    @contextmanager
    def on(self) -> Iterator[Callable[[Path], Ledger]]:
        """Turn the power on if it was off, and return the function that opens a ledger here until the next death."""
        if self._disk.survivors is not None:
            self._restore(self._disk.survivors)
        with plugged_in(self._disk) as vfs:
            yield partial(open_ledger, vfs=vfs)

    def lose_power(self) -> None:
        self.losses += 1
        self._disk.go_dark()

    def _restore(self, survivors: dict[str, bytes]) -> None:
        """Write what is left to the real files, for others that read them."""
        name = self.ledger.name
        kept = {file: data for file, data in survivors.items() if file.startswith(name)}
        for suffix in ("", "-wal", "-journal", "-shm"):
            self.ledger.with_name(f"{name}{suffix}").unlink(missing_ok=True)
        for file, data in kept.items():
            path = self.ledger.with_name(file)
            ensure_private_file(path)
            path.write_bytes(data)
        self._disk = Disk.after(kept, self.seed + self.losses, lies=self.lies)
