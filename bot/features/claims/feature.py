"""What this feature adds to the tables of the core."""

from bot.features.claims import (
    activity,
    expiry,
    hold_facts,
    instances,
    news,
    paths,
    rules,
    transfer,
    writes,
)
from bot.features.claims.commands import MEANINGS, ROWS
from bot.features.claims.discoveries import filing, placing, rediscovery
from bot.features.claims.events import EVENTS
from bot.features.claims.facts import FOLDS, LAPSED, NOTES
from bot.features.claims.holds import answers, calls, ending, recognition
from bot.features.claims.holds import events as hold_events
from bot.features.claims.holds import texts as hold_texts
from bot.features.claims.teams import offers
from bot.features.claims.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES
from bot.state.feature_tables.claims import CLAIM_TABLES
from bot.state.feature_tables.holds import HOLD_TABLES

CLAIMING = Feature(
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=(
        *FOLDS,
        filing.FOLD,
        placing.FOLD,
        rediscovery.FOLD,
        *hold_facts.FOLDS,
        instances.FOLD,
        paths.FOLD,
        *offers.FOLDS,
    ),
    tables=(
        *CLAIM_TABLES,
        *HOLD_TABLES,
        filing.UNPLACED,
        filing.DISCOVERED,
        NOTES,
        LAPSED,
        paths.PATHS,
        AGENTS,
        CONSENTS,
        filing.FILED,
        PROFILES,
        offers.OFFERS,
        offers.ROUNDS,
    ),
    message_renderers=(*WORDINGS, *hold_texts.WORDINGS),
    log_descriptions=(
        *SENTENCES,
        *filing.SENTENCES,
        *placing.SENTENCES,
        *rediscovery.SENTENCES,
        *hold_texts.SENTENCES,
        *ending.SENTENCES,
        instances.SENTENCE,
        *paths.SENTENCES,
        *offers.SENTENCES,
    ),
    write_kinds=(*writes.WRITES, filing.WRITE, ending.WRITE),
    maintained_aspects=(writes.KEPT,),
    receipt_handlers=(filing.RECEIPT, hold_facts.RECEIPT),
    rules=(
        instances.moved,
        paths.reported,
        rules.called,
        calls.called,
        recognition.recognise_question,
        answers.noticed,
        placing.placed,
        rediscovery.link_found_discovery,
        activity.noticed,
        expiry.checked,
        offers.changed,
        transfer.copied,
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
    final_rules=(writes.due, ending.list_ended),
    event_sources=(*EVENTS, hold_events.EVENTS, *news.EVENTS),
)
