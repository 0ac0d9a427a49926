"""What is deleted on GitHub leaves the side table too, whoever leads by then; the log holds as it did."""

from collections.abc import Iterator

import pytest

from bot.cli.admin.erase import texts_at
from bot.crews.matching import alike
from bot.crews.port import Finished, Job, Step
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import Outcome, replay
from bot.record.draft import Engine
from bot.record.inbound import CommentDeleted
from bot.record.payload import Erased
from bot.record.text import Place
from bot.state.fold.evolve import fold_to
from bot.state.snapshot import save, state_hash
from bot.vocabulary import RepoName
from tests.conftest import LONG
from tests.features.drafts.test_drafts import DOCS, drafted, planned
from tests.replica.harness import Village, place
from tests.replica.virtual import Course, Crew, plainly

SHOP = RepoName("partner", "Shop")
GOSSIP = "Depends on FLUENCE#20, as a little bird told me"


def kept(village: Village) -> list[str]:
    """The words that still stand in the side table."""
    return [words for text in village.words if (words := village.history.text(text)) is not None]


def erased(village: Village) -> list[Erased]:
    return [one for one in village.payloads() if isinstance(one, Erased)]


def settled() -> Village:
    """What was there before is read, so each text stands once."""
    village = Village()
    village.flow()
    return village


def with_gossip(village: Village, delete: bool = True) -> Village:
    comment = village.say("anna", "WAZAA#29", GOSSIP)
    village.say("tom", "WAZAA#29", "What did it say?")
    village.flow()
    if delete:
        village.act(acts.DeleteComment("anna", comment))
        village.flow()
    return village


def test_the_words_of_a_deleted_comment_are_erased_and_those_around_it_stay() -> None:
    village = with_gossip(settled(), delete=False)
    assert kept(village).count(GOSSIP) == 1

    with_gossip(village)

    assert kept(village).count(GOSSIP) == 1, "the first one was not deleted"
    assert {"What did it say?", "The plan", "The plan of all."} <= set(kept(village))
    assert {one.why for one in erased(village)} == {"the comment was deleted"}


def test_the_log_holds_and_tells_the_same_state_after_an_erasure() -> None:
    village = with_gossip(Village())
    refolded = fold_to(village.history.rows(), village.history.head().index)

    assert village.history.verify().holds
    assert state_hash(refolded) == state_hash(village.state)
    assert not any(words.encode() in save(village.state) for words in village.words.values())
    outcomes = {one.outcome for one in replay(village.history.read(), village.history.text)}
    assert Outcome.TEXT_ERASED in outcomes
    assert Outcome.DIFFERS not in outcomes


def test_why_a_text_was_erased_stands_with_the_cause_of_its_deletion() -> None:
    village = with_gossip(Village())
    entry = next(one.entry for one in village.history.read() if one.entry.kind == "erased")
    assert isinstance(village.inbound(entry.key), CommentDeleted)


def test_a_deleted_item_takes_all_that_was_said_there_along() -> None:
    village = Village()
    village.say("anna", "WAZAA#29", "hello")
    where = village.open("anna", "WAZAA", "A rumour", "It is said that")
    village.say("tom", where, "I heard otherwise")
    village.flow()
    assert {"A rumour", "It is said that", "I heard otherwise"} <= set(kept(village))

    ref = place(where)
    village.act(acts.DeleteIssue("anna", ref.repo, ref.number))
    village.flow()

    assert not {"A rumour", "It is said that", "I heard otherwise"} & set(kept(village))
    assert "The plan" in kept(village)


def test_a_deleted_repository_takes_all_its_texts_along() -> None:
    village = Village()
    village.say("anna", "partner/Shop#5", "The keys are under the mat")
    village.say("anna", "WAZAA#29", "See partner/Shop#5")
    village.flow()
    assert "The till" in kept(village)

    village.act(acts.DeleteRepository("anna", SHOP))
    village.flow()

    assert not {"The till", "The keys are under the mat"} & set(kept(village))
    assert "See partner/Shop#5" in kept(village)


@pytest.mark.parametrize("whole", [False, True], ids=["the item", "its repository"])
@pytest.mark.parametrize("until", ["it is written", "it is proposed", "it is in the issue"])
def test_what_crews_were_told_of_it_goes_too(whole: bool, until: str) -> None:
    village = planned(Course(drafting=60_000 if until == "it is written" else 40))
    village.say("anna", "WAZAA#29", DOCS)
    while not village.jobs:
        assert village.step()
    if until != "it is written":
        village.flow()
    if until == "it is in the issue":
        village.say("anna", "WAZAA#29", "/ecos approve")
        village.flow()
    assert any("Network protocols" in words and '"work":' in words for words in kept(village))

    fluence = place("FLUENCE#20")
    if whole:
        village.act(acts.DeleteRepository("anna", fluence.repo))
    else:
        village.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
    village.flow()

    assert [words for words in kept(village) if "Network protocols" in words] == []
    assert "The plan" in kept(village)
    assert not village.state.erasing


def wordy(job: Job) -> tuple[tuple[Step, ...], Finished]:
    """Each agent says again what it was told."""
    steps = tuple(Step(name, f"{name}: {job.brief.work}") for name in ("matching", "review"))
    return steps, Finished(alike(job.brief), Engine.TEMPLATE)


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("commit", [5, 100])
@pytest.mark.parametrize("crew", [plainly, wordy], ids=["plainly", "wordy"])
def test_whenever_it_goes_what_crews_were_told_of_it_goes_too(commit: int, crew: Crew) -> None:
    for moment in range(0, 1_300, 25 if LONG else 110):
        village = planned(Course(commit=commit, crew=crew, drafting=60))
        village.say("anna", "WAZAA#29", DOCS)
        village.wait(moment)
        fluence = place("FLUENCE#20")
        village.act(acts.DeleteIssue("anna", fluence.repo, fluence.number))
        village.flow()

        assert [words for words in kept(village) if "Network protocols" in words] == [], moment
        assert not village.state.erasing


def test_an_operator_erases_what_crews_were_told_too() -> None:
    village = drafted()
    fluence = place("FLUENCE#20")
    known = next(one for one in village.state.items if one.number == fluence.number)
    texts = texts_at(Place(known.repo, known.number), village.state, village.history)
    village.propose(Erased(texts, "root: asked for"), "terminal:erase")
    village.flow()

    assert [words for words in kept(village) if "Network protocols" in words] == []


def test_an_installation_takes_the_texts_of_its_repositories_along() -> None:
    village = Village()
    village.say("anna", "partner/Shop#5", "The keys are under the mat")
    village.say("anna", "WAZAA#29", "hello")
    village.flow()

    village.act(acts.Uninstall("anna", "partner"))
    village.flow()

    assert not {"The till", "The keys are under the mat"} & set(kept(village))
    assert "hello" in kept(village)


def test_what_comes_after_a_repository_went_and_came_back_is_spared() -> None:
    village = settled()
    village.say("anna", "partner/Shop#5", "before #4")
    village.flow()
    village.act(acts.Uninstall("anna", "partner"))
    village.act(acts.Install("anna", "partner"))
    village.say("anna", "partner/Shop#5", "after")
    village.flow()

    assert kept(village).count("before #4") == 1, "its first copy went, and it was read again"
    assert "after" in kept(village)
    assert "The till" in kept(village)


def test_many_texts_go_piece_by_piece(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.orchestrator.sync.erase_worker.PIECE", 2)
    village = Village()
    where = village.open("anna", "WAZAA", "A rumour")
    for nth in range(4):
        village.say("tom", where, f"I heard {nth}")
    village.flow()
    village.act(acts.DeleteIssue("anna", place(where).repo, place(where).number))
    village.flow()

    assert not [words for words in kept(village) if words == "A rumour" or "I heard" in words]
    sizes = [len(one.texts) for one in erased(village)]
    assert len(sizes) > 2
    assert max(sizes) == 2
    assert not village.state.erasing


def moments() -> Iterator[int]:
    """The effects from the one that deletes on, counted in a life without a crash."""
    first = len(with_gossip(Village(), delete=False).effects)
    return iter(range(first, len(with_gossip(Village()).effects), 1 if LONG else 4))


@pytest.mark.parametrize("kept_anyway", [0.0, 1.0])
def test_whenever_the_process_dies_the_words_go_in_the_end(kept_anyway: float) -> None:
    for moment in moments():
        course = Course(crashes=frozenset({moment}), kept=kept_anyway)
        village = with_gossip(Village(course))
        assert village.crashes
        assert GOSSIP not in kept(village), f"crashed before effect {moment}"
        assert not village.state.erasing


def test_an_erased_title_is_shown_without_words() -> None:
    village = Village()
    village.say("anna", "WAZAA#29", "Depends on FLUENCE#20")
    village.flow()
    assert "Network protocols" in village.shown("WAZAA#29")[0]

    title = village.state.items[village.id("FLUENCE#20")].title
    village.propose(Erased((title,), "asked for"), "terminal:1")
    village.say("anna", "WAZAA#29", "Uses partner/Shop#5")
    village.flow()

    assert "- [FLUENCE" in village.shown("WAZAA#29")[0]
    assert "Network protocols" not in village.shown("WAZAA#29")[0]


def test_the_words_of_our_own_comment_are_not_kept_and_go_from_github_with_what_they_name() -> None:
    village = Village()
    village.say("anna", "WAZAA#29", "Depends on FLUENCE#20")
    village.flow()
    assert "Network protocols" in village.shown("WAZAA#29")[0]
    assert {words for words in kept(village) if "Network protocols" in words} == {
        "Network protocols"
    }

    village.act(acts.DeleteIssue("anna", RepoName("gerivdb", "FLUENCE"), 20))
    village.flow()

    assert village.shown("WAZAA#29") == []
    assert not any("Network protocols" in words for words in kept(village))
