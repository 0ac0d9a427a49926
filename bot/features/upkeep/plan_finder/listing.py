"""Asks GitHub for the plan files of a repository, and logs them."""

import json
from copy import replace

from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.features.upkeep.plan_finder.facts import FILE_LISTS, FileList, ListGapReason, PlanFilesListed
from bot.github.files.tree import DEFAULT_BRANCH, FileTree, build_tree_call, read_tree
from bot.github.reader import NotOffered, require_answer
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.survey import Send
from bot.record.payload import Received
from bot.record.text import Place, Text, make_salted_text
from bot.state.base_branches import find_configured_base
from bot.text.plan.paths import PLAN_PATHS_VERSION, is_plan_path

MAX_PLAN_FILES = 200
MAX_PATH_LENGTH = 250
"""The length of the longest path that is kept. With ``MAX_PLAN_FILES``, it makes a list fit into one log entry."""


def is_file_list_current(repo: RepoId, pushed_at: Instant, context: WorkerContext) -> bool:
    """Return whether the ledger has the plan files of ``repo`` as they have been since its last push."""
    stored = FILE_LISTS.of(context.state).get(repo)
    if stored is None or stored.pushed_at != pushed_at or stored.gap is ListGapReason.REFUSED:
        return False
    if not _is_listed_by_current_rules(repo, context):
        return False
    return stored.paths is None or context.words(stored.paths) is not None


def _is_listed_by_current_rules(repo: RepoId, context: WorkerContext) -> bool:
    return bool(context.history.find_entries_by_key(_format_first_cause(repo)))


def _format_first_cause(repo: RepoId) -> str:
    """Return the cause under which the first list of ``repo`` by today's rules for paths is logged."""
    return f"plan-files:{repo}:v{PLAN_PATHS_VERSION}"


async def update_file_list(
    repo: RepoId, pushed_at: Instant, context: WorkerContext, send: Send, salt: bytes
) -> FileTree | None:
    """Fetch the plan files of ``repo`` with one request, and log them if they are new.

    Return all its files, unless they are unchanged or GitHub refuses to list them. Raises Outage.
    """
    repository = context.state.repositories[repo]
    assert repository.installation is not None, "only served repositories are asked"
    stored = FILE_LISTS.of(context.state).get(repo)
    # Even with an empty ETag the client does not keep the answer, which is large.
    etag = stored.etag if stored and is_file_list_current(repo, stored.pushed_at, context) else ""
    base = find_configured_base(context.state, repo) or DEFAULT_BRANCH
    call = replace(build_tree_call(repository.installation, repository.snapshot.name, base), etag=etag)
    answer = require_answer(await send(call), "a list of files")
    if stored and answer.status == 304:
        await _log_file_list(repo, replace(stored, pushed_at=pushed_at), context)
        return None
    try:
        tree = read_tree(answer)
    except NotOffered:
        await _log_file_list(repo, FileList(pushed_at, gap=ListGapReason.REFUSED), context)
        return None
    paths, gap = _select_plan_paths(tree)
    files = FileList(pushed_at, gap=gap, etag=answer.headers.get("etag", ""))
    if not paths:
        await _log_file_list(repo, files, context)
    elif stored is not None and stored.read_paths(context.words) == paths:
        await _log_file_list(repo, replace(files, paths=stored.paths), context)
    else:
        text = make_salted_text(json.dumps(paths, ensure_ascii=False), salt, Place(repo))
        await _log_file_list(repo, replace(files, paths=text.id), context, text)
    return tree


async def _log_file_list(repo: RepoId, files: FileList, context: WorkerContext, *texts: Text) -> None:
    is_first = not _is_listed_by_current_rules(repo, context)
    if is_first or files != FILE_LISTS.of(context.state).get(repo):
        cause = _format_first_cause(repo) if is_first else f"plan-files:{repo}:{context.state.applied_index}"
        await context.propose(Received(PlanFilesListed(IssueId(repo, 0), files)), cause, texts)
        await context.wait_for_decision(cause)


def _select_plan_paths(tree: FileTree) -> tuple[list[str], ListGapReason | None]:
    """Return the paths of the plan files, with the reason why some may be missing, if any."""
    all_paths = sorted(filter(is_plan_path, tree.sizes))
    kept_paths = [path for path in all_paths if len(path) <= MAX_PATH_LENGTH][:MAX_PLAN_FILES]
    is_complete = tree.is_complete and len(kept_paths) == len(all_paths)
    return kept_paths, None if is_complete else ListGapReason.TRUNCATED
