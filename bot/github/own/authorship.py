"""Decides who really wrote what GitHub shows under a person's name: that person, this ecos, or another ecos."""

from collections.abc import Callable
from enum import Enum, auto

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, IssueId, IssueRef, RepoName, UserId
from bot.github.own.journal import OwnWriteJournal, PostedText
from bot.github.own.seal import Seal
from bot.state.maintained_aspects import find_maintained_comment
from bot.state.model import State

MAX_WRITE_DELAY = Duration(60_000)
"""The time within which a write reaches GitHub, unless the sending machine goes to sleep."""


class TrueAuthor(Enum):
    """Who really wrote something that GitHub shows under a person's name."""

    PERSON = auto()
    ECOS = auto()
    ANOTHER = auto()
    """An ecos with another data folder. Its texts count as no person's words, and this ecos leaves them alone."""


class ObservedText(Record):
    """The body of ``item`` or a comment on it, as GitHub shows it."""

    by: UserId
    item: IssueRef
    id: int
    """GitHub's id of the issue or of the comment."""
    comment: bool
    """Whether the text is a comment and not the item's body."""
    created: Instant
    seal: Seal | None
    on_line: bool = False
    """Whether the comment is on a line of a diff. GitHub numbers those separately."""

    @property
    def journal_entry(self) -> PostedText:
        """The record that stands for this text in the journal."""
        name = f"{'comment' if self.comment else 'issue'} {self.id}"
        if self.on_line:
            name = f"line {name}"
        return PostedText(name, self.created, str(self.item.repo.casefold()))

    @property
    def write_paths(self) -> tuple[str, ...]:
        """The ends of the API paths to which ecos would have sent this text."""
        resource = "pulls" if self.on_line else "issues"
        thread = f"{resource}/{self.item.number}/comments"
        return (thread, f"{resource}/comments/{self.id}") if self.comment else ("issues",)


class ObservedChange(Record):
    """A change that GitHub shows: a label, an assignment, a closing, a relation, a reaction or an edit."""

    by: UserId
    what: str
    """The key that describes the change: see ``write_keys.py``."""
    at: Instant
    id: int


class AuthorshipResolver:
    """Decides with the help of the journal and of seals who really wrote a text or made a change.

    Having no ``journal`` means that nothing was written with a token from this data folder.
    """

    def __init__(self, journal: OwnWriteJournal | None = None, state: Callable[[], State] = State) -> None:
        self.journal = journal
        self.state = state

    def identify_author(self, observed: ObservedText | ObservedChange) -> TrueAuthor:
        """Return who really wrote a text or made a change, and record it in the journal if ecos did. Raises Outage.

        Pass older things first: if one write of ecos could explain two of them, the first counts as that
        write.
        """
        journal = self.journal
        if isinstance(observed, ObservedChange):
            is_own = (
                self.has_used_token_of(observed.by)
                and journal
                and journal.match_write(observed.what, observed.at, observed.id)
            )
            return TrueAuthor.ECOS if is_own else TrueAuthor.PERSON
        seal = observed.seal
        first_with_seal = journal.find_first_text_with_seal(seal.mac) if journal and seal else None
        if self._is_known_own_text(observed) or self._is_proven_own_by_seal(observed, first_with_seal):
            self.record_own_text(observed)
            return TrueAuthor.ECOS
        # Its age does not matter: a laptop can fall asleep between sealing a text and sending it.
        is_foreign = seal and not first_with_seal and seal.is_intact
        return TrueAuthor.ANOTHER if is_foreign else TrueAuthor.PERSON

    def has_used_token_of(self, user: object) -> bool:
        """Return whether ecos writes, or once wrote, with the token of ``user``."""
        return self.journal is not None and user in self.journal.users

    def record_own_text(self, text: ObservedText) -> None:
        """Record in the journal that ecos wrote ``text``. Raises Outage.

        From now on the text is known by its id, and another text with its seal is a copy.
        """
        if self.journal is not None:
            self.journal.add_text(text.journal_entry, text.seal.mac if text.seal else "")

    def get_repository_key(self, name: RepoName) -> str:
        """Return the key that stands for a repository in the journal.

        If possible this is its id, which stays the same when the repository is renamed or no longer served.
        """
        state = self.state()
        folded = name.casefold()
        return str(state.repos_by_name.get(folded) or state.repos_by_former_name.get(folded) or folded)

    def _is_known_own_text(self, text: ObservedText) -> bool:
        """Return whether the id of ``text`` is on record as that of a text by ecos.

        The ledger has the ids of roll-ups, even if the journal is lost.
        """
        if self.journal is not None and self.journal.has_text(text.journal_entry.name):
            return True
        state = self.state()
        repository = state.resolve_repository_name(text.item.repo) if text.comment else None
        if repository is None or text.on_line:
            return False
        return find_maintained_comment(IssueId(repository.snapshot.id, text.item.number), state) == text.id

    def _is_proven_own_by_seal(self, text: ObservedText, first_with_seal: PostedText | None) -> bool:
        """Return whether its seal shows that a text with an unknown id is ecos's."""
        journal = self.journal
        seal = text.seal
        if journal is None or seal is None or text.by not in journal.users:
            return False
        if first_with_seal is not None:  # A copy is younger, but a transferred text keeps its time.
            return first_with_seal.created == text.created and first_with_seal.repo != text.journal_entry.repo
        is_in_time = text.created <= seal.at + MAX_WRITE_DELAY
        if any(seal.is_made_with(journal.key, path) for path in text.write_paths):
            # Its answer never came, or the journal is from a backup. A request can arrive after a night's sleep.
            return is_in_time or seal.is_intact
        if not text.comment and seal.is_intact:
            return True  # Another installation of this account filed it, and it must not be filed again.
        predates_journal = is_in_time and seal.at <= journal.users[text.by]
        return predates_journal and (seal.is_intact or text.created >= seal.at - MAX_WRITE_DELAY)
