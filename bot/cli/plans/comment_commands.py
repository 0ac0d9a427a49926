"""Offers the ``/ecos`` comment commands on the terminal, as one click command for each row of the catalogue.

Commands that act are sent to the running bot. Those that only answer read the ledger, so they work without
the bot.
"""

import re
from collections.abc import Mapping, Sequence
from copy import replace
from functools import partial
from typing import Any

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, UserId
from bot.cli.client.checkout import BARE_NUMBER_PATTERN, complete_item
from bot.cli.client.ledger import get_app_or_default, open_ledger_view_or_empty, reuse_state
from bot.cli.client.new_items import await_new_items
from bot.cli.client.service import fetch_bot_report
from bot.cli.descriptions import DESCRIPTIONS, USAGES
from bot.cli.index import FIRST_STEPS_HINT, UNQUOTED_ITEM_HINT
from bot.cli.operations import show_and_get_exit_code
from bot.cli.output.formatting import print_safe_text, wants_json
from bot.cli.output.summary import build_all_option, is_read_by_person
from bot.cli.plans import approval, split_command, workflow_approval
from bot.cli.plans.draft_summary import read_open_drafts, render_draft_entry, show_whole_draft
from bot.cli.plans.drafting import CommandReply, parse_command_words, request_draft, send_to_running_bot, show_reply
from bot.cli.plans.head_test import ask_for_test
from bot.cli.plans.next_step import describe_step_of
from bot.cli.plans.plan_summary import PlanSummary
from bot.cli.plans.review import fetch_current_review, show_review
from bot.cli.plans.standalone_command import run_docs_unless_served
from bot.cli.terminal import json_option, pass_environment
from bot.commands.arguments import SLOTS_BY_KEYWORD, ArgumentSlot
from bot.commands.catalogue import list_command_specs
from bot.commands.command import CommandMistake
from bot.commands.command_spec import CommandPlace, CommandSpec
from bot.commands.parser import parse_terminal_command
from bot.commands.times import parse_duration
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.plans.drafts.commands import Approve, Reject
from bot.features.plans.drafts.needs import list_candidate_drafts
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import Speaker
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID, add_terminal_line, build_mistake_message
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import execute_command
from bot.orchestrator.say import replies
from bot.record.link import Provenance
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import DecisionObservations
from bot.record.plain import to_plain
from bot.system.clock import wall_clock
from bot.text.advice import indent_commands

_ITEM_SLOTS = {ArgumentSlot.TARGET, ArgumentSlot.SOURCE, ArgumentSlot.ISSUE}
_ITEM_WITH_PUNCTUATION = re.compile(r"([#/][0-9]+)[.,;:!?]+$")
"""Matches an item's number together with the punctuation that follows it in a sentence."""
_COMMA_AFTER_NUMBER = re.compile(r"(?<=[0-9]),\s*")
_CONFIRMATIONS = {
    "repair": "The repair is requested. An agent will add a commit or reply.\n\nIf none starts: `ecos brief`",
    "reject": "The draft is rejected. Its issue stays open.\n\nClose it with all its work: `ecos drop ITEM`",
}
"""The bot has no words for these, since a reaction confirms the command in a thread."""
_HOW_TO_CLOSE = "\n  Close a plan whose work is merged: `ecos merge ITEM`\n  Give a plan up: `ecos drop ITEM`"
_PLACEHOLDER = re.compile(r"<([^>]+)>")


class _FreeFormCommand(click.Command):
    """A command whose words the parser of comments reads, so that click cannot derive its usage line."""

    usage = ""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        # Without the space, click would find the option -h in a text such as "- [ ] Show it".
        words = [f" {word}" if re.match(r"-+\s", word) else word for word in args]
        return super().parse_args(ctx, words)

    def invoke(self, ctx: click.Context) -> object:
        with reuse_state():
            return super().invoke(ctx)

    def collect_usage_pieces(self, ctx: click.Context) -> list[str]:
        return ["[OPTIONS]", *self.usage.split()]


def catalogue_command(name: str) -> click.Command | None:
    """The click command for the row with this name, if there is one."""
    for row in list_command_specs():
        if row.name == name:
            return _build_from_spec(row) if CommandPlace.TERMINAL in row.places else _build_comment_only_stub(row)
    return None


def _build_comment_only_stub(spec: CommandSpec[Any]) -> click.Command:
    """Build a click command that only says to write this command in a comment, since it needs a thread."""
    hint = f"`{spec.name}` is for comments: write {spec.examples[0]} in the issue or pull request that it is about"

    def refuse_on_terminal(words: Sequence[str]) -> None:
        raise UserMistake(f"{hint}.{_HOW_TO_CLOSE}" if spec.name == "close" else hint)

    words = click.Argument(["words"], nargs=-1, type=click.UNPROCESSED)
    return click.Command(
        spec.name, callback=refuse_on_terminal, params=[words], help=f"{spec.render_help()}\n\n{hint}."
    )


def _build_from_spec(spec: CommandSpec[Any]) -> click.Command:
    """Build the click command that runs the comment command ``spec`` on the terminal."""

    def run(environment: Mapping[str, str], words: Sequence[str]) -> int:
        has_items = bool(_ITEM_SLOTS & {*spec.slots})
        if spec.takes_lists:
            words = [piece for word in words for piece in _COMMA_AFTER_NUMBER.split(word) if piece]
        words = _complete_items(environment, words, len(words if spec.takes_lists else _ITEM_SLOTS & {*spec.slots}))
        line = (spec.name, *(_ITEM_WITH_PUNCTUATION.sub(r"\1", word) if has_items else word for word in words))
        if spec.name == "docs" and (exit_code := run_docs_unless_served(environment, line)) is not None:
            return exit_code
        send_to_bot = request_draft if spec.name in ("docs", "split") else send_to_running_bot
        execute = send_to_bot if spec.acting else _answer_from_ledger
        reply = execute(environment, line)
        if reply is None:
            return 0
        if reply["ok"] and not reply["message"]:
            reply["message"] = _CONFIRMATIONS.get(spec.name, "")
        if reply.get("reason") == MistakeKind.NO_SUCH_DRAFT:
            reply["message"] = _list_drafts_to_choose(environment, line) or reply["message"]
        code = show_and_get_exit_code(reply, partial(_show_answer, environment))
        if code and has_items and not any("#" in word or "/" in word for word in words):
            print_safe_text(UNQUOTED_ITEM_HINT, err=True)
        return code

    command = _FreeFormCommand(
        spec.name,
        callback=pass_environment(run),
        params=[click.Argument(["words"], nargs=-1, type=click.UNPROCESSED)],
        help=DESCRIPTIONS.get(spec.name) or spec.render_help(),
        context_settings={"ignore_unknown_options": True},
    )
    command.usage = USAGES.get(spec.name) or _format_usage(spec)
    if spec.name == "approve":
        approve_draft = partial(approval.approve_draft, run)
        command.callback = pass_environment(partial(workflow_approval.approve_workflows_or_draft, approve_draft))
        command.params += (approval.TOGETHER_OPTION, *workflow_approval.OPTIONS)
    if spec.name == "plan":
        command.params.append(build_all_option("Also show the commits, tests and reviews, or a draft's texts."))
    if spec.name == "split":
        command.callback = pass_environment(partial(split_command.run_split, run))
        command.params += split_command.OPTIONS
    return json_option()(command)


def _list_drafts_to_choose(environment: Mapping[str, str], words: Sequence[str]) -> str:
    """Return the refusal of an approval or rejection that may mean several drafts, with each of them."""
    command = parse_command_words(environment, words)
    if not isinstance(command, Approve | Reject):
        return ""
    with open_ledger_view_or_empty(environment) as ledger:
        audience = ledger.build_audience()
        entries = [
            render_draft_entry(draft, audience) for draft in list_candidate_drafts(command.draft, None, ledger.state)
        ]
    return "\n".join(("Several drafts are open, so nothing was changed. Name one:\n", *entries)) if entries[1:] else ""


def _complete_items(environment: Mapping[str, str], words: Sequence[str], max_items: int) -> list[str]:
    """Prefix the checkout's repository to the bare numbers among the first ``max_items`` items in ``words``.

    A number is not an item if it follows an alias or an option such as ``for``, precedes a unit, or stands in
    the text after the items.
    """
    completed = [*words]
    if not (max_items and any(map(BARE_NUMBER_PATTERN.fullmatch, words))):
        return completed
    with open_ledger_view_or_empty(environment) as ledger:
        aliases = name_lookup.get_thread_grammar(ledger.state, get_app_or_default(ledger.state), None).aliases
    item_count = 0
    for index, word in enumerate(words):
        previous_word = words[index - 1].lstrip("-").casefold() if index else ""
        is_value = previous_word in SLOTS_BY_KEYWORD and SLOTS_BY_KEYWORD[previous_word] not in _ITEM_SLOTS
        is_duration = parse_duration(" ".join(words[index : index + 2]))
        is_named_later = max_items == 1 and "--issue" in words[index:]
        if item_count == max_items or is_value or is_duration or is_named_later:
            continue
        if previous_word not in aliases:
            completed[index] = complete_item(word, environment)
        item_count += bool(BARE_NUMBER_PATTERN.fullmatch(word)) or "#" in word or "/" in word
    return completed


def _format_usage(spec: CommandSpec[Any]) -> str:
    """Return the arguments of a comment command as a terminal's help writes them: ITEM for ``<item>``."""
    arguments = spec.usage.removeprefix(f"/ecos {spec.name}").strip()
    return _PLACEHOLDER.sub(lambda placeholder: placeholder[1].upper(), arguments)


def _show_answer(environment: Mapping[str, str], reply: CommandReply) -> None:
    show_reply(environment, reply)
    if "review" in reply:
        show_review(reply["review"])
    if not wants_json() and (words := reply.get("next_step", {}).get("words")):
        print_safe_text(f"\n{indent_commands(words)}")


def _answer_from_ledger(
    environment: Mapping[str, str], words: Sequence[str], *, may_ask_for_test: bool = True, may_await: bool = True
) -> CommandReply | None:
    """Answer a read-only command from the ledger, even if the bot is stopped. Return None if the answer is printed."""
    with open_ledger_view_or_empty(environment) as ledger:
        if may_await and await_new_items(environment, ledger, words):
            return _answer_from_ledger(environment, words, may_await=False)
        app = get_app_or_default(ledger.state)
        parsed = parse_terminal_command(words, name_lookup.get_thread_grammar(ledger.state, app, None))
        message: Message | None
        if isinstance(parsed, CommandMistake):
            message = build_mistake_message(parsed, TERMINAL_LINE_ID)
        else:
            observed = DecisionObservations(wall_clock(), app)
            situation = Situation("terminal", observed, ledger.state)
            provenance = Provenance(UserId(0), "operator", Permission.ADMIN)
            speaker = Speaker(provenance, observed.at, TERMINAL_LINE_ID)
            message = execute_command(parsed, speaker, situation).message
        assert message is not None, "what only answers says something"
        audience = replace(ledger.build_audience(), words=add_terminal_line(words, ledger.history.get_text))
        review = None
        next_step = None
        if isinstance(message, PlanShown):
            if may_ask_for_test and ask_for_test(message.item, ledger.state, environment):
                return _answer_from_ledger(environment, words, may_ask_for_test=False, may_await=False)
            report = fetch_bot_report(environment)
            review, prediction = fetch_current_review(message.item, audience, report, environment)
            message = PlanShown(message.item, prediction)
            if is_read_by_person():
                PlanSummary(message, review, ledger, report).show(environment)
                return None
            next_step = describe_step_of(message.item, ledger, report, prediction)
            if not wants_json():
                for draft, text in read_open_drafts(message.item, audience):
                    show_whole_draft(draft, text, audience)
        reply: CommandReply = {"ok": not message.failed, "message": replies.render_reply((message,), audience)}
        if isinstance(message, MistakeNoted):
            reply["reason"] = message.kind.value
        if review:
            reply["review"] = to_plain(review)
        if next_step:
            reply["next_step"] = to_plain(next_step)
        if not ledger.state.applied_index:
            print_safe_text(f"ecos has no data here.{FIRST_STEPS_HINT}", err=True)
        return reply
