"""The wording of a roll-up."""

from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
