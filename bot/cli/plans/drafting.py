"""Sends a command to the running bot, and waits for the draft that ``ecos docs``, ``split`` or ``research`` begins."""

import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import click

from bot.api.arguments import Outcome
from bot.cli.client.default_issue import chosen, first_master
from bot.cli.client.ledger import app_of, opened, opened_ledger, opened_or_empty
from bot.cli.client.local_bot import address
from bot.cli.client.loopback import ready, speak
from bot.cli.client.remote import as_operator, with_long_deadline
from bot.cli.operations import exit_code
from bot.cli.output.formatting import bare, show, unmarked, wants_json
from bot.cli.output.markdown import show_markdown
from bot.cli.plans.draft_progress import DraftProgress
from bot.cli.plans.proposal_table import show_draft
from bot.cli.terminal import json_option, pass_environment
from bot.commands.parser import parse_terminal_command
from bot.config.messaging import CREWS_QUEUE
from bot.errors import Outage, UserMistake
from bot.features.drafts.inbounds import CrewReported
from bot.features.drafts.messages import DraftingConfirmed
from bot.features.drafts.research.bibliography import TEXTS
from bot.features.drafts.research.references import find_references, find_unparsed_entries
from bot.features.drafts.texts import explain_crew_fault, has_checkboxes
from bot.messaging.bus.queue import JobState
from bot.messaging.jsonrpc import Nothing
from bot.operations import LIST_JOBS
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say import replies
from bot.orchestrator.why.cause_history import did_decision_take_effect, read_cause_events
from bot.record import action
from bot.record.draft import CrewFault, PapersChecked, SyncOutcome
from bot.record.fact import OperatorAnswered
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Received
from bot.state.repo_settings import list_masters_in_order
from bot.state.views import get_issue_ref
from bot.text.escape import quote_as_code
from bot.text.section import find_section, strip_sections
from bot.vocabulary import Language

TIMEOUT = 600
POLL = 0.25
UNTAKEN = 2
"""Seconds: without progress of a draft, between two looks, and until a job that no worker takes ends the waiting."""
HOW_TO_TICK = "To tick or untick an issue, click its box in the proposal's comment on GitHub before you approve."


class Reply(Outcome, total=False):
    """The answer to a command of comments. ``message`` and the draft's ``text`` are Markdown.

    ``cause``: for ``ecos why``. ``waiting``: the ``draft`` is not written yet. ``review``: of ``ecos plan``.
    """

    cause: str
    draft: str
    text: str
    waiting: bool
    review: dict[str, Any]


def send(environment: Mapping[str, str], words: Sequence[str]) -> Reply:
    """Have the running bot carry out a command."""
    result = speak(environment, {"words": list(words)})
    reply: Reply = {"ok": bool(result.get("done")), "message": result.get("text", "")}
    for key in ("reason", "cause"):
        if key in result:
            reply[key] = result[key]
    return reply


def show_reply(reply: Reply) -> None:
    if "draft" not in reply:
        show_markdown(reply["message"] or "Done.")  # In a thread, a reaction says that.
    elif reply.get("waiting"):
        show(reply["message"], err=True)
    else:
        show("")
        show_draft(f"{reply.get('text', '')}\n\n{reply['message']}")


def docs(environment: Mapping[str, str], words: Sequence[str], *, if_empty: str = "") -> Reply:
    """``words`` begin with ``docs`` or ``split``. The bot's first answer is printed at once.

    ``if_empty``: the message if there is nothing to propose, and that is no failure.
    """
    address(environment)  # raises if no bot runs, before anything is said
    lacking = words[0] == "docs" and _lacks_issue(environment, words)
    if lacking and (master := first_master(environment)):
        words = (*words, "--issue", chosen(master))
    reply = send(environment, words)
    if (draft := _begun(environment, reply)) is None:
        return reply
    if not wants_json():
        show_markdown(reply["message"])
    show("Waiting for the draft. Ctrl-C ends only the waiting.", err=True)
    reply["draft"] = draft
    if (report := _awaited(environment, draft, needs_worker=True)) is None:
        idle = "No worker takes the job now. It waits: see `ecos jobs`, and later `ecos drafts`."
        return {**reply, "message": idle, "waiting": True}
    if if_empty and isinstance(report[0], CrewReported) and report[0].fault is CrewFault.EMPTY:
        return {**reply, "ok": True, "message": if_empty}
    replied = (act for act in report[1].actions if isinstance(act, action.Reply))
    messages = tuple(message for act in replied for message in act.messages)
    if not messages:
        why = f"`ecos why {draft}` says why. In a muted issue, write `/ecos unmute`."
        return {**reply, "ok": False, "message": f"Nothing is proposed: {why}"}
    with opened(environment) as ledger:
        reply["message"] = replies.render_reply(messages, ledger.audience())
    if (proposal := find_section(reply["message"], "draft")) is not None:
        reply |= {"text": proposal.content, "message": _outcome(SyncOutcome.PROPOSED, draft)}
        if words[0] == "split" and not has_checkboxes(proposal.content):
            reply["message"] = f"Posted in the issue. `ecos reject {draft}` discards it."
        elif words[0] == "split":
            reply["message"] = f"{HOW_TO_TICK}\n\n{reply['message']}"
    if isinstance(report[0], CrewReported):
        reply["message"] = "\n\n".join((*_failure(report[0], reply), reply["message"]))
    return {**reply, "ok": not any(message.failed for message in messages)}


def _failure(report: CrewReported, reply: Reply) -> Iterator[str]:
    """Why the model was not used, unless ``reply`` says so; and the error, which only the operator may read."""
    if (
        report.body
        and report.fault
        and (why := explain_crew_fault(report.fault)) not in reply.get("text", "")
    ):
        yield f"This draft was made without the model, because {why}."
    if report.trouble and report.fault is CrewFault.ABSENT:
        yield f"{report.trouble}."  # ecos's own words, with a command to copy
    elif report.trouble:
        yield f"The error: {quote_as_code(report.trouble, len(report.trouble))}"


def _lacks_issue(environment: Mapping[str, str], words: Sequence[str]) -> bool:
    """Whether the command is right, and names no issue."""
    with opened_or_empty(environment) as found:
        meant = parse_terminal_command(
            words, name_lookup.get_thread_grammar(found.state, app_of(found.state), None)
        )
    return getattr(meant, "issue", "a mistake") is None


def _begun(environment: Mapping[str, str], reply: Reply) -> str | None:
    """The draft that a command began."""
    decision = _decision(environment, reply["cause"]) if "cause" in reply else None
    facts = decision[1].facts if decision else ()
    answers = (fact.messages for fact in facts if isinstance(fact, OperatorAnswered))
    begun = (message for message in next(answers, ()) if isinstance(message, DraftingConfirmed))
    return next((message.draft for message in begun), None)


def _decision(environment: Mapping[str, str], cause: str) -> tuple[Inbound, Decided] | None:
    with opened_ledger(environment) as history:
        life = read_cause_events(cause, history)
        for event in life:
            if isinstance(event.payload, Decided) and did_decision_take_effect(
                event, life, history
            ):
                assert isinstance(life[0].payload, Received), "a cause begins with its inbound"
                return life[0].payload.inbound, event.payload
    return None


def _awaited(
    environment: Mapping[str, str], draft: str, *, needs_worker: bool = False
) -> tuple[Inbound, Decided] | None:
    """The report of the draft's writer, and what was decided about it. Raises Outage.

    None if jobs for crews wait and none runs: a script may start its worker only after this command.
    """
    own = with_long_deadline({**environment, "ECOS_TOKEN": ""})
    idle = 0.0
    progress = DraftProgress(environment, draft)
    while progress.still_for < TIMEOUT:
        if report := _decision(environment, f"crew:{draft}:report"):
            return report
        ready(environment)  # raises if the bot has ended
        if needs_worker:
            jobs = as_operator(own, LIST_JOBS, Nothing())
            states = {job.state for job in jobs if job.queue == CREWS_QUEUE}
            needs_worker = JobState.RUNNING not in states
            idle = idle + POLL if states else 0
        if needs_worker and idle > UNTAKEN:
            return None
        time.sleep(POLL)
        progress.show_after(POLL)
    raise Outage(
        f"draft {draft} has made no progress for {TIMEOUT // 60} minutes: `ecos why {draft}` and `ecos jobs` tell more"
    )


def _outcome(end: SyncOutcome, draft: str) -> str:
    return TEXTS[Language.ENGLISH].outcome(outcome=end.value, draft=draft)


@click.command("research")
@click.option("--papers-sync", is_flag=True, expose_value=False, help="The default and only task.")
@click.option("--domain", metavar="WORDS", help="Also suggest papers about this.")
@click.option("--issue", metavar="ITEM", help="Without it, each master issue that cites papers.")
@json_option()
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
    results = [_sync(environment, words, item) for item in issues]
    passed = all(result["ok"] for result in results)
    return exit_code({"ok": passed, "results": results}, lambda _: None)


def _citing(environment: Mapping[str, str]) -> Iterator[str]:
    with opened(environment) as found:
        for item in dict.fromkeys(list_masters_in_order(found.state)):
            known = found.state.items.get(item)
            text = strip_sections(found.history.text(known.body)) if known and known.body else ""
            if find_references(text) or find_unparsed_entries(text):
                yield str(get_issue_ref(found.state, item))


def _sync(environment: Mapping[str, str], words: list[str], issue: str) -> Reply:
    reply = send(environment, [*words, "--issue", issue])
    reply["item"] = issue
    if reply["ok"] and "cause" not in reply:
        raise Outage(
            "the check has begun, but the running bot is older than this command: restart it"
        )
    if (draft := _begun(environment, reply)) is None:
        show(unmarked(reply["message"]), err=True)
        return {**reply, "ok": False}
    show(f"Checking {issue}; each reference may take a few seconds.")
    report, _ = _awaited(environment, draft) or (None, None)
    if not isinstance(report, PapersChecked):
        raise Outage(f"draft {draft} has no result: `ecos why {draft}` tells more")
    with opened_ledger(environment) as history:
        text = (report.body and history.text(report.body)) or ""
    message = _outcome(report.outcome, draft)
    reply |= {"ok": report.complete, "message": message, "draft": draft, "text": text}
    if not wants_json():
        show_reply(reply)
    return reply
