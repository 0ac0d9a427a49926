"""Finds the repositories that a plan names, or was given. Pure.

Many repositories are called by common words, such as ``docs`` or ``tests``. So such a word counts only where
a sentence says that work goes there, or where a plan uses it as a label.
"""

import re
from collections.abc import Callable, Iterator
from functools import partial

from bot.basics.vocabulary import IssueId, RepoId
from bot.crews.brief import Brief
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.features.agents.split_drafts.passages import footer
from bot.orchestrator.say.audience import Audience
from bot.text.lazy_pattern import compile_lazily

type RepositoryResolver[Repo] = Callable[[str], Repo | None]
"""Returns the id or the full name of the repository that ``NAME`` or ``OWNER/NAME`` means, if there is one."""

_CONTEXT_CHARS = 40
_WORD = compile_lazily(r"\.?\w(?:[\w./-]*\w)?")
_ARTICLE = r"(?:(?:the|both|my|our|le|la|les|mon|ma|notre)\s+|l['’])?"
_FILE_OF = rf"(?:(?:(?-i:[A-Z]{{5,}})|[\w/-]*\.\w+)\s+(?:(?:of|de|du)\s+|d['’]){_ARTICLE})?"
"""Matches a file before its repository, as in "in the README of api"."""
_BEFORE_PLACE = compile_lazily(
    r"\b(?:to|in|into|on|across|from|between|repos?|repository|repositories"
    rf"|dans|à|au|sur|vers|entre|côté|dépôts?)\s?:?\s+{_ARTICLE}{_FILE_OF}\Z",
    re.IGNORECASE,
)
_BEFORE_OWNER = compile_lazily(rf"\b(?:(?:for|of|pour|de|du)\s+|d['’]){_ARTICLE}\Z", re.IGNORECASE)
_BETWEEN_NAMES = compile_lazily(
    rf"\s*(?:,|,?\s*(?:and|et|&|\+))\s*(?:(?:for|of|pour|de|du)\s+|d['’])?{_ARTICLE}", re.IGNORECASE
)
_AFTER_VERB = compile_lazily(r" (?:the|an?|it|them|all|each|every)\b", re.IGNORECASE)
_LABEL = compile_lazily(
    r"(?:^[\W\dx]*|\d )@\s?[:—]|[\[(]@[\])]|\|\s*@\s*\||^#+ (?:.*: )?@\s*$|@ repo(?:sitory)?\b", re.MULTILINE
)
"""Matches a name, written as ``@``, that labels a line, a heading or a row."""


def list_plan_repositories(brief: Brief, text: str, audience: Audience) -> list[RepoId]:
    """List the plan's own repository, and then those that were chosen or else those that ``text`` names.

    ``text`` is the plan's whole text. The plan's readers may know of each, but perhaps not see its code.
    """
    resolve = partial(resolve_repository_name, audience=audience)
    repos = list_chosen_repositories(brief, audience) or find_named_repositories(text, resolve)
    return [*dict.fromkeys((brief.target.repo, *repos))]


def list_chosen_repositories(brief: Brief, audience: Audience) -> list[RepoId]:
    """List the repositories that were chosen for a split, as far as the plan's readers may still know of them."""
    return [repo for name in brief.chosen_repositories if (repo := resolve_repository_name(name, audience))]


def list_given_repositories(plan: IssueId, audience: Audience) -> list[RepoId]:
    """List the repositories that a person chose for a typed plan, as far as its readers may know of them."""
    body = audience.state.items[plan].body
    names = read_given_names((body and audience.words(body)) or "")
    return [repo for name in names if (repo := resolve_repository_name(name, audience))]


def read_given_names(description: str) -> list[str]:
    """Return the names in the line "Repositories:", which ends the master issue of a typed plan."""
    lines = footer.GIVEN_REPOSITORIES.findall(description)
    return _WORD.findall(lines[-1]) if lines else []


def find_named_repositories[Repo](text: str, resolve: RepositoryResolver[Repo]) -> list[Repo]:
    """List the repositories in which ``text`` asks for work, in the order of the text.

    In "support for docs in api", only ``api`` is one: "for" and "of" count only if no place is named.
    """
    text = re.sub(r"[`*\"«»“”@]", "", text)
    places: list[Repo] = []
    owners: list[Repo] = []
    last_list = None
    last_end = 0
    for word, repo in find_repository_words(text, resolve):
        before = text[max(0, word.start() - _CONTEXT_CHARS) : word.start()]
        after = text[word.end() : word.end() + _CONTEXT_CHARS]
        if after.startswith("#"):  # An item is cited.
            last_list = owners
        elif last_list is not None and _BETWEEN_NAMES.fullmatch(text, last_end, word.start()):
            last_list = None if _AFTER_VERB.match(after) else last_list
        elif not word[0].isalpha() or _LABEL.search(f"{before}@{after}"):
            last_list = places
        elif before.lower().endswith("to ") and _AFTER_VERB.match(after):  # "to test the login"
            last_list = None
        elif _BEFORE_PLACE.search(before):
            last_list = places
        else:
            last_list = owners if _BEFORE_OWNER.search(before) else None
        if last_list is not None:
            last_list.append(repo)
        last_end = word.end()
    return [*dict.fromkeys(places or owners)]


def find_repository_words[Repo](text: str, resolve: RepositoryResolver[Repo]) -> Iterator[tuple[re.Match[str], Repo]]:
    """Yield each word of ``text`` that is the name of a repository, whatever it means there."""
    repo_by_word = {word: resolve(word) for word in set(_WORD.findall(text))}
    for word in _WORD.finditer(text):
        if (repo := repo_by_word[word[0]]) is not None:
            yield word, repo
