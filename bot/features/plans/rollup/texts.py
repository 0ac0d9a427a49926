"""The wording of a roll-up, and how `ecos why` describes the result of pinning it."""

from bot.features.plans.rollup.pin import PinEnd, PinEnded
from bot.orchestrator.say.log_text import LogDescription
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)

PIN_RESULT_DESCRIPTIONS = {
    PinEnd.PINNED: "pinned",
    PinEnd.LEFT: "not pinned: a person chose otherwise",
    PinEnd.REFUSED: "not pinned: this GitHub does not pin it",
}

LOG_DESCRIPTIONS = (LogDescription(PinEnded, lambda ended, _: PIN_RESULT_DESCRIPTIONS[ended.end]),)
