"""Chooses the branch for the work on an issue, and its base."""

import re
import unicodedata
from collections.abc import Iterable
from itertools import chain, count

from bot.errors import Outage
from bot.runner.git.clone import ORIGIN, PREFIX
from bot.runner.git.obstacles import PullClosed
from bot.runner.git.program import shown
from bot.runner.pulls import Pulls, Remote
from bot.vocabulary import IssueRef

SLUG_LENGTH = 40
_NO_BRANCH = re.compile(
    r'[\x00-\x20\x7f~^:?*\[\\<>|"]|\.\.|@\{|//|(^|/)\.|\.lock(/|$)|^[-/]|[/.]$|^@?$|^HEAD$'
)


def branch_for(number: int, title: str) -> str:
    letters = unicodedata.normalize("NFKD", title).encode("ascii", "ignore").decode().lower()
    slug = "-".join(re.findall("[a-z0-9]+", letters))[:SLUG_LENGTH]
    return f"{PREFIX}{number}-{slug}".rstrip("-")


def check_branch_name(name: str, ref: IssueRef) -> None:
    """Raise Outage for a name that git or a file system would read as something else."""
    if _NO_BRANCH.search(name):
        raise Outage(f"the runner cannot use the branch {shown(name)} of {ref.repo}")


async def find_base(pulls: Pulls, ref: IssueRef, remote: Remote, branch: str) -> str | None:
    """Find the base of ``branch``; ``None`` if a person has merged or rejected its pull request."""
    pull = await pulls.newest(ref.repo, branch)
    if pull is not None and pull.state != "open":
        return None
    base = pull.base if pull else remote.default_branch
    check_branch_name(base, ref)
    return base


async def check_not_rejected(pulls: Pulls, ref: IssueRef, joint_branch: str) -> None:
    """Raise PullClosed if a person has rejected what is on a plan's branch. The bot may not have read that yet."""
    pull = await pulls.newest(ref.repo, joint_branch)
    if pull is not None and pull.state == "closed":
        raise PullClosed("the pull request of its plan was closed meanwhile")


def list_earlier_branches(refs: Iterable[str], number: int) -> list[str]:
    """List the branches that runners made for an issue, under any title. GitHub's come first."""
    own = re.compile(f"(?:refs/heads/|{ORIGIN})({PREFIX}{number}(?:-[a-z0-9-]+)?)")
    matches = map(own.fullmatch, sorted(refs, reverse=True))
    return [match[1] for match in matches if match]


async def choose_branch(
    pulls: Pulls, ref: IssueRef, remote: Remote, earlier: Iterable[str], name: str
) -> tuple[str, str]:
    """Choose the first branch whose pull request has not ended, with its base: an earlier one, or ``name-2``."""
    candidates = chain(dict.fromkeys((*earlier, name)), (f"{name}-{nth}" for nth in count(2)))
    while True:
        branch = next(candidates)
        if base := await find_base(pulls, ref, remote, branch):
            return branch, base
