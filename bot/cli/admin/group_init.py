"""The command ``ecos group init``, which creates a group from this machine's ledger, from a backup, or with
an empty log.
"""

import asyncio
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import apsw
import click

from bot.app.adapters import open_ledger
from bot.app.restore import revoke_restored_access
from bot.basics.errors import Misconfigured
from bot.cli.admin.backup_files import copy_ledger, list_databases
from bot.cli.output.formatting import print_safe_text, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.etcd.founding import check_cluster
from bot.cluster.group.changes import validate_seats
from bot.cluster.group.founding import GroupFolder, create_group
from bot.cluster.untrusted import advice
from bot.cluster.untrusted import founding as untrusted
from bot.config.folder import get_ledger_path, make_data_folder, refuse_moved_or_emptied_ledger
from bot.config.group import EtcdAddress, parse_etcd_endpoint, parse_host_and_port, parse_member_name
from bot.config.pbft import EXECUTOR_NAME, extract_pbft_member_name
from bot.config.values import quote_for_error
from bot.config.variables import get_data_dir
from bot.log.ledger import Ledger
from bot.log.reader import LedgerReader
from bot.log.schema import describe_read_error
from bot.messaging.tokens import build_token_import
from bot.orchestrator.runtime.recovery import refuse_newer_ledger
from bot.record.group import GroupMemberSeat
from bot.system.private_files import make_private_folder
from bot.system.terminal import shell_quote

MEMBER_SYNTAX = "NAME=HOST:PORT"
NO_ETCD_WITH_PBFT = "the replicas of a PBFT group keep the log themselves: leave out the options for etcd"
_EXISTING_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)
folder_option = click.option(
    "--folder",
    type=click.Path(file_okay=False, path_type=Path),
    default="ecos-group",
    show_default=True,
    help="The folder with the files of the group.",
)
algorithm_option = click.option(
    "--consensus-algorithm",
    metavar="raft|pbft",
    help="Raft (the default) tolerates members that fail; PBFT also replicas that lie.",
)


def add_etcd_options(command: Callable[..., None]) -> Callable[..., None]:
    """Add to a click command the options for etcd, which :func:`parse_etcd_options` reads."""
    options = (
        click.option("--etcd", metavar="URL,...", help="Keep the log in etcd instead of running Raft."),
        click.option(
            "--etcd-ca", type=_EXISTING_FILE, help="The certificate of the authority that signed etcd's certificates."
        ),
        click.option("--etcd-certificate", type=_EXISTING_FILE, help="The client certificate for etcd."),
        click.option("--etcd-key", type=_EXISTING_FILE, help="The private key of the client certificate for etcd."),
    )
    for option in reversed(options):
        command = option(command)
    return command


@click.command("init")
@click.argument("members", nargs=-1, required=True, metavar=f"{MEMBER_SYNTAX}...")
@folder_option
@click.option("--from", "backup", type=_EXISTING_FILE, help="Begin with this file from `ecos backup`.")
@algorithm_option
@click.option(
    "--executor", metavar="HOST:PORT", help="With pbft, the address at which the replicas reach the executor."
)
@add_etcd_options
@json_option()
@pass_environment
def init_command(environment: Mapping[str, str], /, members: tuple[str, ...], folder: Path, **options: Any) -> None:
    """Make a group: an authority, and two files for each member.

    Run it on the machine of the first member, while ecos is stopped. The database in ECOS_DATA_DIR becomes that
    member's, with all that is in it. HOST:PORT is where the other members reach each one, not the port for webhooks.

    With pbft, name 4 to 7 replicas, and run it on the machine of the executor, which gets the database. See
    docs/reference/machines.md#pbft.
    """
    seats = [*map(parse_seat, members)]
    etcd = parse_etcd_options(options)
    files = GroupFolder(folder)
    data_folder = get_data_dir(environment)
    is_pbft = parse_algorithm_option(options) == "pbft"
    if is_pbft != (options["executor"] is not None):
        raise click.UsageError("--consensus-algorithm pbft and --executor HOST:PORT go together.")
    if is_pbft:
        executor = parse_seat(f"{EXECUTOR_NAME}={options['executor']}")
        entries = init_pbft_group(data_folder, files, [executor, *seats], options["backup"])
    else:
        entries = init_group(data_folder, files, seats, etcd, options["backup"])
    names = [EXECUTOR_NAME] * is_pbft + [seat.name for seat in seats]
    show_result({"entries": entries, "files": {name: files.get_config_path(name) for name in names}})
    if entries:
        print_safe_text(
            f"The group begins with the {entries} entries of {options['backup'] or get_ledger_path(data_folder)}."
        )
    else:
        print_safe_text(f"The group begins empty: {data_folder} (ECOS_DATA_DIR) had no database.")
    if is_pbft:
        print_safe_text("\n".join(_render_pbft_instructions(data_folder, files, seats, copied=entries > 0)))
        return
    print_safe_text(
        f"The files of the group are in {folder}. {describe_fault_tolerance(len(seats), etcd=bool(etcd))}\n"
    )
    file = shell_quote(str(files.get_config_path(seats[0].name)))
    print_safe_text(f"Start {seats[0].name} here, with the database in {data_folder}:\n  ecos serve --group {file}")
    for seat in seats[1:]:
        print_safe_text(render_start_instructions(files, seat))
    print_safe_text(f"\nKeep a copy of {folder} where you keep passwords: `ecos group add` needs it.")


def init_group(
    data_folder: Path,
    files: GroupFolder,
    seats: Sequence[GroupMemberSeat],
    etcd: EtcdAddress | None = None,
    backup: Path | None = None,
) -> int:
    """Create a Raft or etcd group of ``seats``, and return the number of log entries that it begins with.

    ``data_folder`` is the data folder of the first of ``seats``, whose ledger becomes the group's log.
    """
    validate_seats(seats, etcd=etcd is not None)
    if etcd is not None:
        asyncio.run(check_cluster(etcd))
    with _open_ledger_for_new_group(data_folder, files, backup) as ledger:
        entries = ledger.get_tip().index
        asyncio.run(create_group(ledger, files, seats, etcd, build_token_import(data_folder, ledger)))
    return entries


def init_pbft_group(
    data_folder: Path, files: GroupFolder, seats: Sequence[GroupMemberSeat], backup: Path | None = None
) -> int:
    """Create a PBFT group of ``seats``, and return the number of log entries that it begins with.

    The first of ``seats`` is the executor, and ``data_folder`` is its data folder.
    """
    untrusted.validate_replica_names([seat.name for seat in seats[1:]])
    validate_seats(seats, etcd=True)  # for names and addresses; seven replicas make eight members
    with _open_ledger_for_new_group(data_folder, files, backup) as ledger:
        untrusted.create_pbft_group(ledger, files, seats, partial(copy_ledger, ledger))
        return ledger.get_tip().index


@contextmanager
def _open_ledger_for_new_group(data_folder: Path, files: GroupFolder, backup: Path | None) -> Iterator[Ledger]:
    """Open the ledger that a new group begins with, after restoring it from ``backup`` if one is given.

    The ledger must not belong to a group yet. After an error, a restored ledger is deleted again.
    """
    make_data_folder(data_folder)
    refuse_moved_or_emptied_ledger(data_folder)
    path = get_ledger_path(data_folder)
    undo = ExitStack()
    try:
        make_private_folder(files.path)
        if any(files.path.iterdir()):
            raise Misconfigured(f"{files.path} is not empty: name a new --folder")
        if backup is not None:
            _restore_backup(backup, path, undo)
        with closing(open_ledger(path)) as ledger:
            refuse_newer_ledger(ledger.get_newest_fold_version(), ledger.find_newest_entry("decided"))
            if (owner := ledger.get_vote().group) is not None:
                add_advice = "" if extract_pbft_member_name(owner) else "use `ecos group add`; or, "
                raise Misconfigured(
                    f"{path} belongs to {owner}: {add_advice}for a new group, "
                    "`ecos backup FILE` and `--from FILE` with another ECOS_DATA_DIR"
                )
            # `ecos orchestrate` passes the ledger in use, whose tokens stay valid.
            with LedgerReader(backup or path) as source:
                is_restored = source.is_backup()
            if is_restored:
                revoke_restored_access(ledger, data_folder)
            yield ledger
        undo.pop_all()
    except OSError as error:
        raise build_unwritable_folder_error(files, error) from None
    except apsw.Error as error:
        raise Misconfigured(f"{backup or path}: {describe_read_error(error)}") from None
    finally:
        undo.close()


def parse_seat(text: str) -> GroupMemberSeat:
    """Parse a member that is written as ``NAME=HOST:PORT``, optionally followed by repositories after commas.

    The member prefers the jobs of these repositories. If none is listed, it prefers those of the repository
    that has its name.
    """
    typed_name, equals_sign, rest = text.partition("=")
    if not equals_sign:
        raise Misconfigured(f"{quote_for_error(text)} is no member: write {MEMBER_SYNTAX}, such as a=10.0.0.1:7000")
    name = parse_member_name(typed_name)
    (address, *repositories) = rest.lower().split(",")
    if parse_host_and_port(address)[0] in ("0.0.0.0", "::"):  # noqa: S104 it is refused
        raise Misconfigured(f"others cannot connect to {address}: name the machine of {name}")
    for repository in repositories:
        if not re.fullmatch(r"([\w-]+/)?[\w.-]+", repository, re.ASCII):
            raise Misconfigured(f"{quote_for_error(repository)} is no repository: put spaces between members")
    return GroupMemberSeat(name, address, "", tuple(repositories) or (name,))


def describe_fault_tolerance(member_count: int, *, etcd: bool) -> str:
    """Return one sentence that says how many members may fail in a group of this size."""
    spare = member_count - 1 if etcd else (member_count - 1) // 2
    if member_count == 1:
        return "A single member tolerates no failure."
    failures = {0: "no failure", 1: "1 failure"}.get(spare, f"{spare} failures")
    if etcd:
        return f"{member_count} members tolerate {failures}, as long as etcd works."
    even_size_note = (
        "" if member_count % 2 else f", the same as {member_count - 1}: a majority is {member_count // 2 + 1}"
    )
    return f"{member_count} members tolerate {failures}{even_size_note}."


def render_start_instructions(files: GroupFolder, seat: GroupMemberSeat) -> str:
    """Return the instructions for copying a member's files to its machine and starting it there."""
    file = files.get_config_path(seat.name)
    host = parse_host_and_port(seat.address)[0]
    return (
        f"Copy {file} and {files.get_certificate_path(seat.name).name} to {host}, and start {seat.name} "
        f"with its own ECOS_DATA_DIR:\n  ecos serve --group {file.name}"
    )


def _render_pbft_instructions(
    data_folder: Path, files: GroupFolder, replicas: Sequence[GroupMemberSeat], *, copied: bool
) -> Iterator[str]:
    """Yield the instructions for starting the executor and the replicas of a new PBFT group.

    ``copied`` says that the group begins with existing log entries, so that each replica needs a copy of the
    ledger.
    """
    file = shell_quote(str(files.get_config_path(EXECUTOR_NAME)))
    ledger_copy = get_ledger_path(files.path)
    yield f"The files of the group are in {files.path}. {advice.describe_fault_tolerance(len(replicas))}\n"
    yield f"Start the executor here, with the database in {data_folder}:\n  ecos executor --group {file}"
    yield from (render_start_instructions(files, seat) for seat in replicas)
    yield "\nEach replica needs ECOS_APP_ID, ECOS_WEBHOOK_SECRET and, if you set it, ECOS_GITHUB_API_URL."
    if copied:
        yield f"Before its first start, it also needs a copy of {ledger_copy} in its ECOS_DATA_DIR."
    yield "Only the executor gets the App's key. Whoever runs it is trusted."
    yield f"After handing out the replicas' .yml and .pem files, delete them from {files.path}:"
    yield "whoever has them can vote in that replica's name."
    if copied:
        yield f"Keep {ledger_copy}, also elsewhere: a member that loses its disk needs it again."


def build_unwritable_folder_error(files: GroupFolder, error: OSError) -> Misconfigured:
    return Misconfigured(f"{files.path} cannot be used ({error.strerror}): name another --folder")


def _restore_backup(backup: Path, path: Path, undo: ExitStack) -> None:
    """Verify ``backup``, copy it to the ledger ``path``, and restore the databases that were saved beside it.

    The deletion of each restored file is registered in ``undo``.
    """
    if _has_database_files(path):
        raise Misconfigured(f"{path.parent} has a database: move it away, or change ECOS_DATA_DIR")
    with LedgerReader(backup) as source:
        refuse_newer_ledger(source.get_newest_fold_version(), source.find_newest_entry("decided"))
        if not (log_check := source.verify()).is_valid:
            raise Misconfigured(f"{backup}: entry {log_check.bad} is damaged: use another backup")
        copy_ledger(source, path)
    undo.callback(path.unlink)
    for database in list_databases(path.parent):
        if database.get_backup_path(backup).exists():
            if _has_database_files(database.source):
                raise Misconfigured(f"move {database.source}* away, or change ECOS_DATA_DIR")
            database.copy(database.get_backup_path(backup), database.source)
            undo.callback(database.source.unlink)


def _has_database_files(database: Path) -> bool:
    """Return whether the SQLite database or its write-ahead log exists."""
    return any(Path(f"{database}{suffix}").exists() for suffix in ("", "-wal"))


def parse_algorithm_option(options: Mapping[str, Any]) -> str | None:
    """Return the consensus algorithm that the options name, in lower case, or None if they name none.

    Raises Misconfigured for an unknown algorithm, and for PBFT together with etcd.
    """
    typed_name: str | None = options["consensus_algorithm"]
    if typed_name is None:
        return None
    if (name := typed_name.lower()) not in ("raft", "pbft"):
        raise Misconfigured(
            f"ecos has no algorithm {quote_for_error(typed_name)}: use --consensus-algorithm raft or pbft"
        )
    if name == "pbft" and (options["etcd"] is not None or options.get("state_sync") == "etcd"):
        raise Misconfigured(NO_ETCD_WITH_PBFT)
    return name


def parse_etcd_options(options: Mapping[str, Any]) -> EtcdAddress | None:
    """Return the etcd endpoints and TLS files that the options name, or None without ``--etcd``."""
    files = [options[f"etcd_{name}"] for name in ("ca", "certificate", "key")]
    if options["etcd"] is None:
        if any(files):
            raise click.UsageError("The files for etcd need --etcd.")
        return None
    endpoints = tuple(parse_etcd_endpoint("--etcd", url) for url in options["etcd"].split(","))
    return EtcdAddress(endpoints, "", *files)
