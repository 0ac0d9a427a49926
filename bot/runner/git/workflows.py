"""Finds and reads what a commit changes in workflows and local actions, which run with the repository's secrets."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from bot.runner.git.disk_limits.mode_rules import LINK_MODE
from bot.runner.git.program import Git, GitFailed
from bot.runner.git.tree_entries import read_contents, read_entries
from bot.text.exact_diff import spell_out_diff

_WORKFLOW_FOLDER = ".github/workflows"
_GUARDED_FOLDERS = (_WORKFLOW_FOLDER, ".github/actions")
_ACTION_FILE_NAMES = ("action.yml", "action.yaml")
_MAX_LINKS_PER_PATH = 40
"""Linux gives up on a path after this many links."""
_PATHS_PER_CALL = 100
"""So many paths fit into a command line on Windows."""

# No attribute or setting may leave out a line, or put the output of a program in its place.
_PATCH_OPTIONS = (
    *("-r", "--patch", "--unified=3", "--full-index", "--text", "--no-renames"),
    *("--no-color", "--no-ext-diff", "--no-textconv", "--ignore-submodules=none"),
)


async def find_guarded_changes(git: Git, commit: str, changed_paths: Iterable[str]) -> list[str]:
    """Return those of ``changed_paths`` that only a person may approve for the push of ``commit``."""
    entries = await read_entries(git, commit)
    link_paths = [path for path, entry in entries.items() if entry.mode == LINK_MODE]
    contents = await read_contents(git, entries, link_paths)
    links = {path: target.decode(errors="surrogateescape") for path, target in contents.items()}
    return select_guarded_paths(changed_paths, entries, links)


def select_guarded_paths(paths: Iterable[str], files: Iterable[str], links: Mapping[str, str]) -> list[str]:
    """Return those of ``paths`` that belong to a workflow or a local action, by their name or through a link.

    ``files`` are all paths of the commit, and ``links`` has the target of each symbolic link among them.
    Letter case does not count, since it does not on GitHub's Windows and macOS.
    """
    targets = {link.casefold(): target.casefold() for link, target in links.items()}
    places = _list_guarded_places([path.casefold() for path in files], targets)
    return [path for path in paths if _is_guarded(path.casefold(), places)]


def _is_guarded(path: str, places: Iterable[str]) -> bool:
    # A link or a submodule that stands above a place, such as `.github`, replaces all of it.
    return _is_action_file(path) or any(_is_within(path, place) or _is_within(place, path) for place in places)


def _is_action_file(path: str) -> bool:
    return path.rpartition("/")[2] in _ACTION_FILE_NAMES


def _is_within(path: str, place: str) -> bool:
    return f"{path}/".startswith(f"{place}/")


def _list_guarded_places(files: Iterable[str], targets: Mapping[str, str]) -> set[str]:
    """Return the guarded folders, the links that lead to an action, and all that guarded links lead to."""
    action_files = [*filter(_is_action_file, files)]
    places = {*_GUARDED_FOLDERS}
    for link in targets:
        end = _follow_links(link, targets)[-1]
        if any(not end or _is_within(file, end) for file in action_files):
            places.add(link)
    followed = set[str]()
    pending = {*_GUARDED_FOLDERS, *filter(_is_action_file, targets)}
    while pending:
        path = pending.pop()
        followed.add(path)
        *passed_links, end = _follow_links(path, targets)
        places.update(passed_links)
        if end:  # A link to the root does not make the whole repository an action.
            places.add(end)
            pending |= {link for link in targets if _is_within(link, end)} - followed
    return places


def _follow_links(path: str, targets: Mapping[str, str]) -> list[str]:
    """Return the links on the way to ``path``, and at last where it ends. The root is an empty string."""
    passed_links: list[str] = []
    reached: list[str] = []
    ahead = path.split("/")
    while ahead and len(passed_links) < _MAX_LINKS_PER_PATH:
        name = ahead.pop(0)
        here = "/".join((*reached, name))
        if here in targets:
            passed_links.append(here)
            ahead[:0] = targets[here].split("/")
        elif name == "..":
            reached = reached[:-1]
        elif name not in ("", "."):
            reached.append(name)
    return [*passed_links, passed_links[-1] if ahead else "/".join(reached)]


async def read_workflow_diff(git: Git, old: str, new: str, paths: Sequence[str]) -> str:
    """Return the whole diff of ``paths`` between two commits, with their modes and the ids of their blobs."""
    batches = (paths[start : start + _PATHS_PER_CALL] for start in range(0, len(paths), _PATHS_PER_CALL))
    diffs = [
        await git("--literal-pathspecs", "diff-tree", *_PATCH_OPTIONS, old, new, "--", *batch) for batch in batches
    ]
    return spell_out_diff("".join(diffs))


def needs_workflow_right(paths: Collection[str]) -> bool:
    """Return whether GitHub takes a change of ``paths`` only from a token that may change workflows."""
    return any(path.startswith(f"{_WORKFLOW_FOLDER}/") for path in paths)


def lacks_workflow_right(rejection: GitFailed) -> bool:
    """Return whether a push was rejected because the token may not change workflows."""
    return "to create or update workflow" in rejection.output + rejection.errors
