"""Registers the feature for the sessions that people and agents share."""

from bot.features.agents.sessions import expiry, rules, transfer
from bot.features.agents.sessions.commands import COMMAND_SPEC
from bot.features.agents.sessions.events import EVENTS
from bot.features.agents.sessions.handlers import COMMAND_HANDLER
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.sessions import SESSIONS

FEATURE = Feature(
    commands=(COMMAND_SPEC,),
    command_handlers=(COMMAND_HANDLER,),
    tables=(SESSIONS,),
    rules=(rules.answer_session_call, expiry.advance_session_expiry, transfer.record_copied_notes),
    workers=(expiry.AgeWatcher, transfer.NoteCopier),
    event_sources=EVENTS,
)
