"""Asks GitHub for the plan files of a repository, and logs them."""

import json
from dataclasses import replace

from bot.features.plan_finder.facts import FILE_LISTS, FileList, Gap, PlanFilesListed
from bot.github.files.tree import read_tree, tree_call
from bot.github.reader import NotOffered
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.sync.survey import Send
from bot.record.payload import Received
from bot.record.text import Place, Text, make_salted_text
from bot.state.model import Repository
from bot.text.plan.paths import is_plan_path
from bot.vocabulary import Instant, IssueId, RepoId

MOST_FILES = 200
LONGEST_PATH = 250
"""With ``MOST_FILES``, it makes a list fit into one entry of the log."""


def is_listed(repo: RepoId, pushed_at: Instant, context: Context) -> bool:
    """Whether the ledger has the files of ``repo`` as they are since its last push."""
    known = FILE_LISTS.of(context.state).get(repo)
    if known is None or known.pushed_at != pushed_at or known.gap is Gap.REFUSED:
        return False
    return known.paths is None or context.words(known.paths) is not None


async def update_list(
    repo: RepoId, pushed_at: Instant, context: Context, send: Send, salt: bytes
) -> None:
    """List the files with one request, and log them if the state differs. Raises Outage."""
    paths, gap = await _fetch_paths(context.state.repositories[repo], send)
    known = FILE_LISTS.of(context.state).get(repo)
    texts: tuple[Text, ...] = ()
    if not paths:
        files = FileList(pushed_at, None, gap)
    elif known is not None and known.read_paths(context.words) == paths:
        files = FileList(pushed_at, known.paths, gap)
    else:
        text = make_salted_text(json.dumps(paths, ensure_ascii=False), salt, Place(repo))
        files = FileList(pushed_at, text.id, gap)
        texts = (text,)
    if files != known:
        cause = f"plan-files:{repo}:{context.state.applied}"
        await context.propose(Received(PlanFilesListed(IssueId(repo, 0), files)), cause, texts)
        await context.wait_for_decision(cause)


async def _fetch_paths(home: Repository, send: Send) -> tuple[list[str], Gap | None]:
    assert home.installation is not None, "only served repositories are asked"
    # With an empty ETag the client does not keep the answer, which is large and differs next time.
    call = replace(tree_call(home.installation, home.snapshot.name), etag="")
    try:
        tree = read_tree(await send(call))
    except NotOffered:
        return [], Gap.REFUSED
    found = sorted(filter(is_plan_path, tree.sizes))
    kept = [path for path in found if len(path) <= LONGEST_PATH][:MOST_FILES]
    is_complete = tree.is_complete and len(kept) == len(found)
    return kept, None if is_complete else Gap.TRUNCATED
