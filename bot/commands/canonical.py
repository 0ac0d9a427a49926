"""The canonical form of a command's arguments: parsing it returns the same values."""

from bot.commands.command import Remark
from bot.text.mentions import Mention
from bot.text.relations import canonical_word
from bot.vocabulary import DAY, HOUR, Duration, Relation

Words = tuple[str | None, ...]
"""``None`` where nothing is written."""


def reference(mention: Mention) -> str:
    """``owner/name#1``, ``alias#1`` or ``#1``, in lower case, since GitHub ignores case."""
    owner, repo, number = mention.folded()
    return f"{owner}/{repo}#{number}" if owner else f"{repo}#{number}"


def item(mention: Mention | None) -> Words:
    return () if mention is None else (reference(mention),)


def relation_as(relation: Relation | None, inverse: bool) -> Words:
    return () if relation is None else ("as", canonical_word(relation, inverse))


def duration_words(duration: Duration | None) -> Words:
    if duration is None:
        return ()
    days, rest = divmod(duration, DAY)
    return ("for", f"{duration // HOUR}h" if rest else f"{days}d")


def labels(option: str, names: tuple[str, ...]) -> Words:
    return tuple(
        word for name in names for word in (option, f"'{name}'" if '"' in name else f'"{name}"')
    )


def remark(value: Remark | None) -> Words:
    return () if value is None else (value.words,)


def source_from(source: Mention | None) -> Words:
    return () if source is None else ("from", reference(source))
