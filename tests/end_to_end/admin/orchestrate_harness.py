"""Runs ``ecos orchestrate`` as a process, and watches its output and its replicas."""

import asyncio
import os
import re
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path
from signal import SIGTERM

import pytest

from bot.cli.main import main
from tests.cli.living import LiveSandbox
from tests.end_to_end.process import FRESH_PROCESS_COMMAND, ecos, spawn_ecos, wait_until


@dataclass
class Run:
    """A running ``ecos orchestrate``, whose output a test reads and whose replicas it signals."""

    life: LiveSandbox
    process: asyncio.subprocess.Process
    lines: list[str] = field(default_factory=list)
    """The lines of output that have been read so far."""
    url: str = ""

    async def says(self, pattern: str, since: int = 0) -> re.Match[str]:
        """Read output until ``pattern`` matches in the lines from index ``since`` on, and return the match."""
        assert self.process.stdout is not None
        while not (found := re.search(pattern, "".join(self.lines[since:]))):
            self.lines.append((await self.process.stdout.readline()).decode())
            print(self.lines[-1], end="")
            assert self.lines[-1], await self.process.communicate()
        return found

    @property
    def pids(self) -> dict[str, int]:
        found = re.findall(r"(\w+) is up \(pid (\d+)", "".join(self.lines))
        return {name: int(pid) for name, pid in found}

    async def hit_leader(self, sign: int) -> tuple[str, int]:
        """Send the signal ``sign`` to the leader, and wait until another replica leads.

        Returns the name of the old leader and the number of output lines before the signal.
        """
        name, since = (await self.ecos("group", "status")).split()[0], len(self.lines)
        os.kill(self.pids[name], sign)
        await self.says(rf"  (?!{name})\w+ leads", since)
        return name, since

    async def ecos(self, *words: str) -> str:
        _, out, err = await ecos(self.life.environment, *words)
        assert not err
        return out

    async def answers(self) -> None:
        """Comment ``/ecos help``, and wait until the group replies."""
        before = len(self.life.comments())
        self.life.say("anna", "/ecos help")
        await wait_until(lambda: len(self.life.comments()) > before, self.process)

    async def stop(self, sign: int = SIGTERM) -> None:
        self.process.send_signal(sign)
        await self.says("0/. up  stopped")
        assert await self.process.communicate() == (b"", b"")
        assert self.process.returncode == 0
        assert not any(map(is_process_alive, self.pids.values()))


def is_process_alive(pid: int) -> bool:
    try:
        return ") Z " not in Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


@asynccontextmanager
async def run_orchestrate(life: LiveSandbox, words: str, *, fresh: bool = False) -> AsyncIterator[Run]:
    command = FRESH_PROCESS_COMMAND if fresh else None
    run = Run(life, await spawn_ecos(life.environment, "orchestrate", *words.split(), command=command))
    try:
        run.url = (await run.says(r"Webhooks +(\S+)/webhooks"))[1]
        life.box.webhook_url = f"{run.url}/webhooks"
        yield run
    finally:
        if run.process.returncode is None:
            run.process.kill()
        await run.process.communicate()


def get_refusal_line(capsys: pytest.CaptureFixture[str], given: Mapping[str, str], words: str) -> str:
    """Run a command that must fail without creating or deleting a file, and return its error with any commands."""
    home = Path(given["ECOS_DATA_DIR"]).parent
    before = sorted(home.rglob("*"))
    assert main(words.split(), given) in (1, 2)
    out, err = capsys.readouterr()
    assert (out, sorted(home.rglob("*"))) == ("", before)
    assert re.fullmatch(r".+\n(  .*: `ecos .*`\n)*", err)
    return err
