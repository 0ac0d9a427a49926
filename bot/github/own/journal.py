"""What ecos wrote with a user's token, and the key of its seals. It has no text and no token.

It is a file beside the ledger, not a part of the log: the key must stay secret, and a restored ledger must not take
back what is on GitHub.
"""

from collections.abc import Callable
from typing import Any

from bot.frozen import dataclass
from bot.vocabulary import Instant, UserId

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
ADVICE = "delete it; ecos then knows its earlier comments by their markers"


@dataclass(frozen=True, slots=True)
class Posted:
    """A comment or an issue. ``name``: its kind and id, which a transfer may change."""

    name: str
    created: Instant
    repo: str


class Journal:
    """``run`` executes SQL with values. ``fresh_key`` is kept if there is no key yet. All methods raise Outage.

    ``users``: the accounts that ecos has written as, and since when this journal knows all of that.
    """

    def __init__(self, run: Callable[..., list[Any]], fresh_key: bytes) -> None:
        self._run = run
        if not run("SELECT 1 FROM secret"):
            run("INSERT INTO secret VALUES (?)", fresh_key)
        self.key: bytes = run("SELECT key FROM secret")[0][0]
        self.users: dict[UserId, Instant] = dict(run("SELECT id, since FROM users"))

    def add_user(self, user: UserId, now: Instant) -> None:
        if user not in self.users:
            self._run("INSERT INTO users VALUES (?, ?)", user, now)
            self.users[user] = now

    def has_text(self, name: str) -> bool:
        return bool(self._run("SELECT 1 FROM texts WHERE name = ? LIMIT 1", name))

    def holder(self, seal: str) -> Posted | None:
        """The first text that had this seal."""
        query = "SELECT name, created, repo FROM texts WHERE seal = ? ORDER BY rowid LIMIT 1"
        return next((Posted(*row) for row in self._run(query, seal)), None)

    def add_text(self, text: Posted, seal: str) -> None:
        values = text.name, seal, text.created, text.repo
        self._run("INSERT OR IGNORE INTO texts VALUES (?, ?, ?, ?)", *values)

    def begin(self, what: str, earliest: Instant, latest: Instant) -> int:
        """Note a write before it is sent, with the times at which GitHub may show it. Returns its number."""
        query = "INSERT INTO deeds (what, earliest, latest) VALUES (?, ?, ?) RETURNING id"
        return int(self._run(query, what, earliest, latest)[0][0])

    def end(self, deed: int, latest: Instant) -> None:
        self._run("UPDATE deeds SET latest = ? WHERE id = ?", latest, deed)

    def cancel(self, deed: int) -> None:
        self._run("DELETE FROM deeds WHERE id = ?", deed)

    def claim(self, what: str, at: Instant, shown: int) -> bool:
        """Whether a write explains what GitHub shows with the id ``shown``. Each write explains only one thing."""
        rows = self._run(
            "SELECT id, shown FROM deeds WHERE what = ?1 AND earliest <= ?2 AND ?2 <= latest"
            " AND coalesce(shown, ?3) = ?3 ORDER BY shown IS NULL, id LIMIT 1",
            *(what, at, shown),
        )
        if rows and rows[0][1] is None:
            self._run("UPDATE deeds SET shown = ? WHERE id = ?", shown, rows[0][0])
        return bool(rows)
