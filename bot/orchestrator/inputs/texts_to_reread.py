"""What to read again once a repository is known: texts that may name it, and links that people stated there.

Pure except that it reads the log. A text that was read before the repository was known is still in the side table, and
the entry that brought it says who wrote it.
"""

import re
from collections.abc import Iterator

from bot.github.objects import NOBODY
from bot.github.port import Call
from bot.github.standing import standing_call
from bot.log.history import Reading
from bot.orchestrator.inputs.incoming_text import brought, spoken_in
from bot.record import codec
from bot.record.inbound import Actor, RelationChanged, Source, SweepDue, TextDue
from bot.record.link import Link, Origin
from bot.record.payload import Received
from bot.state.model import State
from bot.state.repo_settings import list_all_aliases
from bot.state.visibility import may_readers_know
from bot.vocabulary import DeliveryId, Index, IssueRef, RepoId, TextId

WINDOW = 1_000
"""Entries whose texts are searched at once."""
CHUNK = 100
"""Links of one entry, so that its decision stays far below the limit of an entry."""
AGAIN = DeliveryId("again")
"""The delivery id for what no webhook brought."""
REVEALED = DeliveryId("revealed")
"""The delivery id for a text that names a repository which was hidden when the text was first read."""


def naming(repo: RepoId, since: Index, state: State, history: Reading) -> Iterator[TextDue | None]:
    """The texts up to entry ``since`` that may name an item of ``repo``. At each ``None``, yield to other tasks."""
    words = sorted(_called(repo, state))
    either = "|".join(map(re.escape, words))
    names = re.compile(rf"(?i)(?<![\w.-])(?:{either})(?:\W{{0,4}}#|/(?:issues|pull)/)\d")
    for after in range(0, since, WINDOW):
        upto = Index(min(after + WINDOW, since))
        for text, index in history.texts_with(words, Index(after), upto):
            if names.search(history.text(text) or ""):
                due = build_text_due(text, index, state, history)
                if due is not None and due.origin.item.repo != repo:
                    yield due
        yield None


def text_at(origin: Origin, state: State) -> TextDue | None:
    """The inbound to read the text at ``origin`` again, if ecos can ask for rights there."""
    item = state.items.get(origin.item)
    statement = state.statements.get(origin)
    if item is None:
        return None
    home = state.repositories[item.id.repo]
    # a later webhook may have stored the same description under another id than the statement has
    if statement:
        text = statement.text
    elif origin.comment:
        text = None
    else:
        text = item.body
    if text is None or home.installation is None or state.is_inaccessible(home):
        return None
    source = Source(AGAIN, home.installation, home.snapshot, item.author)
    return TextDue(
        source=source,
        origin=origin,
        text=text,
        by=item.author,
        at=item.updated_at,
        written_in=home.snapshot,
    )


def linked(repo: RepoId, state: State) -> Iterator[SweepDue]:
    """The ends of the links of ``repo`` that people had changed by command, in groups.

    Items whose readers may not know of ``repo`` are left out.
    """
    found = links(repo, state)
    for at in range(0, len(found), CHUNK):
        ends = {end for link in found[at : at + CHUNK] for end in (link.source, link.target)}
        yield SweepDue(
            tuple(sorted(end for end in ends if may_readers_know(state, repo, end.repo)))
        )


def links(repo: RepoId, state: State) -> list[Link]:
    """The links of ``repo`` whose data was kept while ecos had no access to it."""
    return sorted(link for link in state.away if repo in (link.source.repo, link.target.repo))


def made(link: Link, state: State) -> tuple[Call, IssueRef, RelationChanged] | None:
    """For a ``link`` that a person had made on GitHub: a call to check it, the issue to expect, and the inbound."""
    by = state.away[link].native.by
    items = state.items
    home = state.repositories.get(link.source.repo)
    other = state.repositories.get(link.target.repo)
    known = link.source in items and link.target in items
    if by is None or home is None or other is None or home.installation is None or not known:
        return None
    source = IssueRef(home.snapshot.name, link.source.number)
    target = IssueRef(other.snapshot.name, link.target.number)
    rereading = Source(AGAIN, home.installation, home.snapshot, Actor(by.by, by.login))
    ends = (items[link.source], items[link.target])
    return (
        standing_call(home.installation, source, link.relation),
        target,
        RelationChanged(rereading, link, True, ends, other.snapshot),
    )


def _called(repo: RepoId, state: State) -> set[str]:
    """The short names by which people may mean an item of ``repo``, including those that were transferred there."""
    meant = {repo, *(old.repo for old, item in state.moved.items() if item.repo == repo)}
    known = [*state.names.items(), *state.former.items()]
    names = {name for name, one in known if one in meant}
    aliases = {
        row.alias.casefold() for row in list_all_aliases(state) if row.repo.folded() in names
    }
    return aliases | {name.name for name in names}


def build_text_due(text: TextId, index: Index, state: State, history: Reading) -> TextDue | None:
    """The inbound to read ``text`` of entry ``index`` again, if it may state a link and rights can be fetched."""
    entry = history.entry(index)
    payload = codec.decode(entry.entry) if entry is not None else None
    if not isinstance(payload, Received):
        return None
    incoming = brought(payload.inbound, text, state.app)
    written_in = spoken_in(payload.inbound)
    if incoming is None or (incoming.mute and incoming.origin.comment) or written_in is None:
        return None
    home = state.repositories.get(incoming.origin.item.repo)
    if home is None or home.installation is None or state.is_inaccessible(home):
        return None
    source = Source(AGAIN, home.installation, home.snapshot, NOBODY)
    return TextDue(
        source=source,
        origin=incoming.origin,
        text=text,
        by=incoming.by,
        at=incoming.at,
        written_in=written_in,
    )
