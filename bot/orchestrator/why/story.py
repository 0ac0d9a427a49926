"""Describes the history of one cause, entry by entry."""

from collections.abc import Iterator, Mapping

from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.say.log_text import when
from bot.orchestrator.why.cause_history import Event, leader_of, took_hold
from bot.orchestrator.why.sentences import Sentences
from bot.record.action import make_action_id
from bot.record.clients import InboxRead, TokenChanged
from bot.record.detail import WriteDetail
from bot.record.entry import Entry
from bot.record.group import GroupChanged
from bot.record.inbound import Inbound
from bot.record.payload import (
    Attempting,
    Decided,
    DeliveryMissed,
    Done,
    Erased,
    Failed,
    FilesRead,
    MembershipChanged,
    Parked,
    PolicyAdopted,
    Received,
    Reconciled,
    Settled,
    TermStarted,
    Unparked,
)
from bot.vocabulary import Term


@dataclass(frozen=True, slots=True)
class Story:
    """Without ``replay``, it does not find out which of several decisions had an effect: that reads the whole log."""

    say: Sentences
    history: Reading
    replay: bool = True

    def steps(self, life: tuple[Event, ...]) -> Iterator[tuple[Entry, Iterator[str]]]:
        """Each entry of one cause with its lines, of which the first is a summary."""
        actions: dict[str, str] = {}
        for event in life:
            if isinstance(event.payload, Decided):
                actions = actions | self._actions(event.payload)
            yield event.entry, self._event(event, life, actions)

    def outlook(self, cause: str) -> Iterator[str]:
        if cause in self.say.audience.state.waiting:
            yield "It is waiting for a decision."
        if cause in self.say.audience.state.missed:
            yield "It has not arrived yet."

    def _event(
        self, event: Event, life: tuple[Event, ...], actions: Mapping[str, str]
    ) -> Iterator[str]:
        match event.payload:
            case None:
                yield "delivered again; ignored, since it was known"
            case Received(inbound):
                yield f"received: {self.say.received(inbound)}"
            case DeliveryMissed(_, attempt, name, action, at):
                what = f"{name} {action or ''}".strip()
                yield f"missed: GitHub sent {what} at {when(at)}, and it did not arrive"
                yield f"GitHub is asked for its delivery {attempt}"
            case Reconciled(ignored=True):
                yield "it is not needed: ecos ignores it, or has it already"
            case Reconciled(upto, lost):
                yield f"everything that GitHub sent before {when(upto)} has arrived, or is noted as missed"
                if lost is not None:
                    yield f"but not what was lost since {when(lost)}, so what changed since then is imported"
            case Decided():
                yield from self._decided(event, event.payload, life)
            case Attempting(_, action, term):
                yield f"about to {actions.get(action, 'act')} ({action}), in {self._led(term)}"
            case Done():
                yield self._done(event.payload, actions)
            case Settled(_, action, term, twins):
                yield f"checked again ({action}, {self._led(term)}): {twins} late copies removed"
            case Failed(_, action, reason, retry_at, uncertain):
                then = f"tried again from {when(retry_at)}" if retry_at else "given up"
                doubt = "; it may show on GitHub all the same" if uncertain else ""
                yield f"could not {actions.get(action, 'act')} ({action}): {reason}; {then}{doubt}"
            case Parked(_, reason):
                yield f"parked: {reason}; `ecos parked retry` or `drop` settles it"
            case Unparked(_, verdict, by):
                yield f"{by} said: {verdict.value}"
            case PolicyAdopted(hash_):
                yield f"policy {hash_[:12]} adopted"
            case FilesRead(files):
                yield "configuration files read"
                for place, file in files:
                    known = self.say.audience.state.repositories.get(place.repo)
                    name = str(known.snapshot.name) if known else "a repository that is gone"
                    if file is None:
                        what = "gone"
                    else:
                        what = "with mistakes" if file.wrong else "in force"
                    yield f"{place.path} of {name}: {what}"
            case TermStarted(term):
                yield f"{self._led(term)} began"
            case MembershipChanged(change):
                yield f"the group of replicas changed: {change}"
            case GroupChanged(group, added, joined, removed, agreed):
                lines = [f"{seat.name} added" for seat in added]
                lines += [f"{replica} joined" for _, replica in joined]
                lines += [f"certificate {serial[:8]} revoked" for serial in removed]
                yield f"{group}: {', '.join([*lines, f'now at {agreed}'] if agreed else lines)}"
            case TokenChanged(digest, grant):
                yield f"token {digest[:8]} " + (f"added as {grant.name}" if grant else "revoked")
            case InboxRead(holder, index):
                yield f"{holder} has read its inbox up to entry {index}"
            case Erased(texts, why):
                yield f"{len(texts)} texts erased: {why}"

    def _decided(self, event: Event, decided: Decided, life: tuple[Event, ...]) -> Iterator[str]:
        say = self.say
        policy = decided.policy[:12] or "none"
        yield f"decided by rules {decided.rules}, policy {policy}"
        if not self.replay and sum(isinstance(one.payload, Decided) for one in life) > 1:
            yield "at most one of the decisions here had an effect: `ecos why` says which"
        elif not took_hold(event, life, self.history):
            yield "no effect: something that it had read changed, or it was decided already"
        read = ", ".join(f"{say.key(one.key)} at {one.version}" for one in decided.based_on)
        yield f"based on: {read}"
        yield from (f"GitHub said: {line}" for line in say.asked(decided.observed, _received(life)))
        yield from (f"found: {say.fact(fact)}" for fact in decided.facts)
        yield from (f"to do: {words} ({id_})" for id_, words in self._actions(decided).items())
        if not decided.facts and not decided.actions:
            yield "nothing followed"

    def _actions(self, decided: Decided) -> dict[str, str]:
        return {
            make_action_id(decided.cause, place): self.say.action(action)
            for place, action in enumerate(decided.actions)
        }

    def _done(self, done: Done, actions: Mapping[str, str]) -> str:
        text = f"done: {actions.get(done.action, 'an action')} ({done.action}), in {self._led(done.term)}"
        needless = done.already and not (done.refused and done.status)
        parts = [
            "it was so already" if needless else f"GitHub answered {done.status}",
            *(self.say.detail(one) for one in done.details.get_all(WriteDetail)),
            f"comment {done.comment}" if done.comment else "",
            f"made from entry {done.as_of}" if done.as_of else "",
            f"{done.twins_removed} late copies removed" if done.twins_removed else "",
            f"request {done.request_id}" if done.request_id else "",
        ]
        return f"{text}; {', '.join(part for part in parts if part)}"

    def _led(self, term: Term) -> str:
        leader = leader_of(term, self.history) or "?"
        return f"term {term} of replica {leader.removeprefix('replica-')[:8]}"


def _received(life: tuple[Event, ...]) -> Inbound | None:
    payloads = (event.payload for event in life)
    return next((one.inbound for one in payloads if isinstance(one, Received)), None)
