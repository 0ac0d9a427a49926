"""Copies a clone on this machine into a repository of the sandbox. The clone is only read."""

import re
import subprocess
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.programs import read_program_output
from bot.lab.git_hosting.git_server import GitServer
from bot.lab.git_hosting.repositories import HEADS, TAGS
from bot.lab.sandbox.model.records import Repository
from bot.system.terminal import shell_quote


def import_clone(server: GitServer, repo: Repository, clone: Path) -> None:
    """Make the checked-out commit of ``clone`` the default branch of ``repo``. Raises Misconfigured.

    Its history and tags come too. Of a shallow clone only the files come, since nobody could push to a copy of it.
    """
    git = server.git
    source = (*_list_trust_options(clone), str(clone.resolve()))
    shallow_file = git.path(repo.id) / "shallow"
    server.write_branches(repo.id)
    try:
        git.run(repo.id, "fetch", "--no-auto-gc", "--no-tags", "--update-shallow", *source, "HEAD")
        if shallow_file.exists():
            identity = ("-c", "user.name=ecos", "-c", "user.email=ecos@example.org")
            commit = git.run(repo.id, *identity, "commit-tree", "-m", "Begin", "FETCH_HEAD^{tree}")
            shallow_file.unlink()
        else:
            commit = git.run(repo.id, "rev-parse", "FETCH_HEAD")
            git.run(repo.id, "fetch", "--no-auto-gc", *source, f"{TAGS}*:{TAGS}*")
        # A pin may name the clone's own branch, such as master.
        head = git.run(repo.id, "ls-remote", "--symref", *source, "HEAD").decode(errors="replace")
        for branch in {HEADS + repo.default_branch, *re.findall(r"ref: (\S+)\tHEAD", head)}:
            git.run(repo.id, "update-ref", branch, commit.decode().strip())
    except subprocess.CalledProcessError as error:
        reason = error.stderr.decode(errors="replace").strip().partition("\n")[0]
        raise Misconfigured(
            f"{clone} cannot be copied ({reason}): name the top folder of a git clone that has a commit, "
            "and that was made without --filter"
        ) from None
    server.read_branches(repo.id, repo.owner)


def _list_trust_options(clone: Path) -> tuple[str, ...]:
    """List the options with which the sandbox's git reads ``clone``, if the person's git does. Raises Misconfigured.

    The sandbox's git has none of the person's settings, and so lacks their ``safe.directory``.
    """
    if read_program_output("git", "rev-parse", "--git-dir", folder=clone):
        return ("--upload-pack=git -c 'safe.directory=*' upload-pack",)
    if read_program_output("git", "-c", "safe.directory=*", "rev-parse", "--git-dir", folder=clone):
        raise Misconfigured(
            f"{clone} belongs to another account, so git does not read it: if you trust it, run "
            f"`git config --global --add safe.directory {shell_quote(clone.resolve().as_posix())}`"
        )
    return ()
