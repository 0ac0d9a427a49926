"""Registers claims, holds, discoveries and offers with the core."""

from bot.features.agents.claims import (
    activity,
    expiry,
    hold_facts,
    instances,
    issue_events,
    offers,
    paths,
    rules,
    transfer,
    writes,
)
from bot.features.agents.claims.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.agents.claims.discoveries import filing, placing, rediscovery
from bot.features.agents.claims.events import EVENTS
from bot.features.agents.claims.facts import EXPIRED_CLAIMS, NOTES
from bot.features.agents.claims.holds import answers, calls, ending, recognition
from bot.features.agents.claims.holds import events as hold_events
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES
from bot.state.feature_tables.claims import CLAIM_TABLES, GIVEN_BACK_BY
from bot.state.feature_tables.holds import HOLD_TABLES

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(
        *CLAIM_TABLES,
        *HOLD_TABLES,
        filing.PENDING_LINKS,
        filing.DISCOVERED_ISSUES,
        NOTES,
        EXPIRED_CLAIMS,
        GIVEN_BACK_BY,
        paths.CLAIMED_PATHS,
        AGENTS,
        CONSENTS,
        filing.FILING_TIMES,
        PROFILES,
        offers.OFFERS,
        offers.APPLIED_ASSIGNMENTS,
    ),
    write_kinds=writes.WRITE_KINDS,
    maintained_aspects=(writes.KEPT_LABEL,),
    receipt_handlers=(hold_facts.RECEIPT,),
    rules=(
        instances.move_claim_to_calling_instance,
        paths.record_reported_paths,
        rules.decide_work_call,
        calls.decide_block_or_ask,
        recognition.recognise_question,
        answers.track_answers,
        placing.declare_pending_links,
        rediscovery.link_found_discovery,
        activity.track_claim_activity,
        expiry.decide_automatic_changes,
        offers.decide_staffing_change,
        transfer.record_copied_notes,
    ),
    decision_inputs=(
        activity.NEEDS,
        transfer.NEEDS,
        calls.NEEDS,
        answers.NEEDS,
        recognition.NEEDS,
        placing.NEEDS,
        rediscovery.NEEDS,
    ),
    workers=(expiry.ClaimWatcher, placing.PlacingWatcher, rediscovery.DiscoveryFinder),
    final_rules=(writes.list_claim_actions, ending.list_question_end_edits),
    event_sources=(*EVENTS, hold_events.EVENTS, *issue_events.EVENTS),
)
