"""Defines the calls and facts about consent, folds them, and describes them for `ecos why`."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import find_closing_items, list_issues_closed_by
from bot.state.feature_tables.consent import (
    REQUEST_WAITS,
    WORK_CONSENTS,
    Consent,
    ConsentGiven,
    RequestWait,
    WorkRequest,
    move_to_end_of_second,
)
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.fold.facts import fold
from bot.state.model import State
from bot.work.requests import find_recurring_change_of_occurrence
from bot.work.runnable import list_issues_to_run
from bot.work.status import WorkModel


@kind("consent-called")
class ConsentCalled(FeatureInbound):
    """A person on the terminal or the dashboard allows runners to work on ``item`` and on its ``parts``."""

    item: IssueId
    by: Actor
    parts: tuple[IssueId, ...] = ()
    is_for_tests: bool = False

    def describe(self, log: LogFormatter) -> str:
        return ConsentGiven(self.item, self.by, is_for_tests=self.is_for_tests).describe(log)


@kind("requests-seen")
class RequestsSeen(FeatureInbound):
    """ecos or a runner has read on GitHub that work on ``item`` involves ``requests``."""

    item: IssueId
    requests: tuple[WorkRequest, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"ecos read who has changed {log.format_item(self.item)}"


@kind("request-wait-seen")
class RequestWaitSeen(FeatureInbound):
    """The leader has seen the wait at ``item`` begin, change or end."""

    item: IssueId
    wait: RequestWait

    def describe(self, log: LogFormatter) -> str:
        return _describe_wait(self, log)


@kind("request-wait-changed")
class RequestWaitChanged(Fact):
    """``item`` has this wait now."""

    item: IssueId
    wait: RequestWait

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        REQUEST_WAITS.put(branch, self.item, self.wait, index)

    def describe(self, log: LogFormatter) -> str:
        return _describe_wait(self, log)


def build_consent_call(item: IssueId, by: Actor, work: WorkModel) -> ConsentCalled:
    """Build the call by which ``by`` allows work on ``item`` as ecos has read it, and on the issues of a plan."""
    return ConsentCalled(item, by, tuple(issue for issue in list_issues_to_run(item, work) if issue != item))


@fold.register
def _fold_consent(fact: ConsentGiven, branch: State, index: Index, now: Instant) -> None:
    for item in (fact.item, *(() if fact.is_for_tests else _list_same_work(fact.item, branch))):
        if item not in branch.items:
            continue
        consent = _build_consent(item, fact, branch, now)
        _store_consent(branch, item, consent, index)
        wait = REQUEST_WAITS.of(branch).get(item)
        if wait and wait.names(fact.by) and (wait.kind.is_about_commits or not fact.is_for_tests):
            # If this consent does not cover the request, the thread is told again.
            REQUEST_WAITS.drop(branch, item, index)
    if not fact.is_for_tests and (repeated := find_recurring_change_of_occurrence(fact.item, branch)):
        # The later repetitions of a copy must not ask again about the same change of its source.
        plan, order = repeated
        if master := branch.items.get(order.last_round):
            opened_at = move_to_end_of_second(master.created_at)
            _store_consent(branch, plan, Consent(fact.by, opened_at, opened_at, is_for_tests=True), index)


def _list_same_work(item: IssueId, state: State) -> list[IssueId]:
    """List the issues of an agent's pull request, or the agents' pull requests of an issue."""
    if is_agent_pull(item, state):
        return sorted(issue for issue in list_issues_closed_by(item, state) if issue.repo == item.repo)
    return sorted(pull for pull in find_closing_items(item, state) if is_agent_pull(pull, state))


def _build_consent(item: IssueId, fact: ConsentGiven, state: State, now: Instant) -> Consent:
    if fact.written_at is not None:
        return Consent(fact.by, fact.written_at, fact.written_at, fact.is_for_tests)
    # A runner may have seen a push that ecos has not read yet, and GitHub's clock may be ahead of this one.
    wait = REQUEST_WAITS.of(state).get(item)
    shown_at = max(move_to_end_of_second(state.items[item].updated_at), wait.at if wait else Instant(0))
    return Consent(fact.by, max(now, shown_at), shown_at, fact.is_for_tests)


def _store_consent(branch: State, item: IssueId, consent: Consent, index: Index) -> None:
    kept = []
    for earlier in WORK_CONSENTS.of(branch).get(item, ()):
        if (earlier.by.id, earlier.is_for_tests) == (consent.by.id, consent.is_for_tests):
            content_at = max(consent.content_at, earlier.content_at)
            consent = replace(consent, at=max(consent.at, earlier.at), content_at=content_at)
        else:
            kept.append(earlier)
    WORK_CONSENTS.put(branch, item, (*kept, consent), index)


def _describe_wait(change: RequestWaitSeen | RequestWaitChanged, log: LogFormatter) -> str:
    verb = "no longer waits" if change.wait.is_over else "waits"
    return f"{log.format_item(change.item)} {verb} for a person for whom {change.wait.profile} works"
