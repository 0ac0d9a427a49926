"""Entry point of ``ecos`` and of ``python -m bot``."""

import sys

from bot.cli.main import main as run
from bot.system.garbage_collector import calm_collector


def main() -> int:
    """With the default thresholds, collecting garbage took a fifth of the time that imports need."""
    calm_collector()
    return run()


if __name__ == "__main__":
    sys.exit(main())
