"""The plans that a scan found, and which of them become master issues."""

import re
from collections.abc import Collection, Iterable, Iterator

from bot.cli.client.ledger import Opened
from bot.cli.output.formatting import columns, one_line
from bot.cli.scan.report import Data, Report
from bot.errors import UserMistake
from bot.system.terminal import get_program_name
from bot.vocabulary import IssueRef, ItemKind, RepoId

LISTED = 20
PROPOSED = 5
TITLE = 60
NONE = "none"
ALL = "all"
_NUMBER = re.compile("[0-9]{1,9}")


class Plans:
    """``listed``: the open plans in ``repos``; first the ``proposed`` ones, then the newest."""

    def __init__(self, ledger: Opened, repos: Collection[RepoId]) -> None:
        self._ledger = ledger
        self._repos = repos
        plans = Report(ledger.audience(), repos).plans()
        self.listed = [plan for plan in plans if plan["state"] == "open"]
        self.listed.sort(key=lambda plan: not _is_promising(plan))
        self.proposed: list[Data] = [*filter(_is_promising, self.listed)][:PROPOSED]

    def lines(self) -> Iterator[str]:
        rows = [
            (f"{place:>3}", plan["item"], f"{plan['done']} of {plan['total']} done", _title(plan))
            for place, plan in enumerate(self.listed[:LISTED], start=1)
        ]
        if rows:
            yield from columns(rows)
        if more := len(self.listed[LISTED:]):
            yield f"     and {more} more: `{get_program_name()} status` lists all"

    def answered(self, answer: str) -> tuple[IssueRef, ...]:
        """An answer may also have places in the list. Raises UserMistake."""
        words = answer.replace(",", " ").split()
        return self.named(self._at(int(w)) if _NUMBER.fullmatch(w) else w for w in words)

    def named(self, words: Iterable[str]) -> tuple[IssueRef, ...]:
        """The issues that ``words`` name. Raises UserMistake."""
        groups = {NONE: [], ALL: [plan["item"] for plan in self.listed]}
        items = (item for word in words for item in groups.get(word.casefold(), [word]))
        return tuple(dict.fromkeys(map(self._issue, items)))

    def _at(self, place: int) -> str:
        if not 1 <= place <= len(self.listed[:LISTED]):
            raise UserMistake(f"The list has no row {place}: for an issue, write REPO#{place}")
        return str(self.listed[place - 1]["item"])

    def _issue(self, words: str) -> IssueRef:
        state = self._ledger.state
        item = self._ledger.meant(words)
        ref = IssueRef(state.repositories[item.repo].snapshot.name, item.number)
        if item.repo not in self._repos:
            raise UserMistake(f"{ref.repo} is not among the selected repositories of the owners")
        if item not in state.items or state.items[item].kind is not ItemKind.ISSUE:
            raise UserMistake(f"{ref} is no issue: check the number")
        return ref


def _is_promising(plan: Data) -> bool:
    """It has open work, and is not known to be an outsider's."""
    return bool(plan["trusted"] and plan["done"] < plan["total"])


def _title(plan: Data) -> str:
    title = one_line(plan["title"] or "")
    return title if len(title) <= TITLE else f"{title[: TITLE - 1]}…"
