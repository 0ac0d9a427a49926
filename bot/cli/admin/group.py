"""The command ``ecos group``, which shows and changes a running group through the member that uses the data folder."""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.admin.group_init import (
    MEMBER_SYNTAX,
    build_unwritable_folder_error,
    describe_fault_tolerance,
    folder_option,
    init_command,
    parse_seat,
    render_start_instructions,
)
from bot.cli.checkup.group import render_lie_proof
from bot.cli.client.ledger import find_pbft_member_name
from bot.cli.client.loopback import send_operator_request
from bot.cli.output.formatting import align_columns, print_safe_text, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.status import GroupStatus, render_group_summary
from bot.cluster.untrusted.advice import render_advice_on_lies
from bot.config.group import AUTHORITY_NAME, read_group_file
from bot.config.pbft import FIXED_MEMBERS_MESSAGE
from bot.config.plain_text import NotTextError, read_text
from bot.record.group import GroupMemberSeat
from bot.record.plain import from_plain, to_plain

_NO_TRANSFER_IN_PBFT = (
    "the replicas of a PBFT group choose their primary: restart the current one, and the next takes over"
)


@click.group("group", commands=[init_command])
def group_command() -> None:
    """Run ecos on several machines, so that it survives the loss of one.

    All but `init` ask the running member of ECOS_DATA_DIR. See docs/reference/machines.md.
    """


@group_command.command("status")
@json_option()
@pass_environment
def status_command(environment: Mapping[str, str]) -> int:
    """Show which member leads the group, which members are up, and which were caught lying (with PBFT).

    The exit code is 1 unless all is well.
    """
    status = send_group_request(environment, "status")
    lies = ("\n" + "\n  ".join(render_lie_proof(lie)) for lie in status.lies)
    lines = (render_group_summary(status), "", *render_member_table(status), *lies, "", render_advice_on_lies(status))
    show_result(status, ["\n".join(lines).rstrip()])
    return 0 if status.healthy else 1


@group_command.command("add")
@click.argument("member", metavar=MEMBER_SYNTAX)
@folder_option
@json_option()
@pass_environment
def add_command(environment: Mapping[str, str], member: str, folder: Path) -> None:
    """Make the files for a new member of the group. The member gets a vote once it runs and has copied the log."""
    refuse_if_pbft(environment)
    seat = parse_seat(member)
    files = GroupFolder(folder)
    status = add_member(environment, files, seat)
    show_result(status, [f"{seat.name} is added. {_describe_group_tolerance(status)}"])
    print_safe_text(render_start_instructions(files, seat))


@group_command.command("remove")
@click.argument("name")
@json_option()
@pass_environment
def remove_command(environment: Mapping[str, str], name: str) -> None:
    """Remove a member and revoke its certificate. If it runs, it stops."""
    refuse_if_pbft(environment)
    status = send_group_request(environment, "remove", name=name)
    show_result(status, [f"{name} is removed. {_describe_group_tolerance(status)}"])
    print_safe_text("Its machine still has the database and the App's key: delete them if it leaves for good.")


@group_command.command("transfer")
@click.argument("name")
@json_option()
@pass_environment
def transfer_command(environment: Mapping[str, str], name: str) -> None:
    """Make the member NAME the leader of the group."""
    refuse_if_pbft(environment, _NO_TRANSFER_IN_PBFT)
    status = send_group_request(environment, "transfer", name=name)
    show_result(status, [f"{status.leader} leads."])


def refuse_if_pbft(environment: Mapping[str, str], message: str = FIXED_MEMBERS_MESSAGE) -> None:
    """Raise UserMistake with ``message`` if the data folder belongs to a member of a PBFT group."""
    if find_pbft_member_name(environment):
        raise UserMistake(message)


def send_group_request(environment: Mapping[str, str], request_name: str, **fields: Any) -> GroupStatus:
    """Send a request about the group to the running member, and return the group's status afterwards."""
    return from_plain(GroupStatus, send_operator_request(environment, {"group": request_name, **fields}))


def add_member(environment: Mapping[str, str], files: GroupFolder, seat: GroupMemberSeat) -> GroupStatus:
    """Write the files for a new member, add it to the running group, and return the group's status.

    If the request is refused, the files are deleted again. After an outage they stay, since the member may
    have been added.
    """
    status = send_group_request(environment, "current")
    if any(row.name == seat.name for row in status.members):
        raise UserMistake(f"{seat.name} is a member: choose another name, or remove it first")
    authority_file = files.get_config_path(AUTHORITY_NAME)
    try:
        if not authority_file.exists() or status.group not in read_text(authority_file):
            raise Misconfigured(
                f"{files.path} is not the folder that `ecos group init` made for {status.group}: name it with --folder"
            )
        seat = files.issue_member_files(seat)
    except NotTextError as error:
        raise Misconfigured(f"{authority_file}: {error}") from None
    except OSError as error:
        raise build_unwritable_folder_error(files, error) from None
    try:
        read_group_file(files.get_config_path(seat.name))
        return send_group_request(environment, "add", seat=to_plain(seat))
    except UserMistake, Misconfigured:
        files.delete_files(seat.name)
        raise


def render_member_table(status: GroupStatus) -> Iterator[str]:
    rows = [("member", "address", "role", "entry", "version", "")] if status.members else []
    for member in status.members:
        entry = "" if member.entry is None else str(member.entry)
        rows.append((member.name, member.address, member.role, entry, member.version or "", member.note))
    return align_columns(rows)


def _describe_group_tolerance(status: GroupStatus) -> str:
    """Return a sentence that says how many members of this group may fail."""
    return describe_fault_tolerance(len(status.members), etcd=status.engine == "etcd")
