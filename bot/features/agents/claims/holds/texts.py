"""Renders the comments that ecos posts for an agent."""

from bot.basics.vocabulary import IssueId, TextId
from bot.features.agents.claims import hold_facts as facts
from bot.features.agents.claims.hold_facts import AnswerPosted, CycleRefused, FinishPosted, QuestionPosted
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import find_login_to_mention
from bot.orchestrator.say.replies import render_message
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


@render_message.register
def _render_question(message: QuestionPosted, audience: Audience) -> str:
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


@render_message.register
def _render_answer(message: AnswerPosted, audience: Audience) -> str:
    return TEXTS[audience.language].answer(
        login=message.login, on_terminal=message.on_terminal, quote=_render_quote(message.text, audience)
    )


@render_message.register
def _render_finish_comment(message: FinishPosted, audience: Audience) -> str:
    holder_name = _render_holder_name(message.by, audience)
    quote = _render_quote(message.how, audience)
    return TEXTS[audience.language].finished(who=holder_name, quote=quote)


@render_message.register
def _render_cycle_refusal(message: CycleRefused, audience: Audience) -> str:
    item = audience.render_item_link(message.item)
    blocker = audience.render_item_link(message.blocker)
    return TEXTS[audience.language].cycle(item=item, blocker=blocker)
