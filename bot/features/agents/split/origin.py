"""Writes and parses what the end of a filed issue says about its split: the plan, its lines, and its blockers. Pure.

The footer names the plan. A hidden line below it has the rest; issues that an earlier release filed lack that
line.
"""

import re
from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, IssueRef, RepoId, RepoName
from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.github.writes.marker import hash_text, strip_marker
from bot.state.model import State
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.relations import build_grammar_settings

_FOOTER = re.compile(
    r"^---\n[^\n#/]+ (?P<owner>[\w.-]+)/(?P<name>[\w.-]+)#(?P<number>[0-9]{1,9})\. [^\n]*`[0-9a-f]{8}`[^\n]*\Z",
    re.MULTILINE,
)
_HIDDEN_DETAILS = re.compile(
    r"\n\n<!-- ecos:part lines(?P<lines>(?: [0-9a-f]{20})*) needs(?P<needs>(?: [0-9]{1,15}/[0-9]{1,9})*) -->"
)


class SplitOrigin(Record):
    """What the end of a filed issue says about the split that it comes from."""

    plan: IssueRef
    lines: frozenset[str]
    """The digests of the words of the plan's lines that the issue is for."""
    needs: tuple[IssueId, ...]


def render_hidden_details(lines: Iterable[str], needs: Iterable[IssueId]) -> str:
    """Render the HTML comment that follows the footer, with the digests of the plan's ``lines`` and the
    issue's blockers.
    """
    blockers = (f"{item.repo}/{item.number}" for item in needs)
    words = ("ecos:part", "lines", *sorted(lines), "needs", *blockers)
    return f"\n\n<!-- {' '.join(words)} -->"


def strip_hidden_details(body: str) -> str:
    return _HIDDEN_DETAILS.sub("", body.replace("\r\n", "\n"))


def parse_split_origin(body: str) -> SplitOrigin | None:
    """Parse the split's origin from the body of an issue that ecos wrote, or return None if it has no such footer.

    Only the end of the body counts, since an agent's words may stand above.
    """
    text = strip_marker(body.replace("\r\n", "\n"))
    footer = _FOOTER.search(strip_hidden_details(text).rstrip())
    if footer is None:
        return None
    plan = IssueRef(RepoName(footer["owner"], footer["name"]), int(footer["number"]))
    lines, needs = (_HIDDEN_DETAILS.findall(text) or [("", "")])[-1]
    pairs = (blocker.split("/") for blocker in needs.split())
    blockers = tuple(IssueId(RepoId(int(repo)), int(number)) for repo, number in pairs)
    return SplitOrigin(plan, frozenset(lines.split()), blockers)


def find_origin_plan(origin: SplitOrigin, state: State) -> IssueId | None:
    """Return the plan that ``origin`` names, following a transfer, or None if its repository is unknown."""
    repository = state.resolve_repository_name(origin.plan.repo)
    if repository is None:
        return None
    plan = IssueId(repository.snapshot.id, origin.plan.number)
    return state.transferred_to.get(plan, plan)


def digest_plan_entries(description: str) -> dict[int, str]:
    """Return the digest of the words of each entry in ``description``, keyed by the entry's start offset."""
    entries = read_outline_entries(parse_markdown(description), build_grammar_settings(), MAX_FACT_TEXT_LENGTH)
    return {entry.start: hash_text(entry.words) for entry in entries}
