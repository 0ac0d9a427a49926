"""Decides which base and which merge method to propose for a repository. Pure."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from bot.basics.branch_names import BRANCH_PREFIX, is_usable_branch_name
from bot.basics.vocabulary import RepoName
from bot.github.merged_pulls import MergedPull, MergeHistory
from bot.record.policy import MergeMethod

RECENT_PULLS = 10
MIN_PULLS = 2
"""A single pull request shows no habit."""


@dataclass(frozen=True, slots=True)
class Convention:
    """A value for one repository under a key of the policy, which most of its recent pull requests show."""

    repository: RepoName
    key: Literal["base_branches", "merge_method"]
    value: str
    matching_count: int
    total_count: int


def find_conventions(repository: RepoName, history: MergeHistory) -> Iterator[Convention]:
    """Yield each convention of ``repository`` that differs from what ecos does without a setting."""
    pulls = _select_ordinary_pulls(history)
    for branch, count in Counter(pull.base for pull in pulls if not pull.is_base_deleted).items():
        if _is_most(count, pulls) and branch != history.default_branch and _can_be_base(branch):
            yield Convention(repository, "base_branches", branch, count, len(pulls))
    squashed_count = sum(pull.is_squashed for pull in pulls)
    # Where merge commits are forbidden, ecos squashes anyway.
    if _is_most(squashed_count, pulls) and history.allows_squashes and history.allows_merge_commits:
        yield Convention(repository, "merge_method", MergeMethod.SQUASH.value, squashed_count, len(pulls))


def _select_ordinary_pulls(history: MergeHistory) -> list[MergedPull]:
    # A release from develop into main has its own base and method, and so has the merge back.
    lasting_branches = {history.default_branch, *(pull.base for pull in history.pulls if not pull.is_base_deleted)}
    # Dependabot sends its security updates to the default branch, wherever people work.
    pulls = [pull for pull in history.pulls if pull.head not in lasting_branches and not pull.is_by_bot]
    return pulls[:RECENT_PULLS]


def _is_most(count: int, pulls: Sequence[MergedPull]) -> bool:
    return count >= MIN_PULLS and count > len(pulls) / 2


def _can_be_base(branch: str) -> bool:
    return is_usable_branch_name(branch) and not branch.casefold().startswith((BRANCH_PREFIX, "refs/"))
