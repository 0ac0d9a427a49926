"""``ecos split FILE``: says what it would write, asks, has the master issue written, and waits for the proposal."""

from collections.abc import Iterator, Mapping, Sequence

import click

from bot.cli.client.checkout import find_github_host
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import show
from bot.cli.plans.drafting import Reply, docs
from bot.cli.plans.file_argument import name_file
from bot.cli.terminal import confirm
from bot.features.drafts.plan_files.arguments import FileConfirmed, FileNamed, Preview
from bot.features.drafts.plan_files.operations import PREVIEW, WRITE
from bot.system.terminal import get_program_name, shell_join

OPTIONS = (
    click.Option(
        ["--repository"],
        metavar="NAME",
        help="Where the master issue of a file belongs. A local file needs it.",
    ),
    click.Option(["--yes"], is_flag=True, help="Write the master issue of a file without asking."),
)
HELP = """In place of an item, name a plan file: ecos makes a master issue from it, or updates that.

\b
  ecos split api:plans/cards.md
  ecos split https://github.com/acme/api/blob/main/plans/cards.md
  ecos split cards.md --repository api"""


def split_file(
    environment: Mapping[str, str], words: Sequence[str], repository: str | None, *, yes: bool
) -> Reply:
    """The first of ``words`` names the file, and the others go to the split."""
    file = name_file(words[0], repository, find_github_host(environment))
    preview = as_operator(environment, PREVIEW, file)
    if preview.issue and not preview.is_changed:
        again = shell_join((get_program_name(), "split", preview.issue, *words[1:]))
        message = f"The file is unchanged, so nothing was written. `{again}` proposes what its issue still lacks."
        return {"ok": True, "message": message, "item": preview.issue}
    for sentence in _describe(file, preview):
        show(sentence, err=True)
    if not yes:
        confirm("Go on?", "written")
    item = as_operator(environment, WRITE, FileConfirmed(file, preview))
    show(f"{item} is the file's master issue.", err=True)
    if_empty = "The issue is updated. The file has no new work." if preview.issue else ""
    reply = docs(environment, ("split", item, *words[1:]), if_empty=if_empty)
    if not reply["ok"]:
        again = shell_join((get_program_name(), "split", item))
        written = f"{item} has the file's text, but no new proposal. `{again}` asks for one."
        reply["message"] = f"{reply['message']}\n\n{written}"
    return {**reply, "item": item}


def _describe(file: FileNamed, preview: Preview) -> Iterator[str]:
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
