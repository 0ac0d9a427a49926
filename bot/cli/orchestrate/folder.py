"""Creates a local group in a data folder, or checks that the existing group can be continued.

The functions raise Misconfigured, Outage or OSError.
"""

import asyncio
import os
import shutil
import socket
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from copy import replace
from pathlib import Path

from bot.app.adapters import open_ledger
from bot.basics.errors import Misconfigured, Outage
from bot.cli.admin.group_init import NO_ETCD_WITH_PBFT, init_group, init_pbft_group
from bot.cluster.etcd.founding import check_cluster
from bot.cluster.group.changes import MAX_ETCD_MEMBERS, MAX_RAFT_MEMBERS
from bot.cluster.group.local import LocalGroup, allocate_local_seats
from bot.cluster.group.ownership import require_standalone_ledger
from bot.config.folder import (
    get_bus_path,
    get_events_path,
    get_ledger_path,
    get_local_group_path,
    get_sessions_path,
    get_token_hashes_path,
    make_data_folder,
    refuse_moved_or_emptied_ledger,
)
from bot.config.group import EtcdAddress, parse_host_and_port, read_group_file
from bot.config.pbft import EXECUTOR_NAME, FIXED_MEMBERS_MESSAGE, PbftFile, read_member_file
from bot.system.files import sync_to_disk as sync_file
from bot.system.locks import lock_open_file


@contextmanager
def lock_data_folder(data: Path) -> Iterator[None]:
    """Hold the lock of the data folder. Raises Misconfigured if another ``ecos orchestrate`` holds it."""
    with _open_descriptor(data) as descriptor:
        if not lock_open_file(descriptor):
            raise Misconfigured(
                f"`ecos orchestrate` already runs in {data}: change its agents with --add or --remove, or stop it"
            )
        yield


def is_locked(data: Path) -> bool:
    """Return whether a running ``ecos orchestrate`` holds the lock of the data folder."""
    try:
        with suppress(OSError), lock_data_folder(data):
            pass
    except Misconfigured:
        return True
    return False


def get_max_members(*, etcd: bool) -> int:
    return MAX_ETCD_MEMBERS if etcd else MAX_RAFT_MEMBERS


def check_new_group(names: Sequence[str], sync: str | None, etcd: EtcdAddress | None) -> None:
    """Check that a new group can be made with these members, and that its etcd answers if it uses one."""
    if not names:
        raise Misconfigured("a new group needs names, such as --agents api,web,docs")
    if sync == "etcd" and etcd is None:
        raise Misconfigured("--state-sync etcd needs a running etcd: name it with --etcd URL,...")
    _check_member_count(names, etcd)
    if etcd is not None:
        asyncio.run(check_cluster(etcd))


def find_existing_pbft_file(data: Path, algorithm: str | None) -> PbftFile | None:
    """Return the file of one member if the existing group in ``data`` uses PBFT, and else None.

    Raises Misconfigured if ``algorithm`` is not the group's, or if the folder also has a ledger of its own.
    """
    local = LocalGroup(get_local_group_path(data))
    if get_ledger_path(data).exists():
        raise Misconfigured(
            f"{data} has a database and a group: move {get_ledger_path(data)} away to continue the group, "
            f"or {local.path} to make a new one from that database"
        )
    paths = filter(Path.exists, map(local.group_folder.get_config_path, local.list_member_names()))
    pbft_file = next(
        (member_file for member_file in map(read_member_file, paths) if isinstance(member_file, PbftFile)), None
    )
    current_algorithm = "pbft" if pbft_file else "raft"
    if algorithm not in (None, current_algorithm):
        raise Misconfigured(
            f"the group in {data} has --consensus-algorithm {current_algorithm}: keep that, "
            "or restore a backup (docs/reference/machines.md#on-one-machine)"
        )
    return pbft_file


def check_existing_pbft_group(data: Path, file: PbftFile, names: Sequence[str], sync: str | None) -> list[str]:
    """Check that the existing PBFT group fits the options and that its ports are free. Return its replicas' names."""
    replicas = [member.name for member in file.members[1:]]
    if sync == "etcd":
        raise Misconfigured(NO_ETCD_WITH_PBFT)
    if names and {*names} != {*replicas}:
        raise Misconfigured(f"the replicas in {data} are {', '.join(replicas)}, and {FIXED_MEMBERS_MESSAGE}")
    files = LocalGroup(get_local_group_path(data)).group_folder.path
    for member in file.members:
        _check_port_is_free(member.name, parse_host_and_port(member.address), f"change it in all of {files}/*.yml")
    return replicas


def check_existing_group(
    data: Path, names: Sequence[str], sync: str | None, requested_etcd: EtcdAddress | None
) -> EtcdAddress | None:
    """Check that the existing Raft or etcd group fits the options and that its ports are free.

    Return the address of the group's etcd, or None if it uses none.
    """
    local = LocalGroup(get_local_group_path(data))
    paths = {name: local.group_folder.get_config_path(name) for name in local.list_member_names()}
    files = {name: read_group_file(path) for name, path in paths.items() if path.exists()}
    if not files:
        raise Misconfigured(f"{local.path} has no members: move it away, and restore a backup")
    etcd = next(iter(files.values())).etcd
    current_sync = "etcd" if etcd else "distributed"
    if sync not in (None, current_sync):
        raise Misconfigured(
            f"the group in {data} has --state-sync {current_sync}: "
            "keep that, or restore a backup (docs/reference/machines.md)"
        )
    if requested_etcd and etcd and _normalize_etcd_settings(requested_etcd) != _normalize_etcd_settings(etcd):
        raise Misconfigured(
            f"the group in {data} has other settings for etcd: "
            f"leave out --etcd, or edit {local.group_folder.path}/*.yml"
        )
    if names and not any(local.group_folder.get_config_path(name).exists() for name in names):
        raise Misconfigured(f"--agents would remove all of {', '.join(files)}: name those that stay, too")
    _check_member_count(names, etcd)
    for name, file in files.items():
        if name in (names or files):
            _check_port_is_free(name, file.listen, f"leave {name} out of --agents and --add it again")
    if etcd is not None:
        _check_any_etcd_node(etcd)
    return etcd


def create_group(data: Path, names: Sequence[str], etcd: EtcdAddress | None, *, pbft: bool = False) -> int:
    """Create the members' folders and files, and return the number of entries taken over from an existing ledger.

    The group appears whole or not at all. A ledger in ``data`` is deleted only after the group has appeared.
    """
    names = [EXECUTOR_NAME, *names] if pbft else names
    ledger = get_ledger_path(data)
    entry_count = 0
    new_group = LocalGroup(get_local_group_path(data).with_suffix(".new"))
    refuse_moved_or_emptied_ledger(data)
    with ExitStack() as stack:
        if ledger.exists():
            history = stack.enter_context(closing(open_ledger(ledger)))  # keeps `ecos serve` out
            require_standalone_ledger(history, ledger)
            entry_count = history.get_head().index
        shutil.rmtree(new_group.path, ignore_errors=True)
        stack.callback(shutil.rmtree, new_group.path, ignore_errors=True)
        for path in (new_group.path, *map(new_group.get_member_folder, names)):
            make_data_folder(path)
        side_files = _list_database_files(
            get_events_path(data), get_bus_path(data), get_sessions_path(data), get_token_hashes_path(data)
        )
        for path in side_files:
            shutil.copy(path, new_group.get_member_folder(names[0]))
        first_folder = new_group.get_member_folder(names[0])
        seats = allocate_local_seats(names)
        old_ledger = ledger if entry_count else None
        if not pbft:
            init_group(first_folder, new_group.group_folder, seats, etcd, old_ledger)
        elif init_pbft_group(first_folder, new_group.group_folder, seats, old_ledger):
            for name in names[1:]:
                shutil.copy(get_ledger_path(new_group.group_folder.path), new_group.get_member_folder(name))
            get_ledger_path(new_group.group_folder.path).unlink()
        new_group.update_leader_symlink(names[0])
        _sync_to_disk(*new_group.path.rglob("*"), new_group.path)
        new_group.path.rename(get_local_group_path(data))
        _sync_to_disk(data)
    for path in (*side_files, *_list_database_files(ledger)):  # else erased texts would stay in them
        path.unlink()
    return entry_count


def _list_database_files(*databases: Path) -> list[Path]:
    """Return the existing files of these SQLite databases, including their WAL, shared memory and lock files."""
    suffixes = ("", "-wal", "-shm", ".lock")
    paths = (database.with_name(database.name + suffix) for database in databases for suffix in suffixes)
    return [*filter(Path.exists, paths)]


def _normalize_etcd_settings(etcd: EtcdAddress) -> tuple[object, ...]:
    """Return etcd's endpoints and resolved TLS paths in a form that can be compared."""
    files = (etcd.ca, etcd.certificate, etcd.key)
    return set(etcd.endpoints), *(path and path.resolve() for path in files)


def _check_member_count(names: Sequence[str], etcd: EtcdAddress | None) -> None:
    if len(names) > (limit := get_max_members(etcd=bool(etcd))):
        raise Misconfigured(f"--agents has {len(names)} names: give {limit} at most")


def _check_port_is_free(name: str, address: tuple[str, int], remedy: str) -> None:
    try:
        socket.create_server(address).close()
    except OSError:
        raise Misconfigured(
            f"port {address[1]}, where the others reach {name}, is taken: free it, or {remedy}"
        ) from None


def _check_any_etcd_node(etcd: EtcdAddress) -> None:
    """Check that at least one node of etcd answers, since a group must be able to start while a node is down."""
    *others, last = (replace(etcd, endpoints=(endpoint,)) for endpoint in etcd.endpoints)
    for node in others:
        with suppress(Outage, Misconfigured):
            asyncio.run(check_cluster(node))
            return
    asyncio.run(check_cluster(last))


def _sync_to_disk(*paths: Path) -> None:
    for path in paths:
        sync_file(path)


@contextmanager
def _open_descriptor(path: Path) -> Iterator[int]:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)
