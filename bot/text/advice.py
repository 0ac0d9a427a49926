"""Takes apart and joins messages that give a fact and advise commands.

The first line of such a message is its fact: what is so, why, and what to do by hand. It names no command of ecos.
Each further line is one command after a label, such as ``Retry now: …``. GitHub shows these line breaks as they are.
"""

from collections.abc import Iterable

from markupsafe import Markup as Markdown


def get_fact[Text: str](message: Text) -> Text:
    """Return ``message`` without its commands, as a page shows it beside the controls that replace them."""
    return type(message)(message.partition("\n")[0])


def list_command_lines[Text: str](message: Text) -> list[Text]:
    """List the labelled lines of ``message``, each of which has one command."""
    return [type(message)(line) for line in message.split("\n")[1:] if line]


def join_messages(messages: Iterable[Markdown]) -> Markdown:
    """Join ``messages`` into one that has all their facts, and then each of their commands once."""
    parts = [*messages]
    fact = Markdown(" ").join(filter(None, map(get_fact, parts)))
    commands = dict.fromkeys(line for part in parts for line in list_command_lines(part))
    return Markdown("\n").join((fact, *commands))


def fit_on_one_line(message: str) -> str:
    """Return ``message`` with its commands behind its fact, for a pipe or a JSON value."""
    return str(message).replace("\n", " ")


def indent_commands(message: str) -> str:
    """Indent the commands of ``message`` below its fact, for a terminal or an entry of a list."""
    return "\n  ".join((str(get_fact(message)), *list_command_lines(message)))


def join_lines(message: Markdown) -> Markdown:
    """Return ``message`` as one paragraph. A labelled line that ends with a command gets its full stop."""
    facts, *advice = message.split("\n")
    return Markdown(" ").join((facts, *(line + "." if line.endswith("`") else line for line in advice)))


def nest_lines(message: Markdown) -> Markdown:
    """Return ``message`` for a row of a list, with each labelled line as a row of an inner list."""
    return Markdown("\n  - ").join(message.split("\n"))


def split_advice(message: Markdown) -> tuple[Markdown, Markdown]:
    """Return the facts of ``message``, and its labelled lines, each after its line break."""
    facts, line_break, advice = message.partition("\n")
    return facts, line_break + advice
