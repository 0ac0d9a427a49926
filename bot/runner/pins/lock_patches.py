"""Carries the lock files of a test install to the real move, which may run on another machine."""

from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import FreshCheckout
from bot.runner.git.program import Git, split_nul_separated
from bot.runner_api.pins import MAX_LOCK_PATCH_CHARS
from bot.toolchains.lock_files import may_have_tried_versions


async def build_lock_patch(git: Git, before: str, after: str) -> str:
    """Return the changes to lock files between two commits, or nothing if the bot could not store them."""
    paths = [*filter(may_have_tried_versions, await read_diff(git, before, after))]
    patch = await git("diff-tree", "--patch", "--text", before, after, "--", *paths) if paths else ""
    is_text = patch.encode(errors="replace").decode() == patch
    return patch if is_text and len(patch) <= MAX_LOCK_PATCH_CHARS else ""


async def read_patched_locks(checkout: FreshCheckout, patch: str) -> dict[str, str]:
    """Return the texts that ``patch`` would give the lock files, or none if it no longer fits. No file changes."""
    if not patch:
        return {}
    tree = checkout.folder.tree
    git = checkout.tree.git.in_folder(tree, GIT_INDEX_FILE=str(tree / ".git" / "tried.index"))
    await git("read-tree", "HEAD")
    await git("apply", "--cached", "--whitespace=nowarn", stdin=patch, ok=(0, 1, 128))
    changed = await git("diff-index", "--cached", "--name-only", "--diff-filter=AM", "-z", "HEAD")
    paths = filter(may_have_tried_versions, split_nul_separated(changed))
    return {path: await git("cat-file", "blob", f":0:{path}") for path in paths}
