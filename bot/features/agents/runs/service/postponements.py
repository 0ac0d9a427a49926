"""Keeps track of the issues that are ready, but that runners skip for the moment."""

from bot.api.caller import Caller
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.service.issue_text import IssueChangeDetector
from bot.features.agents.runs.service.runner_calls import RunnerCalls

START_RETRY_DELAY = Duration(30_000)
"""How long an issue is skipped after GitHub did not show its pull request as open."""


class Postponements:
    """Knows which issues each profile skips for now, and why."""

    def __init__(self, runner_calls: RunnerCalls, issue_changes: IssueChangeDetector) -> None:
        self._runner_calls = runner_calls
        self._issue_changes = issue_changes
        self._postponed_starts: dict[tuple[str, IssueId], tuple[Instant, str]] = {}
        """For each profile and issue, until when the issue is skipped, and why."""

    def postpone_start(self, caller: Caller, item: IssueId, reason: str, end: Instant | None = None) -> None:
        """Skip ``item`` for a while, but no longer than until the ``end`` of the reason, if that is known."""
        retry_at = Instant(caller.ports.now() + START_RETRY_DELAY)
        until = min(retry_at, end or retry_at)
        self._postponed_starts[caller.holder.agent, item] = until, reason

    def map_postponed_starts(self, caller: Caller) -> dict[IssueId, str]:
        """Return the issues that the caller's profile skips for now, each with the reason."""
        now = caller.ports.now()
        profile = caller.holder.agent
        self._postponed_starts = {key: entry for key, entry in self._postponed_starts.items() if now < entry[0]}
        return {item: reason for (name, item), (_, reason) in self._postponed_starts.items() if name == profile}

    def list_postponed_issues(self, caller: Caller) -> set[IssueId]:
        """Return the issues to skip for now, since their start is postponed, a call about them is parked, or
        ecos has not read their last change.
        """
        return {
            *self._runner_calls.map_parked_issues(),
            *self.map_postponed_starts(caller),
            *self._issue_changes.list_issues_with_unread_changes(caller),
        }

    def explain_postponed_issues(self, caller: Caller, message: str) -> str:
        """Return ``message``, which says that nothing can start, with the reasons why issues are skipped for now."""
        if changed_issues := self._issue_changes.list_issues_with_unread_changes(caller):
            name = caller.format_item_name(changed_issues[0])
            return f"{name} has changed on GitHub, and waits until ecos has read that."
        sentences = [message]
        if postponed_starts := self.map_postponed_starts(caller):
            sentences.append(min(postponed_starts.values()))
        for item, advice in self._runner_calls.map_parked_issues().items():
            if item.repo in caller.works:
                sentences.append(f"{caller.format_item_name(item)} waits, since {advice}")
        return " ".join(sentences)
