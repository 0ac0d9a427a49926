"""What this feature adds to the tables of the core."""

from bot.features.mute.commands import MEANINGS, ROWS, SENTENCES, WORDINGS
from bot.features.mute.facts import FOLDS, MUTED
from bot.orchestrator.feature import Feature

MUTE = Feature(
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=FOLDS,
    tables=(MUTED,),
    mute_tables=(MUTED,),
    message_renderers=WORDINGS,
    log_descriptions=SENTENCES,
)
