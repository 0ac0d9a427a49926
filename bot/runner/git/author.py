"""Makes the commits that are published, with the identity and signature of the user's own git configuration."""

import asyncio
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from bot.basics.errors import UserMistake
from bot.runner.git.own_commits import record_own_commits
from bot.runner.git.program import Git, GitFailed
from bot.system.files import write_script
from bot.text.issue_commits import disarm_closing_words

SIGNING_TIMEOUT_SECONDS = 30
DEFAULT_ADDRESS = "ecos@localhost"
_DEFAULT_IDENTITY = {"user.name": "ecos", "user.email": DEFAULT_ADDRESS}
"""The author's name and address if the user's git configuration has none."""
_USER_SETTINGS_PATTERN = (
    r"^(user\.(name|email)|core\.(excludesfile|autocrlf)|commit\.gpgsign|gpg\.(openpgp\.)?program)$"
)
"""Matches the keys that are read from the user's git configuration."""
_FALSE_VALUES = ("false", "no", "off", "0", "")
_NONINTERACTIVE_GPG_SCRIPT = b'#!/bin/sh\nexec "$ECOS_GPG" --batch --no-tty --pinentry-mode error "$@"\n'
"""A script that runs gpg so that it never asks for a passphrase.

Git cannot pass options to gpg by itself. Git for Windows runs such a script too.
"""


class SigningFailed(UserMistake):
    """The user's git configuration asks for signed commits, and signing failed or needs a person's input."""


class UserCommitMaker:
    """Makes commits in the user's name in ``clone``, which is a copy of the repository at ``url``."""

    def __init__(self, git: Git, clone: Path, url: str) -> None:
        self._clone = clone
        # `includeIf "hasconfig:remote.*.url:…"` needs the address.
        clone_git = git.in_folder(clone.parent, GIT_DIR=_spell_from_current_folder(clone))
        self._git = clone_git.with_settings({"remote.origin.url": url})
        self._settings: dict[str, str] | None = None

    async def read_workspace_settings(self) -> dict[str, str]:
        """Read those of the user's git settings that a workspace gets.

        ``core.autocrlf`` is adjusted so that the workspace's files keep the line ends of the repository.
        """
        settings = await self._read_user_settings()
        copied_settings = {key: settings[key] for key in (*_DEFAULT_IDENTITY, "core.excludesfile") if key in settings}
        converts_line_ends = settings.get("core.autocrlf", "").lower() not in _FALSE_VALUES
        return copied_settings | {"core.autocrlf": "input" if converts_line_ends else "false"}

    async def read_address(self) -> str:
        """Read the email address that the user's commits get."""
        return (await self._read_user_settings())["user.email"]

    async def _read_user_settings(self) -> dict[str, str]:
        if self._settings is None:
            output = await self._git("config", "-z", "--get-regexp", _USER_SETTINGS_PATTERN, ok=(0, 1))
            rows = (row.partition("\n") for row in output.split("\0") if row)
            configured = {key: value if has_value else "true" for key, has_value, value in rows}
            self._settings = _DEFAULT_IDENTITY | {key: value for key, value in configured.items() if value}
        return self._settings

    async def create_commit(self, tree: str, parents: Sequence[str], message: str) -> str:
        """Create a commit of ``tree``, signed if the user's configuration says so, and return its id.

        Raises SigningFailed.
        """
        # A revert quotes a subject that a person may have written. GitHub obeys a keyword even at a later release.
        commit = await self._write_commit(tree, parents, disarm_closing_words(message))
        record_own_commits(self._clone, [commit])
        return commit

    async def _write_commit(self, tree: str, parents: Sequence[str], message: str) -> str:
        settings = await self._read_user_settings()
        git = self._git.with_settings(
            {key: settings[key] for key in _DEFAULT_IDENTITY} | {"i18n.commitEncoding": "UTF-8"}
        )
        arguments = (*(word for parent in parents for word in ("-p", parent)), tree)
        message = f"{message.strip()}\n"
        if settings.get("commit.gpgsign", "").lower() in _FALSE_VALUES:
            return (await git("commit-tree", *arguments, stdin=message)).strip()
        try:
            async with asyncio.timeout(SIGNING_TIMEOUT_SECONDS):
                noninteractive_git = self._disable_passphrase_prompts(git, settings)
                return (await noninteractive_git("commit-tree", "-S", *arguments, stdin=message)).strip()
        except (GitFailed, TimeoutError) as error:
            reason = str(error) or f"no answer within {SIGNING_TIMEOUT_SECONDS} s"
            raise SigningFailed(f"git cannot sign the commit without asking you ({reason}). Unlock your key") from None

    def _disable_passphrase_prompts(self, git: Git, settings: dict[str, str]) -> Git:
        """Return a ``git`` whose signing fails instead of asking for a passphrase."""
        script = self._clone.parent / "quiet-gpg"
        write_script(script, _NONINTERACTIVE_GPG_SCRIPT)
        program = settings.get("gpg.openpgp.program") or settings.get("gpg.program", "gpg")
        git = git.in_folder(self._clone.parent, ECOS_GPG=program, SSH_ASKPASS="false", SSH_ASKPASS_REQUIRE="force")
        if Path(program).stem.lower() not in ("gpg", "gpg2"):
            return git  # Another program may not know these options.
        return git.with_settings({"gpg.openpgp.program": script.as_posix()})


def _spell_from_current_folder(clone: Path) -> str:
    """Spell the path of ``clone`` as ``CURRENT/../…``.

    Git matches ``includeIf "gitdir:…"`` against that spelling too. So the identity for the folder in which the runner
    was started applies, while the configuration of a checkout there, which may be anybody's, is never read.
    """
    with suppress(OSError, ValueError):  # The folder is gone, or on another drive.
        return str(Path.cwd() / os.path.relpath(clone.resolve()))
    return str(clone)
