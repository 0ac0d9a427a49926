"""Checks the arguments of tools beyond their types. Each function raises UserMistake."""

import re

from bot.agents.caller import Caller
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.claims.acts import LONGEST
from bot.state.visibility import may_know
from bot.vocabulary import DAY, HOUR, Duration, IssueId, Relation

MINUTE = Duration(60_000)
SIZES = {"note": 4_000, "title": 256, "body": 20_000}
"""Characters, at most."""


def checked(what: str, words: str) -> str:
    if not words.strip() or len(words) > SIZES[what]:
        raise UserMistake(
            f"nothing was done: a {what} has 1 to {SIZES[what]:,} characters, and this one has {len(words.strip()):,}"
        )
    return words.encode(errors="replace").decode()


def duration_of(words: str | None) -> Duration | None:
    if not words:
        return None
    found = re.fullmatch(r"([0-9]+) ?([mhd])", words.strip().lower())
    duration = int(found[1]) * {"m": MINUTE, "h": HOUR, "d": DAY}[found[2]] if found else 0
    if not MINUTE <= duration <= LONGEST:
        raise UserMistake(
            f"{quoted(words)} is no time for a claim: write 30m, 2h or 3d, at most 30d"
        )
    return Duration(duration)


def pull_for(caller: Caller, item: IssueId, words: str | None) -> IssueId | None:
    """The pull request that ``words`` name. One that is hidden from the readers of ``item`` cannot hold it."""
    state, named = caller.state, caller.workable(words) if words else None
    if named is not None and not state.items[named].is_open_pull:
        raise UserMistake(f"{caller.name(named)} is no open pull request: check the number")
    links = (one for one in state.links_at(item) if one.relation is Relation.CLOSES)
    for pull in (named,) if named else (one.source for one in links):
        is_open = (
            pull.repo in caller.sees and pull in state.items and state.items[pull].is_open_pull
        )
        if is_open and not may_know(state, pull.repo, item.repo):
            raise UserMistake(
                f"readers of {caller.name(item)} may not see {caller.name(pull)}: "
                "keep your claim, and call done after the merge"
            )
    return named
