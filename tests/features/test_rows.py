"""Each command, fact and message has its row in each table that needs one, in the core or in a feature."""

from collections import Counter
from dataclasses import fields

from bot.commands.catalogue import list_command_specs
from bot.commands.command import Command
from bot.feature_list import FEATURES
from bot.orchestrator import feature as declaration
from bot.orchestrator.act.write_table import WRITE_KINDS
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import COMMAND_HANDLERS
from bot.orchestrator.say.replies import MESSAGE_RENDERERS
from bot.orchestrator.why.descriptions import LOG_DESCRIPTIONS
from bot.record.action import Action, Refresh
from bot.record.detail import WriteDetail
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound, OperatorSpoke
from bot.record.message import Message
from bot.registry import Registry
from bot.state.fold.facts import FOLDS
from bot.state.kept import get_maintained_aspects
from tests.features.added import added
from tests.orchestrator.decider import Decider
from tests.record.nouns import nouns_of

COMMANDS = {one.__name__ for one in Command.__subclasses__()}
"""Names, for a dataclass with slots is made anew, and its first class may live on for a while."""


def test_each_command_has_one_row_and_one_meaning() -> None:
    rows = Counter(row.value.__name__ for row in list_command_specs())
    meanings = Counter(one.command.__name__ for one in COMMAND_HANDLERS.rows)

    assert rows == meanings == Counter(COMMANDS)


def test_each_fact_folds_once_and_all_that_is_told_has_one_sentence() -> None:
    facts = Counter(nouns_of(Fact))
    told = facts + Counter(nouns_of(WriteDetail)) + Counter(nouns_of(FeatureInbound))

    assert Counter(row.fact for row in FOLDS.rows) == facts
    assert Counter(row.fact for row in LOG_DESCRIPTIONS.rows) == told


def test_each_action_and_each_aspect_that_is_kept_true_has_one_row() -> None:
    actions = {(noun, None) for noun in nouns_of(Action) if noun is not Refresh}
    rows = Counter((row.action, row.aspect) for row in WRITE_KINDS.rows)

    assert rows == Counter(actions | {(Refresh, aspect) for aspect in get_maintained_aspects()})


def test_each_message_has_one_wording() -> None:
    told = Counter(row.message for row in MESSAGE_RENDERERS.rows)

    assert told == Counter(nouns_of(Message))


def test_the_rule_of_a_feature_is_asked_after_those_of_the_core() -> None:
    def rule(inbound: Inbound, situation: Situation) -> Decision:
        return (
            Decision((OperatorAnswered(()),))
            if isinstance(inbound, OperatorSpoke)
            else EMPTY_DECISION
        )

    with added(Feature(rules=(rule,))):
        decided = Decider().decided("1/0", OperatorSpoke("root", ("help",)), ())

    assert decided.facts[1:] == (OperatorAnswered(()),)


def test_the_rows_of_each_field_of_a_feature_reach_a_registry() -> None:
    registries = [value for value in vars(declaration).values() if isinstance(value, Registry)]
    filled = [registry.rows[len(registry.core) :] for registry in registries]

    for field in fields(Feature):
        rows = tuple(row for feature in FEATURES for row in getattr(feature, field.name))
        assert rows in filled, field.name
