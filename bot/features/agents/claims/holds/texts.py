"""Renders the comments that ecos posts for an agent, and the descriptions of holds for `ecos why`."""

from bot.basics.vocabulary import IssueId, TextId
from bot.features.agents.claims import hold_facts as facts
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.orchestrator.say.mention import find_login_to_mention
from bot.state.feature_tables.claims import TERMINAL_HOLDER, ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.run_requests import find_script
from bot.state.model import State
from bot.text.escape import escape_keeping_code
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


def _render_quote(text: TextId | None, audience: Audience) -> Markdown:
    """Render an agent's text as a quotation that mentions nobody, links to nothing and has no markup but code."""
    words = (audience.words(text) if text else None) or ""
    lines = (f"> {escape_keeping_code(line.strip())}".rstrip() for line in words.strip().splitlines())
    return Markdown("\n".join(lines))


def _render_holder_name(holder: ClaimHolder, audience: Audience, *, is_script: bool = False) -> Markdown:
    agent = "" if holder.is_same_agent_or_person(TERMINAL_HOLDER) else holder.agent
    return TEXTS[audience.language].who(agent=agent, login=holder.login, is_script=is_script)


def _list_notified_logins(message: facts.QuestionPosted, item: IssueId | None, state: State) -> list[str]:
    """List whom the agent has named, and whoever gave it the work. "No change" is confirmed in the plan's review."""
    starter = find_login_to_mention(item, state) if item and not message.needs_no_change else None
    logins = filter(None, (starter, *message.notified))
    return [*{login.casefold(): login for login in logins}.values()]


def _render_question(message: facts.QuestionPosted, audience: Audience) -> str:
    state = audience.state
    item = next((item for item, asked in QUESTIONS.of(state).items() if asked[-1].text == message.text), None)
    is_script = item is not None and find_script(item, state) == message.by.agent
    return TEXTS[audience.language].question(
        who=_render_holder_name(message.by, audience, is_script=is_script),
        quote=_render_quote(message.text, audience),
        mentions=Markdown(" ".join(f"@{login}" for login in _list_notified_logins(message, item, state))),
        not_planned=message.not_planned,
        needs_no_change=message.needs_no_change,
        is_on_pull=item is not None and is_persons_pull(item, state),
    )


def _render_answer(message: facts.AnswerPosted, audience: Audience) -> str:
    return TEXTS[audience.language].answer(
        login=message.login, on_terminal=message.on_terminal, quote=_render_quote(message.text, audience)
    )


def _render_finish_comment(message: facts.FinishPosted, audience: Audience) -> str:
    holder_name = _render_holder_name(message.by, audience)
    quote = _render_quote(message.how, audience)
    return TEXTS[audience.language].finished(who=holder_name, quote=quote)


def _render_cycle_refusal(message: facts.CycleRefused, audience: Audience) -> str:
    item = audience.render_item_link(message.item)
    blocker = audience.render_item_link(message.blocker)
    return TEXTS[audience.language].cycle(item=item, blocker=blocker)


def _describe_question(question: facts.AskCalled | facts.QuestionAsked, log: LogFormatter) -> str:
    verb = "proposed to drop" if question.not_planned else "asked about"
    return f"{question.by} {verb} {log.format_item(question.item)}: {log.quote_text(question.text)}"


def _describe_question_answered(fact: facts.QuestionAnswered, log: LogFormatter) -> str:
    if fact.answer is None:
        return f"the question about {log.format_item(fact.item)} is open again"
    return f"{fact.answer.login} answered the question about {log.format_item(fact.item)}"


MESSAGE_RENDERERS = (
    MessageRenderer(facts.QuestionPosted, _render_question),
    MessageRenderer(facts.AnswerPosted, _render_answer),
    MessageRenderer(facts.FinishPosted, _render_finish_comment),
    MessageRenderer(facts.CycleRefused, _render_cycle_refusal),
)
LOG_DESCRIPTIONS = (
    LogDescription(
        facts.BlockCalled,
        lambda call, log: (
            f"{call.by} called block: {log.format_item(call.item)} waits for {log.format_item(call.blocker)}"
        ),
    ),
    LogDescription(facts.StopLifted, lambda fact, log: f"runners may take {log.format_item(fact.item)} again"),
    LogDescription(facts.AskCalled, _describe_question),
    LogDescription(
        facts.AnswerSubmitted,
        lambda form, log: (
            f"on the {'terminal' if form.on_terminal else 'dashboard'}, "
            f"{form.by.login} wrote an answer about {log.format_item(form.item)}"
        ),
    ),
    LogDescription(
        facts.NoChangeConfirmed,
        lambda form, log: f"{form.by.login} confirmed that {log.format_item(form.item)} needs no change",
    ),
    LogDescription(facts.QuestionAsked, _describe_question),
    LogDescription(
        facts.QuestionRecognised,
        lambda fact, log: f"comment {fact.comment} is ecos's question about {log.format_item(fact.item)}",
    ),
    LogDescription(facts.QuestionAnswered, _describe_question_answered),
    LogDescription(
        facts.QuestionSettled,
        lambda fact, log: f"the question about {log.format_item(fact.item)} needs no answer any more",
    ),
)
