"""Shows whose turn it is at an issue, or at the pieces of a plan, for ``ecos status`` and ``ecos why``."""

from collections.abc import Iterator
from copy import replace
from typing import TypedDict

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.client.service import find_present_time, read_live_facts
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, strip_github_markup
from bot.features.agents.runs.turn import Mover, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.texts import render_turn_with_mover
from bot.orchestrator.why.bot_report import BotReport
from bot.state.views import get_issue_ref
from bot.text.advice import get_fact, list_command_lines
from bot.work.plan import find_remaining_items


class TurnRow(TypedDict):
    item: str
    who: Mover
    cause: TurnCause
    text: str


def list_turn_rows(ledger: LedgerView, report: BotReport | None, item: IssueId) -> list[TurnRow]:
    """Describe the turns at ``item`` and at all that it waits for.

    ``report`` is None for a view of the past, which has no turns: the log does not say which runners were there.
    """
    if report is None:
        return []
    audience = replace(ledger.build_audience(), now=find_present_time(report, ledger.state))
    finder = TurnFinder(audience.work, read_live_facts(report))
    items = finder.asked_work & {item, *find_remaining_items(item, audience.work)}
    return [
        TurnRow(
            item=str(get_issue_ref(ledger.state, turn.item)),
            who=turn.mover,
            cause=turn.cause,
            text=strip_github_markup(render_turn_with_mover(turn, audience, audience.language)),
        )
        for turn in map(finder.find_turn, sorted(items))
    ]


def print_turns(rows: list[TurnRow]) -> None:
    for line in describe_turns(rows):
        print_safe_text(line)


def describe_turns(rows: list[TurnRow]) -> Iterator[str]:
    """Yield each cause with its commands, those of a person first. The status says already what is blocked."""
    persons_first = sorted(rows, key=lambda row: row["who"] is not Mover.PERSON)
    for cause in dict.fromkeys(row["cause"] for row in persons_first):
        first, *others = (row for row in rows if row["cause"] is cause)
        if cause is not TurnCause.BLOCKED:
            more = f" {len(others)} more like this." if others else ""
            yield collapse_whitespace(get_fact(first["text"])) + more
            yield from (f"  {line}" for line in list_command_lines(first["text"]))
