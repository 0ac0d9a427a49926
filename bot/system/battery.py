"""Finds out whether this machine runs on its battery."""

import subprocess
import sys
from pathlib import Path

if sys.platform == "win32":
    from bot.system.windows_power import is_unplugged

POWER_SUPPLIES = Path("/sys/class/power_supply")
PMSET_TIMEOUT_SECONDS = 5


def is_on_battery() -> bool:
    """Return whether the system says that it has no mains power. If it cannot tell, the answer is no."""
    try:
        if sys.platform == "win32":
            return is_unplugged()
        elif sys.platform == "darwin":  # noqa: RET505 mypy skips only the branches of other systems
            answer = subprocess.check_output(("/usr/bin/pmset", "-g", "ps"), timeout=PMSET_TIMEOUT_SECONDS)
            return b"'Battery Power'" in answer
        else:
            return _is_linux_on_battery()
    except OSError, subprocess.SubprocessError:
        return False


def _is_linux_on_battery() -> bool:
    # The battery of a mouse has the scope Device.
    supplies = [supply for supply in POWER_SUPPLIES.iterdir() if _read_attribute(supply / "scope") != b"Device"]
    is_plugged_in = any(_read_attribute(supply / "online") == b"1" for supply in supplies)
    return not is_plugged_in and any(_read_attribute(supply / "status") == b"Discharging" for supply in supplies)


def _read_attribute(path: Path) -> bytes:
    try:
        return path.read_bytes().strip()
    except OSError:  # Each kind of supply has only some attributes.
        return b""
