"""Reads how long a claim is to last."""

import re

from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.claims.rules import LONGEST
from bot.vocabulary import DAY, HOUR, Duration

MINUTE = Duration(60_000)


def duration_of(words: str | None) -> Duration | None:
    if not words:
        return None
    found = re.fullmatch(r"([0-9]+) ?([mhd])", words.strip().lower())
    duration = int(found[1]) * {"m": MINUTE, "h": HOUR, "d": DAY}[found[2]] if found else 0
    if not MINUTE <= duration <= LONGEST:
        raise UserMistake(
            f"{quoted(words)} is no time for a claim: write 30m, 2h or 3d, at most 30d"
        )
    return Duration(duration)
