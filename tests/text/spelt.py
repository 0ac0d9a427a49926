"""What a text says, in a form that a test can state in one line."""

from bot.text.links import LinkStatement, UnresolvedDependency, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar

GRAMMAR = build_grammar(aliases=("gear", "WAZAA"))


def said(text: str, *, description: bool = False) -> str:
    """``depends-on #1, #2 part-of, depends-on? #3, #4, <gaer#1>``: statements, a guess, a mention, something unread.

    Alternatives end in the same letter: ``depends-on #1/a``. What is unread and not shaped is in square brackets.
    """
    found = read_links(parse_markdown(text), GRAMMAR, description=description)
    choices = [*dict.fromkeys(one.either for one in found.claims if one.either)]
    claims = (
        _claim(one) + (f"/{'abc'[choices.index(one.either)]}" if one.either else "")
        for one in found.claims
    )
    return ", ".join((*claims, *(_unread(one, text) for one in found.unread)))


def _claim(claim: LinkStatement) -> str:
    name, word = f"{claim.mention.repo or ''}#{claim.mention.number}", claim.guess or claim
    if word.relation == "relates":
        return name
    relation = f"{word.relation}{'?' if claim.guess else ''}"
    return f"{name} {relation}" if word.inverse else f"{relation} {name}"


def _unread(unread: UnresolvedDependency, text: str) -> str:
    words = text[unread.start : unread.end] + (f" = {unread.meant}" if unread.meant else "")
    if unread.inverse:
        return f"<{words}> waits"
    return f"<{words}>" if unread.shaped else f"[{words}]"
