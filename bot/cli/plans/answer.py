"""``ecos answer``: answers an agent's question, or confirms that an issue needs no change."""

from collections.abc import Mapping

import click

from bot.basics.errors import UserMistake
from bot.cli.client.remote import call_as_operator
from bot.cli.operations import read_text_argument
from bot.cli.output.formatting import show_result, strip_punctuation
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.features.agents.tools.operations import ANSWER
from bot.runner_api.agent_tools import Answer


@click.command("answer")
@click.argument("item")
@click.argument("words", metavar="[TEXT]...", nargs=-1)
@click.option("--confirm", is_flag=True, help="Agree that the issue needs no change, and close it as completed.")
@json_option()
@pass_settings
def answer_command(environment: Mapping[str, str], item: str, words: tuple[str, ...], *, confirm: bool) -> None:
    """Answer the open question of the issue ITEM, so that an agent goes on with it.

    ecos posts TEXT on the issue. If TEXT is -, it is read from standard input. `ecos brief` lists the open
    questions. The bot must be running.
    """
    if is_in_agent_run(environment):
        raise UserMistake("only a person can answer a question")
    if not (words or confirm):
        raise click.UsageError("give your answer after the issue, or --confirm")
    text = read_text_argument(" ".join(words)).encode(errors="replace").decode()
    message = call_as_operator(environment, ANSWER, Answer(strip_punctuation(item), text, confirm))
    show_result({"message": message}, [message])
