from pathlib import Path

from bot.crews.install_check import CrewaiMissing, find_crew_environment, get_neighbouring_environment


def find_crew_python() -> Path:
    """Return the interpreter that crews get without any setting, or else the path that ``make setup`` would give it."""
    try:
        return find_crew_environment().python
    except CrewaiMissing:
        return get_neighbouring_environment().python
