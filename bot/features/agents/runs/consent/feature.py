"""Registers the tables and rules of consent with the core."""

from bot.features.agents.runs.consent import comments, rules
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.consent import NOTED_REQUESTS, REQUEST_WAITS, WORK_CONSENTS

FEATURE = Feature(
    tables=(WORK_CONSENTS, NOTED_REQUESTS, REQUEST_WAITS),
    rules=(rules.record_label_or_edit, comments.note_comment, rules.decide_consent_call, rules.decide_request_wait),
    decision_inputs=(rules.NEEDS, comments.NEEDS),
)
