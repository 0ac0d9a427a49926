"""Asks GitHub who can read a private repository."""

from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import UserId
from bot.github import reader
from bot.github.objects import NOBODY
from bot.github.port import Call, GitHubAnswer, NoToken
from bot.orchestrator.decide.repository_recheck import may_be_out_of_reach
from bot.orchestrator.sync.repository_import import build_import_source
from bot.orchestrator.sync.survey import Send
from bot.record.inbound import RepositoryChange, RepositoryChanged
from bot.state.model import Repository

PAGE_SIZE = 100


async def fetch_reader_change(repository: Repository, send: Send) -> RepositoryChanged | None:
    """Fetch the readers of ``repository``, and return the event to log if they are not the known ones. Raises
    Outage.
    """
    try:
        collaborators = await _fetch_collaborators(repository, send)
    except reader.NotOffered:
        assert repository.installation is not None, "only served repositories are asked"
        if repository.readers and await may_be_out_of_reach(send, repository.installation, repository.snapshot.name):
            raise  # the survey decides
        collaborators = set()
    # Only a personal account is in its own list. That of an organization may lack members.
    readers = tuple(sorted(collaborators)) if repository.snapshot.owner in collaborators else ()
    if readers == repository.readers:
        return None
    return RepositoryChanged(build_import_source(repository, NOBODY), RepositoryChange.CHANGED, readers=readers)


async def _fetch_collaborators(repository: Repository, send: Send) -> set[UserId]:
    """Fetch all pages of the repository's collaborators. The client makes each request conditional."""
    assert repository.installation is not None, "only served repositories are asked"
    collaborators: set[UserId] = set()
    call: Call | None = reader.build_collaborators_call(repository.installation, repository.snapshot.name)
    while call is not None:
        outcome = await send(call)
        is_cached = isinstance(outcome, GitHubAnswer) and not outcome.is_counted_by_rate_limit
        if is_cached and len(reader.read_collaborators(outcome)) >= PAGE_SIZE:
            # An ETag does not cover the link to a next page, which may be new.
            outcome = await send(replace(call, etag=""))
        if isinstance(outcome, NoToken):
            raise Outage(outcome.reason)
        collaborators.update(reader.read_collaborators(outcome))
        call = reader.build_next_page_call(call, outcome)
    return collaborators
