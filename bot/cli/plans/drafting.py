"""Sends a command to the running bot, and waits for the draft that ``ecos docs``, ``split`` or ``research`` begins."""

import time
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Any

import click

from bot.api.arguments import Outcome
from bot.app.operations import LIST_JOBS
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DraftId, Language
from bot.cli.client.default_issue import announce_default_issue, find_first_open_master
from bot.cli.client.ledger import (
    get_app_or_default,
    open_ledger_reader,
    open_ledger_view,
    open_ledger_view_or_empty,
    reuse_state,
)
from bot.cli.client.local_bot import read_bot_address
from bot.cli.client.loopback import fetch_readiness_checks, send_operator_request
from bot.cli.client.remote import call_as_operator, with_long_deadline
from bot.cli.operations import show_and_get_exit_code
from bot.cli.output.formatting import print_safe_text, strip_github_markup, strip_punctuation, wants_json
from bot.cli.output.markdown import show_markdown
from bot.cli.output.summary import is_read_by_person
from bot.cli.plans.draft_address import describe_draft_address
from bot.cli.plans.draft_progress import DraftProgress
from bot.cli.plans.draft_summary import can_summarize_draft, show_draft_summary
from bot.cli.plans.draft_table import show_draft
from bot.cli.plans.planning_agent import check_planning_agent, run_planning_agent
from bot.cli.terminal import json_option, pass_environment
from bot.commands.command import Command, CommandMistake
from bot.commands.parser import parse_terminal_command
from bot.config.variables import CREWS_QUEUE, NO_AGENT, is_in_sandbox
from bot.features.agents.split_drafts.texts import TEXTS as SPLIT_TEXTS
from bot.features.agents.split_drafts.texts import EmptyPlanClosed
from bot.features.plans.drafts.commands import Docs
from bot.features.plans.drafts.inbounds import CrewReported
from bot.features.plans.drafts.messages import DraftingConfirmed, DraftProposed
from bot.features.plans.drafts.research.bibliography import TEXTS
from bot.features.plans.drafts.research.references import find_references, find_unparsed_entries
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import explain_crew_fault, has_checkboxes
from bot.messaging.bus.queue import JobState
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say import replies
from bot.orchestrator.why.cause_history import did_decision_take_effect, read_cause_events
from bot.record import action
from bot.record.action import make_action_id
from bot.record.draft import BibliographyCheckOutcome, BibliographyPapersChecked, CrewFault
from bot.record.draft_keys import make_report_cause
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Done, Failed, Received
from bot.state.repo_settings import list_sorted_masters
from bot.state.views import get_issue_ref
from bot.system.terminal import get_program_name
from bot.text.escape import quote_as_code
from bot.text.section import find_section, strip_sections

POLL_INTERVAL_SECONDS = 0.25
NO_WORKER_TIMEOUT_SECONDS = 2
"""The waiting ends if no worker takes the draft's job for this long."""
COMMENT_POLL_INTERVAL_SECONDS = 0.05
COMMENT_TIMEOUT_SECONDS = 10
"""How long a command waits for GitHub to take the comment with its draft."""


class CommandReply(Outcome, total=False):
    """The bot's answer to a comment command that was given on the terminal. Its ``message`` is Markdown."""

    cause: str
    """The key by which ``ecos why`` finds the command in the log."""
    draft: str
    """The name of the draft that the command began."""
    text: str
    """The draft's text, as Markdown."""
    warning: str
    """Why the draft was made without the model or the agent. ``message`` begins with it too."""
    waiting: bool
    """True if the draft is not written yet."""
    review: dict[str, Any]
    """The review of a plan's pull requests, which ``ecos plan`` prints."""
    next_step: dict[str, Any]
    """The next step of the item of ``ecos plan``."""


def send_to_running_bot(environment: Mapping[str, str], words: Sequence[str]) -> CommandReply:
    """Have the running bot carry out the command in ``words``, and return its reply."""
    result = send_operator_request(environment, {"words": list(words)})
    reply: CommandReply = {"ok": bool(result.get("done")), "message": result.get("text", "")}
    for key in ("reason", "cause"):
        if key in result:
            reply[key] = result[key]
    return reply


def show_reply(environment: Mapping[str, str], reply: CommandReply) -> None:
    if "draft" not in reply:
        text = reply["message"] or "Done."  # In a thread, a reaction says that.
        show_markdown(text.replace(". `/ecos drafts`", f". `{get_program_name()} drafts`"))
    elif reply.get("waiting"):
        print_safe_text(reply["message"], err=True)
    else:
        print_safe_text("")
        _show_written_draft(environment, reply)


def _show_written_draft(environment: Mapping[str, str], reply: CommandReply) -> None:
    reply = show_warning(reply)
    name = reply["draft"]
    text = reply.get("text", "")
    if is_read_by_person() and can_summarize_draft(text) and (plan := _name_plan_of_draft(environment, name)):
        how_to_approve = _describe_outcome(BibliographyCheckOutcome.PROPOSED, name)
        show_draft_summary(text, plan=plan, draft=name, closing=reply["message"].removesuffix(how_to_approve))
    else:
        show_draft(f"{text}\n\n{reply['message']}")


def show_warning(reply: CommandReply) -> CommandReply:
    """Print the reply's warning on standard error, where no pipe hides it, and return the reply without it."""
    if not (warning := reply.get("warning")):
        return reply
    print_safe_text(f"Warning: {strip_github_markup(warning)}\n", err=True)
    return {**reply, "message": reply["message"].removeprefix(warning).lstrip()}


def _name_plan_of_draft(environment: Mapping[str, str], name: str) -> str | None:
    """Return the short name of the issue for which the draft ``name`` is, if that draft is still open."""
    with open_ledger_view(environment) as ledger:
        draft = OPEN_DRAFTS.of(ledger.state).get(DraftId(name))
        return str(ledger.build_audience().render_short_name(draft.item)) if draft else None


def request_draft(environment: Mapping[str, str], words: Sequence[str], *, if_empty: str = "") -> CommandReply:
    """Send a ``docs`` or ``split`` command to the bot, wait for the draft, and return the final reply.

    The bot's first answer is printed at once. If ``if_empty`` is given, having nothing to propose is not a
    failure, and ``if_empty`` is the reply's message.
    """
    read_bot_address(environment)  # raises if no bot runs, before anything is said
    if words[0] == "docs" and isinstance(command := parse_command_words(environment, words), Docs):
        if command.agent not in ("", NO_AGENT):
            check_planning_agent(environment, command.agent)
        if command.issue is None and (master := find_first_open_master(environment)):
            words = (*words, "--issue", announce_default_issue(master))
    reply = send_to_running_bot(environment, words)
    if (draft := _find_started_draft(environment, reply)) is None:
        return reply
    if not wants_json():
        show_markdown(reply["message"])
    is_split = words[0] == "split"
    if profile := _find_chosen_agent(environment, draft):
        print_safe_text(f"{profile} {'plans' if is_split else 'writes the draft'}. Ctrl-C stops it.", err=True)
        is_reported = partial(_find_decision, environment, make_report_cause(DraftId(draft)))
        run_planning_agent(environment, profile, draft, is_reported, is_split=is_split)
    else:
        print_safe_text("Waiting for the draft. Ctrl-C ends only the waiting.", err=True)
    reply["draft"] = draft
    if (report := _wait_for_draft_report(environment, draft, needs_worker=True)) is None:
        no_worker_message = "No worker takes the job now, so it waits.\n  Queue: ecos jobs\n  Later: ecos drafts"
        return {**reply, "message": no_worker_message, "waiting": True}
    if if_empty and isinstance(report[0], CrewReported) and report[0].fault is CrewFault.EMPTY:
        return {**reply, "ok": True, "message": if_empty}
    reply_actions = (reply_action for reply_action in report[1].actions if isinstance(reply_action, action.Reply))
    messages = tuple(message for reply_action in reply_actions for message in reply_action.messages)
    if not messages:
        hint = f"- See why: `ecos why {draft}`\n- In a muted issue, comment: `/ecos unmute`"
        return {**reply, "ok": False, "message": f"Nothing is proposed.\n\n{hint}"}
    with open_ledger_view(environment) as ledger:
        reply["message"] = replies.render_reply(messages, ledger.build_audience())
    is_refused = False
    if (section := find_section(reply["message"], "draft")) is not None:
        reply |= {"text": section.content, "message": _describe_outcome(BibliographyCheckOutcome.PROPOSED, draft)}
        if is_split and not has_checkboxes(section.content):
            reply["message"] = f"Posted in the issue.\n\nDiscard: `ecos reject {draft}`"
        is_refused, problem = _wait_for_comment(environment, draft, report[1])
        reply["message"] = problem or reply["message"]
        if EmptyPlanClosed() in messages:
            reply["message"] += f"\n\n{SPLIT_TEXTS[Language.ENGLISH].empty_plan_closed()}"
        elif is_split and not is_refused:
            address = describe_draft_address(environment, draft)
            reply["message"] = f"{address}\n\n{reply['message']}"
    if isinstance(report[0], CrewReported):
        reply = add_model_failure(report[0], reply, is_sandbox=is_in_sandbox(environment), is_split=is_split)
    return {**reply, "ok": not (is_refused or any(message.failed for message in messages))}


def _wait_for_comment(environment: Mapping[str, str], draft: str, decided: Decided) -> tuple[bool, str]:
    """Wait until ``decided`` has posted ``draft``. Return whether GitHub refused, and a message unless it is posted."""
    action_ids = {
        make_action_id(decided.cause, position)
        for position, step in enumerate(decided.actions)
        if isinstance(step, action.Reply) and DraftProposed(DraftId(draft)) in step.messages
    }
    details = f"Details: `ecos why {decided.cause}`"
    deadline = time.monotonic() + COMMENT_TIMEOUT_SECONDS
    while action_ids:
        with open_ledger_reader(environment) as history:
            payloads = [event.payload for event in read_cause_events(decided.cause, history)]
        for outcome in payloads:
            if not isinstance(outcome, Done | Failed) or outcome.action not in action_ids:
                continue
            if isinstance(outcome, Done) and outcome.comment is not None:
                return False, ""
            if isinstance(outcome, Done) or outcome.retry_at is None:
                return True, f"Draft `{draft}` is not posted: GitHub did not take the comment.\n\n{details}"
        if time.monotonic() > deadline:
            approve = f"Approve: `ecos approve {draft}`"
            return (
                False,
                f"Draft `{draft}` is not posted in the issue yet. ecos keeps trying.\n\n{details}\n\n{approve}",
            )
        time.sleep(COMMENT_POLL_INTERVAL_SECONDS)
    return False, ""


def _find_chosen_agent(environment: Mapping[str, str], name: str) -> str:
    """Return the profile that ``--agent`` chose for a draft or for the one that it revises, or an empty text."""
    with open_ledger_view(environment) as ledger:
        draft = OPEN_DRAFTS.of(ledger.state).get(DraftId(name))
    return draft.agent if draft and draft.agent != NO_AGENT else ""


def add_model_failure(
    report: CrewReported, reply: CommandReply, *, is_sandbox: bool = False, is_split: bool = False
) -> CommandReply:
    """Return ``reply`` with why the model was not used, unless it already says so, and with the error itself.

    Only the operator may read that error.
    """
    if report.trouble and report.fault is CrewFault.ABSENT:
        return _add_install_command(report.trouble, reply)
    paragraphs = []
    if report.body and report.fault:
        reason = explain_crew_fault(
            report.fault, report.flaws, is_sandbox=is_sandbox, agent=report.agent, is_split=is_split
        )
        # A split says why its agent has failed, in words that may differ from ``reason`` by the profile's name.
        is_agent_fault = report.fault in (CrewFault.AGENT_FAILED, CrewFault.NO_ANSWER_FILE)
        if not (is_split and is_agent_fault) and reason not in reply.get("text", ""):
            writer = "agent" if report.agent and not is_split else "model"
            paragraphs.append(f"This draft was made without the {writer}, because {reason}.")
    if report.trouble:
        paragraphs.append(f"The error: {quote_as_code(report.trouble, len(report.trouble))}")
    if paragraphs and reply.get("text") and not is_split:
        reply = {**reply, "warning": "\n\n".join(paragraphs)}
    return {**reply, "message": "\n\n".join((*paragraphs, reply["message"]))}


def _add_install_command(remedy: str, reply: CommandReply) -> CommandReply:
    """Return ``reply`` with ``remedy``, which says that CrewAI is missing and has the command that adds it.

    It replaces the advice for readers on GitHub, who may not see the paths in that command.
    """
    public_advice = str(explain_crew_fault(CrewFault.ABSENT))
    if public_advice in reply.get("text", ""):
        return {**reply, "text": reply["text"].replace(public_advice, remedy)}
    if public_advice in reply["message"]:
        return {**reply, "message": reply["message"].replace(public_advice, remedy)}
    if reply.get("text"):
        reply = {**reply, "warning": f"{remedy}."}
    return {**reply, "message": f"{remedy}.\n\n{reply['message']}"}


def parse_command_words(environment: Mapping[str, str], words: Sequence[str]) -> Command | CommandMistake:
    """Parse a command as the bot would, with the names of repositories that the database has."""
    with open_ledger_view_or_empty(environment) as ledger:
        return parse_terminal_command(
            words, name_lookup.get_thread_grammar(ledger.state, get_app_or_default(ledger.state), None)
        )


def _find_started_draft(environment: Mapping[str, str], reply: CommandReply) -> str | None:
    """Return the name of the draft that the command behind ``reply`` began, or None if it began none."""
    decision = _find_decision(environment, reply["cause"]) if "cause" in reply else None
    facts = decision[1].facts if decision else ()
    answers = (fact.messages for fact in facts if isinstance(fact, TerminalCommandAnswered))
    confirmations = (message for message in next(answers, ()) if isinstance(message, DraftingConfirmed))
    return next((message.draft for message in confirmations), None)


def _find_decision(environment: Mapping[str, str], cause: str) -> tuple[Inbound, Decided] | None:
    """Return the inbound of ``cause`` and the decision about it that took effect, or None if the log has none yet."""
    with open_ledger_reader(environment) as history:
        events = read_cause_events(cause, history)
        for event in events:
            if isinstance(event.payload, Decided) and did_decision_take_effect(event, events, history):
                assert isinstance(events[0].payload, Received), "a cause begins with its inbound"
                return events[0].payload.inbound, event.payload
    return None


def _wait_for_draft_report(
    environment: Mapping[str, str], draft: str, *, needs_worker: bool = False
) -> tuple[Inbound, Decided] | None:
    """Wait for the report of the draft's writer, and return it with the decision about it.

    With ``needs_worker``, return None if jobs for crews are waiting and none is running, since a script may
    start its worker only after this command. Raises Outage if the bot ends or the draft makes no progress.
    """
    operator_environment = with_long_deadline({**environment, "ECOS_TOKEN": ""})
    idle_seconds = 0.0
    progress = DraftProgress(environment, draft)
    while True:
        if report := _find_decision(environment, make_report_cause(DraftId(draft))):
            return report
        try:
            fetch_readiness_checks(environment)
        except Outage as outage:
            raise Outage(
                f"the bot has stopped before draft {draft} was written. Start it, and repeat this command ({outage})"
            ) from None
        if needs_worker:
            jobs = call_as_operator(operator_environment, LIST_JOBS, Nothing())
            states = {job.state for job in jobs if job.queue == CREWS_QUEUE}
            needs_worker = JobState.RUNNING not in states
            idle_seconds = idle_seconds + POLL_INTERVAL_SECONDS if states else 0
        if needs_worker and idle_seconds > NO_WORKER_TIMEOUT_SECONDS:
            return None
        time.sleep(POLL_INTERVAL_SECONDS)
        progress.record_wait(POLL_INTERVAL_SECONDS)
        progress.raise_if_stuck()


def _describe_outcome(outcome: BibliographyCheckOutcome, draft: str) -> str:
    return TEXTS[Language.ENGLISH].outcome(outcome=outcome.value, draft=draft)


@click.command("research")
@click.option(
    "--papers-sync",
    is_flag=True,
    expose_value=False,
    help="Check the references. This is the default, so you can leave it out.",
)
@click.option("--domain", metavar="WORDS", help="Also suggest papers about this subject.")
@click.option(
    "--issue", metavar="ITEM", help="The issue to check. The default is every master issue that cites papers."
)
@json_option()
@pass_environment
@reuse_state()
def research_command(environment: Mapping[str, str], domain: str | None, issue: str | None) -> int:
    """Check an issue's references, and propose a bibliography.

    The running bot sends their titles, authors and ids to arXiv and Crossref. The exit code is 1 if it could not check.
    """
    issues = [*_list_masters_citing_papers(environment)] if issue is None else [strip_punctuation(issue)]
    if not issues and domain and (master := find_first_open_master(environment)):
        issues = [announce_default_issue(master)]
    if not issues:
        raise UserMistake(
            'no master issue cites papers: list them under a heading "References", or name an issue with --issue'
        )
    words = ["research", *(() if domain is None else ("--domain", domain))]
    results = [_check_references(environment, words, item) for item in issues]
    passed = all(result["ok"] for result in results)
    return show_and_get_exit_code({"ok": passed, "results": results}, lambda _: None)


def _list_masters_citing_papers(environment: Mapping[str, str]) -> Iterator[str]:
    with open_ledger_view(environment) as ledger:
        for item in dict.fromkeys(list_sorted_masters(ledger.state)):
            snapshot = ledger.state.items.get(item)
            text = strip_sections(ledger.history.get_text(snapshot.body)) if snapshot and snapshot.body else ""
            if find_references(text) or find_unparsed_entries(text):
                yield str(get_issue_ref(ledger.state, item))


def _check_references(environment: Mapping[str, str], words: list[str], issue: str) -> CommandReply:
    """Have the bot check the papers that ``issue`` cites, wait for the result, and print and return it."""
    reply = send_to_running_bot(environment, [*words, "--issue", issue])
    reply["item"] = issue
    if reply["ok"] and "cause" not in reply:
        raise Outage("the check has begun, but the running bot is older than this command: restart it")
    if (draft := _find_started_draft(environment, reply)) is None:
        print_safe_text(strip_github_markup(reply["message"]), err=True)
        return {**reply, "ok": False}
    print_safe_text(f"Checking {issue}; each reference may take a few seconds.")
    report, decided = _wait_for_draft_report(environment, draft) or (None, None)
    if decided is None or not isinstance(report, BibliographyPapersChecked):
        raise Outage(f"draft {draft} has no result.\n  Details: `ecos why {draft}`")
    with open_ledger_reader(environment) as history:
        text = (report.body and history.get_text(report.body)) or ""
    is_refused, problem = _wait_for_comment(environment, draft, decided)
    message = problem or _describe_outcome(report.outcome, draft)
    reply |= {"ok": report.complete and not is_refused, "message": message, "draft": draft, "text": text}
    if not wants_json():
        show_reply(environment, reply)
    return reply
