"""What plans in files add to the tables of the core."""

from bot.features.drafts.plan_files import rules
from bot.orchestrator.feature import Feature

PLAN_FILES = Feature(
    sentences=(rules.SENTENCE,),
    writes=(rules.WRITE,),
    receipts=(rules.RECEIPT,),
    rules=(rules.decide_issue,),
    needs=(rules.NEEDS,),
)
