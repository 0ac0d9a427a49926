"""Defines the form in which each view gets evidence. Every command of the terminal loads it."""

from bot.basics.frozen import dataclass


@dataclass(frozen=True, slots=True)
class Remark:
    """A sentence of ecos, and the foreign text that it introduces."""

    words: str
    names: tuple[str, ...] = ()
    """Tests, files or criteria. Show each as code."""
    quote: str = ""
    """The words of a model or a person. Show them as a quotation."""
    name_count: int = 0
    """How many names there are in all, if that is known. Say how many of them are not shown."""
