"""``ecos group``: shows and changes a running group, through the member of the data folder."""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import click

from bot.cli.admin.group_init import (
    SEAT,
    folder_option,
    how_to_start,
    init_command,
    seat_of,
    tolerance,
    unwritable,
)
from bot.cli.checkup.group import proof
from bot.cli.client.ledger import pbft_member
from bot.cli.client.loopback import speak
from bot.cli.output.formatting import columns, show, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.status import GroupStatus, summary
from bot.cluster.untrusted.advice import after_lies
from bot.config.group import AUTHORITY_NAME, read_group_file
from bot.config.pbft import FIXED_MEMBERS_MESSAGE
from bot.errors import Misconfigured, UserMistake
from bot.record.group import Seat
from bot.record.plain import from_plain, to_plain

_NO_TRANSFER = "the replicas of a PBFT group choose their primary: restart the current one, and the next takes over"


@click.group("group", commands=[init_command])
def group_command() -> None:
    """Run ecos on several machines, so that it survives the loss of one.

    All but `init` ask the running member of ECOS_DATA_DIR. See docs/machines.md.
    """


@group_command.command("status")
@json_option()
@pass_environment
def status_command(environment: Mapping[str, str]) -> int:
    """Show who leads, who is up, and who has lied. The exit code is 1 unless all is well."""
    status = ask(environment, "status")
    lies = ("\n" + "\n  ".join(proof(lie)) for lie in status.lies)
    lines = (summary(status), "", *table(status), *lies, "", after_lies(status))
    show_result(status, ["\n".join(lines).rstrip()])
    return 0 if status.healthy else 1


@group_command.command("add")
@click.argument("member", metavar=SEAT)
@folder_option
@json_option()
@pass_environment
def add_command(environment: Mapping[str, str], member: str, folder: Path) -> None:
    """Make the files for a new member. It votes once it runs and has copied the log."""
    refuse_pbft(environment)
    seat = seat_of(member)
    files = GroupFolder(folder)
    status = add(environment, files, seat)
    show_result(status, [f"{seat.name} is added. {_tolerance(status)}"])
    show(how_to_start(files, seat))


@group_command.command("remove")
@click.argument("name")
@json_option()
@pass_environment
def remove_command(environment: Mapping[str, str], name: str) -> None:
    """Remove a member and revoke its certificate. If it runs, it stops."""
    refuse_pbft(environment)
    status = ask(environment, "remove", name=name)
    show_result(status, [f"{name} is removed. {_tolerance(status)}"])
    show("Its machine still has the ledger and the App's key: delete them if it leaves for good.")


@group_command.command("transfer")
@click.argument("name")
@json_option()
@pass_environment
def transfer_command(environment: Mapping[str, str], name: str) -> None:
    """Make this member the leader."""
    refuse_pbft(environment, _NO_TRANSFER)
    status = ask(environment, "transfer", name=name)
    show_result(status, [f"{status.leader} leads."])


def refuse_pbft(environment: Mapping[str, str], why: str = FIXED_MEMBERS_MESSAGE) -> None:
    if pbft_member(environment):
        raise UserMistake(why)


def ask(environment: Mapping[str, str], what: str, **more: Any) -> GroupStatus:
    """Returns the status afterwards."""
    return from_plain(GroupStatus, speak(environment, {"group": what, **more}))


def add(environment: Mapping[str, str], files: GroupFolder, seat: Seat) -> GroupStatus:
    """After an outage the files stay: the member may have been added."""
    status = ask(environment, "current")
    if any(row.name == seat.name for row in status.members):
        raise UserMistake(f"{seat.name} is a member: choose another name, or remove it first")
    try:
        shared = files.file(AUTHORITY_NAME)
        if not shared.exists() or status.group.encode() not in shared.read_bytes():
            raise Misconfigured(
                f"{files.path} is not the folder that `ecos group init` made for {status.group}: name it with --folder"
            )
        seat = files.issue(seat)
    except OSError as error:
        raise unwritable(files, error) from None
    try:
        read_group_file(files.file(seat.name))
        return ask(environment, "add", seat=to_plain(seat))
    except (UserMistake, Misconfigured):
        files.discard(seat.name)
        raise


def table(status: GroupStatus) -> Iterator[str]:
    rows = [("member", "address", "role", "entry", "version", "")] if status.members else []
    for one in status.members:
        entry = "" if one.entry is None else str(one.entry)
        rows.append((one.name, one.address, one.role, entry, one.version or "", one.note))
    return columns(rows)


def _tolerance(status: GroupStatus) -> str:
    return tolerance(len(status.members), etcd=status.engine == "etcd")
