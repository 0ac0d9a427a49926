"""Summarizes the links that are parsed from a text in one line, which a test can compare with a string."""

from bot.text.links import LinkStatement, UnresolvedDependency, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings

GRAMMAR = build_grammar_settings(aliases=("gear", "WAZAA"))


def summarize_links(text: str, *, description: bool = False) -> str:
    """Parse ``text``, and return a one-line summary of the links that it states.

    In ``depends-on #1, #2 part-of, depends-on? #3, #4, <gaer#1>``, there are two statements, a guess, a plain
    mention, and a dependency that could not be resolved to an item. Alternatives end in the same letter, as
    in ``depends-on #1/a``. An unresolved dependency that does not even look like a reference is in square
    brackets.
    """
    statements = read_links(parse_markdown(text), GRAMMAR, description=description)
    choices = [*dict.fromkeys(claim.either for claim in statements.claims if claim.either)]
    claims = (
        _format_statement(claim) + (f"/{'abc'[choices.index(claim.either)]}" if claim.either else "")
        for claim in statements.claims
    )
    return ", ".join((*claims, *(_format_unresolved_dependency(unread, text) for unread in statements.unread)))


def _format_statement(claim: LinkStatement) -> str:
    name, word = f"{claim.mention.repo or ''}#{claim.mention.number}", claim.guess or claim
    if word.relation == "relates":
        return name
    relation = f"{word.relation}{'?' if claim.guess else ''}"
    return f"{name} {relation}" if word.inverse else f"{relation} {name}"


def _format_unresolved_dependency(unread: UnresolvedDependency, text: str) -> str:
    words = text[unread.start : unread.end] + (f" = {unread.meant}" if unread.meant else "")
    if unread.inverse:
        return f"<{words}> waits"
    return f"<{words}>" if unread.shaped else f"[{words}]"
