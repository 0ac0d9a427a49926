"""Stores a record of what ecos wrote with a user's token, and the key of its seals. It stores no text and no token.

The journal is a file beside the ledger, not a part of the log: the key must stay secret, and restoring a
ledger must not undo the record of what is on GitHub.
"""

from collections.abc import Callable
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, UserId

SCHEMA = """
PRAGMA synchronous = FULL;
CREATE TABLE IF NOT EXISTS secret (key BLOB NOT NULL);
CREATE TABLE IF NOT EXISTS users (id INTEGER PRIMARY KEY, since INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS texts (
  name TEXT, seal TEXT, created INTEGER NOT NULL, repo TEXT NOT NULL, PRIMARY KEY (name, seal)
);
CREATE INDEX IF NOT EXISTS seals ON texts (seal);
CREATE TABLE IF NOT EXISTS deeds (
  id INTEGER PRIMARY KEY, what TEXT NOT NULL, earliest INTEGER NOT NULL, latest INTEGER NOT NULL, shown INTEGER
);
CREATE INDEX IF NOT EXISTS kinds ON deeds (what, earliest);
"""
RECOVERY_ADVICE = "delete it; ecos then knows its earlier comments by their markers"


class PostedText(Record):
    """The journal's record of a comment or an issue that ecos posted."""

    name: str
    """The kind and id of the text, which a transfer may change."""
    created: Instant
    repo: str


class OwnWriteJournal:
    """The database of the texts and changes that ecos wrote with a user's token. All methods raise Outage.

    ``run`` executes an SQL statement with values. ``fresh_key`` is stored as the key of the seals if there is
    no key yet.
    """

    def __init__(self, run: Callable[..., list[Any]], fresh_key: bytes) -> None:
        self._execute_sql = run
        if not run("SELECT 1 FROM secret"):
            run("INSERT INTO secret VALUES (?)", fresh_key)
        self.key: bytes = run("SELECT key FROM secret")[0][0]
        self.users: dict[UserId, Instant] = dict(run("SELECT id, since FROM users"))
        """The accounts that ecos has written as, each with the time since which this journal knows all of
        those writes.
        """

    def add_user(self, user: UserId, now: Instant) -> None:
        if user not in self.users:
            self._execute_sql("INSERT INTO users VALUES (?, ?)", user, now)
            self.users[user] = now

    def has_text(self, name: str) -> bool:
        return bool(self._execute_sql("SELECT 1 FROM texts WHERE name = ? LIMIT 1", name))

    def find_first_text_with_seal(self, seal: str) -> PostedText | None:
        """Return the first text that had this seal, or None."""
        query = "SELECT name, created, repo FROM texts WHERE seal = ? ORDER BY rowid LIMIT 1"
        return next((PostedText(*row) for row in self._execute_sql(query, seal)), None)

    def add_text(self, text: PostedText, seal: str) -> None:
        values = text.name, seal, text.created, text.repo
        self._execute_sql("INSERT OR IGNORE INTO texts VALUES (?, ?, ?, ?)", *values)

    def begin_write(self, write_key: str, earliest: Instant, latest: Instant) -> int:
        """Record a write before it is sent, with the earliest and latest time that GitHub may show for it.
        Return the record's id.
        """
        query = "INSERT INTO deeds (what, earliest, latest) VALUES (?, ?, ?) RETURNING id"
        return int(self._execute_sql(query, write_key, earliest, latest)[0][0])

    def confirm_write(self, write_id: int, latest: Instant) -> None:
        """Set the latest time that GitHub may show for a write that has succeeded."""
        self._execute_sql("UPDATE deeds SET latest = ? WHERE id = ?", latest, write_id)

    def cancel_write(self, write_id: int) -> None:
        """Delete the record of a write that had no effect."""
        self._execute_sql("DELETE FROM deeds WHERE id = ?", write_id)

    def match_write(self, write_key: str, changed_at: Instant, change_id: int) -> bool:
        """Return whether a recorded write explains the change that GitHub shows with ``change_id``, and tie
        the two together.

        Each write explains only one change.
        """
        rows = self._execute_sql(
            "SELECT id, shown FROM deeds WHERE what = ?1 AND earliest <= ?2 AND ?2 <= latest"
            " AND coalesce(shown, ?3) = ?3 ORDER BY shown IS NULL, id LIMIT 1",
            *(write_key, changed_at, change_id),
        )
        if rows and rows[0][1] is None:
            self._execute_sql("UPDATE deeds SET shown = ? WHERE id = ?", change_id, rows[0][0])
        return bool(rows)
