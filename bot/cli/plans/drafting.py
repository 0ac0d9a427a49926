"""Has the running bot write a draft, waits for it and prints it: for ``ecos docs`` and ``ecos research``."""

import re
import time
from collections.abc import Mapping, Sequence

from bot.api.admin import LIST_JOBS
from bot.cli.client.default_issue import chosen, first_master
from bot.cli.client.ledger import app_of, opened, opened_ledger, opened_or_empty
from bot.cli.client.local_bot import address
from bot.cli.client.loopback import ready, speak
from bot.cli.client.remote import as_operator, with_long_deadline
from bot.cli.output.formatting import show, unmarked
from bot.cli.output.markdown import on_terminal, show_markdown
from bot.commands.parser import parse_line
from bot.config.messaging import CREWS
from bot.errors import Outage
from bot.features.drafts.research.bibliography import TEXTS
from bot.messaging.bus.queue import JobState
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say import replies
from bot.orchestrator.why.cause_history import life_of, took_hold
from bot.record.action import Reply
from bot.record.draft import SyncOutcome
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Received
from bot.text.section import section_in
from bot.vocabulary import Language

TIMEOUT, POLL, UNTAKEN = 600, 0.25, 2
"""Seconds: for a draft, between two looks, and until a job that no worker takes ends the waiting."""


def docs(environment: Mapping[str, str], words: Sequence[str]) -> int:
    """``words`` begin with ``docs``. The first line is the bot's answer, and comes at once."""
    address(environment)  # raises if no bot runs, before anything is said
    if _lacks_issue(environment, words) and (master := first_master(environment)):
        words = (*words, "--issue", chosen(master))
    text, done, draft = ask(environment, words)
    show_markdown(text)
    if draft is None:
        return 0 if done else 1
    show("Waiting for the draft. Ctrl-C ends only the waiting.", err=True)
    if not _is_taken_up(environment, draft):
        show(
            "No worker takes the job now. It waits: see `ecos jobs`, and later `ecos drafts`.",
            err=True,
        )
        return 0
    _, decided = awaited(environment, draft)
    said = tuple(one for act in decided.actions if isinstance(act, Reply) for one in act.messages)
    show("")
    if not said:
        show(
            f"Nothing is proposed: `ecos why {draft}` says why. In a muted issue, write `/ecos unmute`."
        )
        return 1
    with opened(environment) as found:
        reply = replies.reply(said, found.audience())
    proposal = section_in(reply, "draft")
    if proposal is None:
        show_draft("", reply)
    else:
        show_draft(proposal.content, outcome(SyncOutcome.PROPOSED, draft))
    return 1 if any(one.failed for one in said) else 0


def _lacks_issue(environment: Mapping[str, str], words: Sequence[str]) -> bool:
    """Whether the command is right, and names no issue."""
    with opened_or_empty(environment) as found:
        meant = parse_line(words, name_lookup.grammar_of(found.state, app_of(found.state), None))
    return getattr(meant, "issue", "a mistake") is None


def ask(environment: Mapping[str, str], words: Sequence[str]) -> tuple[str, bool, str | None]:
    """The bot's answer, whether it did what was asked, and the draft that it began."""
    told = speak(environment, {"words": list(words)})
    text, done = str(told.get("text", "")), bool(told.get("done"))
    draft = re.search(r"`([0-9a-f]{8})`", text)
    return text, done, draft[1] if done and draft else None


def _report(environment: Mapping[str, str], draft: str) -> tuple[Inbound, Decided] | None:
    with opened_ledger(environment) as history:
        life = life_of(f"crew:{draft}:report", history)
        for event in life:
            if isinstance(event.payload, Decided) and took_hold(event, life, history):
                assert isinstance(life[0].payload, Received), "a cause begins with its inbound"
                return life[0].payload.inbound, event.payload
    return None


def _is_taken_up(environment: Mapping[str, str], draft: str) -> bool:
    """False if jobs for crews wait and none runs: a script may start its worker only after this command."""
    own, idle = with_long_deadline({**environment, "ECOS_TOKEN": ""}), 0.0
    for _ in range(round(TIMEOUT / POLL)):
        states = {one.state for one in as_operator(own, LIST_JOBS, Nothing()) if one.queue == CREWS}
        if JobState.RUNNING in states or _report(environment, draft):
            return True
        idle = idle + POLL if states else 0
        if idle > UNTAKEN:
            break
        time.sleep(POLL)
    return False


def awaited(environment: Mapping[str, str], draft: str) -> tuple[Inbound, Decided]:
    """The report of the draft's writer, and what was decided about it. Raises Outage."""
    for _ in range(round(TIMEOUT / POLL)):
        if report := _report(environment, draft):
            return report
        ready(environment)  # raises if the bot has ended
        time.sleep(POLL)
    raise Outage(
        f"draft {draft} is not written after {TIMEOUT // 60} minutes: `ecos why {draft}` and `ecos jobs` tell more"
    )


def outcome(end: SyncOutcome, draft: str) -> str:
    return TEXTS[Language.ENGLISH].outcome(outcome=end.value, draft=draft)


def show_draft(text: str, end: str) -> None:
    """``end``: what became of it."""
    whole = f"{text}\n\n{end}".strip()
    show_markdown(whole if on_terminal() else unmarked(whole))
