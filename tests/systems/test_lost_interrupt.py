"""Ctrl-C ends a command also if it comes while Python runs a finalizer, which drops every exception."""

import subprocess
import sys

import pytest

from bot.cli.main import EXIT_INTERRUPTED

pytestmark = pytest.mark.slow

PROGRAM = """
import signal, time
from bot.cli import main

class Garbage:
    def __del__(self):
        {in_finalizer}

def run_command(*_):
    Garbage()
    time.sleep({seconds})
    return 0

signal.signal(signal.SIGINT, signal.default_int_handler)
main._run_command = run_command
raise SystemExit(main.main([]))
"""


def run_command_with_finalizer(in_finalizer, seconds):
    program = PROGRAM.format(in_finalizer=in_finalizer, seconds=seconds)
    return subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)


def test_ctrl_c_during_a_finalizer_still_ends_the_command():
    ended = run_command_with_finalizer("signal.raise_signal(signal.SIGINT)", seconds=30)
    assert (ended.returncode, ended.stderr) == (EXIT_INTERRUPTED, "")


def test_other_error_of_a_finalizer_is_still_printed_and_ends_nothing():
    ended = run_command_with_finalizer("raise ValueError('lost')", seconds=0)
    assert (ended.returncode, "ValueError: lost" in ended.stderr) == (0, True)
