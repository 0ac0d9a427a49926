"""Finds the items that a plan's text names, and their issues and pull requests. Pure."""

import re
from functools import partial

from bot.basics.vocabulary import FOREVER, IssueId, RepoId
from bot.features.agents.split_drafts.names import get_mention_grammar, resolve_mention, resolve_repository_name
from bot.features.agents.split_drafts.repositories import find_named_repositories
from bot.features.pulls.merging.request.selection import find_parts
from bot.orchestrator.say.audience import Audience
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import count_possible_mentions, find_line_mentions


def find_named_items(text: str, audience: Audience) -> list[IssueId]:
    """List the items, open or closed, that ``text`` names and the readers may see, in the order of the text."""
    if not count_possible_mentions(text):
        return []
    text = text.replace("`", "")  # People put names in backticks, and ecos does so with bare numbers.
    grammar = get_mention_grammar(audience)
    mentions = (found for line in parse_markdown(text).lines for found in find_line_mentions(line, text, grammar))
    return [*dict.fromkeys(filter(None, (resolve_mention(found.mention, audience) for found in mentions)))]


def list_item_with_parts(item: IssueId, audience: Audience) -> list[IssueId]:
    """List ``item``, and then its visible issues at any depth with their pull requests."""
    parts = find_parts(item, audience, FOREVER) - {item}
    return [item, *sorted(part for part in parts if part in audience.state.items and audience.can_see_item(part))]


def list_repositories_meant_by_items(text: str, audience: Audience) -> list[RepoId]:
    """List the repositories in which the named items have work, unless ``text`` says itself where work goes.

    So "revert api#5" is for all repositories of that plan, and "do in web what api#5 did" is not.
    """
    other_words = re.sub(r"(?<!\S)[^\s#]*#[0-9]+", "", text)
    if find_named_repositories(other_words, partial(resolve_repository_name, audience=audience)):
        return []
    parts = (part for item in find_named_items(text, audience) for part in list_item_with_parts(item, audience))
    return [*dict.fromkeys(part.repo for part in parts)]
