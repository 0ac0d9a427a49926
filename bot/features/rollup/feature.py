"""What this feature adds to the tables of the core."""

from bot.features.rollup import layout
from bot.features.rollup.comment import ROLL_UP, roll_up
from bot.features.rollup.due import due
from bot.features.rollup.events import EVENTS
from bot.features.rollup.runs import NEEDS
from bot.features.rollup.texts import SENTENCES
from bot.features.rollup.wanted import outdated, preview, rested, worded
from bot.github.writes.kept_comment import settle_comment
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import Refresh
from bot.state.kept import MaintainedAspect

ROLLUP = Feature(
    write_kinds=(
        WriteKind(
            action=Refresh,
            aspect=ROLL_UP,
            target=make_item_target("links"),
            urgency=Urgency.KEPT,
            late_duplicate=LateWriteHarm.TWIN,
            perform=roll_up,
            settle=settle_comment,
            describe=lambda action, log: f"update the roll-up of {log.format_item(action.item)}",
            worded=worded,
            shown=lambda action, audience: (
                layout.roll_up(action.item, audience) or "(no link to show)"
            ),
            rested=rested,
        ),
    ),
    maintained_aspects=(
        MaintainedAspect(ROLL_UP, lambda done: done.comment is not None, comment=True),
    ),
    decision_inputs=(NEEDS,),
    final_rules=(due,),
    follow_ups=(FollowUp(outdated, ROLL_UP),),
    adoption_previews=(preview,),
    log_descriptions=SENTENCES,
    event_sources=EVENTS,
)
