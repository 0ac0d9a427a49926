"""``ecos why``: explains the history of one cause, or an item's links and causes, from the log. It only reads."""

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import click

from bot.cli.client.ledger import Opened, opened
from bot.cli.output.formatting import bare, show, show_result, wants_json
from bot.cli.output.markdown import show_markdown
from bot.cli.terminal import json_option, pass_environment
from bot.errors import UserMistake
from bot.features.claims.runs.facts import BeatCalled
from bot.orchestrator.say import replies
from bot.orchestrator.say.log_text import HISTORY_TRACERS, format_timestamp
from bot.orchestrator.why.cause_history import (
    CauseEvent,
    contains_item,
    find_cause,
    find_decisions_about_item,
    read_cause_events,
)
from bot.orchestrator.why.sentences import LogDescriber
from bot.orchestrator.why.story import CauseNarrator
from bot.record.action import Refresh
from bot.record.message import StatusShown, WhyShown
from bot.record.payload import (
    Decided,
    Received,
)
from bot.state.views import get_issue_ref
from bot.vocabulary import IssueId


@click.command("why")
@click.argument("subject")
@json_option("The entries as the log spells them.")
@pass_environment
def why_command(environment: Mapping[str, str], subject: str) -> None:
    """Explain a delivery (its GUID), an action (its id), a draft (its name), or an item (WAZAA#29) from the log."""
    subject = bare(subject)
    with opened(environment) as found:
        if "#" in subject or "://" in subject:
            _explain_item(found.meant(subject), subject, found)
            return
        if _explain_named(subject, found):
            return
        cause = find_cause(subject, found.history)
        if cause is None:
            raise UserMistake(
                f"the log holds no delivery, action, draft or cause {subject!r}. "
                "A delivery's GUID stands in the App's settings on GitHub, under Advanced; an action's id where "
                "`ecos why` tells its delivery, and while it is to be done in `ecos status ITEM`; an item is "
                "written as REPO#12."
            )
        life = read_cause_events(cause, found.history)
        show_result([_document(event) for event in life], _explain_cause(cause, life, found))


def _explain_cause(cause: str, life: tuple[CauseEvent, ...], found: Opened) -> Iterator[str]:
    story = CauseNarrator(LogDescriber(found.audience()), found.history)
    yield cause
    for entry, lines in story.describe_entries(life):
        yield f"\nentry {entry.index}, {format_timestamp(entry.recorded_at)}: {next(lines)}"
        yield from (f"    {line}" for line in lines)
    yield from (f"\n{line}" for line in story.describe_pending_state(cause))


def _explain_item(item: IssueId, subject: str, found: Opened) -> None:
    causes = list(find_decisions_about_item(item, found.history))
    if not causes and item not in found.state.items:
        raise UserMistake(f"ecos does not know {subject}; check the number")
    if wants_json():
        links = [(link, found.state.links[link]) for link in found.state.list_links_in_effect(item)]
        keys = [cause for cause, _, _ in causes]
        show_result({"item": get_issue_ref(found.state, item), "causes": keys, "links": links})
        return
    show_markdown(replies.render_reply((StatusShown(item), WhyShown(item)), found.audience()))
    say = LogDescriber(found.audience())
    for trace in HISTORY_TRACERS.rows:
        if lines := list(trace.at(item, found.history, say)):
            show("\n".join(lines))
    show("\nWhat concerned it, oldest first (`ecos why CAUSE` shows each in full):\n")
    looked = 0
    repeated = _earlier_beats((cause, received) for cause, received, _ in causes)
    for cause, received, decided in causes:
        if cause in repeated:
            continue
        lines = _touches(item, decided, say)
        looked += not lines
        if lines:
            heard = say.describe_inbound(received.inbound) if received else "an older ecos knew"
            show("\n    ".join((f"- {cause}: {heard}", *lines)))
    if looked:
        show(
            f"\nAnd {looked} more that only led to a check of what ecos keeps here: "
            f"`ecos why {subject} --json` lists them too."
        )


def _earlier_beats(causes: Iterable[tuple[str, Received | None]]) -> set[str]:
    """A runner reports each minute, with totals. So only the last report of each attempt is shown."""
    beats = [
        (received.inbound.token, cause)
        for cause, received in causes
        if received and isinstance(received.inbound, BeatCalled)
    ]
    latest_by_attempt = dict(beats)
    return {cause for _, cause in beats} - {*latest_by_attempt.values()}


def _touches(item: IssueId, decided: Decided, say: LogDescriber) -> list[str]:
    """The facts about ``item`` itself, or else the actions; repeated checks of what ecos keeps there are left out."""
    found = [say.describe_fact(fact) for fact in decided.facts if contains_item(fact, item)]
    return found or [
        f"to do: {say.describe_action(action)}"
        for action in decided.actions
        if contains_item(action, item) and not isinstance(action, Refresh)
    ]


def _explain_named(subject: str, found: Opened) -> bool:
    """If ``subject`` names something of a feature, describe it and return True."""
    say = LogDescriber(found.audience())
    for trace in HISTORY_TRACERS.rows:
        if (life := trace.named(subject, found.history, say)) is not None:
            documents = (_document(CauseEvent(entry, None)) for entry in life.entries)
            show_result([document | {"repeated": False} for document in documents], life.lines)
            return True
    return False


def _document(event: CauseEvent) -> dict[str, Any]:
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
