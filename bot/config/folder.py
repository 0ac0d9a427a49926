"""The files of the data folder: the ledger, the replica's id, and what the terminal needs to reach the bot."""

import uuid
from pathlib import Path
from secrets import token_urlsafe

from bot.errors import Misconfigured
from bot.system.files import remove_file
from bot.system.private_files import ensure_private_file, make_private_folder, write_private_file
from bot.vocabulary import ReplicaId

_ID = "replica.id"
LEADER = "leader"
"""In the folder of a local group: a link to the data folder of its last leader."""


def ledger_in(folder: Path) -> Path:
    return folder / "ledger.sqlite"


def events_in(folder: Path) -> Path:
    return folder / "events.sqlite"


def bus_in(folder: Path) -> Path:
    return folder / "bus.sqlite"


def sessions_in(folder: Path) -> Path:
    """The documents of eventually consistent sessions; made at first use."""
    return folder / "sessions.db"


def own_writes_in(folder: Path) -> Path:
    """What ecos wrote with a user's token, and the key of its markers."""
    return folder / "own-writes.sqlite"


def tokens_in(folder: Path) -> Path:
    """The hashes of the tokens of readers and workers."""
    return folder / "tokens.json"


def token_in(folder: Path) -> Path:
    """The token that the terminal sends to the running bot."""
    return folder / "operator.token"


def address_in(folder: Path) -> Path:
    """Where the running bot listens, for the terminal."""
    return folder / "address"


def dashboard_address_in(folder: Path) -> Path:
    """The address that signs the operator's browser in, while the bot runs."""
    return folder / "dashboard.address"


def settings_in(folder: Path) -> Path:
    """The settings that `ecos setup` wrote."""
    return folder / "ecos.env"


def key_in(folder: Path) -> Path:
    """The App's private key that `ecos setup` wrote."""
    return folder / "app.pem"


def local_group_in(folder: Path) -> Path:
    """The members that `ecos orchestrate` runs."""
    return folder / "local-group"


def ledger_to_read(folder: Path) -> Path:
    """If ``folder`` has a local group, the ledger of its last leader."""
    group = local_group_in(folder)
    try:
        return ledger_in(group / (group / LEADER).readlink())
    except OSError:
        return ledger_in(folder)


def private_files(folder: Path) -> list[Path]:
    """The files in ``folder`` that ecos keeps there, as far as they exist."""
    places = (ledger_in, events_in, bus_in, sessions_in, own_writes_in)
    databases = (f"{place(folder).name}*" for place in places)
    files = (token_in, tokens_in, address_in, dashboard_address_in, settings_in)
    others = (place(folder) for place in files)
    homes = (folder, *sorted(local_group_in(folder).glob("members/*")))
    found = (path for name in databases for home in homes for path in sorted(home.glob(name)))
    return [*found, *(one for one in (folder / _ID, *others) if one.exists())]


def make_folder(folder: Path) -> None:
    try:
        make_private_folder(folder)
    except OSError as error:
        raise Misconfigured(
            f"ECOS_DATA_DIR: {folder} cannot be made ({error.strerror}): "
            "name a folder that the bot may make and fill"
        ) from None


def refuse_emptied(folder: Path) -> None:
    """Raise Misconfigured if the ledger went to a local group, or is an empty file though it had content: the id
    beside it is made later.
    """
    if local_group_in(folder).exists():
        raise Misconfigured(
            f"{folder} has a group: start it with `ecos orchestrate`; docs/machines.md says how to leave it"
        )
    ledger = ledger_in(folder)
    identity = folder / _ID
    if all(path.exists() for path in (ledger, identity)) and not ledger.stat().st_size:
        raise Misconfigured(
            f"{ledger}: an empty file, and ecos has run here: restore it from a backup; "
            f"to begin anew, remove it and {identity}"
        )


def replica_id(folder: Path) -> ReplicaId:
    """The id is kept beside the ledger and lost with it: it must never be used with another ledger."""
    path = folder / _ID
    ensure_private_file(path)
    if not path.read_bytes():
        write_private_file(path, f"{uuid.uuid4()}\n")
    return ReplicaId(path.read_text("utf-8").strip())


def operator_token(folder: Path, given: str | None = None) -> str:
    """Write a new token; done at every start."""
    token = given or token_urlsafe(32)
    path = token_in(folder)
    remove_file(path)  # whoever has the old file open must not read the new token
    write_private_file(path, token)
    return token
