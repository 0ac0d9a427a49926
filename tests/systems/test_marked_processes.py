"""A program's processes are found by their mark, also at the moments when Linux hides their environment."""

import os
import signal
import subprocess
import sys
from contextlib import contextmanager

import pytest

if sys.platform != "linux":
    pytest.skip("needs Linux", allow_module_level=True)

from bot.system.keeper import MARK_VARIABLE, kill_marked_processes

pytestmark = pytest.mark.slow


@contextmanager
def start_marked(command, mark):
    """Start ``command``, and yield its process once it has printed a line."""
    with subprocess.Popen(command, env=os.environ | {MARK_VARIABLE: mark}, stdout=subprocess.PIPE) as process:
        try:
            process.stdout.readline()
            yield process
        finally:
            process.kill()


def test_process_is_killed_while_it_starts_another_program(tmp_path):
    starts_itself = 'exec sh -c "$0" "$0"'
    for _ in range(200):
        with start_marked(["sh", "-c", f"echo; {starts_itself}", starts_itself], str(tmp_path)) as process:
            kill_marked_processes(str(tmp_path))

            assert process.poll() == -signal.SIGKILL


def test_killing_waits_for_a_process_that_is_slow_to_exit(tmp_path):
    holds_memory = "import time; data = b'x' * 300_000_000; print(flush=True); time.sleep(3600)"
    with start_marked([sys.executable, "-c", holds_memory], str(tmp_path)) as process:
        kill_marked_processes(str(tmp_path))

        assert process.poll() == -signal.SIGKILL
