"""Finds what the text of a proposed issue may not have, such as mentions, commands and hidden names. Pure."""

import re
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from bot.basics.vocabulary import RepoId
from bot.crews.brief import Brief
from bot.features.agents.split_drafts.flaws import DraftFlaw
from bot.features.agents.split_drafts.names import get_mention_grammar, resolve_mention, resolve_repository_name
from bot.features.agents.split_drafts.repositories import find_named_repositories
from bot.features.agents.split_drafts.wording import (
    contains_whole_words,
    find_downloaded_urls,
    find_urls,
    read_rendered_markdown,
)
from bot.orchestrator.say.audience import Audience
from bot.record.inbound import RepositorySnapshot
from bot.text.bot_address import is_addressed_to_bot
from bot.text.hidden_text import strip_invisible_characters
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention, find_line_mentions, parse_single_item_reference

_MENTION = compile_lazily(r"(?<![A-Za-z0-9])@[A-Za-z0-9]")
_ITEM_REFERENCE = compile_lazily(r"(?<![\w./-])[\w./-]{2,}#[1-9][0-9]*")
_REPOSITORY_WORD = r"(?:repo|repository|dépôt)"


def join_quotable_texts(brief: Brief) -> str:
    """Join the texts that an issue may quote and repeat: the plan, a wish, and the proposal that the wish revises."""
    texts = [brief.title, brief.text]
    if brief.wish:
        texts.append(brief.wish.words)
        if brief.wish.earlier:
            for issue in brief.wish.earlier.issues:
                texts += (issue.title, issue.body, issue.quote)
    return "\n".join(texts)


class TextChecker:
    """Checks the texts of one draft against the plan, and against what their readers may see."""

    def __init__(
        self, brief: Brief, audience: Audience, quotes_private_code: Callable[[str, RepoId], bool], *, by_model: bool
    ) -> None:
        self._brief = brief
        self._audience = audience
        self._state = audience.state
        self._quotes_private_code = quotes_private_code
        self._by_model = by_model
        self._quotable_text = join_quotable_texts(brief)

    def find_flaws(self, text: str, *destinations: Audience) -> Iterator[DraftFlaw]:
        """Yield the flaws of one text of an issue, such as mentions, commands, unknown links and hidden names.

        ``destinations`` are the readers of each repository in which the issue is filed.
        """
        prose, links, has_hidden_parts = read_rendered_markdown(text)
        if has_hidden_parts or strip_invisible_characters(text) != text:
            yield DraftFlaw.MARKUP
        if _MENTION.search(prose):
            yield DraftFlaw.MENTION
        slug = self._state.app.slug if self._state.app else "ecos"
        if any(is_addressed_to_bot(line, slug) for line in f"{text}\n{prose}".splitlines()):
            yield DraftFlaw.COMMAND
        addresses = {*links, *find_urls(prose), *find_downloaded_urls(text)}
        if self._by_model and not addresses <= find_urls(self._quotable_text):
            yield DraftFlaw.ADDRESS
        if not self._are_references_valid(text, prose, destinations):
            yield DraftFlaw.UNKNOWN_ITEM
        if self._has_hidden_name(f"{text}\n{prose}", destinations):
            yield DraftFlaw.HIDDEN_NAME
        repos = {self._brief.target.repo, *(readers.where.id for readers in destinations if readers.where)}
        if any(self._quotes_private_code(text, repo) for repo in repos):
            yield DraftFlaw.PRIVATE_CODE

    def _are_references_valid(self, text: str, prose: str, destinations: Sequence[Audience]) -> bool:
        """Return whether each reference in ``text`` means the same known item in the draft and in the filed issue.

        An unknown reference is allowed if the plan has it too: it may be an upstream item, or a name such as
        PKCS#11.
        """
        grammar = get_mention_grammar(self._audience)
        mentions = (
            sighting.mention
            for line in parse_markdown(text).lines
            for sighting in find_line_mentions(line, text, grammar)
        )
        cited: dict[str, ItemMention | None] = {text[mention.start : mention.end]: mention for mention in mentions}
        cited |= {
            reference: parse_single_item_reference(reference, 0, grammar)
            for reference in _ITEM_REFERENCE.findall(prose)
        }
        for words, mention in cited.items():
            item = mention and resolve_mention(mention, self._audience)
            filed = {mention and resolve_mention(mention, readers) for readers in destinations}
            if filed != {item} or not (item or re.search(rf"{re.escape(words)}(?![0-9])", self._quotable_text)):
                return False
        return True

    def _has_hidden_name(self, text: str, destinations: Sequence[Audience]) -> bool:
        """Return whether ``text`` names a repository that the readers of the plan or of an issue may not know of."""
        folded = text.casefold()
        resolve = partial(resolve_repository_name, audience=self._audience)
        for repo, repository in self._state.repositories.items():
            if repository.snapshot.name.name.casefold() not in folded:
                continue
            unaware = [readers for readers in (self._audience, *destinations) if not readers.can_name_repo(repo)]
            do_all_know_plan = all(readers.can_name_repo(self._brief.target.repo) for readers in unaware)
            known_text = self._quotable_text if do_all_know_plan else ""
            if unaware and self._reveals_hidden_repo(text, repository.snapshot, known_text):
                return True
            if not do_all_know_plan and repo in find_named_repositories(text, resolve):
                return True
        return False

    def _reveals_hidden_repo(self, text: str, hidden: RepositorySnapshot, known_text: str) -> bool:
        """Return whether ``text`` gives away the name of the repository ``hidden``.

        A name that ``known_text`` has, or that a visible repository has too, reveals nothing.
        """
        name = hidden.name.name
        if contains_whole_words(text, re.escape(str(hidden.name))):
            return not contains_whole_words(known_text, re.escape(str(hidden.name)))
        word = re.escape(name)
        if resolve_repository_name(name, self._audience) not in (None, hidden.id) or contains_whole_words(
            known_text, word
        ):
            return False
        if not name.isalpha():
            return contains_whole_words(text, word)
        # It may be an ordinary word, unless it has the name's capitals within a sentence.
        with_capitals = rf"(?<=\w )(?-i:{word})" if name.istitle() else f"(?-i:{word})"
        as_repository = rf"`{word}`|{word} ?#[0-9]+|{word} {_REPOSITORY_WORD}|{_REPOSITORY_WORD} {word}"
        return contains_whole_words(text, as_repository if name.islower() else f"{as_repository}|{with_capitals}")
