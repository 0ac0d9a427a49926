"""Whether an approved plan runs together: the option, the policy's default, and who may choose."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR
from bot.features.agents.split.run_choice import RunOptions, choose_run
from bot.features.agents.split_drafts.texts import SplitMistake
from bot.state.feature_tables.shared_runs import SHARED_RUNS, SharedRun, TogetherChosen, has_active_shared_run
from tests.features.agents.split.split_harness import HERE, POLICY, start_with_split_proposal
from tests.state.harness import ANNA, API, ISSUE, OTHER_ISSUE, WEB, build_state

TOGETHER = TogetherChosen(ISSUE, ANNA, together=True)
APART = TogetherChosen(ISSUE, ANNA, together=False)


@pytest.mark.parametrize(
    ("stored", "options", "together", "outcome"),
    [
        (None, RunOptions(), None, None),
        (None, RunOptions(repos=(API,)), True, TOGETHER),
        (None, RunOptions(is_together_by_default=True), None, TOGETHER),
        (None, RunOptions(is_together_by_default=True, repos=(WEB,)), False, APART),
        (False, RunOptions(is_together_by_default=True), None, None),
        (True, RunOptions(repos=(WEB,)), True, None),
        (None, RunOptions(repos=(API, WEB)), True, SplitMistake("", "forbidden-together")),
        (True, RunOptions(repos=(API, WEB)), False, SplitMistake("", "forbidden-apart")),
        (None, RunOptions(other_plan=OTHER_ISSUE), True, SplitMistake("", "other-joint-run", OTHER_ISSUE)),
        (True, RunOptions(other_plan=OTHER_ISSUE), False, APART),
    ],
)
def test_option_beats_stored_choice_beats_default_and_a_change_needs_write_rights(stored, options, together, outcome):
    rows = [] if stored is None else [(SHARED_RUNS, ISSUE, SharedRun(ANNA, is_ended=not stored))]
    assert choose_run(ISSUE, options, build_state(*rows), together=together, by=ANNA, writable=[API]) == outcome


@pytest.mark.slow
@pytest.mark.parametrize(("default", "option"), [(False, "--together"), (True, "--no-together")])
def test_proposal_offers_the_opposite_of_the_default_and_that_approval_gets_one_reply(default, option):
    world = start_with_split_proposal(rules=replace(POLICY, run_together=default))
    assert f"`/ecos approve {option}`" in world.proposal().body

    report = world.tell(f"/ecos approve {option}")

    assert has_active_shared_run(world.get_item_id(HERE), world.state) is not default
    assert world.list_reply_texts(HERE)[1:] == [report]
    assert option not in world.proposal().body


@pytest.mark.slow
def test_approval_by_reaction_follows_the_default():
    world = start_with_split_proposal(rules=replace(POLICY, run_together=True))

    world.react("anna", world.proposal().id, "+1")
    world.wait(HOUR)

    assert has_active_shared_run(world.get_item_id(HERE), world.state)
