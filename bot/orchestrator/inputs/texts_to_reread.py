"""Finds what to read again once a repository is known: texts that may name it, and links that people stated there.

The functions are pure except that they read the log. A text that was read before the repository was known is
still in the side table, and the log entry that brought it says who wrote it.
"""

import re
from collections.abc import Iterator

from bot.basics.vocabulary import DeliveryId, Index, IssueRef, RepoId, TextId
from bot.github.native_relations import build_related_items_call
from bot.github.objects import NOBODY
from bot.github.port import Call
from bot.log.history import HistoryReader
from bot.orchestrator.inputs.incoming_text import find_text_in_inbound, get_repository_written_in
from bot.record import codec
from bot.record.inbound import Actor, ItemRefreshSweepDue, RelationChanged, Source, TextRereadDue
from bot.record.link import Link, Origin
from bot.record.payload import Received
from bot.state.model import State
from bot.state.repo_settings import list_all_aliases
from bot.state.visibility import may_readers_know

ENTRIES_PER_SEARCH = 1_000
"""The number of log entries whose texts are searched at once."""
SWEEP_CHUNK_SIZE = 100
"""The number of links or items that one sweep covers, so that its decision stays far below a log entry's size limit."""
REREAD_DELIVERY = DeliveryId("again")
"""The delivery id of an inbound that ecos makes to read something again, and that no webhook brought."""
REVEALED_DELIVERY = DeliveryId("revealed")
"""The delivery id for a text that names a repository which was hidden when the text was first read."""


def find_texts_naming_repo(
    repo: RepoId, since: Index, state: State, history: HistoryReader
) -> Iterator[TextRereadDue | None]:
    """Yield an inbound for each text up to the log entry ``since`` that may name an item of ``repo``.

    None is yielded between batches, where the caller should let other tasks run.
    """
    short_names = sorted(_list_short_names(repo, state))
    alternatives = "|".join(map(re.escape, short_names))
    reference_pattern = re.compile(rf"(?i)(?<![\w.-])(?:{alternatives})(?:\W{{0,4}}#|/(?:issues|pull)/)\d")
    for after in range(0, since, ENTRIES_PER_SEARCH):
        upto = Index(min(after + ENTRIES_PER_SEARCH, since))
        for text, index in history.search_texts(short_names, Index(after), upto):
            if reference_pattern.search(history.get_text(text) or ""):
                due = build_reread_from_entry(text, index, state, history)
                if due is not None and due.origin.item.repo != repo:
                    yield due
        yield None


def build_reread_at_origin(origin: Origin, state: State) -> TextRereadDue | None:
    """Return the inbound that reads the text at ``origin`` again, or None if ecos cannot ask for rights there."""
    item = state.items.get(origin.item)
    statement = state.statements.get(origin)
    if item is None:
        return None
    repository = state.repositories[item.id.repo]
    # a later webhook may have stored the same description under another id than the statement has
    if statement:
        text = statement.text
    elif origin.comment:
        text = None
    else:
        text = item.body
    if text is None or repository.installation is None or state.is_inaccessible(repository):
        return None
    source = Source(REREAD_DELIVERY, repository.installation, repository.snapshot, item.author)
    return TextRereadDue(
        source=source, origin=origin, text=text, by=item.author, at=item.updated_at, written_in=repository.snapshot
    )


def build_link_sweeps(repo: RepoId, state: State) -> Iterator[ItemRefreshSweepDue]:
    """Yield sweeps, in batches, for the ends of the links of ``repo`` that people had changed by command.

    Items whose readers may not know of ``repo`` are left out.
    """
    retained_links = list_retained_links(repo, state)
    for start in range(0, len(retained_links), SWEEP_CHUNK_SIZE):
        ends = {end for link in retained_links[start : start + SWEEP_CHUNK_SIZE] for end in (link.source, link.target)}
        yield ItemRefreshSweepDue(tuple(sorted(end for end in ends if may_readers_know(state, repo, end.repo))))


def list_retained_links(repo: RepoId, state: State) -> list[Link]:
    """Return the links of ``repo`` whose data was kept while ecos had no access to it."""
    return sorted(link for link in state.retained_links if repo in (link.source.repo, link.target.repo))


def prepare_native_link_check(link: Link, state: State) -> tuple[Call, IssueRef, RelationChanged] | None:
    """Return what is needed to check that a ``link`` which a person had made on GitHub still exists, or None.

    The result is the call that checks it, the issue to expect in the answer, and the inbound that records the
    link.
    """
    creator = state.retained_links[link].native.by
    items = state.items
    source_repo = state.repositories.get(link.source.repo)
    target_repo = state.repositories.get(link.target.repo)
    are_ends_known = link.source in items and link.target in items
    if (
        creator is None
        or source_repo is None
        or target_repo is None
        or source_repo.installation is None
        or not are_ends_known
    ):
        return None
    source = IssueRef(source_repo.snapshot.name, link.source.number)
    target = IssueRef(target_repo.snapshot.name, link.target.number)
    rereading = Source(
        REREAD_DELIVERY, source_repo.installation, source_repo.snapshot, Actor(creator.by, creator.login)
    )
    ends = (items[link.source], items[link.target])
    return (
        build_related_items_call(source_repo.installation, source, link.relation),
        target,
        RelationChanged(rereading, link, True, ends, target_repo.snapshot),
    )


def _list_short_names(repo: RepoId, state: State) -> set[str]:
    """Return the short names by which people may refer to an item of ``repo``.

    The names of repositories from which items were transferred to ``repo`` are included.
    """
    repos = {repo, *(old.repo for old, item in state.transferred_to.items() if item.repo == repo)}
    all_names = [*state.repos_by_name.items(), *state.repos_by_former_name.items()]
    names = {name for name, named_repo in all_names if named_repo in repos}
    aliases = {row.alias.casefold() for row in list_all_aliases(state) if row.repo.casefold() in names}
    return aliases | {name.name for name in names}


def build_reread_from_entry(text: TextId, index: Index, state: State, history: HistoryReader) -> TextRereadDue | None:
    """Return the inbound that reads ``text`` of the log entry ``index`` again.

    Return None unless the text may state a link and its writer's rights can be fetched.
    """
    entry = history.get_entry(index)
    payload = codec.decode(entry.entry) if entry is not None else None
    if not isinstance(payload, Received):
        return None
    incoming = find_text_in_inbound(payload.inbound, text, state.app)
    written_in = get_repository_written_in(payload.inbound)
    if incoming is None or (incoming.is_by_mute_bot and incoming.origin.comment) or written_in is None:
        return None
    repository = state.repositories.get(incoming.origin.item.repo)
    if repository is None or repository.installation is None or state.is_inaccessible(repository):
        return None
    source = Source(REREAD_DELIVERY, repository.installation, repository.snapshot, NOBODY)
    return TextRereadDue(
        source=source, origin=incoming.origin, text=text, by=incoming.by, at=incoming.at, written_in=written_in
    )
