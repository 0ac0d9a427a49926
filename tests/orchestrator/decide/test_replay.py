"""Replaying a decision from the log gives the same result, byte for byte, in any process."""

import os
import subprocess
import sys
from collections.abc import Callable, Mapping
from copy import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import ItemState, TextId, Visibility
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs import situation
from bot.orchestrator.inputs.incoming_text import list_incoming_texts
from bot.orchestrator.rules import ruleset
from bot.orchestrator.rules.command import handle_commands
from bot.orchestrator.rules.track import track_snapshots
from bot.record import codec
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Decided, Parked, PolicyAdopted, Received, UnparkChoice, Unparked
from tests.orchestrator.decide.replay_harness import digest
from tests.orchestrator.decider import ANNA, BOB, FLUENCE, ITEMS, PLAN, POLICY, WAZAA, Decider, a_decider

BODIES = (
    "",
    "hello",
    "Depends on: #2",
    "Dépend de : FLUENCE#1, WAZAA #2",
    "waits for #1 and FLUENCE#2\n\n/ecos status",
    "Needed-By: wazaa#1\n\n/ecos help",
    "/ecos link FLUENCE#1 as uses",
    "/ecos unlink WAZAA#1\n/ecos lnik",
    "> Depends on: #2\n\n`FLUENCE` #1",
)

some = st.sampled_from


@st.composite
def rivers(draw: st.DrawFn) -> Decider:
    decider = Decider()
    decider.install_app_and_open_items()
    item, number, body, by = some(ITEMS), some((1, 2)), some(BODIES), some((ANNA, BOB))
    steps: dict[str, Callable[[], None]] = {
        "open": lambda: decider.open(draw(item), draw(body), draw(some(ItemState)), draw(by)),
        "comment": lambda: decider.comment(draw(item), draw(number), draw(body), draw(by)),
        "remark": lambda: decider.add_fresh_comment(draw(item), draw(body), draw(st.none() | some(ItemState))),
        "remove": lambda: decider.remove(draw(item), draw(st.none() | number)),
        "hide": lambda: decider.set_repository_visibility(draw(some((WAZAA, FLUENCE))), draw(some(Visibility))),
        "type": lambda: decider.type_on_terminal(*draw(body).removeprefix("/ecos ").split()),
    }
    for step in draw(st.lists(some(("open", "comment", *steps)), max_size=8)):
        steps[step]()
    return decider


def outcomes(decider: Decider) -> list[ReplayOutcome]:
    return [replayed.outcome for replayed in replay_decisions(decider.entries, decider.words)]


def decisions(decider: Decider) -> int:
    return sum(committed.entry.kind == "decided" for committed in decider.entries)


@pytest.mark.slow
@given(rivers())
def test_replay_reproduces_every_decision(decider: Decider) -> None:
    assert outcomes(decider) == [ReplayOutcome.SAME] * decisions(decider)


SAY_DIGEST = """
from bot.features.feature_list import register_features
register_features()
from bot.orchestrator.decide.replay import replay_decisions

from tests.orchestrator.decide.replay_harness import digest
from tests.orchestrator.decider import a_decider

decider = a_decider()
print(digest(decider, list(replay_decisions(decider.entries, decider.words))))
"""


@pytest.mark.long
@pytest.mark.parametrize(
    "alien",
    [
        {"PYTHONHASHSEED": "1", "TZ": "Asia/Kolkata", "LANG": "tr_TR.UTF-8", "COLUMNS": "20"},
        {"PYTHONHASHSEED": "424242", "TZ": "America/St_Johns", "LC_ALL": "C", "COLUMNS": "400"},
    ],
    ids=["India", "Newfoundland"],
)
def test_decisions_do_not_depend_on_hash_seed_time_zone_or_locale(alien: Mapping[str, str]) -> None:
    decider = a_decider()
    said = subprocess.run(
        [sys.executable, "-c", SAY_DIGEST], env={**os.environ, **alien}, capture_output=True, text=True, check=True
    )

    assert said.stdout.strip() == digest(decider, list(replay_decisions(decider.entries, decider.words)))
    assert f"[('same', {decisions(decider)})]" in said.stdout


@pytest.mark.slow
def test_replay_reports_differing_decisions_after_rule_change(monkeypatch: pytest.MonkeyPatch) -> None:
    decider = a_decider()
    of_features = ruleset.RULES.rows[len(ruleset.RULES.core) :]
    monkeypatch.setattr(ruleset.RULES, "rows", (track_snapshots, handle_commands, *of_features))
    changed = [
        replayed
        for replayed in replay_decisions(decider.entries, decider.words)
        if replayed.outcome is ReplayOutcome.DIFFERS
    ]

    assert changed
    for replayed in changed:
        assert replayed.now is not None
        decided = codec.decode(decider.entries[replayed.index - 1].entry)
        assert isinstance(decided, Decided)
        assert (replayed.now.facts, replayed.now.actions) != (decided.facts, decided.actions)
        assert replayed.cause == decided.cause


def test_replay_distinguishes_erased_text_from_rule_change() -> None:
    decider = Decider()
    decider.install_app_and_open_items()
    decider.open(PLAN, "Depends on: FLUENCE#1")
    assert outcomes(decider)[-1] is ReplayOutcome.SAME
    (erased,) = [text for text, words in decider.texts.items() if words.startswith("Depends")]
    del decider.texts[erased]

    assert outcomes(decider)[-1] is ReplayOutcome.TEXT_ERASED


@pytest.mark.slow
def test_replay_reports_no_difference_when_irrelevant_title_is_erased() -> None:
    decider = a_decider()
    titles = [text for text, words in decider.texts.items() if words.startswith("title")]

    def words(text: TextId) -> str | None:
        return None if text == titles[0] else decider.texts[text]

    assert [replayed.outcome for replayed in replay_decisions(decider.entries, words)].count(ReplayOutcome.DIFFERS) == 0


def test_replay_skips_decisions_of_another_rules_version(monkeypatch: pytest.MonkeyPatch) -> None:
    decider = a_decider()
    monkeypatch.setattr("bot.orchestrator.decide.replay.RULES_VERSION", ruleset.RULES_VERSION + 1)

    assert set(outcomes(decider)) == {ReplayOutcome.OTHER_RULES}


def test_replay_marks_stale_and_duplicate_decisions_as_void() -> None:
    decider = Decider()
    decider.install_app_and_open_items()
    inbound = TerminalCommandSubmitted("root", ("help",))
    decider.write(Received(inbound), "1/late")
    stale = decider.build_decided_entry("1/late", inbound, ())
    decider.write(PolicyAdopted("1f", replace(POLICY, blocked_label=None)), "policy")
    decider.write(stale, "1/late")
    fresh = decider.build_decided_entry("1/late", inbound, ())
    decider.write(fresh, "1/late")
    decider.write(fresh, "1/late")

    assert outcomes(decider)[-3:] == [ReplayOutcome.VOID, ReplayOutcome.SAME, ReplayOutcome.VOID]


def test_replay_reproduces_decision_of_parked_and_retried_event() -> None:
    decider = Decider()
    inbound = TerminalCommandSubmitted("root", ("help",))
    decider.write(Received(inbound), "1/stuck")
    decider.write(Parked("1/stuck", "a rule raised"), "1/stuck")
    decider.write(Unparked("1/stuck", UnparkChoice.RETRY, "root"), "1/stuck")
    decider.write(decider.build_decided_entry("1/stuck", inbound, ()), "1/stuck")

    assert outcomes(decider) == [ReplayOutcome.SAME]


def without_shortcuts(decider: Decider) -> set[ReplayOutcome]:
    """Replay with all rules on all texts, also those that say nothing."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ruleset, "_is_plain_comment", lambda *_: False)
        patch.setattr(
            situation,
            "list_incoming_texts",
            lambda *given: tuple(replace(text, unrecorded=False) for text in list_incoming_texts(*given)),
        )
        return set(outcomes(decider))


@pytest.mark.slow
@given(rivers())
def test_fast_path_for_plain_comments_changes_no_decision(decider: Decider) -> None:
    assert without_shortcuts(decider) == {ReplayOutcome.SAME}


def test_plain_text_fast_path_still_applies_state_changes_and_link_removals() -> None:
    decider = Decider()
    decider.install_app_and_open_items()
    decider.open(PLAN, "Depends on: #2")
    decider.add_fresh_comment(ITEMS[1], "hello")
    decider.add_fresh_comment(ITEMS[1], "hello", ItemState.CLOSED)
    decider.add_fresh_comment(ITEMS[1], "hello", ItemState.OPEN)
    decider.open(PLAN, "hello")

    assert not decider.state.links
    assert without_shortcuts(decider) == {ReplayOutcome.SAME}
