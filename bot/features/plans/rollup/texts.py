"""The wording of a roll-up, and how `ecos why` describes the result of pinning it."""

from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
