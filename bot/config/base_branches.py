"""Parses the policy's key ``base_branches``, which names the branch on which a repository's work is based."""

import re

from bot.basics.branch_names import BRANCH_PREFIX, is_usable_branch_name
from bot.basics.vocabulary import RepoName
from bot.config.document import Entry
from bot.config.file_keys import ConfigFileReader
from bot.config.values import quote_for_error
from bot.record.policy import BaseBranch

_WILDCARD = re.compile(r"[*?]")


def parse_base_branches(reader: ConfigFileReader) -> tuple[BaseBranch, ...]:
    """Return the base of each repository under ``base_branches``, and collect mistakes in ``reader``."""
    bases: dict[RepoName, BaseBranch] = {}
    with reader.collect_mistake():
        for name, entry in reader.table["base_branches"].iter_mapping("{acme/api: develop}"):
            with reader.collect_mistake():
                repo = reader.parse_repository(name, entry)
                if _WILDCARD.search(name):
                    raise entry.build_key_mistake("patterns are not read here: name each repository")
                if repo.casefold() in bases:
                    raise entry.build_key_mistake(f"{repo} is given twice: keep one")
                bases[repo.casefold()] = BaseBranch(repo, _parse_branch_name(entry))
    return tuple(bases.values())


def _parse_branch_name(entry: Entry) -> str:
    name = entry.parse_name()
    if not is_usable_branch_name(name) or name.startswith("refs/"):
        raise entry.build_mistake(
            f"{quote_for_error(name)} is no name of a branch: write it as GitHub lists it, such as develop"
        )
    if name.casefold().startswith(BRANCH_PREFIX):
        raise entry.build_mistake(f"runners push to the branches under {BRANCH_PREFIX}: name another branch")
    return name
