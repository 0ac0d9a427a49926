"""Defines ``Feature``, through which a feature plugs its commands, rules, state and workers into the core.

The core treats what a feature registers like its own definitions. ``bot/features/feature_list.py`` finds each that is
named ``FEATURE``, and ``bot/features/upkeep/mute/`` is a small one to read first.

The fields use these words. An *inbound* is what arrives, such as a webhook or the call of a tool. A rule or a
command's handler decides it, and returns *facts*, which folds apply to the state, and *actions*, which are writes on
GitHub. A *message* is the content of a reply, before it is rendered as text.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import Index, InstallationId, Instant, IssueId
from bot.commands.catalogue import COMMANDS
from bot.commands.command_spec import CommandSpec
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.act.write_table import WRITE_KINDS
from bot.orchestrator.inputs.adoption import ADOPTION_TABLES
from bot.orchestrator.inputs.changes import LastRule
from bot.orchestrator.inputs.command_answer import CommandHandler
from bot.orchestrator.inputs.decision_needs import DECISION_NEEDS, DecisionNeeds
from bot.orchestrator.rules.command_table import COMMAND_HANDLERS, LINK_GUARDS, LinkGuard
from bot.orchestrator.rules.ruleset import LAST_RULES, RULES, Rule
from bot.orchestrator.say.adoption_draft import ADOPTION_PREVIEWS, AdoptionPreview
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.link_replies import WHY_EXPLAINERS
from bot.orchestrator.say.undoable_acts import UNDO_HANDLERS, UndoHandler
from bot.orchestrator.sync.feature_worker import WORKERS, FeatureWorker
from bot.orchestrator.sync.follow_up import FOLLOW_UPS, FollowUp
from bot.orchestrator.why.history_tracer import HISTORY_TRACERS, HistoryTracer
from bot.record.kind import ALL_KINDS, CLASS_BY_KIND
from bot.state.events import EVENT_SOURCES, EventSource
from bot.state.feature_tables.silence import SILENCE_TABLES
from bot.state.fold.receipts import RECEIPT_HANDLERS, ReceiptHandler
from bot.state.maintained_aspects import MAINTAINED_ASPECTS, MaintainedAspect
from bot.state.model import FEATURE_TABLE_NAMES
from bot.state.tables import FEATURE_TABLES, FeatureTable


class Extension[Row]:
    """Rows that a feature adds to a registry which it owns itself, or which a feature below it owns."""

    def __init__(self, registry: Registry[Row], *rows: Row) -> None:
        self.registry = registry
        self.rows = rows


class Feature(Record):
    """What one feature adds to ecos, apart from its kinds, which ``@kind`` declares.

    All fields are optional. Each command needs a spec and a handler.
    """

    commands: tuple[CommandSpec[Any], ...] = ()
    """The specs of the feature's commands: how they are written, who may use them, and their help."""
    command_handlers: tuple[CommandHandler[Any], ...] = ()
    """The handlers that carry out the feature's commands."""
    link_guards: tuple[LinkGuard, ...] = ()
    """The guards that say which links the commands of all features may not remove."""
    tables: tuple[FeatureTable[Any, Any], ...] = ()
    """The tables that the feature adds to the state."""
    mute_tables: tuple[FeatureTable[IssueId, Instant], ...] = ()
    """The feature's tables that say until when a thread is muted."""
    adoption_tables: tuple[FeatureTable[InstallationId, Index], ...] = ()
    """The feature's tables that say in which installations ecos is adopted, and since which log entry."""
    item_explainers: tuple[Callable[[IssueId, Audience], Iterable[str]], ...] = ()
    """The functions that return what `/ecos why` says about an item besides its links."""
    history_tracers: tuple[HistoryTracer, ...] = ()
    """How `ecos why` finds the history of the feature's things that have a name of their own."""
    adoption_previews: tuple[AdoptionPreview, ...] = ()
    """The functions that each say in one line what the feature would maintain on GitHub if ecos were adopted."""
    undo_handlers: tuple[UndoHandler, ...] = ()
    """How `/ecos undo` finds and reverts what the feature did at an item."""
    write_kinds: tuple[WriteKind[Any], ...] = ()
    """How the feature writes on GitHub: for each maintained aspect, and each action without ``define_write``."""
    maintained_aspects: tuple[MaintainedAspect, ...] = ()
    """The aspects of items, such as a label or a comment, that the feature keeps up to date."""
    receipt_handlers: tuple[ReceiptHandler[Any], ...] = ()
    """The handlers that apply further effects of the core's finished actions, such as replies, to the state."""
    rules: tuple[Rule, ...] = ()
    """The feature's rules for inbounds other than commands."""
    decision_inputs: tuple[DecisionNeeds, ...] = ()
    """What the feature's rules read, besides what is gathered for every inbound."""
    workers: tuple[type[FeatureWorker], ...] = ()
    """The classes of the feature's background workers, which run while a replica leads."""
    final_rules: tuple[LastRule, ...] = ()
    """The feature's rules that return further actions after a decision.

    They run last, and get the state before and after the decision. They are skipped for a new comment that
    changes at most the ``updated_at`` of its item.
    """
    follow_ups: tuple[FollowUp, ...] = ()
    """What to do when the status of an item changes indirectly, through items that no single decision reads."""
    event_sources: tuple[EventSource, ...] = ()
    """The sources of the events that the feature publishes to other programs."""
    extensions: tuple[Extension[Any], ...] = ()
    """What the feature adds to the registries of features, such as a kind of draft."""


def register_feature_rows(features: Sequence[Feature]) -> None:
    """Fill the core's registries with the definitions of ``features``, replacing those of an earlier call."""
    ALL_KINDS.set_feature_rows(CLASS_BY_KIND)
    FEATURE_TABLE_NAMES.set_feature_rows(table.name for feature in features for table in feature.tables)
    COMMANDS.set_feature_rows(row for feature in features for row in feature.commands)
    COMMAND_HANDLERS.set_feature_rows(row for feature in features for row in feature.command_handlers)
    LINK_GUARDS.set_feature_rows(row for feature in features for row in feature.link_guards)
    FEATURE_TABLES.set_feature_rows(row for feature in features for row in feature.tables)
    SILENCE_TABLES.set_feature_rows(row for feature in features for row in feature.mute_tables)
    ADOPTION_TABLES.set_feature_rows(row for feature in features for row in feature.adoption_tables)
    WHY_EXPLAINERS.set_feature_rows(row for feature in features for row in feature.item_explainers)
    HISTORY_TRACERS.set_feature_rows(row for feature in features for row in feature.history_tracers)
    ADOPTION_PREVIEWS.set_feature_rows(row for feature in features for row in feature.adoption_previews)
    UNDO_HANDLERS.set_feature_rows(row for feature in features for row in feature.undo_handlers)
    WRITE_KINDS.set_feature_rows(row for feature in features for row in feature.write_kinds)
    MAINTAINED_ASPECTS.set_feature_rows(row for feature in features for row in feature.maintained_aspects)
    RECEIPT_HANDLERS.set_feature_rows(row for feature in features for row in feature.receipt_handlers)
    RULES.set_feature_rows(row for feature in features for row in feature.rules)
    DECISION_NEEDS.set_feature_rows(row for feature in features for row in feature.decision_inputs)
    WORKERS.set_feature_rows(row for feature in features for row in feature.workers)
    LAST_RULES.set_feature_rows(row for feature in features for row in feature.final_rules)
    FOLLOW_UPS.set_feature_rows(row for feature in features for row in feature.follow_ups)
    EVENT_SOURCES.set_feature_rows(row for feature in features for row in feature.event_sources)
    _register_extensions(features)


def _register_extensions(features: Sequence[Feature]) -> None:
    """Fill the registries that features own, each with the rows of all ``features``."""
    rows_by_registry: dict[Registry[Any], list[Any]] = {}
    for feature in features:
        for extension in feature.extensions:
            rows_by_registry.setdefault(extension.registry, []).extend(extension.rows)
    for registry, rows in rows_by_registry.items():
        registry.set_feature_rows(rows)
