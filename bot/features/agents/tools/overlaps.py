"""Records the paths that a claim will change, and reports where they overlap with those of other claims.

An agent is shown only its own paths, never the text that another agent gave.
"""

from collections.abc import Awaitable, Callable, Iterator
from itertools import islice, takewhile

from bot.api.arguments import Outcome, PathOverlap
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index, IssueId
from bot.config.values import quote_for_error
from bot.features.agents.claims.paths import (
    CLAIMED_PATHS,
    ClaimPaths,
    PathsReported,
    digest_path,
    find_overlapping_positions,
    list_paths_of_other_holders,
)
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import CLAIMS

MAX_PATHS_PER_CLAIM = 100
MAX_PATH_CHARS = 300
MAX_SHOWN_OVERLAPS = 10
"""The maximum number of overlaps that are shown for one claim, and also of paths for one overlap."""


async def claim_with_paths(
    calls: Calls, claim_issue: Callable[[Caller, tools.Claim], Awaitable[Outcome]], caller: Caller, params: tools.Claim
) -> Outcome:
    """Handle the tool ``claim``: claim the issue, record the given paths, and report overlaps with other claims.

    The given paths replace those that the claim had.
    """
    paths = sorted({_parse_path(path) for path in params.paths})
    if len(paths) > MAX_PATHS_PER_CLAIM:
        raise UserMistake(f"nothing was done: give at most {MAX_PATHS_PER_CLAIM} paths, or their folders")
    item = caller.resolve_workable_item(params.item)
    outcome = await claim_issue(caller, params)
    if not outcome["ok"]:
        return outcome
    token = Index(outcome.get("token") or params.token or 0)
    digests = tuple(map(digest_path, paths))
    previous_paths = CLAIMED_PATHS.of(caller.state).get(item)
    if paths and (previous_paths is None or previous_paths.digests != digests):
        text = calls.build_text("\n".join("/".join(parts) or "." for parts in paths), item)
        await calls.submit_and_await_decision(PathsReported(item, ClaimPaths(token, text.id, digests)), text)
    if path_overlaps := list_overlaps(caller, item):
        outcome["overlaps"] = path_overlaps
        outcome["message"] += " Others change some of your paths: see `overlaps`."
    return outcome


def list_overlaps(caller: Caller, item: IssueId) -> list[PathOverlap]:
    """Return the first few overlaps between the paths of the caller's claim of ``item`` and those of other claims."""
    return [*islice(_iterate_overlaps(caller, item), MAX_SHOWN_OVERLAPS)]


def _iterate_overlaps(caller: Caller, item: IssueId) -> Iterator[PathOverlap]:
    state = caller.state
    own_paths = CLAIMED_PATHS.of(state).get(item)
    claims = CLAIMS.of(state)
    if own_paths is None or item not in claims or not claims[item].holder.is_same(caller.holder):
        return
    for other_item, other_paths in list_paths_of_other_holders(item, state):
        if positions := find_overlapping_positions(own_paths, other_paths):
            lines = (caller.get_stored_text(own_paths.text) or "").splitlines()
            yield {
                "item": str(caller.format_item_name(other_item)),
                "holder": claims[other_item].holder.inbox,
                "paths": [lines[position] for position in positions[:MAX_SHOWN_OVERLAPS] if position < len(lines)],
            }


def _parse_path(path: str) -> tuple[str, ...]:
    """Split a path from the repository's root into its components. Raises UserMistake for any other path.

    A pattern with ``*`` stands for the folder in which the pattern begins.
    """
    parts = path.strip().replace("\\", "/").split("/")
    is_outside_repository = not parts[0] or parts[0].endswith(":") or ".." in parts
    if is_outside_repository or not path.isprintable() or len(path) > MAX_PATH_CHARS:
        raise UserMistake(
            f"nothing was done: {quote_for_error(path)} is no path from the repository's root, such as src/cache.py"
        )
    literal_parts = takewhile(lambda part: "*" not in part, parts)
    return tuple(part for part in literal_parts if part not in ("", "."))
