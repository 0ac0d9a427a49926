"""Each command, fact, message and action has all that the core calls for it, and is found when ecos starts."""

import re
from collections import Counter

import pytest
from msgspec.structs import fields

from bot.basics.registry import Registry
from bot.commands.catalogue import list_command_specs
from bot.commands.command import Command
from bot.features.feature_list import DECLARING_PACKAGES, find_declaring_modules, load_features
from bot.features.plans.drafts.purposes import PURPOSES
from bot.orchestrator import feature as declaration
from bot.orchestrator.act.write_table import list_write_kinds
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import COMMAND_HANDLERS
from bot.orchestrator.say.replies import render_message
from bot.record.action import Action, RefreshItemAspect
from bot.record.detail import WriteOutcomeDetail
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound, TerminalCommandSubmitted
from bot.record.message import Message
from bot.state.fold.facts import fold
from bot.state.maintained_aspects import get_maintained_aspects
from tests.features.extra_feature import register_extra_feature
from tests.orchestrator.decider import Decider
from tests.record.nouns import RECORD_TYPES, list_record_subclasses
from tests.tidy_harness import ROOT

COMMANDS = {command_type.__name__ for command_type in Command.__subclasses__()}
"""The commands by name, because a dataclass with slots is created twice, and its first class may live on for
a while.
"""


def test_each_command_has_exactly_one_spec_and_one_handler() -> None:
    rows = Counter(row.value.__name__ for row in list_command_specs())
    meanings = Counter(handler.command.__name__ for handler in COMMAND_HANDLERS.rows)

    assert rows == meanings == Counter(COMMANDS)


@pytest.mark.parametrize(("base", "method", "dispatcher"), [(Fact, "fold", fold), (Message, "render", render_message)])
def test_each_fact_and_message_has_either_its_method_or_a_registered_function(base, method, dispatcher):
    records = set(list_record_subclasses(base))
    without_method = {record for record in records if getattr(record, method) is getattr(base, method)}

    assert without_method == dispatcher.registry.keys() - {object}


@pytest.mark.parametrize("base", [Fact, WriteOutcomeDetail, FeatureInbound])
def test_each_fact_outcome_and_inbound_of_a_feature_describes_itself(base):
    assert [record for record in list_record_subclasses(base) if record.describe is base.describe] == []


def test_every_kind_is_declared_where_a_starting_program_finds_it():
    found = {module for package in DECLARING_PACKAGES for module in find_declaring_modules(package)}
    dispatched = [*fold.registry.items(), *render_message.registry.items()]

    assert found == set(find_declaring_modules(""))
    assert found >= {record.__module__ for record in RECORD_TYPES}
    assert found >= {function.__module__ for record, function in dispatched if record is not object}


def test_no_kind_is_declared_in_a_spelling_that_the_search_misses():
    any_spelling = re.compile(r"^\s*@[\w.]*\b(kind|register)\b", re.MULTILINE)
    files = (file for file in (ROOT / "bot").rglob("*.py") if any_spelling.search(file.read_text("utf-8")))
    declaring = {".".join(file.relative_to(ROOT).with_suffix("").parts) for file in files}

    assert declaring - set(find_declaring_modules("")) == set()


def test_every_feature_in_the_sources_is_loaded():
    sources = (file.read_text("utf-8") for file in (ROOT / "bot/features").rglob("*.py"))

    assert len(load_features()) == sum(source.count(" Feature(") for source in sources)


def test_each_action_and_each_refreshed_aspect_has_exactly_one_write_kind() -> None:
    actions = {(noun, None) for noun in list_record_subclasses(Action) if noun is not RefreshItemAspect}
    rows = Counter((row.action, row.aspect) for row in list_write_kinds())

    assert rows == Counter(actions | {(RefreshItemAspect, aspect) for aspect in get_maintained_aspects()})


def test_feature_rule_runs_after_the_core_rules() -> None:
    def rule(inbound: Inbound, situation: Situation) -> Decision:
        return (
            Decision((TerminalCommandAnswered(()),))
            if isinstance(inbound, TerminalCommandSubmitted)
            else EMPTY_DECISION
        )

    with register_extra_feature(Feature(rules=(rule,))):
        decided = Decider().build_decided_entry("1/0", TerminalCommandSubmitted("root", ("help",)), ())

    assert decided.facts[1:] == (TerminalCommandAnswered(()),)


def test_every_field_of_a_feature_is_added_to_a_registry() -> None:
    registries = [value for value in vars(declaration).values() if isinstance(value, Registry)]
    filled = [registry.rows[len(registry.core) :] for registry in registries]

    for field in fields(Feature):
        if field.name == "extensions":  # These registries belong to features. See the next test.
            continue
        rows = tuple(row for feature in load_features() for row in getattr(feature, field.name))
        assert rows in filled, field.name


def test_each_purpose_of_a_draft_has_exactly_one_definition() -> None:
    assert Counter(definition.purpose for definition in PURPOSES.rows) == Counter(DraftPurpose)
