"""Chooses the branch for the work on an issue, and the base branch of its pull request."""

import re
import unicodedata
from collections.abc import Iterable
from itertools import chain, count

from bot.basics.branch_names import BRANCH_PREFIX, is_usable_branch_name
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.program import sanitize_message
from bot.runner.git.push_errors import PullClosed
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository

MAX_SLUG_LENGTH = 40


def build_branch_name(number: int, title: str) -> str:
    """Build the name of an issue's branch from its number and title, such as ``ecos/12-fix-login``."""
    ascii_title = unicodedata.normalize("NFKD", title).encode("ascii", "ignore").decode().lower()
    slug = "-".join(re.findall("[a-z0-9]+", ascii_title))[:MAX_SLUG_LENGTH]
    return f"{BRANCH_PREFIX}{number}-{slug}".rstrip("-")


def check_branch_name(name: str, ref: IssueRef) -> None:
    """Raise Outage if git or a file system would read the branch name ``name`` as something else."""
    if not is_usable_branch_name(name):
        raise Outage(f"the runner cannot use the branch {sanitize_message(name)} of {ref.repo}")


async def find_base_branch(pulls: PullRequestClient, ref: IssueRef, branch: str, base_of_new_pull: str) -> str | None:
    """Return the base branch of the pull request of ``branch``, or ``base_of_new_pull`` if it has none.

    The result is ``None`` if a person has merged or rejected the pull request.
    """
    pull = await pulls.find_branch_pull(ref.repo, branch)
    if pull is not None and pull.state != "open":
        return None
    base = pull.base if pull else base_of_new_pull
    check_branch_name(base, ref)
    return base


async def find_base_of_pull(
    pulls: PullRequestClient, pull: IssueRef, remote: RemoteRepository, branch: str
) -> str | None:
    """Return the base branch of ``pull``, or ``None`` unless it is open and comes from ``branch`` of ``remote``."""
    branches = await pulls.find_open_branches(pull, remote)
    if branches is None or branches.head != branch:
        return None
    check_branch_name(branches.base, pull)
    return branches.base


async def check_not_rejected(pulls: PullRequestClient, ref: IssueRef, shared_branch: str) -> None:
    """Raise PullClosed if a person has closed the pull request of a plan's branch without merging it.

    This asks GitHub, since the bot may not have read the rejection yet.
    """
    pull = await pulls.find_branch_pull(ref.repo, shared_branch)
    if pull is not None and pull.state == "closed":
        raise PullClosed("the pull request of its plan was closed meanwhile")


def list_earlier_branches(refs: Iterable[str], number: int) -> list[str]:
    """List the branches that runners made for an issue, under any title. Those on GitHub come before local ones."""
    branch_pattern = re.compile(f"(?:refs/heads/|{ORIGIN_REF_PREFIX})({BRANCH_PREFIX}{number}(?:-[a-z0-9-]+)?)")
    matches = map(branch_pattern.fullmatch, sorted(refs, reverse=True))
    return [match[1] for match in matches if match]


async def choose_branch(
    pulls: PullRequestClient, ref: IssueRef, earlier_branches: Iterable[str], name: str, base_of_new_pull: str
) -> tuple[str, str]:
    """Return the first branch whose pull request has not ended, together with its base branch.

    The candidates are ``earlier_branches``, then ``name``, then ``name-2``, ``name-3`` and so on.
    """
    candidates = chain(dict.fromkeys((*earlier_branches, name)), (f"{name}-{suffix}" for suffix in count(2)))
    while True:
        branch = next(candidates)
        if base := await find_base_branch(pulls, ref, branch, base_of_new_pull):
            return branch, base
