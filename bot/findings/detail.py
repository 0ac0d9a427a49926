"""Defines the form in which each view gets evidence. Every command of the terminal loads it."""

from enum import StrEnum

from bot.basics.record import Record


class ModelStatement(StrEnum):
    """What a model states in a detail. The answers about a criterion have the values of ``CriterionStatus``."""

    OBJECTION = "objection"
    MET = "met"
    NOT_MET = "not-met"
    CANNOT_TELL = "cannot-tell"
    AGENT_REASON = "agent-reason"
    AGENT_REPLY = "agent-reply"


class FindingDetail(Record):
    """A sentence of ecos, and the foreign text that it introduces."""

    words: str
    names: tuple[str, ...] = ()
    """Tests, files or criteria. Show each as code."""
    quote: str = ""
    """The words of a model or a person. Show them as a quotation."""
    name_count: int = 0
    """How many names there are in all, if that is known. Say how many of them are not shown."""
    statement: ModelStatement | None = None
    """Set if the detail is a model's. A view with a mark for that shows the mark and a label in place of ``words``."""
