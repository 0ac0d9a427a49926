"""Ctrl-C ends a command also while it loads, and while Python runs a finalizer, which drops every exception."""

import signal
import subprocess
import sys

import pytest

from bot.cli.main import EXIT_INTERRUPTED

pytestmark = pytest.mark.slow

PROGRAM = """
import signal, time
from bot import __main__ as entry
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
raise SystemExit(entry.main())
"""
INTERRUPTED_IMPORT = """
import signal, sys

class Interrupter:
    def find_spec(name, *_):
        if name == "{module}":
            sys.meta_path.remove(Interrupter)
            signal.raise_signal(signal.SIGINT)

signal.signal(signal.SIGINT, signal.default_int_handler)
sys.meta_path.insert(0, Interrupter)
from bot.__main__ import main
sys.meta_path.sort(key=lambda finder: finder is not Interrupter)
raise SystemExit(main())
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


@pytest.mark.skipif(sys.version_info < (3, 15), reason="it interrupts lazy imports")
@pytest.mark.parametrize("module", ["bot.system.lazy_imports", "bot.cli.main", "click", "bot.cli.lab.sandbox"])
def test_ctrl_c_while_a_module_loads_ends_the_command_without_a_traceback(module):
    program = INTERRUPTED_IMPORT.format(module=module)
    ended = subprocess.run(
        [sys.executable, "-c", program, "sandbox", "-h"], capture_output=True, text=True, check=False
    )
    assert ended.stderr.strip() == ""
    assert ended.returncode in (EXIT_INTERRUPTED, -signal.SIGINT)  # A shell shows both as 130.
