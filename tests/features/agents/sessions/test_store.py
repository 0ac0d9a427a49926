"""The database of session documents keeps and deletes notes as the event log says."""

from contextlib import closing
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.agents.sessions.yjs.store import EditStore
from bot.record.session import NoteConsistencyStrategy, NoteKind, SessionId
from bot.state.feature_tables.sessions import SESSIONS, SessionRecord
from bot.state.model import State
from tests.features.agents.sessions.writers import NOW

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
NAME = SessionId("1f0c7a2e")


def sessions_of(store: EditStore, applied: int, *, there: bool) -> SessionService:
    state = State()
    state.applied_index = Index(applied)
    if there:
        session = SessionRecord(IssueId(RepoId(1), 29), NoteConsistencyStrategy.EVENTUAL, 1, Index(5), NOW)
        SESSIONS.put(state, NAME, session, None)
    return SessionService(store, lambda: state, lambda _: None, lambda: NOW, str(applied))


async def test_stored_notes_survive_a_lagging_log_and_are_wiped_when_their_session_is_deleted(tmp_path: Path) -> None:
    with closing(EditStore(tmp_path / "db")) as store:
        note = await sessions_of(store, 5, there=True).add_note(NAME, "ada", NoteKind.NOTE, "secret")
    with closing(EditStore(tmp_path / "db")) as store:
        await sessions_of(store, 4, there=False).documents.sync_with_log()
        assert (await sessions_of(store, 6, there=True).read_contents(NAME)).notes == (note,)
        await sessions_of(store, 7, there=False).documents.sync_with_log()
        assert not any(b"secret" in (tmp_path / name).read_bytes() for name in ("db", "db-wal"))


async def test_corrupt_session_database_is_reported_and_not_overwritten(tmp_path: Path) -> None:
    (tmp_path / "db").write_text("no database" * 100)
    with pytest.raises(Outage, match="restore it from a backup"):
        await sessions_of(EditStore(tmp_path / "db"), 5, there=True).read_contents(NAME)
    assert (tmp_path / "db").read_text() == "no database" * 100
