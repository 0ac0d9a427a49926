"""The input of an audit (the contents of both files, and the names in the sandbox), and its result."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from bot.lab.audit.checks import Pull
from bot.lab.audit.journal_file import Comment, Journal
from bot.lab.audit.ledger_file import LedgerFile
from bot.lab.audit.logbook import Logbook, LoggedAction, Place
from bot.lab.audit.standing_links import Standing
from bot.lab.sandbox.stage import Names


@dataclass(frozen=True, slots=True)
class FinalRepository:
    """A repository as it is at the end: its full name, and who may read it."""

    name: str
    visibility: str


@dataclass(frozen=True, slots=True)
class Scene:
    """What neither file contains. ``names``: what the labels of acts stand for.

    ``repositories``: ids by full name in lower case, former names too. ``bot``: the login in which ecos writes.
    ``polled``: the repositories that it polls, if it gets no webhooks.
    """

    app_id: int
    bot: str
    repositories: Mapping[str, int]
    rooms: Mapping[int, FinalRepository]
    names: Names
    pulls: Mapping[Place, Pull] = field(default_factory=dict)
    polled: frozenset[int] | None = None


@dataclass(frozen=True, slots=True)
class Evidence:
    """``moves``: where transferred items went, as the log says."""

    scene: Scene
    file: LedgerFile
    book: Logbook
    journal: Journal
    standing: Standing
    moves: Mapping[Place, Place]

    def now_at(self, place: Place) -> Place:
        """Where the item that was at ``place`` is now."""
        seen = {place}
        while place in self.moves and self.moves[place] not in seen:
            place = self.moves[place]
            seen.add(place)
        return place

    def shown_on(self, place: Place) -> list[Comment]:
        """The App's comments that are visible there at the end."""
        return [one for one in self.shown() if self.now_at(one.place) == place]

    def shown(self) -> Iterator[Comment]:
        return (one for one in self.journal.comments.values() if not one.gone)

    def stands(self, deed: LoggedAction) -> bool:
        """Whether the item and the comment of the action still exist."""
        removed = self.journal.removed
        return deed.place not in removed | self.moves.keys() and deed.comment not in removed

    def spell(self, place: Place) -> str:
        """``owner/repo#7``, or the repository's id if its name is unknown."""
        room = self.scene.rooms.get(place[0])
        return f"{room.name if room else place[0]}#{place[1]}"


@dataclass(slots=True)
class Discrepancies:
    """``duplicates``: how many things show more often than was decided. ``lost``: how many are missing."""

    duplicates: int = 0
    lost: int = 0
    failures: list[str] = field(default_factory=list)

    def wrong(self, sentence: str) -> None:
        self.failures.append(sentence)

    def missing(self, sentence: str) -> None:
        self.lost += 1
        self.wrong(f"lost: {sentence}")

    def too_many(self, count: int, sentence: str) -> None:
        if count > 0:
            self.duplicates += count
            self.wrong(f"duplicate: {sentence}")
