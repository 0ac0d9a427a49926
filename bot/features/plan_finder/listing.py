"""Asks GitHub for the plan files of a repository."""

from dataclasses import replace

from bot.features.plan_finder.facts import FILE_LISTS, FileList, Gap, PlanFilesListed
from bot.github.files.tree import read_tree, tree_call
from bot.github.reader import NotOffered
from bot.orchestrator.sync.survey import Send
from bot.state.model import State
from bot.text.plan.paths import is_plan_path
from bot.vocabulary import Instant, IssueId, RepoId

MOST_FILES = 200
LONGEST_PATH = 250
"""With ``MOST_FILES``, it makes a list fit into one entry of the log."""


def is_listed(repo: RepoId, pushed_at: Instant, state: State) -> bool:
    """Whether the state has the files of ``repo`` as they are since its last push."""
    known = FILE_LISTS.of(state).get(repo)
    return known is not None and known.pushed_at == pushed_at and known.gap is not Gap.REFUSED


async def fetch_change(
    repo: RepoId, pushed_at: Instant, state: State, send: Send
) -> PlanFilesListed | None:
    """List the files with one request, and return the event to log if the state differs. Raises Outage."""
    home = state.repositories[repo]
    assert home.installation is not None, "only served repositories are asked"
    # With an empty ETag the client does not keep the answer, which is large and differs next time.
    call = replace(tree_call(home.installation, home.snapshot.name), etag="")
    try:
        tree = read_tree(await send(call))
    except NotOffered:
        files = FileList(pushed_at, gap=Gap.REFUSED)
    else:
        found = sorted(filter(is_plan_path, tree.sizes))
        kept = [path for path in found if len(path) <= LONGEST_PATH][:MOST_FILES]
        is_complete = tree.is_complete and len(kept) == len(found)
        files = FileList(pushed_at, tuple(kept), None if is_complete else Gap.TRUNCATED)
    if files == FILE_LISTS.of(state).get(repo):
        return None
    return PlanFilesListed(IssueId(repo, 0), files)
