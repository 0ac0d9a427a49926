"""Asks GitHub who can read a private repository."""

from dataclasses import replace

from bot.errors import Outage
from bot.github import reader
from bot.github.objects import NOBODY
from bot.github.port import Answer, Call, NoToken
from bot.orchestrator.decide.repository_recheck import may_be_out_of_reach
from bot.orchestrator.sync.import_piece import build_import_source
from bot.orchestrator.sync.survey import Send
from bot.record.inbound import RepositoryChange, RepositoryChanged
from bot.state.model import Repository
from bot.vocabulary import UserId

FULL_PAGE = 100


async def fetch_change(home: Repository, send: Send) -> RepositoryChanged | None:
    """Return the event to log if the readers of ``home`` are not the known ones. Raises Outage."""
    try:
        collaborators = await _fetch_collaborators(home, send)
    except reader.NotOffered:
        assert home.installation is not None, "only served repositories are asked"
        if home.readers and await may_be_out_of_reach(send, home.installation, home.snapshot.name):
            raise  # the survey decides
        collaborators = set()
    # Only a personal account is in its own list. That of an organization may lack members.
    readers = tuple(sorted(collaborators)) if home.snapshot.owner in collaborators else ()
    if readers == home.readers:
        return None
    return RepositoryChanged(
        build_import_source(home, NOBODY), RepositoryChange.CHANGED, readers=readers
    )


async def _fetch_collaborators(home: Repository, send: Send) -> set[UserId]:
    """Read all pages of the list. The client makes each request conditional."""
    assert home.installation is not None, "only served repositories are asked"
    collaborators: set[UserId] = set()
    call: Call | None = reader.collaborators_call(home.installation, home.snapshot.name)
    while call is not None:
        outcome = await send(call)
        is_cached = isinstance(outcome, Answer) and not outcome.counts
        if is_cached and len(reader.read_collaborators(outcome)) >= FULL_PAGE:
            # An ETag does not cover the link to a next page, which may be new.
            outcome = await send(replace(call, etag=""))
        if isinstance(outcome, NoToken):
            raise Outage(outcome.reason)
        collaborators.update(reader.read_collaborators(outcome))
        call = reader.next_page(call, outcome)
    return collaborators
