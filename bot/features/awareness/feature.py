"""Registers the commands, facts, tables, rule and worker of awareness with the core."""

from bot.features.awareness.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.awareness.digest import DigestWriter, decide_digest
from bot.features.awareness.facts import FOLDS
from bot.features.awareness.signal import SILENCED_RULES
from bot.features.awareness.texts import LOG_DESCRIPTIONS, MESSAGE_RENDERERS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.activity import FREEING_TIMES, IDLE_PERIODS
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES

AWARENESS = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    folds=FOLDS,
    tables=(SILENCED_RULES, DIGEST_DUE_TIMES, IDLE_PERIODS, FREEING_TIMES),
    message_renderers=MESSAGE_RENDERERS,
    log_descriptions=LOG_DESCRIPTIONS,
    rules=(decide_digest,),
    workers=(DigestWriter,),
)
