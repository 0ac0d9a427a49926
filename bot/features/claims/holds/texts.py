"""The comments that ecos posts for an agent, and the sentences of `ecos why`."""

from bot.features.claims import hold_facts as facts
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.state.feature_tables.claims import TERMINAL_HOLDER, Holder
from bot.text.escape import inert
from bot.text.templates import Markdown, Texts
from bot.vocabulary import TextId

TEXTS = Texts(__file__)


def _quote(text: TextId | None, audience: Audience) -> Markdown:
    """An agent's words as a quotation that mentions nobody, links nothing and has no markup."""
    words = (audience.words(text) if text else None) or ""
    lines = (f"> {inert(line.strip())}".rstrip() for line in words.strip().splitlines())
    return Markdown("\n".join(lines))


def _who(by: Holder, audience: Audience) -> Markdown:
    agent = "" if by.is_same_agent_or_person(TERMINAL_HOLDER) else by.agent
    return TEXTS[audience.language].who(agent=agent, login=by.login)


def _question(message: facts.QuestionPosted, audience: Audience) -> str:
    return TEXTS[audience.language].question(
        who=_who(message.by, audience),
        quote=_quote(message.text, audience),
        mentions=Markdown(" ".join(f"@{login}" for login in message.notified)),
        not_planned=message.not_planned,
    )


def _answer(message: facts.AnswerPosted, audience: Audience) -> str:
    return TEXTS[audience.language].answer(
        login=message.login, quote=_quote(message.text, audience)
    )


def _finish(message: facts.FinishPosted, audience: Audience) -> str:
    who = _who(message.by, audience)
    quote = _quote(message.how, audience)
    return TEXTS[audience.language].finished(who=who, quote=quote)


def _cycle(message: facts.CycleRefused, audience: Audience) -> str:
    item = audience.render_item_link(message.item)
    blocker = audience.render_item_link(message.blocker)
    return TEXTS[audience.language].cycle(item=item, blocker=blocker)


def _asked(asked: facts.AskCalled | facts.QuestionAsked, log: LogFormatter) -> str:
    verb = "proposed to drop" if asked.not_planned else "asked about"
    return f"{asked.by} {verb} {log.format_item(asked.item)}: {log.quote_text(asked.text)}"


def _answered(fact: facts.QuestionAnswered, log: LogFormatter) -> str:
    if fact.answer is None:
        return f"the question about {log.format_item(fact.item)} is open again"
    return f"{fact.answer.login} answered the question about {log.format_item(fact.item)}"


WORDINGS = (
    MessageRenderer(facts.QuestionPosted, _question),
    MessageRenderer(facts.AnswerPosted, _answer),
    MessageRenderer(facts.FinishPosted, _finish),
    MessageRenderer(facts.CycleRefused, _cycle),
)
SENTENCES = (
    LogDescription(
        facts.BlockCalled,
        lambda call, log: (
            f"{call.by} called block: {log.format_item(call.item)} waits for {log.format_item(call.blocker)}"
        ),
    ),
    LogDescription(
        facts.StopLifted, lambda fact, log: f"runners may take {log.format_item(fact.item)} again"
    ),
    LogDescription(facts.AskCalled, _asked),
    LogDescription(
        facts.AnswerSubmitted,
        lambda form, log: (
            f"on the dashboard, {form.by.login} wrote an answer about {log.format_item(form.item)}"
        ),
    ),
    LogDescription(facts.QuestionAsked, _asked),
    LogDescription(
        facts.QuestionRecognised,
        lambda fact, log: (
            f"comment {fact.comment} is ecos's question about {log.format_item(fact.item)}"
        ),
    ),
    LogDescription(facts.QuestionAnswered, _answered),
    LogDescription(
        facts.QuestionSettled,
        lambda fact, log: (
            f"the question about {log.format_item(fact.item)} needs no answer any more"
        ),
    ),
)
