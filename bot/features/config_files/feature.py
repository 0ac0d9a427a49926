"""What this feature adds to the tables of the core."""

from bot.features.config_files.check import CHECK, check, due, idle, settle, worded
from bot.features.config_files.watcher import FileWatcher
from bot.orchestrator.act.write_kind import Harm, Urgency, WriteKind, place
from bot.orchestrator.feature import Feature
from bot.record.action import Refresh
from bot.state.kept import MaintainedAspect

CONFIG_FILES = Feature(
    works=(FileWatcher,),
    writes=(
        WriteKind(
            action=Refresh,
            aspect=CHECK,
            target=place(CHECK),
            urgency=Urgency.KEPT,
            late_duplicate=Harm.STALE,
            perform=check,
            settle=settle,
            describe=lambda action, log: (
                f"check the configuration files of {log.item(action.item)}"
            ),
            worded=worded,
            idle=idle,
        ),
    ),
    kept=(MaintainedAspect(CHECK, lambda done: done.text is not None),),
    last_rules=(due,),
)
