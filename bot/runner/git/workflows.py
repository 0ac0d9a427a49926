"""Reads what a commit changes in workflows, as a person approves it, and GitHub's refusal of such a change."""

from collections.abc import Sequence

from bot.runner.git.program import Git, GitFailed
from bot.text.exact_diff import spell_out_diff

# No attribute or setting may leave out a line, or put the output of a program in its place.
_PATCH_OPTIONS = (
    *("-r", "--patch", "--unified=3", "--full-index", "--text", "--no-renames"),
    *("--no-color", "--no-ext-diff", "--no-textconv", "--ignore-submodules=none"),
)


async def read_workflow_diff(git: Git, old: str, new: str, paths: Sequence[str]) -> str:
    """Return the whole diff of ``paths`` between two commits, with their modes and the ids of their blobs."""
    return spell_out_diff(await git("--literal-pathspecs", "diff-tree", *_PATCH_OPTIONS, old, new, "--", *paths))


def lacks_workflow_right(rejection: GitFailed) -> bool:
    """Return whether a push was rejected because the token may not change workflows."""
    return "to create or update workflow" in rejection.output + rejection.errors
