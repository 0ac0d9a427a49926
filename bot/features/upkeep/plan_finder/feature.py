"""Registers the feature that finds the plan files and the libraries of repositories."""

from bot.features.upkeep.plan_finder.facts import DESCRIPTIONS, FILE_LISTS, FOLD, record_plan_files
from bot.features.upkeep.plan_finder.uses import facts as uses
from bot.features.upkeep.plan_finder.worker import PlanFinder
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES

PLAN_FINDER = Feature(
    folds=(FOLD, uses.FOLD),
    tables=(FILE_LISTS, MANIFEST_SUMMARIES),
    log_descriptions=(*DESCRIPTIONS, *uses.DESCRIPTIONS),
    rules=(record_plan_files, uses.record_manifests),
    workers=(PlanFinder,),
)
