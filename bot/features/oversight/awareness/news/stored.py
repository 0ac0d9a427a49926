"""Converts between the leader's record of what it has told, and the rows that the log has of that. Pure."""

from collections.abc import Collection, Iterable

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.oversight.awareness.news.events import Event
from bot.features.oversight.awareness.news.facts import TOLD_TURNS, ToldCauses
from bot.features.oversight.awareness.news.tracker import NewsRecord, ToldCause
from bot.state.model import State


def restore_news_record(state: State, copied_upto: Index, now: Instant) -> NewsRecord:
    """Build the record of what was told on GitHub. ``copied_upto`` is the end of a restored backup, or 0."""
    told = {
        key: ToldCause(thread.repo, memory)
        for thread, turns in TOLD_TURNS.of(state).items()
        for key, memory in turns.causes
    }
    return NewsRecord(now, told, {*_find_watched_repos(state, copied_upto)})


def find_changed_rows(
    record: NewsRecord, events: Iterable[Event], threads: Collection[IssueId], state: State, copied_upto: Index
) -> dict[IssueId, ToldCauses]:
    """Return the rows that the log lacks of ``record``. ``threads`` are those in which agents have work."""
    stored = {thread: turns.causes for thread, turns in TOLD_TURNS.of(state).items()}
    keys_by_thread = {thread: {key for key, _ in stored.get(thread, ())} for thread in {*stored, *threads}}
    for event in events:
        assert event.item is not None
        keys_by_thread[event.item] |= event.keys
    # One row, even an empty one, tells the next leader that whatever it finds untold in the repository is news.
    unmarked_repos = record.known_repos - _find_watched_repos(state, copied_upto)
    rows = {}
    for thread, keys in sorted(keys_by_thread.items()):
        causes = tuple((key, record.told[key].memory) for key in sorted(keys) if key in record.told)
        if thread in state.items and (causes != stored.get(thread, ()) or thread.repo in unmarked_repos):
            rows[thread] = causes
            unmarked_repos.discard(thread.repo)
    return rows


def _find_watched_repos(state: State, copied_upto: Index) -> set[RepoId]:
    """Return the repositories of which the log knows all that was told. A backup lacks what came after it."""
    return {thread.repo for thread, turns in TOLD_TURNS.of(state).items() if turns.entry > copied_upto}
