"""``ecos group init``: makes a group from the ledger of this machine, from a backup, or from nothing."""

import asyncio
import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import apsw
import click

from bot.app import open_ledger
from bot.cli.admin.backup_files import copy_ledger, list_databases
from bot.cli.output.formatting import show, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.etcd.founding import check
from bot.cluster.group.changes import check_seats
from bot.cluster.group.founding import GroupFolder, found
from bot.cluster.untrusted import advice
from bot.cluster.untrusted import founding as untrusted
from bot.config.folder import get_ledger_path, make_data_folder, refuse_moved_or_emptied_ledger
from bot.config.group import (
    EtcdAddress,
    parse_etcd_endpoint,
    parse_host_and_port,
    parse_member_name,
)
from bot.config.pbft import EXECUTOR_NAME, extract_pbft_member_name
from bot.config.values import quote_for_error
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured
from bot.log.ledger import Ledger
from bot.log.reader import LedgerReader
from bot.log.schema import damage
from bot.messaging.tokens import tokens_to_import
from bot.orchestrator.runtime.recovery import refuse_newer_ledger
from bot.record.group import Seat
from bot.system.private_files import make_private_folder

SEAT = "NAME=HOST:PORT"
NO_ETCD = "the replicas of a PBFT group keep the log themselves: leave out the options for etcd"
_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)
folder_option = click.option(
    "--folder",
    type=click.Path(file_okay=False, path_type=Path),
    default="ecos-group",
    show_default=True,
    help="Where the files of the group are.",
)
algorithm_option = click.option(
    "--consensus-algorithm",
    metavar="raft|pbft",
    help="Raft (the default) tolerates members that fail; PBFT also replicas that lie.",
)


def etcd_options(command: Callable[..., None]) -> Callable[..., None]:
    """What :func:`etcd_of` reads."""
    options = (
        click.option(
            "--etcd", metavar="URL,...", help="Keep the log in etcd instead of running Raft."
        ),
        click.option("--etcd-ca", type=_FILE, help="The authority of etcd's certificates."),
        click.option("--etcd-certificate", type=_FILE, help="The client certificate for etcd."),
        click.option("--etcd-key", type=_FILE, help="Its key."),
    )
    for option in reversed(options):
        command = option(command)
    return command


@click.command("init")
@click.argument("members", nargs=-1, required=True, metavar=f"{SEAT}...")
@folder_option
@click.option("--from", "backup", type=_FILE, help="Begin with this file from `ecos backup`.")
@algorithm_option
@click.option("--executor", metavar="HOST:PORT", help="With pbft: where the replicas reach it.")
@etcd_options
@json_option()
@pass_environment
def init_command(
    environment: Mapping[str, str], /, members: tuple[str, ...], folder: Path, **options: Any
) -> None:
    """Make a group: an authority, and two files for each member.

    Run it on the machine of the first member, while ecos is stopped. The ledger in ECOS_DATA_DIR becomes that member's,
    with all that is in it. HOST:PORT is where the other members reach each one; it is not the port for webhooks.

    With pbft, name 4 to 7 replicas, and run it on the machine of the executor, which gets the ledger. See
    docs/machines.md#pbft.
    """
    seats = [*map(seat_of, members)]
    etcd = etcd_of(options)
    files = GroupFolder(folder)
    data = get_data_dir(environment)
    pbft = algorithm_of(options) == "pbft"
    if pbft != (options["executor"] is not None):
        raise click.UsageError("--consensus-algorithm pbft and --executor HOST:PORT go together.")
    if pbft:
        executor = seat_of(f"{EXECUTOR_NAME}={options['executor']}")
        entries = init_pbft(data, files, [executor, *seats], options["backup"])
    else:
        entries = init(data, files, seats, etcd, options["backup"])
    names = [EXECUTOR_NAME] * pbft + [seat.name for seat in seats]
    show_result({"entries": entries, "files": {name: files.file(name) for name in names}})
    if entries:
        show(
            f"The group begins with the {entries} entries of {options['backup'] or get_ledger_path(data)}."
        )
    else:
        show(f"The group begins empty: {data} (ECOS_DATA_DIR) had no ledger.")
    if pbft:
        show("\n".join(_pbft_steps(data, files, seats, copied=entries > 0)))
        return
    show(f"The files of the group are in {folder}. {tolerance(len(seats), etcd=bool(etcd))}\n")
    file = shlex.quote(str(files.file(seats[0].name)))
    show(f"Start {seats[0].name} here, with the ledger in {data}:\n  ecos serve --group {file}")
    for seat in seats[1:]:
        show(how_to_start(files, seat))
    show(f"\nKeep a copy of {folder} where you keep passwords: `ecos group add` needs it.")


def init(
    data: Path,
    files: GroupFolder,
    seats: Sequence[Seat],
    etcd: EtcdAddress | None = None,
    backup: Path | None = None,
) -> int:
    """``data``: the data folder of the first of ``seats``. Returns how many entries its ledger had."""
    check_seats(seats, etcd=etcd is not None)
    if etcd is not None:
        asyncio.run(check(etcd))
    with _founding(data, files, backup) as ledger:
        entries = ledger.tip().index
        asyncio.run(found(ledger, files, seats, etcd, tokens_to_import(data, ledger)))
    return entries


def init_pbft(
    data: Path, files: GroupFolder, seats: Sequence[Seat], backup: Path | None = None
) -> int:
    """As :func:`init`. The first of ``seats`` is the executor."""
    untrusted.check_replicas([seat.name for seat in seats[1:]])
    check_seats(seats, etcd=True)  # for names and addresses; seven replicas make eight members
    with _founding(data, files, backup) as ledger:
        untrusted.found(ledger, files, seats, partial(copy_ledger, ledger))
        return ledger.tip().index


@contextmanager
def _founding(data: Path, files: GroupFolder, backup: Path | None) -> Iterator[Ledger]:
    """A ledger that belongs to no group. After an error, a restored one is deleted again."""
    make_data_folder(data)
    refuse_moved_or_emptied_ledger(data)
    path = get_ledger_path(data)
    undo = ExitStack()
    try:
        make_private_folder(files.path)
        if any(files.path.iterdir()):
            raise Misconfigured(f"{files.path} is not empty: name a new --folder")
        if backup is not None:
            _restore(backup, path, undo)
        with closing(open_ledger(path)) as ledger:
            refuse_newer_ledger(ledger.newest_fold(), ledger.newest("decided"))
            if (owner := ledger.vote().group) is not None:
                add = "" if extract_pbft_member_name(owner) else "use `ecos group add`; or, "
                raise Misconfigured(
                    f"{path} belongs to {owner}: {add}for a new group, "
                    "`ecos backup FILE` and `--from FILE` with another ECOS_DATA_DIR"
                )
            yield ledger
        undo.pop_all()
    except OSError as error:
        raise unwritable(files, error) from None
    except apsw.Error as error:
        raise Misconfigured(f"{backup or path}: {damage(error)}") from None
    finally:
        undo.close()


def seat_of(text: str) -> Seat:
    """A member takes first the jobs of the repositories behind its address, or else of the one with its name."""
    given, sign, rest = text.partition("=")
    if not sign:
        raise Misconfigured(
            f"{quote_for_error(text)} is no member: write {SEAT}, such as a=10.0.0.1:7000"
        )
    name = parse_member_name(given)
    (address, *repositories) = rest.lower().split(",")
    if parse_host_and_port(address)[0] in ("0.0.0.0", "::"):  # noqa: S104 it is refused
        raise Misconfigured(f"others cannot connect to {address}: name the machine of {name}")
    for one in repositories:
        if not re.fullmatch(r"([\w-]+/)?[\w.-]+", one, re.ASCII):
            raise Misconfigured(
                f"{quote_for_error(one)} is no repository: put spaces between members"
            )
    return Seat(name, address, "", tuple(repositories) or (name,))


def tolerance(members: int, *, etcd: bool) -> str:
    """One sentence on how many may fail."""
    spare = members - 1 if etcd else (members - 1) // 2
    if members == 1:
        return "A single member tolerates no failure."
    failures = {0: "no failure", 1: "1 failure"}.get(spare, f"{spare} failures")
    if etcd:
        return f"{members} members tolerate {failures}, as long as etcd works."
    even = "" if members % 2 else f", the same as {members - 1}: a majority is {members // 2 + 1}"
    return f"{members} members tolerate {failures}{even}."


def how_to_start(files: GroupFolder, seat: Seat) -> str:
    file = files.file(seat.name)
    host = parse_host_and_port(seat.address)[0]
    return (
        f"Copy {file} and {files.certificate(seat.name).name} to {host}, and start {seat.name} "
        f"with its own ECOS_DATA_DIR:\n  ecos serve --group {file.name}"
    )


def _pbft_steps(
    data: Path, files: GroupFolder, replicas: Sequence[Seat], *, copied: bool
) -> Iterator[str]:
    file = shlex.quote(str(files.file(EXECUTOR_NAME)))
    copy = get_ledger_path(files.path)
    yield f"The files of the group are in {files.path}. {advice.tolerance(len(replicas))}\n"
    yield f"Start the executor here, with the ledger in {data}:\n  ecos executor --group {file}"
    yield from (how_to_start(files, seat) for seat in replicas)
    yield "\nEach replica needs ECOS_APP_ID, ECOS_WEBHOOK_SECRET and, if you set it, ECOS_GITHUB_API_URL."
    if copied:
        yield f"Before its first start, it also needs a copy of {copy} in its ECOS_DATA_DIR."
    yield "Only the executor gets the App's key. Whoever runs it is trusted."
    yield f"After handing out the replicas' .yml and .pem files, delete them from {files.path}:"
    yield "whoever has them can vote in that replica's name."
    if copied:
        yield f"Keep {copy}, also elsewhere: a member that loses its disk needs it again."


def unwritable(files: GroupFolder, error: OSError) -> Misconfigured:
    return Misconfigured(f"{files.path} cannot be used ({error.strerror}): name another --folder")


def _restore(backup: Path, path: Path, undo: ExitStack) -> None:
    if _is_there(path):
        raise Misconfigured(f"{path.parent} has a ledger: move it away, or change ECOS_DATA_DIR")
    with LedgerReader(backup) as source:
        refuse_newer_ledger(source.newest_fold(), source.newest("decided"))
        if not (found := source.verify()).holds:
            raise Misconfigured(f"{backup}: entry {found.bad} is damaged: use another backup")
        copy_ledger(source, path)
    undo.callback(path.unlink)
    for database in list_databases(path.parent):
        if database.beside(backup).exists():
            if _is_there(database.source):
                raise Misconfigured(f"move {database.source}* away, or change ECOS_DATA_DIR")
            database.copy(database.beside(backup), database.source)
            undo.callback(database.source.unlink)


def _is_there(database: Path) -> bool:
    return any(Path(f"{database}{end}").exists() for end in ("", "-wal"))


def algorithm_of(options: Mapping[str, Any]) -> str | None:
    given: str | None = options["consensus_algorithm"]
    if given is None:
        return None
    if (name := given.lower()) not in ("raft", "pbft"):
        raise Misconfigured(
            f"ecos has no algorithm {quote_for_error(given)}: use --consensus-algorithm raft or pbft"
        )
    if name == "pbft" and (options["etcd"] is not None or options.get("state_sync") == "etcd"):
        raise Misconfigured(NO_ETCD)
    return name


def etcd_of(options: Mapping[str, Any]) -> EtcdAddress | None:
    files = [options[f"etcd_{name}"] for name in ("ca", "certificate", "key")]
    if options["etcd"] is None:
        if any(files):
            raise click.UsageError("The files for etcd need --etcd.")
        return None
    endpoints = tuple(parse_etcd_endpoint("--etcd", one) for one in options["etcd"].split(","))
    return EtcdAddress(endpoints, "", *files)
