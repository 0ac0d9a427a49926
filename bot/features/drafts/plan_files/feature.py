"""What plans in files add to the tables of the core."""

from bot.features.drafts.plan_files import rules
from bot.orchestrator.feature import Feature

PLAN_FILES = Feature(
    log_descriptions=(rules.SENTENCE,),
    write_kinds=(rules.WRITE,),
    receipt_handlers=(rules.RECEIPT,),
    rules=(rules.decide_issue,),
    decision_inputs=(rules.NEEDS,),
)
