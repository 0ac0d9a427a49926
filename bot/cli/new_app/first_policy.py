"""Gives a new installation of the App its ``ecosystem.yml``, with the same rules as on a laptop."""

import os
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.cli.init.files import POLICY_FILE_NAME, InitAnswers, save_settings
from bot.cli.new_app.manifest import NewApp
from bot.config.folder import get_ledger_path
from bot.config.settings import Settings
from bot.record.policy import RepositorySelection

_MERGE_SECTION = """
# Whether ecos merges pull requests when a person asks for it. The App needs `contents: write` for that.
merge: {merge}
"""


def needs_first_policy(settings: Settings) -> bool:
    """Return whether the user has no policy that a new one would replace: in force, in a ledger, or not yet named."""
    folder = settings.data_dir
    places = (get_ledger_path(folder), folder / POLICY_FILE_NAME, Path(POLICY_FILE_NAME))
    return settings.policy is None and not any(map(os.path.lexists, places))


def write_first_policy(folder: Path, owner: str, new_app: NewApp, *, propose_updates: bool) -> Path:
    """Write the policy into the data folder, name it in the settings, and return its path. Raises Misconfigured."""
    # The owner chooses the repositories on GitHub, when installing the App.
    selection = RepositorySelection(forks=True, archived=True)
    answers = InitAnswers(
        owners=(owner,),
        selection=selection,
        organizations=(owner,) if new_app.org else (),
        propose_updates=propose_updates,
    )
    file = folder / POLICY_FILE_NAME
    try:
        with file.open("x", encoding="utf-8") as stream:
            stream.write(answers.render_policy_file() + _MERGE_SECTION.format(merge=str(new_app.may_merge).lower()))
    except OSError as error:
        raise Misconfigured(f"{file} cannot be written ({error.strerror})") from None
    save_settings(folder, {"ECOS_ECOSYSTEM": file.name})
    return file
