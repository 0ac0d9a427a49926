"""Declares the rule and the write that plans in files add to the core."""

from bot.features.plan_files import rules
from bot.orchestrator.feature import Feature

PLAN_FILES = Feature(
    log_descriptions=(rules.LOG_DESCRIPTION,),
    write_kinds=(rules.WRITE,),
    receipt_handlers=(rules.RECEIPT,),
    rules=(rules.decide_master_issue_write,),
    decision_inputs=(rules.NEEDS,),
)
