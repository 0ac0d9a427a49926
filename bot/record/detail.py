"""Defines details: data that one feature adds to a log entry of the core. All other code passes them on unread."""

from abc import abstractmethod
from collections.abc import Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.record.kind import kind
from bot.record.log_text import LogFormatter


class FeatureDetail(Record):
    """The base class of data that one feature observed for a decision, which is stored in ``DecisionObservations``.

    Each subclass gets its name in the log from the ``kind`` decorator.
    """


class WriteOutcomeDetail(FeatureDetail):
    """The base class of details that say how a feature's write ended, which are stored in its ``Done`` entry."""

    @abstractmethod
    def describe(self, log: LogFormatter) -> str:
        """Return the sentence with which ``ecos why`` shows this outcome."""


@kind("check-kept")
class CheckKept(WriteOutcomeDetail):
    """The detail that records which check run or commit status ecos wrote on ``commit``."""

    run: int
    """The id of the check run, or of the commit status."""
    commit: str
    notes: str = ""
    """A digest of the check run's annotations, if it has any. For a commit status, a digest of all that it says."""
    older: tuple[int, ...] = ()
    """The check runs that this one replaced, on this commit and on earlier ones."""
    hidden: tuple[RepoId, ...] = ()
    """The repositories that are hidden from the readers and were already removed from the ``older`` check runs."""

    def describe(self, log: LogFormatter) -> str:
        return f"check run {self.run} on {self.commit[:7]}"


class Details:
    """The details of one log entry, in order. It is not a tuple, so that msgspec asks the codec how to encode them."""

    __slots__ = ("_details",)

    def __init__(self, *details: FeatureDetail) -> None:
        self._details = details

    def get[DetailT: FeatureDetail](self, detail_type: type[DetailT]) -> DetailT | None:
        """Return the first detail of the class ``detail_type``, or ``None`` if there is none."""
        return next(iter(self.get_all(detail_type)), None)

    def get_all[DetailT: FeatureDetail](self, detail_type: type[DetailT]) -> tuple[DetailT, ...]:
        """Return all details of the class ``detail_type``, in order."""
        return tuple(detail for detail in self._details if isinstance(detail, detail_type))

    def without(self, detail_type: type[FeatureDetail]) -> Details:
        """Return a copy without the details of the class ``detail_type``."""
        return Details(*(detail for detail in self._details if not isinstance(detail, detail_type)))

    def __or__(self, newer: Details) -> Details:
        """Return these details merged with ``newer``, which replace those of the same class."""
        if not self._details:
            return newer
        newer_types = {type(detail) for detail in newer}
        return Details(*(detail for detail in self._details if type(detail) not in newer_types), *newer)

    def __iter__(self) -> Iterator[FeatureDetail]:
        return iter(self._details)

    def __bool__(self) -> bool:
        return bool(self._details)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Details) and self._details == other._details

    __hash__ = None  # type: ignore[assignment] # never used as a key

    def __repr__(self) -> str:
        return f"Details{self._details!r}"
