"""What the end of a filed issue says about its split: the plan, its lines, and what the issue depends on. Pure.

The footer names the plan. A hidden line below it has the rest; issues that an earlier release filed lack it.
"""

import re
from collections.abc import Iterable

from bot.crews.brief import WORDS_LIMIT
from bot.frozen import dataclass
from bot.github.writes.marker import digest, text_of
from bot.state.model import State
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.relations import grammar
from bot.vocabulary import IssueId, IssueRef, RepoId, RepoName

_FOOTER = re.compile(
    r"^---\n[^\n#/]+ (?P<owner>[\w.-]+)/(?P<name>[\w.-]+)#(?P<number>[0-9]{1,9})\. [^\n]*`[0-9a-f]{8}`[^\n]*\Z",
    re.MULTILINE,
)
_DETAILS = re.compile(
    r"\n\n<!-- ecos:part lines(?P<lines>(?: [0-9a-f]{20})*) needs(?P<needs>(?: [0-9]{1,15}/[0-9]{1,9})*) -->"
)


@dataclass(frozen=True, slots=True)
class SplitOrigin:
    """``lines``: digests of the words of the plan's lines that the issue is for."""

    plan: IssueRef
    lines: frozenset[str]
    needs: tuple[IssueId, ...]


def write_details(lines: Iterable[str], needs: Iterable[IssueId]) -> str:
    """Return what follows the footer."""
    blockers = (f"{item.repo}/{item.number}" for item in needs)
    words = ("ecos:part", "lines", *sorted(lines), "needs", *blockers)
    return f"\n\n<!-- {' '.join(words)} -->"


def without_details(body: str) -> str:
    return _DETAILS.sub("", body.replace("\r\n", "\n"))


def read_origin(body: str) -> SplitOrigin | None:
    """Read the body of an issue that ecos wrote. Only its end counts, since an agent's words may stand above."""
    text = text_of(body.replace("\r\n", "\n"))
    footer = _FOOTER.search(without_details(text).rstrip())
    if footer is None:
        return None
    plan = IssueRef(RepoName(footer["owner"], footer["name"]), int(footer["number"]))
    lines, needs = (_DETAILS.findall(text) or [("", "")])[-1]
    pairs = (blocker.split("/") for blocker in needs.split())
    blockers = tuple(IssueId(RepoId(int(repo)), int(number)) for repo, number in pairs)
    return SplitOrigin(plan, frozenset(lines.split()), blockers)


def find_plan(origin: SplitOrigin, state: State) -> IssueId | None:
    home = state.resolve_repository_name(origin.plan.repo)
    if home is None:
        return None
    plan = IssueId(home.snapshot.id, origin.plan.number)
    return state.moved.get(plan, plan)


def digest_lines(description: str) -> dict[int, str]:
    """Return the digest of each entry's words, by its start."""
    entries = outline(read(description), grammar(), WORDS_LIMIT)
    return {entry.start: digest(entry.words) for entry in entries}
