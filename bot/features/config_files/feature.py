"""What this feature adds to the tables of the core."""

from bot.features.config_files.check import CHECK, check, due, idle, settle, worded
from bot.features.config_files.watcher import FileWatcher
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.feature import Feature
from bot.record.action import Refresh
from bot.state.kept import MaintainedAspect

CONFIG_FILES = Feature(
    workers=(FileWatcher,),
    write_kinds=(
        WriteKind(
            action=Refresh,
            aspect=CHECK,
            target=make_item_target(CHECK),
            urgency=Urgency.KEPT,
            late_duplicate=LateWriteHarm.STALE,
            perform=check,
            settle=settle,
            describe=lambda action, log: (
                f"check the configuration files of {log.format_item(action.item)}"
            ),
            worded=worded,
            idle=idle,
        ),
    ),
    maintained_aspects=(MaintainedAspect(CHECK, lambda done: done.text is not None),),
    final_rules=(due,),
)
