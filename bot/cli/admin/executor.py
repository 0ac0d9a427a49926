"""The command ``ecos executor``, which runs the one member of a PBFT group that holds the App's key."""

from collections.abc import Mapping
from pathlib import Path

import click

from bot.basics.errors import Misconfigured
from bot.cli.admin.serve import run_bot
from bot.cli.terminal import pass_settings
from bot.config.pbft import PbftFile, read_member_file


@click.command("executor")
@click.option(
    "--group",
    metavar="FILE",
    required=True,
    help="The file executor.yml, which `ecos group init --consensus-algorithm pbft` wrote.",
)
@click.option("--shared", type=int, multiple=True, hidden=True)
@pass_settings
def executor_command(environment: Mapping[str, str], group: str, shared: tuple[int, ...]) -> None:
    """Run the executor of a PBFT group until SIGTERM or Ctrl-C.

    The executor is the only process of the group that has the App's key, so you must trust whoever runs it. It
    writes on GitHub what a quorum of the replicas has agreed on, and gives the replicas tokens that can only read.
    The settings are those of `ecos serve`. See docs/reference/machines.md#pbft.
    """
    file = read_member_file(Path(group))
    if not isinstance(file, PbftFile) or not file.is_executor:
        raise Misconfigured(
            f"{group} is a replica's: start it with `ecos serve --group {group}`; the executor needs executor.yml"
        )
    run_bot(environment, file, shared)
