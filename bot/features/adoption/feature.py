"""What this feature adds to the tables of the core."""

from bot.features.adoption.commands import MEANINGS, REVERSAL, ROWS
from bot.features.adoption.facts import ADOPTED, ADOPTED_IN, FOLDS
from bot.features.adoption.leaving import WRITE, left
from bot.features.adoption.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.adoption import ADOPTION_STOPS

ADOPTION = Feature(
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=FOLDS,
    tables=(ADOPTED, ADOPTED_IN, ADOPTION_STOPS),
    adoption_tables=(ADOPTED,),
    message_renderers=WORDINGS,
    log_descriptions=SENTENCES,
    undo_handlers=(REVERSAL,),
    write_kinds=(WRITE,),
    rules=(left,),
)
