"""Describes the history of one cause, entry by entry."""

from collections.abc import Iterator, Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import Term
from bot.log.history import HistoryReader
from bot.orchestrator.why.cause_history import CauseEvent, did_decision_take_effect, find_term_leader
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record.action import make_action_id
from bot.record.clients import ApiTokenAddedOrRevoked, InboxMarkedRead
from bot.record.detail import WriteOutcomeDetail
from bot.record.entry import Entry
from bot.record.group import ReplicaGroupChanged
from bot.record.inbound import Inbound
from bot.record.log_text import format_timestamp
from bot.record.payload import (
    Attempting,
    ConfigFilesRead,
    Decided,
    DeliveryMissed,
    Done,
    Failed,
    MembershipChanged,
    Parked,
    PolicyAdopted,
    Received,
    RepeatedWriteChecked,
    TermStarted,
    TextsErased,
    Unparked,
    WebhookDeliveriesReconciled,
)


class CauseNarrator(Record):
    """Describes the history of one cause for an operator, log entry by log entry."""

    say: LogDescriber
    """Puts single inbounds, facts and actions into words."""
    history: HistoryReader
    replay: bool = True
    """Whether to find out which of several decisions had an effect. Doing so reads the whole log."""

    def describe_entries(self, cause_events: tuple[CauseEvent, ...]) -> Iterator[tuple[Entry, Iterator[str]]]:
        """Yield each log entry of one cause with the lines that describe it. The first line is a summary."""
        actions: dict[str, str] = {}
        for event in cause_events:
            if isinstance(event.payload, Decided):
                actions = actions | self._describe_actions(event.payload)
            yield event.entry, self._describe_event(event, cause_events, actions)

    def describe_pending_state(self, cause: str) -> Iterator[str]:
        """Yield a sentence if ``cause`` still waits for its decision, and one if its webhook has not arrived yet."""
        if cause in self.say.audience.state.waiting_causes:
            yield "It is waiting for a decision."
        if cause in self.say.audience.state.missed_deliveries:
            yield "It has not arrived yet."

    def _describe_event(
        self, event: CauseEvent, cause_events: tuple[CauseEvent, ...], actions: Mapping[str, str]
    ) -> Iterator[str]:
        match event.payload:
            case None:
                yield "delivered again; ignored, since it was known"
            case Received(inbound):
                yield f"received: {self.say.describe_inbound(inbound)}"
            case DeliveryMissed(_, attempt, name, action, sent_at):
                summary = f"{name} {action or ''}".strip()
                yield f"missed: GitHub sent {summary} at {format_timestamp(sent_at)}, and it did not arrive"
                yield f"GitHub is asked for its delivery {attempt}"
            case WebhookDeliveriesReconciled(ignored=True):
                yield "it is not needed: ecos ignores it, or has it already"
            case WebhookDeliveriesReconciled(upto, lost):
                yield f"everything that GitHub sent before {format_timestamp(upto)} has arrived, or is noted as missed"
                if lost is not None:
                    yield (
                        f"but not what was lost since {format_timestamp(lost)}, so what changed since then is imported"
                    )
            case Decided():
                yield from self._describe_decision(event, event.payload, cause_events)
            case Attempting(_, action, term):
                yield f"about to {actions.get(action, 'act')} ({action}), in {self._describe_term(term)}"
            case Done():
                yield self._describe_finished_action(event.payload, actions)
            case RepeatedWriteChecked(_, action, term, twins):
                yield f"checked again ({action}, {self._describe_term(term)}): {twins} late copies removed"
            case Failed(_, action, reason, retry_at, uncertain):
                next_step = f"tried again from {format_timestamp(retry_at)}" if retry_at else "given up"
                doubt = "; it may show on GitHub all the same" if uncertain else ""
                yield f"could not {actions.get(action, 'act')} ({action}): {reason}; {next_step}{doubt}"
            case Parked(_, reason):
                yield f"parked: {reason}; `ecos parked retry` or `drop` settles it"
            case Unparked(_, choice, by):
                yield f"{by} said: {choice.value}"
            case PolicyAdopted(hash_):
                yield f"policy {hash_[:12]} adopted"
            case ConfigFilesRead(files):
                yield "configuration files read"
                for place, file in files:
                    repository = self.say.audience.state.repositories.get(place.repo)
                    name = str(repository.snapshot.name) if repository else "a repository that is gone"
                    if file is None:
                        summary = "gone"
                    else:
                        summary = "with mistakes" if file.wrong else "in force"
                    yield f"{place.path} of {name}: {summary}"
            case TermStarted(term):
                yield f"{self._describe_term(term)} began"
            case MembershipChanged(change):
                yield f"the group of replicas changed: {change}"
            case ReplicaGroupChanged(group, added, joined, removed, release):
                lines = [f"{seat.name} added" for seat in added]
                lines += [f"{replica} joined" for _, replica in joined]
                lines += [f"certificate {serial[:8]} revoked" for serial in removed]
                yield f"{group}: {', '.join([*lines, f'now at ecos {release}'] if release else lines)}"
            case ApiTokenAddedOrRevoked(digest, grant):
                yield f"token {digest[:8]} " + (f"added as {grant.name}" if grant else "revoked")
            case InboxMarkedRead(holder, index):
                yield f"{holder} has read its inbox up to entry {index}"
            case TextsErased(texts, reason_for_erasure):
                yield f"{len(texts)} texts erased: {reason_for_erasure}"

    def _describe_decision(
        self, event: CauseEvent, decided: Decided, cause_events: tuple[CauseEvent, ...]
    ) -> Iterator[str]:
        describer = self.say
        policy = decided.policy[:12] or "none"
        yield f"decided by rules {decided.rules}, ecosystem.yml {policy}"
        if not self.replay and sum(isinstance(other.payload, Decided) for other in cause_events) > 1:
            yield "at most one of the decisions here had an effect: `ecos why` says which"
        elif not did_decision_take_effect(event, cause_events, self.history):
            yield "no effect: something that it had read changed, or it was decided already"
        keys_read = ", ".join(
            f"{describer.describe_state_key(dependency.key)} at {dependency.version}" for dependency in decided.based_on
        )
        yield f"based on: {keys_read}"
        yield from (
            f"GitHub said: {line}"
            for line in describer.describe_observations(decided.observed, _find_inbound(cause_events))
        )
        yield from (f"found: {fact.describe(describer)}" for fact in decided.facts)
        yield from (f"to do: {words} ({action})" for action, words in self._describe_actions(decided).items())
        if not decided.facts and not decided.actions:
            yield "nothing followed"

    def _describe_actions(self, decided: Decided) -> dict[str, str]:
        """Return the description of each action of a decision, by the action's id."""
        return {
            make_action_id(decided.cause, position): self.say.describe_action(action)
            for position, action in enumerate(decided.actions)
        }

    def _describe_finished_action(self, done: Done, actions: Mapping[str, str]) -> str:
        text = f"done: {actions.get(done.action, 'an action')} ({done.action}), in {self._describe_term(done.term)}"
        was_unneeded = done.already and not (done.refused and done.status)
        parts = [
            "it was so already" if was_unneeded else f"GitHub answered {done.status}",
            *(detail.describe(self.say) for detail in done.details if isinstance(detail, WriteOutcomeDetail)),
            f"comment {done.comment}" if done.comment else "",
            f"made from entry {done.as_of}" if done.as_of else "",
            f"{done.twins_removed} late copies removed" if done.twins_removed else "",
            f"request {done.request_id}" if done.request_id else "",
        ]
        return f"{text}; {', '.join(part for part in parts if part)}"

    def _describe_term(self, term: Term) -> str:
        leader = find_term_leader(term, self.history) or "?"
        return f"term {term} of replica {leader.removeprefix('replica-')[:8]}"


def _find_inbound(cause_events: tuple[CauseEvent, ...]) -> Inbound | None:
    payloads = (event.payload for event in cause_events)
    return next((payload.inbound for payload in payloads if isinstance(payload, Received)), None)
