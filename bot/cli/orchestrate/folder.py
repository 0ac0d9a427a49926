"""Makes the group in a data folder, or checks that the one in it can go on. Raises Misconfigured, Outage or OSError."""

import asyncio
import os
import shutil
import socket
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from bot.app import open_ledger
from bot.cli.admin.group_init import NO_ETCD, init, init_pbft
from bot.cluster.etcd.founding import check
from bot.cluster.group.changes import ETCD_MEMBERS, RAFT_MEMBERS
from bot.cluster.group.local import LocalGroup, local_seats
from bot.cluster.group.ownership import refuse_alone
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
from bot.errors import Misconfigured, Outage
from bot.system.files import sync_to_disk as sync_file
from bot.system.locks import lock_open_file


@contextmanager
def locked(data: Path) -> Iterator[None]:
    with _opened(data) as descriptor:
        if not lock_open_file(descriptor):
            raise Misconfigured(
                f"`ecos orchestrate` already runs in {data}: change its agents with --add or --remove, or stop it"
            )
        yield


def is_locked(data: Path) -> bool:
    try:
        with suppress(OSError), locked(data):
            pass
    except Misconfigured:
        return True
    return False


def most(*, etcd: bool) -> int:
    return ETCD_MEMBERS if etcd else RAFT_MEMBERS


def check_new(names: Sequence[str], sync: str | None, etcd: EtcdAddress | None) -> None:
    if not names:
        raise Misconfigured("a new group needs names, such as --agents wazaa,fluence,kiva")
    if sync == "etcd" and etcd is None:
        raise Misconfigured("--state-sync etcd needs a running etcd: name it with --etcd URL,...")
    _check_count(names, etcd)
    if etcd is not None:
        asyncio.run(check(etcd))


def old_pbft(data: Path, algorithm: str | None) -> PbftFile | None:
    """The file of a member, if the group in ``data`` uses PBFT."""
    local = LocalGroup(get_local_group_path(data))
    if get_ledger_path(data).exists():
        raise Misconfigured(
            f"{data} has a ledger and a group: move {get_ledger_path(data)} away to continue the group, "
            f"or {local.path} to make a new one from that ledger"
        )
    paths = filter(Path.exists, map(local.files.file, local.names()))
    pbft = next((one for one in map(read_member_file, paths) if isinstance(one, PbftFile)), None)
    used = "pbft" if pbft else "raft"
    if algorithm not in (None, used):
        raise Misconfigured(
            f"the group in {data} has --consensus-algorithm {used}: keep that, "
            "or restore a backup (docs/machines.md#on-one-machine)"
        )
    return pbft


def check_pbft(data: Path, file: PbftFile, names: Sequence[str], sync: str | None) -> list[str]:
    """Returns the replicas."""
    replicas = [one.name for one in file.members[1:]]
    if sync == "etcd":
        raise Misconfigured(NO_ETCD)
    if names and {*names} != {*replicas}:
        raise Misconfigured(
            f"the replicas in {data} are {', '.join(replicas)}, and {FIXED_MEMBERS_MESSAGE}"
        )
    files = LocalGroup(get_local_group_path(data)).files.path
    for one in file.members:
        _check_port(
            one.name, parse_host_and_port(one.address), f"change it in all of {files}/*.yml"
        )
    return replicas


def check_old(
    data: Path, names: Sequence[str], sync: str | None, asked: EtcdAddress | None
) -> EtcdAddress | None:
    """Returns the group's etcd."""
    local = LocalGroup(get_local_group_path(data))
    paths = {name: local.files.file(name) for name in local.names()}
    files = {name: read_group_file(path) for name, path in paths.items() if path.exists()}
    if not files:
        raise Misconfigured(f"{local.path} has no members: move it away, and restore a backup")
    etcd = next(iter(files.values())).etcd
    used = "etcd" if etcd else "distributed"
    if sync not in (None, used):
        raise Misconfigured(
            f"the group in {data} has --state-sync {used}: keep that, or restore a backup (docs/machines.md)"
        )
    if asked and etcd and _settings(asked) != _settings(etcd):
        raise Misconfigured(
            f"the group in {data} has other settings for etcd: leave out --etcd, or edit {local.files.path}/*.yml"
        )
    if names and not any(local.files.file(name).exists() for name in names):
        raise Misconfigured(
            f"--agents would remove all of {', '.join(files)}: name those that stay, too"
        )
    _check_count(names, etcd)
    for name, file in files.items():
        if name in (names or files):
            _check_port(name, file.listen, f"leave {name} out of --agents and --add it again")
    if etcd is not None:
        _check_any(etcd)
    return etcd


def make(data: Path, names: Sequence[str], etcd: EtcdAddress | None, *, pbft: bool = False) -> int:
    """The group appears whole or not at all; only then is a ledger in ``data`` deleted. Returns its length."""
    names = [EXECUTOR_NAME, *names] if pbft else names
    ledger = get_ledger_path(data)
    entries = 0
    new = LocalGroup(get_local_group_path(data).with_suffix(".new"))
    refuse_moved_or_emptied_ledger(data)
    with ExitStack() as stack:
        if ledger.exists():
            history = stack.enter_context(closing(open_ledger(ledger)))  # keeps `ecos serve` out
            refuse_alone(history, ledger)
            entries = history.head().index
        shutil.rmtree(new.path, ignore_errors=True)
        stack.callback(shutil.rmtree, new.path, ignore_errors=True)
        for path in (new.path, *map(new.folder, names)):
            make_data_folder(path)
        beside = _files(
            get_events_path(data),
            get_bus_path(data),
            get_sessions_path(data),
            get_token_hashes_path(data),
        )
        for path in beside:
            shutil.copy(path, new.folder(names[0]))
        first = new.folder(names[0])
        seats = local_seats(names)
        old = ledger if entries else None
        if not pbft:
            init(first, new.files, seats, etcd, old)
        elif init_pbft(first, new.files, seats, old):
            for name in names[1:]:
                shutil.copy(get_ledger_path(new.files.path), new.folder(name))
            get_ledger_path(new.files.path).unlink()
        new.lead(names[0])
        _sync(*new.path.rglob("*"), new.path)
        new.path.rename(get_local_group_path(data))
        _sync(data)
    for path in (*beside, *_files(ledger)):  # else erased texts would stay in them
        path.unlink()
    return entries


def _files(*databases: Path) -> list[Path]:
    ends = ("", "-wal", "-shm", ".lock")
    paths = (one.with_name(one.name + end) for one in databases for end in ends)
    return [*filter(Path.exists, paths)]


def _settings(etcd: EtcdAddress) -> tuple[object, ...]:
    files = (etcd.ca, etcd.certificate, etcd.key)
    return set(etcd.endpoints), *(one and one.resolve() for one in files)


def _check_count(names: Sequence[str], etcd: EtcdAddress | None) -> None:
    if len(names) > (limit := most(etcd=bool(etcd))):
        raise Misconfigured(f"--agents has {len(names)} names: give {limit} at most")


def _check_port(name: str, address: tuple[str, int], otherwise: str) -> None:
    try:
        socket.create_server(address).close()
    except OSError:
        raise Misconfigured(
            f"port {address[1]}, where the others reach {name}, is taken: free it, or {otherwise}"
        ) from None


def _check_any(etcd: EtcdAddress) -> None:
    """A group must be able to start while a node of etcd is down."""
    *others, last = (replace(etcd, endpoints=(one,)) for one in etcd.endpoints)
    for node in others:
        with suppress(Outage, Misconfigured):
            asyncio.run(check(node))
            return
    asyncio.run(check(last))


def _sync(*paths: Path) -> None:
    for path in paths:
        sync_file(path)


@contextmanager
def _opened(path: Path) -> Iterator[int]:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)
