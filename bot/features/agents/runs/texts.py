"""Renders the texts about agent runs: questions to people, and the reply to ``/ecos stop``."""

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.commands import RepairWithdrawn, RunStopped
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.runs import MAX_NAMED_TESTS, ScriptFailure
from bot.state.feature_tables.attempts import InterventionReason
from bot.text.escape import quote_as_code
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_QUOTED_OUTPUT_CHARS = 120
_NEEDS_AFTER_SCRIPT_FAILURE = (InterventionReason.ATTEMPTS, InterventionReason.REPAIRS)


def render_question(need: InterventionReason, name: str, language: Language) -> str:
    """Render the question that asks a person how to go on with the issue ``name``, whose run has ``need``."""
    return str(TEXTS[language].question(need=need.value, name=name)).strip()


def render_script_question(
    need: InterventionReason,
    name: str,
    label: str | None,
    language: Language,
    *,
    ending: AgentAttemptEnding | None,
    failure: ScriptFailure,
    is_revert: bool = False,
) -> str:
    """Render the same question for a script, which reads no answer. ``label`` would give the issue to agents.

    ``ending`` and ``failure`` are those of its last attempt. The result is plain text, which is escaped when it is
    posted.
    """
    say = TEXTS[language]
    if need is InterventionReason.FOREIGN_COMMITS:
        return str(say.script_replaces(label=label or "")).strip()
    if need not in _NEEDS_AFTER_SCRIPT_FAILURE:
        return render_question(need, name, language)
    is_repair = need is InterventionReason.REPAIRS
    paragraphs = [str(say.script_outcome(outcome=ending or "", exit_code=failure.exit_code, is_repair=is_repair))]
    have_tests_failed = ending is AgentAttemptEnding.TESTS_FAILED
    if is_revert:
        paragraphs = [_render_revert_cause(failure, language, have_tests_failed=have_tests_failed)]
    elif failure.detail and failure.exit_code is None:
        paragraphs.append(f"{say.script_cause()} {failure.detail}")
    if failure.output:
        paragraphs.append(f"{say.script_output()}\n{failure.output}")
    if is_revert:
        paragraphs.append(str(say.revert_question(name=name, have_tests_failed=have_tests_failed)))
    else:
        paragraphs.append(str(say.script_question(is_repair=is_repair, name=name, label=label or "")))
    return "\n\n".join(paragraph.strip() for paragraph in paragraphs)


def _render_revert_cause(failure: ScriptFailure, language: Language, *, have_tests_failed: bool) -> str:
    """Render why a revert has failed. The cause comes first, since the brief quotes only the start."""
    say = TEXTS[language]
    if not failure.detail:
        return str(say.revert_outcome(have_tests_failed=have_tests_failed))
    cause = f"{say.revert_cause()} {failure.detail.removesuffix('.')}."
    if names := failure.failed_tests:
        return f"{cause} {say.revert_failures(names=names[:MAX_NAMED_TESTS], more=len(names) > MAX_NAMED_TESTS)}"
    return cause


def quote_question(question: str, need: InterventionReason | None) -> str:
    """Quote the start of ``question`` in one line. If it has a script's output, quote its end, where the error is.

    ``need`` is why the run waits for a person. It is None if an agent has asked.
    """
    outcome, *paragraphs = question.split("\n\n")
    # Before its last paragraph, `render_script_question` has a line break only below the heading of the output.
    output = " ".join(" ".join(paragraphs[:-1]).partition("\n")[2].split())
    if need not in _NEEDS_AFTER_SCRIPT_FAILURE or not output:
        return quote_as_code(question)
    if len(output) > MAX_QUOTED_OUTPUT_CHARS:
        output = f"…{output[1 - MAX_QUOTED_OUTPUT_CHARS :]}"
    return f"{quote_as_code(outcome)} {quote_as_code(output, MAX_QUOTED_OUTPUT_CHARS)}"


def describe_awaited_push(language: Language) -> str:
    """Say why an issue whose workflows are approved has no pull request yet."""
    return str(TEXTS[language].awaits_push())


def _format_command(verb: str, item: IssueId, audience: Audience) -> str:
    """Return the command ``verb`` as the reader types it: as a comment in a thread, or for ``item`` in a terminal."""
    if audience.where is not None or not audience.can_see_item(item):
        return f"/ecos {verb}"
    return f"ecos {verb} '{audience.render_short_name(item)}'"


@render_message.register
def _render_run_stopped(message: RunStopped, audience: Audience) -> str:
    name = audience.render_item_link(message.item) if audience.can_see_item(message.item) else ""
    return TEXTS[audience.language].stopped(name=name, release=_format_command("release", message.item, audience))


@render_message.register
def _render_repair_withdrawn(message: RepairWithdrawn, audience: Audience) -> str:
    name = audience.render_item_link(message.item) if audience.can_see_item(message.item) else ""
    return TEXTS[audience.language].repair_withdrawn(
        name=name, repair=_format_command("repair", message.item, audience)
    )
