"""Registers the commands, tables, rules and workers of awareness with the core."""

from bot.features.oversight.awareness.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.oversight.awareness.digest import DigestWriter, decide_digest
from bot.features.oversight.awareness.facts import DIGESTS_FOR_CHANGED_PLANS
from bot.features.oversight.awareness.news import facts as news_facts
from bot.features.oversight.awareness.news.worker import TurnAnnouncer
from bot.features.oversight.awareness.next_step.thread import render_step_in_thread
from bot.features.oversight.awareness.old_pins import facts as pin_facts
from bot.features.oversight.awareness.old_pins.worker import OldPinWatcher
from bot.features.oversight.awareness.signal import SILENCED_RULES
from bot.features.pulls.merging.replies import NEXT_STEP_RENDERERS
from bot.orchestrator.feature import Extension, Feature
from bot.state.feature_tables.activity import FREEING_TIMES, IDLE_PERIODS
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(
        SILENCED_RULES,
        DIGEST_DUE_TIMES,
        DIGESTS_FOR_CHANGED_PLANS,
        IDLE_PERIODS,
        FREEING_TIMES,
        pin_facts.PINS_MOVED_LATER,
        news_facts.TOLD_TURNS,
    ),
    rules=(decide_digest, pin_facts.decide_old_pins, news_facts.decide_turns),
    workers=(DigestWriter, OldPinWatcher, TurnAnnouncer),
    extensions=(Extension(NEXT_STEP_RENDERERS, render_step_in_thread),),
)
