"""Text that is deleted on GitHub is erased from the text store too, even after a restart, and the log stays valid."""

from collections.abc import Iterator

import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.admin.erase import list_texts_to_erase
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Step
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record.draft import DraftAuthorKind
from bot.record.inbound import CommentDeleted
from bot.record.payload import TextsErased
from bot.record.text import Place
from bot.state.fold.evolve import fold_entries_up_to
from bot.state.snapshot import compute_state_hash, serialize_state
from tests.choice import mark_long_except
from tests.conftest import LONG
from tests.features.plans.drafts.drafts_harness import DOCS, start_with_plan, start_with_proposal
from tests.replica.erasing_harness import list_stored_texts
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import FakeCrew, SimulationSettings, draft_without_steps

pytestmark = pytest.mark.slow

SHOP = RepoName("partner", "Shop")
GOSSIP = "Depends on FLUENCE#20, as a little bird told me"


def erased(harness: ReplicaHarness) -> list[TextsErased]:
    return [payload for payload in harness.list_payloads() if isinstance(payload, TextsErased)]


def settled() -> ReplicaHarness:
    """What was there before is read, so each text stands once."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def with_gossip(harness: ReplicaHarness, delete: bool = True) -> ReplicaHarness:
    comment = harness.comment("anna", "WAZAA#29", GOSSIP)
    harness.comment("tom", "WAZAA#29", "What did it say?")
    harness.run_until_idle()
    if delete:
        harness.act(acts.DeleteComment("anna", comment))
        harness.run_until_idle()
    return harness


def test_deleting_a_comment_erases_only_its_stored_text() -> None:
    harness = with_gossip(settled(), delete=False)
    assert list_stored_texts(harness).count(GOSSIP) == 1

    with_gossip(harness)

    assert list_stored_texts(harness).count(GOSSIP) == 1, "the first one was not deleted"
    assert {"What did it say?", "The plan", "The plan of all."} <= set(list_stored_texts(harness))
    assert {erasure.why for erasure in erased(harness)} == {"the comment was deleted"}


def test_log_still_verifies_and_replays_to_the_same_state_after_an_erasure() -> None:
    harness = with_gossip(ReplicaHarness())
    refolded = fold_entries_up_to(harness.history.read_rows(), harness.history.get_head().index)

    assert harness.history.verify().is_valid
    assert compute_state_hash(refolded) == compute_state_hash(harness.state)
    assert not any(words.encode() in serialize_state(harness.state) for words in harness.proposed_texts.values())
    outcomes = {replayed.outcome for replayed in replay_decisions(harness.history.read(), harness.history.get_text)}
    assert ReplayOutcome.TEXT_ERASED in outcomes
    assert ReplayOutcome.DIFFERS not in outcomes


def test_erasure_entry_has_the_key_of_the_deletion_event_that_caused_it() -> None:
    harness = with_gossip(ReplicaHarness())
    entry = next(committed.entry for committed in harness.history.read() if committed.entry.kind == "erased")
    assert isinstance(harness.get_inbound(entry.key), CommentDeleted)


def test_deleting_an_issue_erases_its_stored_title_body_and_comments() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "hello")
    where = harness.create_issue("anna", "WAZAA", "A rumour", "It is said that")
    harness.comment("tom", where, "I heard otherwise")
    harness.run_until_idle()
    assert {"A rumour", "It is said that", "I heard otherwise"} <= set(list_stored_texts(harness))

    ref = parse_issue_name(where)
    harness.act(acts.DeleteIssue("anna", ref.repo, ref.number))
    harness.run_until_idle()

    assert not {"A rumour", "It is said that", "I heard otherwise"} & set(list_stored_texts(harness))
    assert "The plan" in list_stored_texts(harness)


def test_deleting_a_repository_erases_all_its_stored_texts() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "partner/Shop#5", "The keys are under the mat")
    harness.comment("anna", "WAZAA#29", "See partner/Shop#5")
    harness.run_until_idle()
    assert "The till" in list_stored_texts(harness)

    harness.act(acts.DeleteRepository("anna", SHOP))
    harness.run_until_idle()

    assert not {"The till", "The keys are under the mat"} & set(list_stored_texts(harness))
    assert "See partner/Shop#5" in list_stored_texts(harness)


@pytest.mark.parametrize("whole", [False, True], ids=["the item", "its repository"])
@pytest.mark.parametrize("until", ["it is written", "it is proposed", "it is in the issue"])
def test_deleting_an_issue_or_repository_erases_the_crew_inputs_that_quote_it(whole: bool, until: str) -> None:
    harness = start_with_plan(SimulationSettings(drafting=60_000 if until == "it is written" else 40))
    harness.comment("anna", "WAZAA#29", DOCS)
    while not harness.jobs:
        assert harness.step()
    if until != "it is written":
        harness.run_until_idle()
    if until == "it is in the issue":
        harness.comment("anna", "WAZAA#29", "/ecos approve")
        harness.run_until_idle()
    assert any("Network protocols" in words and '"work":' in words for words in list_stored_texts(harness))

    fluence = parse_issue_name("FLUENCE#20")
    if whole:
        harness.act(acts.DeleteRepository("anna", fluence.repo))
    else:
        harness.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle()

    assert [words for words in list_stored_texts(harness) if "Network protocols" in words] == []
    assert "The plan" in list_stored_texts(harness)
    assert not harness.state.due_erasures


def wordy(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
    """Each agent says again what it was told."""
    steps = tuple(Step(name, f"{name}: {job.brief.work}") for name in ("matching", "review"))
    return steps, Finished(match_by_similar_words(job.brief), DraftAuthorKind.TEMPLATE)


@pytest.mark.long
@pytest.mark.parametrize("commit", [5, 100])
@pytest.mark.parametrize("crew", [draft_without_steps, wordy], ids=["plainly", "wordy"])
def test_deleting_an_issue_at_any_moment_of_drafting_erases_crew_texts_that_quote_it(
    commit: int, crew: FakeCrew
) -> None:
    for moment in range(0, 1_300, 25):
        harness = start_with_plan(SimulationSettings(commit=commit, crew=crew, drafting=60))
        harness.comment("anna", "WAZAA#29", DOCS)
        harness.wait(moment)
        fluence = parse_issue_name("FLUENCE#20")
        harness.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
        harness.run_until_idle()

        assert [words for words in list_stored_texts(harness) if "Network protocols" in words] == [], moment
        assert not harness.state.due_erasures


def test_operators_erasure_of_an_issue_also_erases_the_crew_inputs_that_quote_it() -> None:
    harness = start_with_proposal()
    fluence = parse_issue_name("FLUENCE#20")
    known = next(item for item in harness.state.items if item.number == fluence.number)
    texts = list_texts_to_erase(Place(known.repo, known.number), harness.state, harness.history)
    harness.propose(TextsErased(texts, "root: asked for"), "terminal:erase")
    harness.run_until_idle()

    assert [words for words in list_stored_texts(harness) if "Network protocols" in words] == []


def test_uninstalling_the_app_erases_the_stored_texts_of_that_owners_repositories() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "partner/Shop#5", "The keys are under the mat")
    harness.comment("anna", "WAZAA#29", "hello")
    harness.run_until_idle()

    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()

    assert not {"The till", "The keys are under the mat"} & set(list_stored_texts(harness))
    assert "hello" in list_stored_texts(harness)


def test_texts_stored_after_a_reinstall_survive_the_erasure_of_the_uninstall() -> None:
    harness = settled()
    harness.comment("anna", "partner/Shop#5", "before #4")
    harness.run_until_idle()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.act(acts.Install("anna", "partner"))
    harness.comment("anna", "partner/Shop#5", "after")
    harness.run_until_idle()

    assert list_stored_texts(harness).count("before #4") == 1, "its first copy went, and it was read again"
    assert "after" in list_stored_texts(harness)
    assert "The till" in list_stored_texts(harness)


def test_many_texts_are_erased_in_batches_of_limited_size(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.erase_worker.MAX_TEXTS_PER_ENTRY", 2)
    harness = ReplicaHarness()
    where = harness.create_issue("anna", "WAZAA", "A rumour")
    for nth in range(4):
        harness.comment("tom", where, f"I heard {nth}")
    harness.run_until_idle()
    harness.act(acts.DeleteIssue("anna", parse_issue_name(where).repo, parse_issue_name(where).number))
    harness.run_until_idle()

    assert not [words for words in list_stored_texts(harness) if words == "A rumour" or "I heard" in words]
    sizes = [len(erasure.texts) for erasure in erased(harness)]
    assert len(sizes) > 2
    assert max(sizes) == 2
    assert not harness.state.due_erasures


def moments() -> Iterator[int]:
    """The effects from the one that deletes on, counted in a life without a crash."""
    first = len(with_gossip(ReplicaHarness(), delete=False).effects)
    return iter(range(first, len(with_gossip(ReplicaHarness()).effects), 1 if LONG else 4))


@pytest.mark.parametrize("kept_anyway", mark_long_except([0.0, 1.0], 1.0))
def test_deleted_comment_text_is_erased_despite_a_crash_at_any_point(kept_anyway: float) -> None:
    for moment in moments():
        course = SimulationSettings(crashes=frozenset({moment}), kept=kept_anyway)
        harness = with_gossip(ReplicaHarness(course))
        assert harness.crashes
        assert GOSSIP not in list_stored_texts(harness), f"crashed before effect {moment}"
        assert not harness.state.due_erasures


def test_rollup_lists_an_issue_without_its_title_after_the_title_is_erased() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.run_until_idle()
    assert "Network protocols" in harness.list_roll_up_texts("WAZAA#29")[0]

    title = harness.state.items[harness.get_item_id("FLUENCE#20")].title
    harness.propose(TextsErased((title,), "asked for"), "terminal:1")
    harness.comment("anna", "WAZAA#29", "Uses partner/Shop#5")
    harness.run_until_idle()

    assert "- [FLUENCE" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "Network protocols" not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_rollup_text_is_never_stored_and_rollup_is_removed_when_its_only_link_is_deleted() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.run_until_idle()
    assert "Network protocols" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert {words for words in list_stored_texts(harness) if "Network protocols" in words} == {"Network protocols"}

    harness.act(acts.DeleteIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))
    harness.run_until_idle()

    assert harness.list_roll_up_texts("WAZAA#29") == []
    assert not any("Network protocols" in words for words in list_stored_texts(harness))
