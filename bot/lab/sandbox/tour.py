"""The pages that a demo suggests to its visitors."""

from bot.frozen import dataclass


@dataclass(frozen=True, slots=True)
class Stop:
    """``/try/NAME`` leads to ``address``. So it can be printed before the comment that it shows exists."""

    name: str
    title: str
    hint: str
    address: str = ""


@dataclass(frozen=True, slots=True)
class Tour:
    """While it is ``loading``, the pages only say so: a visitor's act could make the story impossible."""

    stops: tuple[Stop, ...] = ()
    loading: bool = False
