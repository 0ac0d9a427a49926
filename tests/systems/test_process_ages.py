"""Whether a program has lately started a process, on every system."""

import asyncio
import sys

from bot.system.event_loop import new_event_loop
from bot.system.process_tree import ProcessTree

PROGRAM = """
import subprocess, sys, time
time.sleep(2)
print("waiting", flush=True)
input()
subprocess.run([sys.executable, "-c", "print('started', flush=True); import time; time.sleep(600)"])
"""


def test_only_a_young_descendant_counts_as_a_new_process() -> None:
    async def observe() -> list[bool]:
        tree = await ProcessTree([sys.executable, "-c", PROGRAM], mark="test-of-ages").start()
        try:
            await tree.stdout.readline()
            before = tree.has_started_process_within(1)
            tree.write(b"\n")
            await tree.stdout.readline()
            return [before, tree.has_started_process_within(60), tree.has_started_process_within(-1)]
        finally:
            await tree.terminate_all()
            await tree.stop()

    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        assert runner.run(observe()) == [False, True, False]
