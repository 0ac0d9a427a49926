"""Remembers what the runners' requests for work show and the log does not: who is asking, and with which limits."""

from bot.features.runs import arguments as types
from bot.features.runs.service.units import convert_limits_to_settings
from bot.state.feature_tables.attempts import LimitSettings
from bot.vocabulary import Duration, Instant

MAX_PAUSE_BETWEEN_REQUESTS = Duration(20_000)
"""How long after the end of a request's wait its runner still counts as asking for work."""


class KnownRunners:
    """The runners that have asked this bot for work since it started."""

    def __init__(self) -> None:
        self.declared_limits: dict[str, LimitSettings] = {}
        """For each profile, the limits of the runner that asked for work last. The log has only those of the
        last start.
        """
        self._asking_until: dict[str, Instant] = {}

    def note_request(self, profile: str, request: types.Next, now: Instant) -> None:
        """Record a request for work. A runner that asks for no slots is shutting down.

        If the profile has another runner, the next request of that one makes up for the shutdown.
        """
        if request.limits.slots == 0:
            self._asking_until.pop(profile, None)
            return
        self.declared_limits[profile] = convert_limits_to_settings(request.limits)
        end_of_wait = now + int(request.wait * 1000)
        self._asking_until[profile] = Instant(end_of_wait + MAX_PAUSE_BETWEEN_REQUESTS)

    def is_asking(self, profile: str, now: Instant) -> bool:
        """Return whether a runner of ``profile`` is asking for work."""
        return now < self._asking_until.get(profile, 0)
