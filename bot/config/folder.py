"""Locates and creates the files of the data folder.

Among them are the ledger, the replica's id, and what the terminal needs to reach the bot.
"""

import uuid
from pathlib import Path
from secrets import token_urlsafe

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import ReplicaId
from bot.system.files import remove_file
from bot.system.private_files import ensure_private_file, make_private_folder, write_private_file

_REPLICA_ID_FILE = "replica.id"
LEADER_LINK_NAME = "leader"
"""The name of the link, in the folder of a local group, to the data folder of the group's last leader."""


def get_ledger_path(folder: Path) -> Path:
    return folder / "ledger.sqlite"


def get_events_path(folder: Path) -> Path:
    return folder / "events.sqlite"


def get_bus_path(folder: Path) -> Path:
    return folder / "bus.sqlite"


def get_sessions_path(folder: Path) -> Path:
    """Return the path of the database with the documents of eventually consistent sessions.

    The database is created at its first use.
    """
    return folder / "sessions.db"


def get_own_writes_path(folder: Path) -> Path:
    """Return the path of the database that records what ecos wrote with a user's token, and the key of its markers."""
    return folder / "own-writes.sqlite"


def get_token_hashes_path(folder: Path) -> Path:
    """Return the path of the file with the hashes of the tokens of readers and workers."""
    return folder / "tokens.json"


def get_operator_token_path(folder: Path) -> Path:
    """Return the path of the file with the token that the terminal sends to the running bot."""
    return folder / "operator.token"


def get_bot_address_path(folder: Path) -> Path:
    """Return the path of the file that tells the terminal where the running bot listens."""
    return folder / "address"


def get_dashboard_address_path(folder: Path) -> Path:
    """Return the path of the file with the address that signs the operator's browser in while the bot runs."""
    return folder / "dashboard.address"


def get_dashboard_memory_path(folder: Path) -> Path:
    """Return the path of the file with the dashboard's secret, and with its port under `ecos up`."""
    return folder / "dashboard.json"


def get_agent_output_path(folder: Path) -> Path:
    """Return the path of the folder with the output and the transcripts of runs, which the dashboard shows."""
    return folder / "agent-output"


def get_notifications_path(folder: Path) -> Path:
    """Return the path of the file that says which messages `ecos up` has sent."""
    return folder / "notifications.json"


def get_sleeps_path(folder: Path) -> Path:
    """Return the path of the file that says when this machine slept."""
    return folder / "sleeps.txt"


def get_declined_crewai_path(folder: Path) -> Path:
    """Return the path of the file that names the model for which the user did not want `ecos up` to install CrewAI."""
    return folder / "declined-crewai.txt"


def get_checked_conventions_path(folder: Path) -> Path:
    """Return the path of the file with the ids of the repositories whose base and method `ecos up` has checked."""
    return folder / "checked-conventions.txt"


def get_settings_path(folder: Path) -> Path:
    """Return the path of the settings file that `ecos setup` writes."""
    return folder / "ecos.env"


def get_app_key_path(folder: Path) -> Path:
    """Return the path of the App's private key that `ecos setup` writes."""
    return folder / "app.pem"


def get_local_group_path(folder: Path) -> Path:
    """Return the path of the folder for the members that `ecos orchestrate` runs."""
    return folder / "local-group"


def find_ledger_to_read(folder: Path) -> Path:
    """Return the path of the ledger of the last leader if ``folder`` has a local group, and else of its own ledger."""
    group = get_local_group_path(folder)
    try:
        return get_ledger_path(group / (group / LEADER_LINK_NAME).readlink())
    except OSError:
        return get_ledger_path(folder)


def is_folder_of_server(folder: Path) -> bool:
    """Return whether ``folder`` is the data folder of a server, and not just of a scan.

    A scan writes a ``.gitignore`` beside its ledger. A ledger without one, such as a restored backup, counts
    as a server's. So does a folder that cannot be read.
    """
    try:
        paths = {*folder.iterdir()}
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    getters = (get_settings_path, get_app_key_path, get_operator_token_path, get_local_group_path)
    if any(get_path(folder) in paths for get_path in getters):
        return True
    return get_ledger_path(folder) in paths and folder / ".gitignore" not in paths


def list_private_files(folder: Path) -> list[Path]:
    """List the existing files that ecos keeps in ``folder``, including the databases of a local group's members."""
    database_getters = (get_ledger_path, get_events_path, get_bus_path, get_sessions_path, get_own_writes_path)
    database_patterns = (f"{get_path(folder).name}*" for get_path in database_getters)
    file_getters = (
        get_operator_token_path,
        get_token_hashes_path,
        get_bot_address_path,
        get_dashboard_address_path,
        get_dashboard_memory_path,
        get_checked_conventions_path,
        get_declined_crewai_path,
        get_notifications_path,
        get_settings_path,
        get_sleeps_path,
    )
    other_paths = (get_path(folder) for get_path in file_getters)
    data_folders = (folder, *sorted(get_local_group_path(folder).glob("members/*")))
    database_paths = (
        path
        for pattern in database_patterns
        for data_folder in data_folders
        for path in sorted(data_folder.glob(pattern))
    )
    return [*database_paths, *(path for path in (folder / _REPLICA_ID_FILE, *other_paths) if path.exists())]


def make_data_folder(folder: Path) -> None:
    """Create the data folder, accessible only to its user. Raises Misconfigured if that fails."""
    try:
        make_private_folder(folder)
    except OSError as error:
        raise Misconfigured(
            f"ECOS_DATA_DIR: {folder} cannot be made ({error.strerror}): name a folder that the bot may make and fill"
        ) from None


def refuse_moved_or_emptied_ledger(folder: Path) -> None:
    """Raise Misconfigured if the ledger has moved to a local group, or is an empty file though it had content.

    The replica's id is created after the ledger, so an id beside an empty ledger proves that it had content.
    """
    if get_local_group_path(folder).exists():
        raise Misconfigured(
            f"{folder} has a group. docs/reference/machines.md says how to leave it.\n  Start it: `ecos orchestrate`"
        )
    ledger = get_ledger_path(folder)
    replica_id_path = folder / _REPLICA_ID_FILE
    if all(path.exists() for path in (ledger, replica_id_path)) and not ledger.stat().st_size:
        raise Misconfigured(
            f"{ledger}: an empty file, and ecos has run here: restore it from a backup; "
            f"to begin anew, remove it and {replica_id_path}"
        )


def load_or_create_replica_id(folder: Path) -> ReplicaId:
    """Return the replica's id from the data folder, and create one if there is none yet.

    The id is kept beside the ledger and is lost with it, since it must never be used with another ledger.
    """
    path = folder / _REPLICA_ID_FILE
    ensure_private_file(path)
    if not path.read_bytes():
        write_private_file(path, f"{uuid.uuid4()}\n")
    return ReplicaId(path.read_text("utf-8").strip())


def renew_operator_token(folder: Path, preset_token: str | None = None) -> str:
    """Write a new operator token, or ``preset_token``, into the data folder and return it. This is done at
    every start.
    """
    token = preset_token or token_urlsafe(32)
    path = get_operator_token_path(folder)
    remove_file(path)  # whoever has the old file open must not read the new token
    write_private_file(path, token)
    return token
