"""What this feature adds to the tables of the core."""

from bot.features.plan_finder.facts import DESCRIPTIONS, FILE_LISTS, FOLD, record_list
from bot.features.plan_finder.worker import PlanFinder
from bot.orchestrator.feature import Feature

PLAN_FINDER = Feature(
    folds=(FOLD,),
    tables=(FILE_LISTS,),
    log_descriptions=DESCRIPTIONS,
    rules=(record_list,),
    workers=(PlanFinder,),
)
