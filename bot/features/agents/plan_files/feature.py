"""Declares the rules that plans in files add to the core."""

from bot.features.agents.plan_files import rules, stored_text
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    rules=(rules.decide_master_issue_write, stored_text.decide_text_storage),
    decision_inputs=(rules.NEEDS, stored_text.NEEDS),
)
