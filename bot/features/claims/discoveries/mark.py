"""The hidden last line of an issue that an agent discovered. It has what a restored ledger needs. Pure."""

import re

from bot.features.claims.inbounds import Kinship
from bot.frozen import dataclass
from bot.github.writes.marker import text_of
from bot.vocabulary import IssueId, Permission, RepoId

_ITEM = r"[0-9]{1,15}/[0-9]{1,9}"
_MARK = re.compile(
    rf"\n\n<!-- ecos:found ({'|'.join(Kinship)}) ({_ITEM}) ({_ITEM}|-) "
    rf"({'|'.join(Permission.__members__)}) ([0-9a-f]{{20}}) -->\Z"
)


@dataclass(frozen=True, slots=True)
class DiscoveryMark:
    """The issue was found at ``item``, and is a part of ``plan``. ``right``: of who stated those links.

    ``call``: a digest of what the agent sent, by which a repeated call is known.
    """

    kinship: Kinship
    item: IssueId
    plan: IssueId | None
    right: Permission
    call: str


def write_discovery_mark(mark: DiscoveryMark) -> str:
    item = _write_item(mark.item)
    plan = _write_item(mark.plan)
    return f"\n\n<!-- ecos:found {mark.kinship} {item} {plan} {mark.right.name} {mark.call} -->"


def read_discovery_mark(body: str) -> DiscoveryMark | None:
    """Read the body of an issue that ecos wrote. Only its end counts, since an agent's words stand above."""
    match = _MARK.search(text_of(body.replace("\r\n", "\n")))
    if match is None:
        return None
    kinship, item, plan, right, call = match.groups()
    parent = None if plan == "-" else _read_item(plan)
    return DiscoveryMark(Kinship(kinship), _read_item(item), parent, Permission[right], call)


def _write_item(item: IssueId | None) -> str:
    return f"{item.repo}/{item.number}" if item else "-"


def _read_item(text: str) -> IssueId:
    repo, number = text.split("/")
    return IssueId(RepoId(int(repo)), int(number))
