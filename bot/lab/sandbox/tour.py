"""The pages that a demo suggests to its visitors."""

from bot.basics.record import Record


class Stop(Record):
    """``/try/NAME`` leads to ``address``, or waits while that is None. So it can be printed before its page exists."""

    name: str
    title: str
    hint: str
    address: str | None = None


class Tour(Record):
    """While it is ``loading``, the pages only say so: a visitor's act could make the story impossible."""

    stops: tuple[Stop, ...] = ()
    loading: bool = False
