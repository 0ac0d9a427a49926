"""Finds texts with a short name such as ``vault#7``, which made no link while that repository was hidden there."""

import re
from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId, RepoId, Visibility
from bot.log.history import HistoryReader
from bot.orchestrator.inputs.name_lookup import build_name_resolver
from bot.orchestrator.inputs.texts_to_reread import ENTRIES_PER_SEARCH, REVEALED_DELIVERY, build_reread_from_entry
from bot.record import codec
from bot.record.inbound import TextRereadDue
from bot.record.link import Origin
from bot.record.payload import Decided
from bot.state.model import State
from bot.state.repo_settings import list_all_aliases
from bot.state.visibility import may_readers_know

FIRST_REREADING_RULES_VERSION = 9
"""The first version of the rules that reads texts with short names again."""
_SHORT_NAME = re.compile(r"(?<![\w./-])([\w.-]{1,100})[`* \u00a0\u202f]{0,4}#([1-9][0-9]{0,9})")


def find_short_name_references(text: str, written_in: RepoId, state: State) -> set[IssueId]:
    """Find the items of other, non-public repositories to which ``text`` refers by a short name such as ``vault#7``."""
    all_names = replace(build_name_resolver(state.repositories[written_in].snapshot, state), where=None)
    items = set()
    for word, number in _SHORT_NAME.findall(text):
        name = all_names.resolve_name(word.casefold())
        repository = state.resolve_repository_name(name) if name else None
        if (
            repository
            and repository.snapshot.id != written_in
            and repository.snapshot.visibility is not Visibility.PUBLIC
        ):
            items.add(IssueId(repository.snapshot.id, int(number)))
    return items


def find_revealed_texts(
    before: State, state: State, history: HistoryReader
) -> Iterator[tuple[str, TextRereadDue] | None]:
    """Yield the texts whose short names resolve in ``state`` and did not in ``before``, each with a cause for the log.

    It also yields ``None`` in between, at which the caller should let other tasks run.
    """
    known_words = {name.name for name in (*state.repos_by_name, *state.repos_by_former_name)}
    known_words.update(row.alias.casefold() for row in list_all_aliases(state))
    for after in range(0, state.applied_index, ENTRIES_PER_SEARCH):
        upto = Index(min(after + ENTRIES_PER_SEARCH, state.applied_index))
        for text_id, index in history.search_texts(["#"], Index(after), upto):
            yield None
            text = history.get_text(text_id) or ""
            if known_words.isdisjoint(word.casefold() for word, _ in _SHORT_NAME.findall(text)):
                continue
            text_due = build_reread_from_entry(text_id, index, state, history)
            if text_due is None or text_due.written_in.id not in state.repositories:
                continue
            written_in = text_due.written_in.id
            revealed = sorted(
                item.repo
                for item in find_short_name_references(text, written_in, state)
                - _find_linked_items(text_due.origin, state)
                if may_readers_know(state, item.repo, written_in)
                and not may_readers_know(before, item.repo, written_in)
            )
            if revealed:
                source = replace(text_due.source, delivery=REVEALED_DELIVERY)
                yield (f"{REVEALED_DELIVERY}:{text_id}:{revealed[0]}", replace(text_due, source=source))


def is_policy_inherited(state: State, history: HistoryReader) -> bool:
    """Return whether an earlier release of ecos already followed this policy. An upgrade alone must make no
    new links.
    """
    adoptions = history.find_entries_by_key(state.policy_hash)
    later_entries = history.read(adoptions[-1].entry.index) if adoptions else ()
    for committed in later_entries:
        if isinstance(payload := codec.decode(committed.entry), Decided):
            return payload.rules < FIRST_REREADING_RULES_VERSION
    return False


def _find_linked_items(origin: Origin, state: State) -> set[IssueId]:
    """Find the items that the text at ``origin`` links already."""
    statement = state.statements.get(origin)
    links = [evidence.link for evidence in statement.evidence] if statement else []
    return {end for link in links for end in (link.source, link.target)}
