"""``ecos split FILE``: has the bot turn a plan file into a master issue, and waits for the proposed split.

It first says what would be written, and asks for confirmation.
"""

from collections.abc import Iterator, Mapping, Sequence

import click

from bot.cli.client.checkout import find_github_host
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import print_safe_text
from bot.cli.plans.drafting import CommandReply, request_draft
from bot.cli.plans.file_argument import parse_file_argument
from bot.cli.terminal import require_confirmation
from bot.features.plan_files.arguments import FileConfirmed, FileNamed, MasterIssuePreview
from bot.features.plan_files.operations import PREVIEW, WRITE
from bot.system.terminal import get_program_name, shell_join

OPTIONS = (
    click.Option(
        ["--repository"],
        metavar="NAME",
        help="The repository that gets the master issue of FILE. A local file needs this option.",
    ),
    click.Option(["--yes"], is_flag=True, help="Write the master issue of a file without asking."),
)


def split_file(
    environment: Mapping[str, str], words: Sequence[str], repository: str | None, *, yes: bool
) -> CommandReply:
    """Create or update the master issue of a plan file, have it split, and return the reply.

    The first of ``words`` names the file. The others are passed on to the ``split`` command.
    """
    file = parse_file_argument(words[0], repository, find_github_host(environment))
    preview = call_as_operator(environment, PREVIEW, file)
    if preview.issue and not preview.is_changed:
        retry_command = shell_join((get_program_name(), "split", preview.issue, *words[1:]))
        message = (
            "The file is unchanged, so nothing was written. "
            f"`{retry_command}` proposes what its issue still lacks."
        )
        return {"ok": True, "message": message, "item": preview.issue}
    for sentence in _describe_preview(file, preview):
        print_safe_text(sentence, err=True)
    if not yes:
        require_confirmation("Go on?", "written")
    item = call_as_operator(environment, WRITE, FileConfirmed(file, preview))
    print_safe_text(f"{item} is the file's master issue.", err=True)
    if_empty = "The issue is updated. The file has no new work." if preview.issue else ""
    reply = request_draft(environment, ("split", item, *words[1:]), if_empty=if_empty)
    if not reply["ok"]:
        retry_command = shell_join((get_program_name(), "split", item))
        note = f"{item} has the file's text, but no new proposal. `{retry_command}` asks for one."
        reply["message"] = f"{reply['message']}\n\n{note}"
    return {**reply, "item": item}


def _describe_preview(file: FileNamed, preview: MasterIssuePreview) -> Iterator[str]:
    """Yield sentences that say what ecos will write for ``file``, and who will then be able to read its text."""
    if preview.issue:
        yield f"The file has changed. ecos will update {preview.issue}, and propose what is new."
    else:
        yield f'ecos will open the master issue "{preview.title}" in {preview.repository}, and propose its issues.'
    if preview.is_cut:
        yield "The file is too long: the issue gets only the beginning of its outline. Divide the file for the rest."
    elif preview.is_outline:
        yield "The file is too long: the issue gets only its outline."
    kind = "local" if file.local else "private"
    if preview.new_readers == "everybody":
        yield f"{preview.repository} is public: the text of this {kind} file will become public."
    elif preview.new_readers:
        yield f"All who can read {preview.repository} will see the text of this {kind} file."
