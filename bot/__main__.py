"""Entry point of ``ecos`` and of ``python -m bot``."""

import gc
import sys

from bot.cli.main import main as run
from bot.system.files import raise_open_file_limit
from bot.system.garbage_collector import freeze_and_tune_collector
from bot.system.lost_interrupts import repeat_lost_interrupts


def main() -> int:
    """Tune the garbage collector, run the command line, and return its exit code.

    With the collector's default thresholds, collecting garbage takes a fifth of the time that imports need.
    """
    with repeat_lost_interrupts():  # It also covers the lazy imports above.
        freeze_and_tune_collector()
        raise_open_file_limit()
        exit_code = run()
    gc.freeze()  # At its exit, Python would search all objects for garbage several times.
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
