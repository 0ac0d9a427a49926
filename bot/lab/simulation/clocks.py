"""A member's clock: the length of its ticks, and its wall clock. Both may be wrong."""

from bot.lab.simulation.dice import Dice
from bot.lab.simulation.options import MILLI, Options
from bot.lab.simulation.timeline import BEGIN, Micros
from bot.vocabulary import Instant

_LONGEST_JUMP = 300_000


class Clock:
    """``period``: the true length of its ticks."""

    def __init__(self, options: Options, dice: Dice) -> None:
        self._dice = dice
        self._tick = options.tick
        most = int(options.machines.skew * options.tick)
        self.period: Micros = options.tick + dice.between(-most, most)
        self._ahead = 0

    def wall(self, true: Micros) -> Instant:
        return Instant(BEGIN + true // MILLI + self._ahead)

    def jump(self) -> int:
        """Set the wall clock forward or back. Returns by how many milliseconds."""
        by = self._dice.between(-_LONGEST_JUMP, _LONGEST_JUMP)
        self._ahead += by
        return by

    def set(self, ahead: int) -> None:
        """Make the wall clock differ from true time by so many milliseconds."""
        self._ahead = ahead

    def calm(self) -> None:
        """Give ticks their normal length. The wall clock stays as it is."""
        self.period = self._tick
