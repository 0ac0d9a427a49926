"""Keeps another person's commits from running where git's objects hold a secret that an agent has left.

The clone keeps all that agents have committed, also what was refused or taken out before the push, and each checkout
can read it. Nothing is pruned, since that could lose work.
"""

import asyncio
from collections.abc import Iterable

from bot.basics.errors import Outage
from bot.runner.git.check import MAX_FILE_BYTES, PublishRules, decode_content, split_into_batches
from bot.runner.git.clone import BareClone
from bot.runner.git.diff import read_blob_contents
from bot.runner.git.program import Git
from bot.runner.git.searching import find_words_in_commit


async def refuse_unpushed_secrets(clone: BareClone, git: Git, commits: Iterable[str], rules: PublishRules) -> None:
    """Raise Outage if an object that GitHub lacks is a local file, or has a known secret that ``commits`` lack.

    ``git`` is that of ``clone``, or of a working tree, which has objects of its own too.
    """
    secrets = set[str]()
    has_local_file = False
    sizes = await _read_unpushed_sizes(clone, git)
    # As before a push, an object that GitHub refuses is not read.
    readable = (object_id for object_id, size in sizes.items() if size <= 2 * MAX_FILE_BYTES)
    for batch in split_into_batches(readable, sizes.__getitem__):
        contents = (await read_blob_contents(git, batch)).values()
        has_local_file |= any(map(rules.is_copy_of_local_file, contents))
        text = decode_content(b"\n".join(contents))
        secrets |= await asyncio.to_thread(rules.secrets.find_known_secret_values, text)
    for commit in commits:  # An agent may have edited a file that has the value on GitHub too, such as .env.example.
        secrets -= await find_words_in_commit(clone.git, commit, secrets)
    if secrets or has_local_file:
        found = ", ".join(rules.secrets.list_names(secrets)) or ("a secret" if secrets else "a local file")
        raise Outage(
            f"another person's commits wait, since they could read {found}, which an agent has left in git. "
            f"Stop the runner, move the folder {clone.folder} to another place, and start it again. "
            "That folder has the repository's unpublished work"
        )


async def _read_unpushed_sizes(clone: BareClone, git: Git) -> dict[str, int]:
    """Return the size in bytes of each object that ``git`` can read, and that no branch or tag of GitHub has."""
    listing = await git("cat-file", "--batch-all-objects", "--unordered", "--batch-check=%(objectname) %(objectsize)")
    on_github = {*(await clone.git("rev-list", "--objects", "--no-object-names", "--remotes", "--tags")).split()}
    rows = map(str.split, listing.splitlines())
    return {object_id: int(size) for object_id, size in rows if object_id not in on_github}
