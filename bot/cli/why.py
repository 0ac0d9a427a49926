"""``ecos why``: explains the history of one cause, or an item's links and causes, from the log. It only reads."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import click

from bot.cli.formatting import bare, plain, show, show_json
from bot.cli.opened import Opened, opened
from bot.cli.sentences import Sentences
from bot.cli.terminal import pass_environment
from bot.errors import UserMistake
from bot.orchestrator import replies
from bot.orchestrator.cause_history import (
    Event,
    find_cause,
    leaders,
    life_of,
    names,
    took_hold,
    touching,
)
from bot.orchestrator.log_text import when
from bot.orchestrator.trace import Trace
from bot.record.action import Refresh, action_id
from bot.record.clients import InboxRead, TokenChanged
from bot.record.detail import Ended
from bot.record.features import with_features
from bot.record.group import GroupChanged
from bot.record.inbound import Inbound
from bot.record.message import StatusShown, WhyShown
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
from bot.state.views import ref_of
from bot.vocabulary import IssueId, Term


@click.command("why")
@click.argument("subject")
@click.option("--json", "as_json", is_flag=True, help="The entries as the log spells them.")
@pass_environment
def why_command(environment: Mapping[str, str], subject: str, as_json: bool) -> None:
    """Explain a delivery (its GUID), an action (its id), a draft (its name), or an item (WAZAA#29) from the log."""
    subject = bare(subject)
    with opened(environment) as found:
        if "#" in subject or "://" in subject:
            item = found.meant(subject)
            _explain_item(item, subject, found, as_json)
            return
        if _explain_named(subject, found, as_json):
            return
        cause = find_cause(subject, found.history)
        if cause is None:
            raise UserMistake(
                f"the log holds no delivery, action, draft or cause {subject!r}. "
                "A delivery's GUID stands in the App's settings on GitHub, under Advanced; an action's id where "
                "`ecos why` tells its delivery, and while it is to be done in `ecos status ITEM`; an item is "
                "written as REPO#12."
            )
        life = life_of(cause, found.history)
        if as_json:
            show_json([_document(event) for event in life])
        else:
            show("\n".join(Story(found, leaders(found.history)).tell(cause, life)))


@dataclass(frozen=True, slots=True)
class Story:
    """``leaders``: the replica that led each term."""

    found: Opened
    leaders: Mapping[Term, str]

    @property
    def say(self) -> Sentences:
        return Sentences(self.found.audience())

    def tell(self, cause: str, life: tuple[Event, ...]) -> Iterator[str]:
        """The lines about one cause, in the order of the log."""
        yield cause
        actions: dict[str, str] = {}
        for event in life:
            entry = event.entry
            if isinstance(event.payload, Decided):
                actions |= self._actions(event.payload)
            told = list(self._event(event, life, actions))
            yield f"\nentry {entry.index}, {when(entry.recorded_at)}: {told[0]}"
            yield from (f"    {line}" for line in told[1:])
        if cause in self.found.state.waiting:
            yield "\nIt is waiting for a decision."
        if cause in self.found.state.missed:
            yield "\nIt has not arrived yet."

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
                yield f"GitHub is asked to send its delivery {attempt} again"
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
                    known = self.found.state.repositories.get(place.repo)
                    name = str(known.snapshot.name) if known else "a repository that is gone"
                    what = "gone" if file is None else "with mistakes" if file.wrong else "in force"
                    yield f"{place.path} of {name}: {what}"
            case TermStarted(term):
                yield f"{self._led(term)} began"
            case MembershipChanged(change):
                yield f"the group of replicas changed: {change}"
            case GroupChanged(group, added, joined, removed, agreed):
                told = [f"{seat.name} added" for seat in added]
                told += [f"{replica} joined" for _, replica in joined]
                told += [f"certificate {serial[:8]} revoked" for serial in removed]
                yield f"{group}: {', '.join([*told, f'now at {agreed}'] if agreed else told)}"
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
        if not took_hold(event, life, self.found.history):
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
            action_id(decided.cause, place): self.say.action(action)
            for place, action in enumerate(decided.actions)
        }

    def _done(self, done: Done, actions: Mapping[str, str]) -> str:
        told = f"done: {actions.get(done.action, 'an action')} ({done.action}), in {self._led(done.term)}"
        parts = [
            "it was so already" if done.already else f"GitHub answered {done.status}",
            *(self.say.detail(one) for one in done.details.every(Ended)),
            f"comment {done.comment}" if done.comment else "",
            f"made from entry {done.as_of}" if done.as_of else "",
            f"{done.twins_removed} late copies removed" if done.twins_removed else "",
            f"request {done.request_id}" if done.request_id else "",
        ]
        return f"{told}; {', '.join(part for part in parts if part)}"

    def _led(self, term: Term) -> str:
        return f"term {term} of replica {self.leaders.get(term, '?').removeprefix('replica-')[:8]}"


def _received(life: tuple[Event, ...]) -> Inbound | None:
    payloads = (event.payload for event in life)
    return next((one.inbound for one in payloads if isinstance(one, Received)), None)


def _explain_item(item: IssueId, subject: str, found: Opened, as_json: bool) -> None:
    causes = list(touching(item, found.history))
    if not causes and item not in found.state.items:
        raise UserMistake(f"ecos does not know {subject}; check the number")
    if as_json:
        show_json(
            {"item": ref_of(found.state, item), "causes": [cause for cause, _, _ in causes]}
            | {
                "links": plain(
                    [(link, found.state.links[link]) for link in found.state.links_at(item)]
                )
            }
        )
        return
    show(replies.reply((StatusShown(item), WhyShown(item)), found.audience()))
    say = Sentences(found.audience())
    for trace in _traces():
        if lines := list(trace.at(item, found.history, say)):
            show("\n".join(lines))
    show("\nWhat concerned it, oldest first (`ecos why CAUSE` shows each in full):\n")
    looked = 0
    for cause, received, decided in causes:
        lines = _touches(item, decided, say)
        looked += not lines
        if lines:
            heard = say.received(received.inbound) if received else "an older ecos knew"
            show("\n    ".join((f"- {cause}: {heard}", *lines)))
    if looked:
        show(
            f"\nAnd {looked} more that only led to a check of what ecos keeps here: "
            f"`ecos why {subject} --json` lists them too."
        )


def _touches(item: IssueId, decided: Decided, say: Sentences) -> list[str]:
    """The facts about ``item`` itself, or else the actions; repeated checks of what ecos keeps there are left out."""
    found = [say.fact(fact) for fact in decided.facts if names(fact, item)]
    return found or [
        f"to do: {say.action(action)}"
        for action in decided.actions
        if names(action, item) and not isinstance(action, Refresh)
    ]


def _explain_named(subject: str, found: Opened, as_json: bool) -> bool:
    """If ``subject`` names something of a feature, describe it and return True."""
    say = Sentences(found.audience())
    for trace in _traces():
        if (life := trace.named(subject, found.history, say)) is not None:
            if as_json:
                documents = (_document(Event(entry, None)) for entry in life.entries)
                show_json([document | {"repeated": False} for document in documents])
            else:
                show("\n".join(life.lines))
            return True
    return False


def _traces() -> tuple[Trace, ...]:
    return with_features((), "traces")


def _document(event: Event) -> dict[str, Any]:
    entry = event.entry
    payload = json.loads(entry.payload) if entry.payload else None
    return {
        "index": entry.index,
        "term": entry.term,
        "recorded_at": entry.recorded_at,
        "kind": entry.kind,
        "repeated": event.payload is None,
        "payload": payload,
    }
