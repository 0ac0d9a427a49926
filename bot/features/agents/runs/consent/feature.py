"""Registers the facts, tables and rules of consent with the core."""

from bot.features.agents.runs.consent import facts, rules, texts
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.consent import NOTED_REQUESTS, REQUEST_WAITS, WORK_CONSENTS

CONSENT = Feature(
    folds=facts.FOLDS,
    tables=(WORK_CONSENTS, NOTED_REQUESTS, REQUEST_WAITS),
    message_renderers=(texts.MESSAGE_RENDERER,),
    log_descriptions=facts.LOG_DESCRIPTIONS,
    rules=(rules.record_label_or_edit, rules.decide_consent_call, rules.decide_request_wait),
    decision_inputs=(rules.NEEDS,),
)
