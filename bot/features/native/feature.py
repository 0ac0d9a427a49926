"""What this feature adds to the tables of the core."""

from bot.features.native import upgrade
from bot.features.native.due import due
from bot.features.native.facts import FOLDS, RECEIPTS
from bot.features.native.mirror import WRITES
from bot.features.native.observed import heard
from bot.features.native.texts import SENTENCES, WORDINGS, preview
from bot.features.native.undo import REVERSAL
from bot.orchestrator.feature import Feature

NATIVE = Feature(
    folds=(*FOLDS, upgrade.FOLD),
    message_renderers=WORDINGS,
    log_descriptions=(*SENTENCES, upgrade.DESCRIPTION),
    undo_handlers=(REVERSAL,),
    adoption_previews=(preview,),
    write_kinds=WRITES,
    receipt_handlers=RECEIPTS,
    rules=(heard, upgrade.postpone_mirrors),
    final_rules=(due,),
)
