"""The pages that a demo suggests to its visitors."""

from bot.basics.frozen import dataclass


@dataclass(frozen=True, slots=True)
class Stop:
    """``/try/NAME`` leads to ``address``, or waits while that is None. So it can be printed before its page exists."""

    name: str
    title: str
    hint: str
    address: str | None = None


@dataclass(frozen=True, slots=True)
class Tour:
    """While it is ``loading``, the pages only say so: a visitor's act could make the story impossible."""

    stops: tuple[Stop, ...] = ()
    loading: bool = False
