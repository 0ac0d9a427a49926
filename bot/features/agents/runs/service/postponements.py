"""Keeps track of the issues that are ready, but that runners skip for the moment."""

from typing import NamedTuple

from bot.api.caller import Caller
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.service.issue_text import IssueChangeDetector
from bot.features.agents.runs.service.runner_calls import RunnerCalls

START_RETRY_DELAY = Duration(30_000)
"""How long an issue is skipped after GitHub did not show its pull request as open."""


class _PostponedStart(NamedTuple):
    until: Instant
    reason: str
    is_lasting: bool
    """Whether the next try will most likely be postponed too, unless a person acts."""


class Postponements:
    """Knows which issues each profile skips for now, and why."""

    def __init__(self, runner_calls: RunnerCalls, issue_changes: IssueChangeDetector) -> None:
        self._runner_calls = runner_calls
        self._issue_changes = issue_changes
        self._postponed_starts: dict[tuple[str, IssueId], _PostponedStart] = {}
        """For each profile and issue, until when the issue is skipped, and why."""

    def postpone_start(
        self, caller: Caller, item: IssueId, reason: str, end: Instant | None = None, *, is_lasting: bool = False
    ) -> None:
        """Skip ``item`` for a while, but no longer than until the ``end`` of the reason, if that is known."""
        retry_at = Instant(caller.ports.now() + START_RETRY_DELAY)
        until = min(retry_at, end or retry_at)
        self._postponed_starts[caller.holder.agent, item] = _PostponedStart(until, reason, is_lasting)

    def may_start_soon(self, caller: Caller) -> bool:
        """Return whether the caller's profile skips an issue for a reason that ends by itself."""
        return not all(start.is_lasting for start in self._map_postponed_starts(caller).values())

    def _map_postponed_starts(self, caller: Caller) -> dict[IssueId, _PostponedStart]:
        """Return the issues that the caller's profile skips for now."""
        now = caller.ports.now()
        profile = caller.holder.agent
        self._postponed_starts = {key: start for key, start in self._postponed_starts.items() if now < start.until}
        return {item: start for (name, item), start in self._postponed_starts.items() if name == profile}

    def list_postponed_issues(self, caller: Caller) -> set[IssueId]:
        """Return the issues to skip for now, since their start is postponed, a call about them is parked, or
        ecos has not read their last change.
        """
        return {
            *self._runner_calls.map_parked_issues(),
            *self._map_postponed_starts(caller),
            *self._issue_changes.list_issues_with_unread_changes(caller),
        }

    def explain_postponed_issues(self, caller: Caller, message: str) -> str:
        """Return ``message``, which says that nothing can start, with the reasons why issues are skipped for now."""
        if changed_issues := self._issue_changes.list_issues_with_unread_changes(caller):
            name = caller.format_item_name(changed_issues[0])
            return f"{name} has changed on GitHub, and waits until ecos has read that."
        sentences = [message]
        if postponed_starts := self._map_postponed_starts(caller):
            sentences.append(min(start.reason for start in postponed_starts.values()))
        for item, advice in self._runner_calls.map_parked_issues().items():
            if item.repo in caller.works:
                sentences.append(f"{caller.format_item_name(item)} waits, since {advice}")
        return " ".join(sentences)
