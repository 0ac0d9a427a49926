"""Formats the arguments of commands in their canonical form. Parsing that form returns the same values."""

from bot.basics.vocabulary import DAY, HOUR, Duration, Relation
from bot.commands.command import CommandText
from bot.text.mentions import ItemMention
from bot.text.relations import get_canonical_relation_word

CanonicalWords = tuple[str | None, ...]
"""The words of a command's arguments in canonical form, with None where nothing is written."""


def format_reference(mention: ItemMention) -> str:
    """Format ``mention`` as ``owner/name#1``, ``alias#1`` or ``#1``, in lower case, since GitHub ignores case."""
    owner, repo, number = mention.to_target_key()
    return f"{owner}/{repo}#{number}" if owner else f"{repo}#{number}"


def format_item_argument(mention: ItemMention | None) -> CanonicalWords:
    return () if mention is None else (format_reference(mention),)


def format_relation_argument(relation: Relation | None, inverse: bool) -> CanonicalWords:
    return () if relation is None else ("as", get_canonical_relation_word(relation, inverse))


def format_duration_argument(duration: Duration | None) -> CanonicalWords:
    if duration is None:
        return ()
    days, rest = divmod(duration, DAY)
    return ("for", f"{duration // HOUR}h" if rest else f"{days}d")


def format_label_options(option: str, names: tuple[str, ...]) -> CanonicalWords:
    return tuple(word for name in names for word in (option, f"'{name}'" if '"' in name else f'"{name}"'))


def format_feedback_argument(value: CommandText | None) -> CanonicalWords:
    return () if value is None else (value.words,)


def format_source_argument(source: ItemMention | None) -> CanonicalWords:
    return () if source is None else ("from", format_reference(source))


def format_together_option(together: bool | None) -> str | None:
    """Return the option that chooses or declines a shared run, or None if there is no choice."""
    if together is None:
        return None
    return "--together" if together else "--no-together"
