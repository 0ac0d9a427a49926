"""Takes apart and joins messages that give a fact and advise commands.

The first line of such a message is its fact: what is so, why, and what to do by hand. It names no command of ecos.
Each further line is one command after a label, such as ``Retry now: …``. GitHub shows these line breaks as they are.
"""

from collections.abc import Iterable

from markupsafe import Markup as Markdown


def get_fact[Text: str](message: Text) -> Text:
    """Return ``message`` without its commands, as a page shows it beside the controls that replace them."""
    return type(message)(message.partition("\n")[0])


def get_advice[Text: str](message: Text) -> Text:
    """Return what follows the fact of ``message``: its labelled lines, each after its line break."""
    return type(message)(message[len(get_fact(message)) :])


def list_command_lines[Text: str](message: Text) -> list[Text]:
    """List the labelled lines of ``message``, each of which has one command."""
    return [type(message)(line) for line in message.split("\n")[1:] if line]


def join_messages(messages: Iterable[Markdown]) -> Markdown:
    """Join ``messages`` into one that has all their facts, and then each of their commands once."""
    parts = [*messages]
    fact = Markdown(" ").join(filter(None, map(get_fact, parts)))
    commands = dict.fromkeys(line for part in parts for line in list_command_lines(part))
    return Markdown("\n").join((fact, *commands))


def indent_commands(message: str) -> str:
    """Indent the commands of ``message`` below its fact, for a terminal or an entry of a list."""
    return "\n  ".join((str(get_fact(message)), *list_command_lines(message)))


def fit_on_one_line[Text: str](message: Text) -> Text:
    """Return ``message`` as one paragraph. A labelled line that ends with a command gets its full stop."""
    lines = (line.strip() + "." if line.endswith("`") else line.strip() for line in list_command_lines(message))
    return type(message)(" ".join((get_fact(message), *lines)))


def nest_lines(message: Markdown) -> Markdown:
    """Return ``message`` for a row of a list, with each labelled line as a row of an inner list."""
    return Markdown("\n  - ").join(message.split("\n"))
