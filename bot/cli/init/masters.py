"""Lists the plans that a scan found, and parses the user's choice of which become master issues."""

import re
from collections.abc import Collection, Iterable, Iterator

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueRef, ItemKind, Language, RepoId
from bot.cli.client.ledger import LedgerView
from bot.cli.output.formatting import align_columns, collapse_whitespace, format_count
from bot.cli.scan.report import PlanReport
from bot.cli.scan.rows import ScannedPlan
from bot.system.terminal import get_program_name
from bot.work.texts import render_also_open

MAX_LISTED_PLANS = 20
MAX_PROPOSED_PLANS = 5
MAX_TITLE_LENGTH = 60
NO_PLANS = "none"
ALL_PLANS = "all"
_ROW_NUMBER = re.compile("[0-9]{1,9}")


class PlanMenu:
    """The numbered list of open plans in ``repos``, from which the user chooses the master issues."""

    def __init__(self, ledger: LedgerView, repos: Collection[RepoId]) -> None:
        self._ledger = ledger
        self._repos = repos
        self._report = PlanReport(ledger.build_audience(), repos)
        plans = self._report.list_plans()
        self.listed = [plan for plan in plans if plan["state"] == "open"]
        """The open plans: first the proposed ones, then the newest."""
        self.listed.sort(key=lambda plan: not _is_worth_proposing(plan))
        self.proposed: list[ScannedPlan] = [*filter(_is_worth_proposing, self.listed)][:MAX_PROPOSED_PLANS]
        """The plans that ecos suggests as master issues."""

    def render_lines(self, named: Iterable[IssueRef]) -> Iterator[str]:
        """Yield the number of open plans, a numbered row for each of the first, and a line that counts the rest.

        The issues that the user has ``named`` as master issues are plans, even if the scan did not take them for any.
        """
        plans = [*self._describe_unlisted_plans(named), *self.listed]
        yield f"\n{format_count(len(plans), 'open plan')}{':' if plans else '.'}"
        rows = [
            (f"{row_number:>3}", plan["item"], _describe_count(plan), _shorten_title(plan))
            for row_number, plan in enumerate(plans[:MAX_LISTED_PLANS], start=1)
        ]
        if rows:
            yield from align_columns(rows)
        if hidden_count := len(plans[MAX_LISTED_PLANS:]):
            yield f"     and {hidden_count} more: `{get_program_name()} status` lists all"

    def parse_answer(self, answer: str) -> tuple[IssueRef, ...]:
        """Return the issues that the user's typed answer names, by reference or by row number in the list.

        Raises UserMistake if a word names no suitable issue.
        """
        words = answer.replace(",", " ").split()
        return self.resolve_issues(
            self._get_item_in_row(int(word)) if _ROW_NUMBER.fullmatch(word) else word for word in words
        )

    def resolve_issues(self, words: Iterable[str]) -> tuple[IssueRef, ...]:
        """Return the issues that ``words`` name, without duplicates. A word may also be ``all`` or ``none``.

        Raises UserMistake if a word names no suitable issue.
        """
        groups = {NO_PLANS: [], ALL_PLANS: [plan["item"] for plan in self.listed]}
        items = (item for word in words for item in groups.get(word.casefold(), [word]))
        return tuple(dict.fromkeys(map(self._resolve_issue, items)))

    def _describe_unlisted_plans(self, issues: Iterable[IssueRef]) -> list[ScannedPlan]:
        """Describe as plans those of ``issues`` that are open and not in the list."""
        listed_items = {plan["item"] for plan in self.listed}
        items = (self._ledger.resolve_item(str(issue)) for issue in issues)
        return [
            plan
            for plan in map(self._report.build_roll_up, items)
            if plan["state"] == "open" and plan["item"] not in listed_items
        ]

    def _get_item_in_row(self, row_number: int) -> str:
        if not 1 <= row_number <= len(self.listed[:MAX_LISTED_PLANS]):
            raise UserMistake(f"The list has no row {row_number}: for an issue, write REPO#{row_number}")
        return str(self.listed[row_number - 1]["item"])

    def _resolve_issue(self, reference: str) -> IssueRef:
        """Return the issue that ``reference`` names. Raises UserMistake unless it is an issue of a selected
        repository.
        """
        state = self._ledger.state
        item = self._ledger.resolve_item(reference)
        ref = IssueRef(state.repositories[item.repo].snapshot.name, item.number)
        if item.repo not in self._repos:
            raise UserMistake(f"{ref.repo} is not among the selected repositories of the owners")
        if item not in state.items or state.items[item].kind is not ItemKind.ISSUE:
            raise UserMistake(f"{ref} is no issue: check the number")
        return ref


def _describe_count(plan: ScannedPlan) -> str:
    return f"{plan['done']} of {plan['total']} done{render_also_open(plan['also_open'], Language.ENGLISH)}"


def _is_worth_proposing(plan: ScannedPlan) -> bool:
    """Return whether the plan has open work and is not known to be written by an outsider."""
    return bool(plan["trusted"] and (plan["done"] < plan["total"] or plan["also_open"]))


def _shorten_title(plan: ScannedPlan) -> str:
    title = collapse_whitespace(plan["title"] or "")
    return title if len(title) <= MAX_TITLE_LENGTH else f"{title[: MAX_TITLE_LENGTH - 1]}…"
