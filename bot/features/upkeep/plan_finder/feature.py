"""Registers the feature that finds the plan files and the libraries of repositories."""

from bot.features.upkeep.plan_finder.facts import FILE_LISTS, record_plan_files
from bot.features.upkeep.plan_finder.uses import facts as uses
from bot.features.upkeep.plan_finder.worker import PlanFinder
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES

FEATURE = Feature(
    tables=(FILE_LISTS, MANIFEST_SUMMARIES),
    rules=(record_plan_files, uses.record_manifests),
    workers=(PlanFinder,),
)
