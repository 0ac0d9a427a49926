"""``ecos why``: explains the history of one cause, or an item's links and causes, from the log. It only reads."""

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import TypedDict

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.client.new_items import open_ledger_view_for
from bot.cli.client.service import fetch_bot_report
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, show_result, strip_punctuation, wants_json
from bot.cli.output.markdown import show_markdown
from bot.cli.output.times import localize_times
from bot.cli.plans.github_wait import print_wait_for_github
from bot.cli.plans.turns import list_turn_rows, print_turns
from bot.cli.terminal import json_option, pass_environment
from bot.features.agents.runs.facts import BeatCalled
from bot.orchestrator.say import replies
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.cause_history import (
    CauseEvent,
    contains_item,
    find_cause,
    find_decisions_about_item,
    read_cause_events,
)
from bot.orchestrator.why.cause_narrator import CauseNarrator
from bot.orchestrator.why.history_tracer import HISTORY_TRACERS
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record.action import RefreshItemAspect
from bot.record.log_text import format_timestamp
from bot.record.message import LinkOriginsShown, StatusShown
from bot.record.payload import Decided, Received
from bot.state.feature_tables.holds import find_open_question
from bot.state.views import get_issue_ref


@click.command("why")
@click.argument("subject")
@json_option("Print the entries as JSON, as they are stored in the log.")
@pass_environment
def why_command(environment: Mapping[str, str], subject: str) -> None:
    """Explain from the log why ecos knows or did something.

    SUBJECT is usually an item, such as 'api#12': ecos then shows where each of its links comes from. It can also be
    the GUID of a webhook's delivery, the id of an action, or the id of a draft.
    """
    subject = strip_punctuation(subject)
    with open_ledger_view_for(environment, subject) as ledger:
        if "#" in subject or "://" in subject:
            item = ledger.resolve_item(subject)
            _explain_item(item, subject, ledger, fetch_bot_report(environment))
            return
        if _explain_feature_subject(subject, ledger):
            return
        cause = find_cause(subject, ledger.history)
        if cause is None:
            raise UserMistake(
                f"the log holds no delivery, action, draft or cause {subject!r}. "
                "Write an item as REPO#12. A delivery's GUID is in the App's settings on GitHub, under Advanced.\n"
                "  Ids of a delivery's actions: `ecos why GUID`\n"
                "  Ids of pending actions: `ecos status ITEM --all`"
            )
        events = read_cause_events(cause, ledger.history)
        show_result([_build_event_json(event) for event in events], _explain_cause(cause, events, ledger))


def _explain_cause(cause: str, events: tuple[CauseEvent, ...], ledger: LedgerView) -> Iterator[str]:
    story = CauseNarrator(LogDescriber(ledger.build_audience()), ledger.history)
    yield cause
    for entry, lines in story.describe_entries(events):
        yield f"\nentry {entry.index}, {localize_times(format_timestamp(entry.recorded_at))}: {next(lines)}"
        yield from (f"    {line}" for line in lines)
    yield from (f"\n{line}" for line in story.describe_pending_state(cause))


def _explain_item(item: IssueId, subject: str, ledger: LedgerView, report: BotReport) -> None:
    turns = list_turn_rows(ledger, report, item)
    causes = list(find_decisions_about_item(item, ledger.history))
    if not causes and item not in ledger.state.items:
        raise UserMistake(f"ecos does not know {subject}; check the number")
    if wants_json():
        links = [(link, ledger.state.links[link]) for link in ledger.state.list_links_in_effect(item)]
        keys = [cause for cause, _, _ in causes]
        show_result({"item": get_issue_ref(ledger.state, item), "causes": keys, "links": links, "turns": turns})
        return
    show_markdown(replies.render_reply((StatusShown(item), LinkOriginsShown(item)), ledger.build_audience()))
    print_turns(turns)
    question = find_open_question(item, ledger.state)
    if question and (words := ledger.build_audience().words(question.text)):
        print_safe_text(f"The question: {collapse_whitespace(words)}")
    print_wait_for_github(report)
    sentences = LogDescriber(ledger.build_audience())
    for trace in HISTORY_TRACERS.rows:
        if lines := list(trace.at(item, ledger.history, sentences)):
            print_safe_text("\n".join(lines))
    print_safe_text("\nHistory, oldest first. `ecos why ID` shows one event in full:\n")
    check_only_count = 0
    superseded_heartbeats = _find_superseded_heartbeats((cause, received) for cause, received, _ in causes)
    for cause, received, decided in causes:
        if cause in superseded_heartbeats:
            continue
        lines = _describe_effects_on_item(item, decided, sentences)
        check_only_count += not lines
        if lines:
            description = sentences.describe_inbound(received.inbound) if received else "an older ecos knew"
            print_safe_text("\n    ".join((f"- {description}", *lines, f"id: {cause}")))
    if check_only_count:
        print_safe_text(
            f"\nAnd {check_only_count} more that changed nothing here.\n  List all: ecos why '{subject}' --json"
        )


def _find_superseded_heartbeats(causes: Iterable[tuple[str, Received | None]]) -> set[str]:
    """Return the causes of all heartbeats of runners except the last one of each attempt.

    A runner reports each minute, with totals, so only its last report needs to be shown.
    """
    heartbeats = [
        (received.inbound.token, cause)
        for cause, received in causes
        if received and isinstance(received.inbound, BeatCalled)
    ]
    latest_by_attempt = dict(heartbeats)
    return {cause for _, cause in heartbeats} - {*latest_by_attempt.values()}


def _describe_effects_on_item(item: IssueId, decided: Decided, sentences: LogDescriber) -> list[str]:
    """Describe the facts of a decision that are about ``item``, or if there are none, its actions on the item.

    Routine refreshes of what ecos keeps up to date there are left out.
    """
    fact_lines = [fact.describe(sentences) for fact in decided.facts if contains_item(fact, item)]
    return fact_lines or [
        f"to do: {sentences.describe_action(action)}"
        for action in decided.actions
        if contains_item(action, item) and not isinstance(action, RefreshItemAspect)
    ]


def _explain_feature_subject(subject: str, ledger: LedgerView) -> bool:
    """If ``subject`` names something that a feature tracks, such as a draft, print its history and return True."""
    sentences = LogDescriber(ledger.build_audience())
    for trace in HISTORY_TRACERS.rows:
        if (subject_history := trace.named(subject, ledger.history, sentences)) is not None:
            documents = (_build_event_json(CauseEvent(entry, None)) for entry in subject_history.entries)
            show_result([document | {"repeated": False} for document in documents], subject_history.lines)
            return True
    return False


class EntryJson(TypedDict):
    """A log entry as ``--json`` prints it."""

    index: int
    term: int
    recorded_at: int
    kind: str
    repeated: bool
    payload: object


def _build_event_json(event: CauseEvent) -> EntryJson:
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
