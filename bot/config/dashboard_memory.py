"""Keeps the dashboard's secret over a restart in one private file, and for ``ecos up`` its ports and sign-ins."""

import secrets  # noqa: TID251 nobody may predict the secret
from contextlib import suppress
from pathlib import Path
from typing import Annotated

import msgspec

from bot.system.files import remove_file, replace_file, sync_to_disk
from bot.system.private_files import has_trusted_owner, is_exposed, write_private_file


class SavedDashboard(msgspec.Struct):
    """The content of the file."""

    secret: Annotated[str, msgspec.Meta(min_length=32)]
    """The secret from which the key that signs the cookies is derived."""
    revoked_until: dict[str, int]
    """For each session that has signed out, the time at which its cookie expires."""
    port: Annotated[int, msgspec.Meta(ge=0, le=65_535)] = 0
    bot_port: Annotated[int, msgspec.Meta(ge=0, le=65_535)] = 0
    """The port of ``/mcp``, which ``ecos agent setup`` writes into the settings of coding agents."""


class DashboardMemory:
    """Reads and writes the file at ``path``. If it is missing, damaged or open to others, all sign-ins end."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self.forget()
        with suppress(OSError, ValueError, msgspec.DecodeError):
            if has_trusted_owner(path) and not is_exposed(path):
                self.saved = msgspec.json.decode(path.read_bytes(), type=SavedDashboard)

    def forget(self) -> None:
        """Begin anew, with a secret that has signed no cookie."""
        self.saved = SavedDashboard(secrets.token_urlsafe(32), {})

    def save(self) -> None:
        """Write the file. If that fails, remove it, so that a restart undoes no sign-out. Raises OSError."""
        new_file = self._path.with_suffix(".new")
        try:
            remove_file(new_file)
            write_private_file(new_file, msgspec.json.encode(self.saved).decode())
            sync_to_disk(new_file)
            replace_file(new_file, self._path)
        except OSError:
            remove_file(self._path)
