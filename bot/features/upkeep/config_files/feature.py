"""Registers the watcher of configuration files, and their check on pull requests, with the core."""

from bot.features.upkeep.config_files.check import (
    CONFIG_CHECK,
    attach_check_input,
    list_due_config_checks,
    settle_config_check,
    skip_if_nothing_to_check,
    write_config_check,
)
from bot.features.upkeep.config_files.watcher import ConfigFileWatcher
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.record.action import RefreshItemAspect
from bot.state.maintained_aspects import MaintainedAspect

FEATURE = Feature(
    workers=(ConfigFileWatcher,),
    write_kinds=(
        WriteKind(
            action=RefreshItemAspect,
            aspect=CONFIG_CHECK,
            target=make_item_target(CONFIG_CHECK),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.STALE,
            perform=write_config_check,
            settle=settle_config_check,
            describe=lambda action, log: f"check the configuration files of {log.format_item(action.item)}",
            render=attach_check_input,
            skip_if_unneeded=skip_if_nothing_to_check,
        ),
    ),
    maintained_aspects=(MaintainedAspect(CONFIG_CHECK, lambda done: done.text is not None),),
    final_rules=(list_due_config_checks,),
)
