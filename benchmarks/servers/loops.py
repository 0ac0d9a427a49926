"""Two idle-priority loops until SIGTERM, in place of crews: how much any such work slows down the webhook endpoint."""

import asyncio
import os
import signal

from benchmarks.servers.run import until_told
from bot.crews.worker.own_process import use_idle_priority


def _loop() -> int:
    pid = os.fork()
    if pid == 0:
        os.sched_setaffinity(0, range(os.cpu_count() or 1))
        use_idle_priority()
        while True:
            continue
    return pid


def main() -> None:
    loops = [_loop(), _loop()]
    asyncio.run(until_told())
    for pid in loops:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


if __name__ == "__main__":
    main()
