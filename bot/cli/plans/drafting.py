"""Has the running bot write a draft, waits for it and prints it: for ``ecos docs`` and ``ecos research``."""

import re
import time
from collections.abc import Iterator, Mapping, Sequence

import click

from bot.api.handlers import LIST_JOBS
from bot.cli.client.default_issue import chosen, first_master
from bot.cli.client.ledger import app_of, opened, opened_ledger, opened_or_empty
from bot.cli.client.local_bot import address
from bot.cli.client.loopback import ready, speak
from bot.cli.client.remote import as_operator, with_long_deadline
from bot.cli.output.formatting import bare, show, unmarked
from bot.cli.output.markdown import on_terminal, show_markdown
from bot.cli.terminal import pass_environment
from bot.commands.parser import parse_line
from bot.config.messaging import CREWS
from bot.errors import Outage, UserMistake
from bot.features.drafts.research.bibliography import TEXTS
from bot.features.drafts.research.references import references, unread
from bot.messaging.bus.queue import JobState
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say import replies
from bot.orchestrator.why.cause_history import life_of, took_hold
from bot.record.action import Reply
from bot.record.draft import PapersChecked, SyncOutcome
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Received
from bot.state.repo_settings import masters_in_order
from bot.state.views import ref_of
from bot.text.section import section_in, without_sections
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


# `ecos research`: has the running bot check references, and shows the result.


@click.command("research")
@click.option("--papers-sync", is_flag=True, expose_value=False, help="The default and only task.")
@click.option("--domain", metavar="WORDS", help="Also suggest papers about this.")
@click.option("--issue", metavar="ITEM", help="Without it, each master issue that cites papers.")
@pass_environment
def research_command(environment: Mapping[str, str], domain: str | None, issue: str | None) -> int:
    """Check an issue's references, and propose a bibliography.

    The running bot sends their titles, authors and ids to arXiv and Crossref. The exit code is 1 if it could not check.

    \b
    ecos research --papers-sync --domain multi-agent-systems --issue 'WAZAA#29'
    """  # noqa: D301 click's mark for lines that stay as they are
    issues = [*_citing(environment)] if issue is None else [bare(issue)]
    if not issues and domain and (master := first_master(environment)):
        issues = [chosen(master)]
    if not issues:
        raise UserMistake(
            'no master issue cites papers: list them under a heading "References", or name an issue with --issue'
        )
    words = ["research", *(() if domain is None else ("--domain", domain))]
    return max(_sync(environment, words, one) for one in issues)


def _citing(environment: Mapping[str, str]) -> Iterator[str]:
    with opened(environment) as found:
        for item in dict.fromkeys(masters_in_order(found.state)):
            known = found.state.items.get(item)
            text = without_sections(found.history.text(known.body)) if known and known.body else ""
            if references(text) or unread(text):
                yield str(ref_of(found.state, item))


def _sync(environment: Mapping[str, str], words: list[str], issue: str) -> int:
    answer, _, draft = ask(environment, [*words, "--issue", issue])
    if draft is None:
        show(unmarked(answer), err=True)
        return 1
    show(f"Checking {issue}; each reference may take a few seconds.\n")
    report, _ = awaited(environment, draft)
    if not isinstance(report, PapersChecked):
        raise Outage(f"draft {draft} has no result: `ecos why {draft}` tells more")
    with opened_ledger(environment) as history:
        text = (report.body and history.text(report.body)) or ""
    show_draft(text, outcome(report.outcome, draft))
    return 0 if report.complete else 1
