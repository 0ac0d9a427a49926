"""Makes the commits that are published, with the identity and signature of the user's own git configuration."""

import asyncio
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from bot.errors import UserMistake
from bot.runner.git.program import Git, GitFailed
from bot.system.files import write_script

SIGNING_SECONDS = 30
_NOBODY = {"user.name": "ecos", "user.email": "ecos@localhost"}
_KEYS = (
    r"^(user\.(name|email)|core\.(excludesfile|autocrlf)|commit\.gpgsign|gpg\.(openpgp\.)?program)$"
)
_FALSE = ("false", "no", "off", "0", "")
_QUIET_GPG = b'#!/bin/sh\nexec "$ECOS_GPG" --batch --no-tty --pinentry-mode error "$@"\n'
"""Git cannot pass options to gpg, which would ask for a passphrase. Git for Windows runs such a script too."""


class SigningFailed(UserMistake):
    """The user's configuration asks for a signature, and that failed or needs a person."""


class Author:
    """The user as the author of commits in ``clone``, a copy of the repository at ``url``."""

    def __init__(self, git: Git, clone: Path, url: str) -> None:
        self._clone = clone
        # `includeIf "hasconfig:remote.*.url:…"` needs the address.
        here = git.at(clone.parent, GIT_DIR=_spell_from_current_folder(clone))
        self._git = here.with_settings({"remote.origin.url": url})
        self._settings: dict[str, str] | None = None

    async def read_workspace_settings(self) -> dict[str, str]:
        """Read the settings that a workspace gets. Its files keep the line ends of the repository."""
        settings = await self._read_settings()
        copied = {key: settings[key] for key in (*_NOBODY, "core.excludesfile") if key in settings}
        converts = settings.get("core.autocrlf", "").lower() not in _FALSE
        return copied | {"core.autocrlf": "input" if converts else "false"}

    async def _read_settings(self) -> dict[str, str]:
        if self._settings is None:
            output = await self._git("config", "-z", "--get-regexp", _KEYS, ok=(0, 1))
            rows = (row.partition("\n") for row in output.split("\0") if row)
            found = {key: value if has_value else "true" for key, has_value, value in rows}
            self._settings = _NOBODY | {key: value for key, value in found.items() if value}
        return self._settings

    async def commit(self, tree: str, parents: Sequence[str], message: str) -> str:
        """Make a commit, and return its id. Raises SigningFailed."""
        settings = await self._read_settings()
        git = self._git.with_settings(
            {key: settings[key] for key in _NOBODY} | {"i18n.commitEncoding": "UTF-8"}
        )
        arguments = (*(word for parent in parents for word in ("-p", parent)), tree)
        message = f"{message.strip()}\n"
        if settings.get("commit.gpgsign", "").lower() in _FALSE:
            return (await git("commit-tree", *arguments, stdin=message)).strip()
        try:
            async with asyncio.timeout(SIGNING_SECONDS):
                quiet = self._forbid_prompts(git, settings)
                return (await quiet("commit-tree", "-S", *arguments, stdin=message)).strip()
        except (GitFailed, TimeoutError) as error:
            reason = str(error) or f"no answer within {SIGNING_SECONDS} s"
            raise SigningFailed(
                f"git cannot sign the commit without asking you ({reason}). Unlock your key"
            ) from None

    def _forbid_prompts(self, git: Git, settings: dict[str, str]) -> Git:
        script = self._clone.parent / "quiet-gpg"
        write_script(script, _QUIET_GPG)
        program = settings.get("gpg.openpgp.program") or settings.get("gpg.program", "gpg")
        git = git.at(
            self._clone.parent, ECOS_GPG=program, SSH_ASKPASS="false", SSH_ASKPASS_REQUIRE="force"
        )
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
