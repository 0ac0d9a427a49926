"""Words the next step of an item for ``ecos plan``, ``ecos status`` and the end of ``ecos merge``."""

from collections.abc import Iterator, Mapping, Sequence
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView, open_ledger_view
from bot.cli.client.service import fetch_bot_report, find_present_time, read_live_facts
from bot.cli.output.formatting import lay_out_message, quote_lines, strip_github_markup
from bot.features.agents.runs.texts import quote_question
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import NextStep
from bot.features.oversight.awareness.next_step.wording import (
    StepDescription,
    describe_step,
    render_alike_turns,
    render_step,
    render_step_reason,
)
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.bot_report import BotReport
from bot.state.feature_tables.attempts import find_intervention_reason
from bot.state.feature_tables.holds import find_open_question
from bot.system.terminal import get_program_name, shell_join
from bot.text.equal_diffs import group_equal


def build_step_finder(ledger: LedgerView, report: BotReport) -> StepFinder:
    audience = replace(ledger.build_audience(), now=find_present_time(report, ledger.state))
    return StepFinder(audience, read_live_facts(report))


def describe_step_of(
    item: IssueId, ledger: LedgerView, report: BotReport | None, prediction: MergePrediction | None = None
) -> StepDescription | None:
    """Describe the next step of ``item``. A view of the past has no ``report``, and so no next step."""
    if report is None or item not in ledger.state.items:
        return None
    finder = build_step_finder(ledger, report)
    return describe_step(finder.find_step(item, prediction), finder.audience, finder.audience.language, format_command)


def read_next_step(environment: Mapping[str, str], name: str) -> StepDescription | None:
    """Describe the next step of the item ``name`` from the data folder."""
    with open_ledger_view(environment) as ledger:
        return describe_step_of(ledger.resolve_item(name), ledger, fetch_bot_report(environment))


def describe_next_step(
    step: NextStep, audience: Audience, *, with_reason: bool, names_review: bool = False
) -> Iterator[str]:
    """Yield the lines that say what comes next, and then one for each other thing that needs a person.

    A view that shows the pull requests has the reason for the step already, unless that is at another.
    """
    language = audience.language
    if with_reason or step.is_elsewhere:
        yield from _lay_out(render_step_reason(step, audience, language), (), audience)
    words = render_step(step, audience, language, format_command, names_review=names_review)
    yield from _lay_out(words, step.turns, audience)
    for turns in group_equal(step.other_turns, lambda turn: turn.cause):
        yield from _lay_out(render_alike_turns(turns, audience, language), turns, audience)


def _lay_out(text: str, turns: Sequence[Turn], audience: Audience) -> Iterator[str]:
    """Yield the lines of ``text``. If it is about a question at the first of ``turns``, that question follows."""
    if not text:
        return
    yield from lay_out_message(text).split("\n")
    if turns and turns[0].cause is TurnCause.QUESTION:
        yield from _quote_open_question(turns[0].item, audience)


def _quote_open_question(item: IssueId, audience: Audience) -> list[str]:
    question = find_open_question(item, audience.state)
    words = (question and audience.words(question.text)) or ""
    if words and (need := find_intervention_reason(item, audience.state)):
        words = strip_github_markup(quote_question(words, need))  # ecos's own question may hold a long output.
    return ["  The question:", *quote_lines(words, "  ").splitlines()] if words else []


def format_command(words: Sequence[str]) -> str:
    return shell_join((get_program_name(), *words))
