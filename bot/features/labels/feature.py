"""What this feature adds to the tables of the core."""

from bot.features.labels import owner
from bot.features.labels.undo import FOLDS, REVERSAL, SENTENCES, WORDINGS
from bot.features.labels.wanted import RECEIPT, due, outdated, preview, shown, worded
from bot.github.writes.label import settle_label, stands, write_label
from bot.orchestrator.act.write_kind import Harm, Urgency, WriteKind, place
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import BLOCKED_LABEL, Refresh
from bot.state.kept import MaintainedAspect

LABELS = Feature(
    folds=(*FOLDS, owner.FOLD),
    wordings=WORDINGS,
    sentences=(*SENTENCES, owner.SENTENCE),
    reversals=(REVERSAL,),
    writes=(
        WriteKind(
            action=Refresh,
            aspect=BLOCKED_LABEL,
            target=place("blocked-label"),
            urgency=Urgency.KEPT,
            late_duplicate=Harm.STALE,
            perform=write_label,
            settle=settle_label,
            describe=lambda action, log: f"update the blocked label of {log.item(action.item)}",
            worded=worded,
            shown=shown,
        ),
    ),
    kept=(MaintainedAspect(BLOCKED_LABEL, stands),),
    receipts=(RECEIPT,),
    follow_ups=(FollowUp(outdated, BLOCKED_LABEL),),
    rules=(owner.taken_over,),
    last_rules=(due,),
    previews=(preview,),
)
