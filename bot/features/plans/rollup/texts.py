"""The wording of a roll-up, and how `ecos why` describes the result of pinning it."""

from bot.features.plans.rollup.comment_pin import CommentPinEnd, CommentPinEnded
from bot.orchestrator.say.log_text import LogDescription
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)

COMMENT_PIN_DESCRIPTIONS = {
    CommentPinEnd.PINNED: "pinned",
    CommentPinEnd.LEFT: "not pinned: a person chose otherwise",
    CommentPinEnd.REFUSED: "not pinned: this GitHub does not pin it",
}

LOG_DESCRIPTIONS = (LogDescription(CommentPinEnded, lambda ended, _: COMMENT_PIN_DESCRIPTIONS[ended.end]),)
