"""Entry point of ``ecos`` and of ``python -m bot``."""

import gc
import sys

from bot.cli.main import main as run
from bot.system.files import raise_open_file_limit
from bot.system.garbage_collector import freeze_and_tune_collector
from bot.system.lost_interrupts import repeat_lost_interrupts

_EXIT_INTERRUPTED = 130
"""The code of ``bot.cli.main``, which may not have loaded."""


def main() -> int:
    """Run the command line, and return its exit code. Ctrl-C ends it without a traceback, also while it loads."""
    try:
        with repeat_lost_interrupts():
            return _load_and_run()
    except KeyboardInterrupt:
        return _EXIT_INTERRUPTED


def _load_and_run() -> int:
    """Tune the garbage collector, and run the command line. The lazy imports above are resolved here.

    With the collector's default thresholds, collecting garbage takes a fifth of the time that imports need.
    """
    freeze_and_tune_collector()
    raise_open_file_limit()
    exit_code = run()
    gc.freeze()  # At its exit, Python would search all objects for garbage several times.
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
