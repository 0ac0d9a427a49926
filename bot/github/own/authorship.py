"""Decides who wrote what GitHub shows under a person's name: that person, this ecos, or another one."""

from collections.abc import Callable
from enum import Enum, auto

from bot.frozen import dataclass
from bot.github.own.journal import Journal, Posted
from bot.github.own.seal import Seal
from bot.state.kept import find_maintained_comment
from bot.state.model import State
from bot.vocabulary import Duration, Instant, IssueId, IssueRef, RepoName, UserId

ARRIVES = Duration(60_000)
"""A write is on GitHub within this time, unless its sender falls asleep."""


class Writer(Enum):
    """``ANOTHER``: an ecos with another data folder. Its texts are nobody's words, and this one leaves them alone."""

    PERSON = auto()
    ECOS = auto()
    ANOTHER = auto()


@dataclass(frozen=True, slots=True)
class Text:
    """The body of ``item``, or a ``comment`` on it. ``id``: GitHub's, of either."""

    by: UserId
    item: IssueRef
    id: int
    comment: bool
    created: Instant
    seal: Seal | None

    @property
    def posted(self) -> Posted:
        name = f"{'comment' if self.comment else 'issue'} {self.id}"
        return Posted(name, self.created, str(self.item.repo.casefold()))

    @property
    def places(self) -> tuple[str, ...]:
        """Where ecos would have sent it, as the end of a path."""
        thread = f"issues/{self.item.number}/comments"
        return (thread, f"issues/comments/{self.id}") if self.comment else ("issues",)


@dataclass(frozen=True, slots=True)
class Deed:
    """A label, an assignment, a closing, a relation, a reaction or an edit. ``what``: see ``deeds.py``."""

    by: UserId
    what: str
    at: Instant
    id: int


class Authorship:
    """Without a ``journal``, nothing was written with a token from this data folder."""

    def __init__(self, journal: Journal | None = None, state: Callable[[], State] = State) -> None:
        self.journal = journal
        self.state = state

    def writer(self, shown: Text | Deed) -> Writer:
        """Pass older things first: of two that one write explains, the first counts. Raises Outage."""
        journal = self.journal
        if isinstance(shown, Deed):
            done = (
                self.writes_as(shown.by)
                and journal
                and journal.claim(shown.what, shown.at, shown.id)
            )
            return Writer.ECOS if done else Writer.PERSON
        seal = shown.seal
        holder = journal.holder(seal.mac) if journal and seal else None
        if self._has_its_id(shown) or self._proves(shown, holder):
            self.note(shown)
            return Writer.ECOS
        # Its age does not matter: a laptop can fall asleep between sealing a text and sending it.
        foreign = seal and not holder and seal.intact
        return Writer.ANOTHER if foreign else Writer.PERSON

    def writes_as(self, user: object) -> bool:
        """Whether ecos writes, or once wrote, with the token of ``user``."""
        return self.journal is not None and user in self.journal.users

    def note(self, own: Text) -> None:
        """From now on it is known by its id, and another text with its seal is a copy. Raises Outage."""
        if self.journal is not None:
            self.journal.add_text(own.posted, own.seal.mac if own.seal else "")

    def repository(self, name: RepoName) -> str:
        """What stands for a repository in the journal: if possible its id, which outlasts its name and its leaving."""
        state = self.state()
        folded = name.casefold()
        return str(state.names.get(folded) or state.former.get(folded) or folded)

    def _has_its_id(self, text: Text) -> bool:
        """The ledger has the ids of roll-ups, also if the journal is lost."""
        if self.journal is not None and self.journal.has_text(text.posted.name):
            return True
        state = self.state()
        home = state.resolve_repository_name(text.item.repo) if text.comment else None
        if home is None:
            return False
        return (
            find_maintained_comment(IssueId(home.snapshot.id, text.item.number), state) == text.id
        )

    def _proves(self, text: Text, holder: Posted | None) -> bool:
        """Whether the seal shows that a text with an unknown id is ecos's."""
        journal = self.journal
        seal = text.seal
        if journal is None or seal is None or text.by not in journal.users:
            return False
        if holder is not None:  # A copy is younger, but a transferred text keeps its time.
            return holder.created == text.created and holder.repo != text.posted.repo
        is_in_time = text.created <= seal.at + ARRIVES
        if any(seal.is_made_with(journal.key, place) for place in text.places):
            # Its answer never came, or the journal is from a backup. A request can arrive after a night's sleep.
            return is_in_time or seal.intact
        if not text.comment and seal.intact:
            return True  # Another installation of this account filed it, and it must not be filed again.
        of_a_lost_key = is_in_time and seal.at <= journal.users[text.by]
        return of_a_lost_key and (seal.intact or text.created >= seal.at - ARRIVES)
