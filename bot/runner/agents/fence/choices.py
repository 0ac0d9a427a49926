"""Saves and reads which profiles run inside bubblewrap although they do not say so themselves.

``ECOS_BUBBLEWRAP`` decides for all of them. Without it, each profile's first start decides, and leaves a file in the
user's state folder. That is found whichever bot, data folder or runner's folder a command names.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.installation import read_bubblewrap_choice
from bot.config.values import parse_yes_or_no
from bot.config.variables import BUBBLEWRAP_VARIABLE, DEMO_CONFIG_VARIABLE
from bot.system.places import get_state_folder
from bot.system.private_files import make_private_folder


@dataclass(frozen=True, slots=True)
class BubblewrapChoices:
    """What the user, and the starts so far, have decided."""

    answer: bool | None = None
    """The value of ``ECOS_BUBBLEWRAP``, if it has one."""
    isolated: frozenset[str] = frozenset()
    """The profiles for which a start has turned bubblewrap on."""
    obstacles: Mapping[str, str] = field(default_factory=dict)
    """Why the last start of a profile could not do that, by the profile's name."""

    def covers(self, name: str) -> bool:
        """Return whether the profile ``name`` runs inside bubblewrap, if it has no wrapper and does not decline."""
        if self.answer is not None:
            return self.answer
        # A profile that was never started can still run tests, as in a preflight or a checkout.
        return name in self.isolated or (bool(self.isolated) and name not in self.obstacles)


def read_choices(settings: Mapping[str, str]) -> BubblewrapChoices:
    """Raises Misconfigured, also for saved choices that cannot be read, which must not count as a no."""
    if answer := read_bubblewrap_choice(settings):
        return BubblewrapChoices(parse_yes_or_no(BUBBLEWRAP_VARIABLE, answer))
    try:
        folder = _locate_folder(settings)
    except OSError:  # Without a home folder, nothing was saved.
        return BubblewrapChoices()
    try:
        files = [*folder.iterdir()]
        return BubblewrapChoices(
            isolated=frozenset(file.stem for file in files if file.suffix == ".on"),
            obstacles={file.stem: file.read_text("utf-8", "replace") for file in files if file.suffix == ".off"},
        )
    except FileNotFoundError, NotADirectoryError:
        return BubblewrapChoices()
    except OSError as error:
        raise Misconfigured(
            f"{folder} cannot be read ({error.strerror}): fix this, or set {BUBBLEWRAP_VARIABLE} to yes or no"
        ) from None


def save_isolation(name: str, settings: Mapping[str, str]) -> bool:
    """Turn bubblewrap on for the profile ``name``, and return whether no other start was faster. Raises OSError."""
    file = _create_folder(settings) / f"{name}.on"
    try:
        file.touch(exist_ok=False)
    except FileExistsError:
        return False
    return True


def save_obstacle(name: str, obstacle: str, settings: Mapping[str, str]) -> None:
    """Record why the profile ``name`` does without bubblewrap. Raises OSError."""
    (_create_folder(settings) / f"{name}.off").write_text(obstacle, "utf-8", "replace")


def _create_folder(settings: Mapping[str, str]) -> Path:
    folder = _locate_folder(settings)
    make_private_folder(folder)
    return folder


def _locate_folder(settings: Mapping[str, str]) -> Path:
    """Return the folder with the saved choices. A simulation has its own. Raises OSError."""
    if demo_folder := settings.get(DEMO_CONFIG_VARIABLE):
        return Path(demo_folder, "bubblewrap")
    return get_state_folder(settings) / "ecos" / "bubblewrap"
