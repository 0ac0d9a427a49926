"""``claim`` with ``paths``, and the overlaps in answers. An agent is told only its own paths, never another's words."""

from collections.abc import Awaitable, Callable, Iterator
from itertools import islice, takewhile

from bot.api.arguments import Outcome, Overlap
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.claims.paths import PATHS, Paths, PathsReported, digest, neighbours, overlapping
from bot.features.claims.tools import arguments as tools
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import Index, IssueId

MOST_PATHS = 100
LONGEST_PATH = 300
SHOWN = 10
"""Overlaps of one claim, and paths of one overlap."""


async def claim_with_paths(
    calls: Calls,
    claim: Callable[[Caller, tools.Claim], Awaitable[Outcome]],
    caller: Caller,
    asked: tools.Claim,
) -> Outcome:
    """The paths replace those that the claim had."""
    paths = sorted({_parts(path) for path in asked.paths})
    if len(paths) > MOST_PATHS:
        raise UserMistake(f"nothing was done: give at most {MOST_PATHS} paths, or their folders")
    item = caller.workable(asked.item)
    outcome = await claim(caller, asked)
    if not outcome["ok"]:
        return outcome
    token = Index(outcome.get("token") or asked.token or 0)
    digests = tuple(map(digest, paths))
    before = PATHS.of(caller.state).get(item)
    if paths and (before is None or before.digests != digests):
        text = calls.text("\n".join("/".join(parts) or "." for parts in paths), item)
        await calls.decide(PathsReported(item, Paths(token, text.id, digests)), text)
    if overlapped := overlaps(caller, item):
        outcome["overlaps"] = overlapped
        outcome["message"] += " Others change some of your paths: see `overlaps`."
    return outcome


def overlaps(caller: Caller, item: IssueId) -> list[Overlap]:
    """Those of the caller's claim of ``item``."""
    return [*islice(_overlaps(caller, item), SHOWN)]


def _overlaps(caller: Caller, item: IssueId) -> Iterator[Overlap]:
    state = caller.state
    own = PATHS.of(state).get(item)
    claims = CLAIMS.of(state)
    if own is None or item not in claims or not claims[item].holder.is_same(caller.holder):
        return
    for other, theirs in neighbours(item, state):
        if positions := overlapping(own, theirs):
            lines = (caller.words(own.text) or "").splitlines()
            yield {
                "item": str(caller.name(other)),
                "holder": claims[other].holder.inbox,
                "paths": [lines[nth] for nth in positions[:SHOWN] if nth < len(lines)],
            }


def _parts(path: str) -> tuple[str, ...]:
    """A pattern stands for the folder in which it begins. Raises UserMistake."""
    parts = path.strip().replace("\\", "/").split("/")
    outside = not parts[0] or parts[0].endswith(":") or ".." in parts
    if outside or not path.isprintable() or len(path) > LONGEST_PATH:
        raise UserMistake(
            f"nothing was done: {quoted(path)} is no path from the repository's root, such as src/cache.py"
        )
    fixed = takewhile(lambda part: "*" not in part, parts)
    return tuple(part for part in fixed if part not in ("", "."))
