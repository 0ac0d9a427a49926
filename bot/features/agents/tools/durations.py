"""Parses the duration that a caller asks for a claim."""

import re

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, HOUR, Duration
from bot.config.values import quote_for_error
from bot.features.agents.claims.rules import MAX_CLAIM_DURATION

MINUTE = Duration(60_000)


def parse_claim_duration(text: str | None) -> Duration | None:
    """Parse a duration such as ``30m``, ``2h`` or ``3d``, or return None if none is given. Raises UserMistake."""
    if not text:
        return None
    match = re.fullmatch(r"([0-9]+) ?([mhd])", text.strip().lower())
    duration = int(match[1]) * {"m": MINUTE, "h": HOUR, "d": DAY}[match[2]] if match else 0
    if not MINUTE <= duration <= MAX_CLAIM_DURATION:
        raise UserMistake(f"{quote_for_error(text)} is no time for a claim: write 30m, 2h or 3d, at most 30d")
    return Duration(duration)
