"""What is deleted on GitHub leaves the side table too, whoever leads by then; the log holds as it did."""

from collections.abc import Iterator

import pytest

from bot.cli.admin.erase import list_texts_to_erase
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Job, Step
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record.draft import DraftEngine
from bot.record.inbound import CommentDeleted
from bot.record.payload import Erased
from bot.record.text import Place
from bot.state.fold.evolve import fold_entries_up_to
from bot.state.snapshot import compute_state_hash, serialize_state
from bot.vocabulary import RepoName
from tests.conftest import LONG
from tests.features.drafts.test_drafts import DOCS, drafted, planned
from tests.replica.harness import ReplicaHarness, place
from tests.replica.virtual import Course, Crew, plainly

SHOP = RepoName("partner", "Shop")
GOSSIP = "Depends on FLUENCE#20, as a little bird told me"


def kept(harness: ReplicaHarness) -> list[str]:
    """The words that still stand in the side table."""
    return [
        words for text in harness.words if (words := harness.history.get_text(text)) is not None
    ]


def erased(harness: ReplicaHarness) -> list[Erased]:
    return [one for one in harness.payloads() if isinstance(one, Erased)]


def settled() -> ReplicaHarness:
    """What was there before is read, so each text stands once."""
    harness = ReplicaHarness()
    harness.flow()
    return harness


def with_gossip(harness: ReplicaHarness, delete: bool = True) -> ReplicaHarness:
    comment = harness.say("anna", "WAZAA#29", GOSSIP)
    harness.say("tom", "WAZAA#29", "What did it say?")
    harness.flow()
    if delete:
        harness.act(acts.DeleteComment("anna", comment))
        harness.flow()
    return harness


def test_the_words_of_a_deleted_comment_are_erased_and_those_around_it_stay() -> None:
    harness = with_gossip(settled(), delete=False)
    assert kept(harness).count(GOSSIP) == 1

    with_gossip(harness)

    assert kept(harness).count(GOSSIP) == 1, "the first one was not deleted"
    assert {"What did it say?", "The plan", "The plan of all."} <= set(kept(harness))
    assert {one.why for one in erased(harness)} == {"the comment was deleted"}


def test_the_log_holds_and_tells_the_same_state_after_an_erasure() -> None:
    harness = with_gossip(ReplicaHarness())
    refolded = fold_entries_up_to(harness.history.read_rows(), harness.history.get_head().index)

    assert harness.history.verify().is_valid
    assert compute_state_hash(refolded) == compute_state_hash(harness.state)
    assert not any(
        words.encode() in serialize_state(harness.state) for words in harness.words.values()
    )
    outcomes = {
        one.outcome for one in replay_decisions(harness.history.read(), harness.history.get_text)
    }
    assert ReplayOutcome.TEXT_ERASED in outcomes
    assert ReplayOutcome.DIFFERS not in outcomes


def test_why_a_text_was_erased_stands_with_the_cause_of_its_deletion() -> None:
    harness = with_gossip(ReplicaHarness())
    entry = next(one.entry for one in harness.history.read() if one.entry.kind == "erased")
    assert isinstance(harness.inbound(entry.key), CommentDeleted)


def test_a_deleted_item_takes_all_that_was_said_there_along() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "hello")
    where = harness.open("anna", "WAZAA", "A rumour", "It is said that")
    harness.say("tom", where, "I heard otherwise")
    harness.flow()
    assert {"A rumour", "It is said that", "I heard otherwise"} <= set(kept(harness))

    ref = place(where)
    harness.act(acts.DeleteIssue("anna", ref.repo, ref.number))
    harness.flow()

    assert not {"A rumour", "It is said that", "I heard otherwise"} & set(kept(harness))
    assert "The plan" in kept(harness)


def test_a_deleted_repository_takes_all_its_texts_along() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "partner/Shop#5", "The keys are under the mat")
    harness.say("anna", "WAZAA#29", "See partner/Shop#5")
    harness.flow()
    assert "The till" in kept(harness)

    harness.act(acts.DeleteRepository("anna", SHOP))
    harness.flow()

    assert not {"The till", "The keys are under the mat"} & set(kept(harness))
    assert "See partner/Shop#5" in kept(harness)


@pytest.mark.parametrize("whole", [False, True], ids=["the item", "its repository"])
@pytest.mark.parametrize("until", ["it is written", "it is proposed", "it is in the issue"])
def test_what_crews_were_told_of_it_goes_too(whole: bool, until: str) -> None:
    harness = planned(Course(drafting=60_000 if until == "it is written" else 40))
    harness.say("anna", "WAZAA#29", DOCS)
    while not harness.jobs:
        assert harness.step()
    if until != "it is written":
        harness.flow()
    if until == "it is in the issue":
        harness.say("anna", "WAZAA#29", "/ecos approve")
        harness.flow()
    assert any("Network protocols" in words and '"work":' in words for words in kept(harness))

    fluence = place("FLUENCE#20")
    if whole:
        harness.act(acts.DeleteRepository("anna", fluence.repo))
    else:
        harness.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
    harness.flow()

    assert [words for words in kept(harness) if "Network protocols" in words] == []
    assert "The plan" in kept(harness)
    assert not harness.state.erasing


def wordy(job: Job) -> tuple[tuple[Step, ...], Finished]:
    """Each agent says again what it was told."""
    steps = tuple(Step(name, f"{name}: {job.brief.work}") for name in ("matching", "review"))
    return steps, Finished(match_by_similar_words(job.brief), DraftEngine.TEMPLATE)


@pytest.mark.long
@pytest.mark.parametrize("commit", [5, 100])
@pytest.mark.parametrize("crew", [plainly, wordy], ids=["plainly", "wordy"])
def test_whenever_it_goes_what_crews_were_told_of_it_goes_too(commit: int, crew: Crew) -> None:
    for moment in range(0, 1_300, 25):
        harness = planned(Course(commit=commit, crew=crew, drafting=60))
        harness.say("anna", "WAZAA#29", DOCS)
        harness.wait(moment)
        fluence = place("FLUENCE#20")
        harness.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
        harness.flow()

        assert [words for words in kept(harness) if "Network protocols" in words] == [], moment
        assert not harness.state.erasing


def test_an_operator_erases_what_crews_were_told_too() -> None:
    harness = drafted()
    fluence = place("FLUENCE#20")
    known = next(one for one in harness.state.items if one.number == fluence.number)
    texts = list_texts_to_erase(Place(known.repo, known.number), harness.state, harness.history)
    harness.propose(Erased(texts, "root: asked for"), "terminal:erase")
    harness.flow()

    assert [words for words in kept(harness) if "Network protocols" in words] == []


def test_an_installation_takes_the_texts_of_its_repositories_along() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "partner/Shop#5", "The keys are under the mat")
    harness.say("anna", "WAZAA#29", "hello")
    harness.flow()

    harness.act(acts.Uninstall("anna", "partner"))
    harness.flow()

    assert not {"The till", "The keys are under the mat"} & set(kept(harness))
    assert "hello" in kept(harness)


def test_what_comes_after_a_repository_went_and_came_back_is_spared() -> None:
    harness = settled()
    harness.say("anna", "partner/Shop#5", "before #4")
    harness.flow()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.act(acts.Install("anna", "partner"))
    harness.say("anna", "partner/Shop#5", "after")
    harness.flow()

    assert kept(harness).count("before #4") == 1, "its first copy went, and it was read again"
    assert "after" in kept(harness)
    assert "The till" in kept(harness)


def test_many_texts_go_piece_by_piece(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.erase_worker.MAX_TEXTS_PER_ENTRY", 2)
    harness = ReplicaHarness()
    where = harness.open("anna", "WAZAA", "A rumour")
    for nth in range(4):
        harness.say("tom", where, f"I heard {nth}")
    harness.flow()
    harness.act(acts.DeleteIssue("anna", place(where).repo, place(where).number))
    harness.flow()

    assert not [words for words in kept(harness) if words == "A rumour" or "I heard" in words]
    sizes = [len(one.texts) for one in erased(harness)]
    assert len(sizes) > 2
    assert max(sizes) == 2
    assert not harness.state.erasing


def moments() -> Iterator[int]:
    """The effects from the one that deletes on, counted in a life without a crash."""
    first = len(with_gossip(ReplicaHarness(), delete=False).effects)
    return iter(range(first, len(with_gossip(ReplicaHarness()).effects), 1 if LONG else 4))


@pytest.mark.parametrize("kept_anyway", [0.0, 1.0])
def test_whenever_the_process_dies_the_words_go_in_the_end(kept_anyway: float) -> None:
    for moment in moments():
        course = Course(crashes=frozenset({moment}), kept=kept_anyway)
        harness = with_gossip(ReplicaHarness(course))
        assert harness.crashes
        assert GOSSIP not in kept(harness), f"crashed before effect {moment}"
        assert not harness.state.erasing


def test_an_erased_title_is_shown_without_words() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.flow()
    assert "Network protocols" in harness.shown("WAZAA#29")[0]

    title = harness.state.items[harness.id("FLUENCE#20")].title
    harness.propose(Erased((title,), "asked for"), "terminal:1")
    harness.say("anna", "WAZAA#29", "Uses partner/Shop#5")
    harness.flow()

    assert "- [FLUENCE" in harness.shown("WAZAA#29")[0]
    assert "Network protocols" not in harness.shown("WAZAA#29")[0]


def test_the_words_of_our_own_comment_are_not_kept_and_go_from_github_with_what_they_name() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.flow()
    assert "Network protocols" in harness.shown("WAZAA#29")[0]
    assert {words for words in kept(harness) if "Network protocols" in words} == {
        "Network protocols"
    }

    harness.act(acts.DeleteIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))
    harness.flow()

    assert harness.shown("WAZAA#29") == []
    assert not any("Network protocols" in words for words in kept(harness))
