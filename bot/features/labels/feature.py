"""What this feature adds to the tables of the core."""

from bot.features.labels import owner
from bot.features.labels.undo import FOLDS, REVERSAL, SENTENCES, WORDINGS
from bot.features.labels.wanted import RECEIPT, due, outdated, preview, shown, worded
from bot.github.writes.label import settle_label, stands, write_label
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import BLOCKED_LABEL, Refresh
from bot.state.kept import MaintainedAspect

LABELS = Feature(
    folds=(*FOLDS, owner.FOLD),
    message_renderers=WORDINGS,
    log_descriptions=(*SENTENCES, owner.SENTENCE),
    undo_handlers=(REVERSAL,),
    write_kinds=(
        WriteKind(
            action=Refresh,
            aspect=BLOCKED_LABEL,
            target=make_item_target("blocked-label"),
            urgency=Urgency.KEPT,
            late_duplicate=LateWriteHarm.STALE,
            perform=write_label,
            settle=settle_label,
            describe=lambda action, log: (
                f"update the blocked label of {log.format_item(action.item)}"
            ),
            worded=worded,
            shown=shown,
        ),
    ),
    maintained_aspects=(MaintainedAspect(BLOCKED_LABEL, stands),),
    receipt_handlers=(RECEIPT,),
    follow_ups=(FollowUp(outdated, BLOCKED_LABEL),),
    rules=(owner.taken_over,),
    final_rules=(due,),
    adoption_previews=(preview,),
)
