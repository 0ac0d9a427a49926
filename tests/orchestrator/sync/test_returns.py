"""Names change and repositories come and go; what people said of their items goes on to count as it did."""

from dataclasses import replace

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Rule, Status, WebhookRates
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.inputs import texts_to_reread
from bot.state.fold import away
from bot.vocabulary import IssueId, Permission, RepoName
from tests.replica.harness import ReplicaHarness, policy
from tests.replica.virtual import Course

WAZAA, FLUENCE, DEVTOOLS = (RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "DevTools"))
CHORE, TARGET = "WAZAA#31", "FLUENCE#20"
USES = (CHORE, "uses", TARGET)


def settled(**changes: object) -> ReplicaHarness:
    harness = ReplicaHarness(policy=policy(**changes))
    harness.flow()
    return harness


def says(harness: ReplicaHarness, text: str, by: str = "anna", where: str = CHORE) -> None:
    harness.say(by, where, text)
    harness.flow()


def choose(harness: ReplicaHarness, *repos: RepoName) -> None:
    harness.act(acts.ChooseRepositories("anna", "gerivdb", repos))
    harness.flow()


def test_a_mention_that_was_confirmed_is_so_when_its_repository_is_back() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="rita")
    says(harness, f"/ecos confirm {TARGET}")
    choose(harness, WAZAA)
    assert harness.links(confirmed=False) == set()
    choose(harness, WAZAA, FLUENCE)

    assert harness.links() == {USES}


def test_a_mention_without_the_right_comes_back_as_a_mention() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="rita")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)

    assert (harness.links(), harness.links(confirmed=False)) == (set(), {USES})


def test_words_that_were_edited_or_deleted_meanwhile_do_not_come_back() -> None:
    harness = settled()
    edited = harness.say("anna", CHORE, f"Uses {TARGET}")
    deleted = harness.say("anna", CHORE, f"Feeds {TARGET}")
    harness.flow()
    choose(harness, WAZAA)
    harness.edit("anna", edited, "Nothing.")
    harness.act(acts.DeleteComment("anna", deleted))
    harness.flow()
    choose(harness, WAZAA, FLUENCE)

    assert harness.links(confirmed=False) == set()


def test_a_link_that_was_taken_back_by_command_after_its_return_stays_away() -> None:
    harness = settled()
    says(harness, f"/ecos link {TARGET} as uses")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.links() == {USES}
    says(harness, f"/ecos unlink {TARGET}")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)

    assert harness.links(confirmed=False) == set()


def test_what_ecos_made_on_github_is_its_own_after_the_return() -> None:
    harness = settled()
    comment = harness.say("anna", CHORE, f"Depends on {TARGET}")
    harness.flow()
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.world.store.relations.blockers
    harness.edit("anna", comment, "Nothing.")
    harness.flow()

    assert not any(harness.world.store.relations.blockers.values())


def test_what_is_kept_of_the_absent_is_bounded_and_goes_with_a_deleted_repository(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(away, "MAX_RETAINED_ROWS", 2)
    harness = settled()
    for relation in ("uses", "feeds", "integrates"):
        says(harness, f"/ecos link {TARGET} as {relation}")
    choose(harness, WAZAA)
    assert len(harness.state.away) == 2
    state = harness.state.create_branch()
    away.discard_repository_data(state, harness.id(TARGET).repo)
    assert not state.away
    assert FLUENCE.casefold() not in state.former


def test_a_former_name_leads_on_until_another_repository_takes_it() -> None:
    harness = settled()
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.flow()
    says(harness, "Uses FLUENCE#20")
    assert harness.links() == {(CHORE, "uses", "STREAM#20")}
    harness.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    harness.flow()
    says(harness, "Uses gerivdb/FLUENCE#162", where="WAZAA#30")

    assert ("WAZAA#30", "uses", "FLUENCE#162") in harness.links()
    says(harness, "/ecos link FLUENCE#20 as feeds", where="WAZAA#30")
    assert "WAZAA#30 feeds" not in str(harness.links()), "there is no such item any more"


def test_a_former_name_that_only_github_knows_is_learnt_from_it() -> None:
    harness = settled()
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.flow()
    choose(harness, WAZAA)
    state = harness.state
    assert state.resolve_repository_name(FLUENCE) is None
    choose(harness, WAZAA, RepoName("gerivdb", "STREAM"))
    says(harness, "Uses gerivdb/FLUENCE#20")

    assert harness.links() == {(CHORE, "uses", "STREAM#20")}


@pytest.mark.parametrize("seed", range(6))
def test_links_follow_a_repository_to_another_owner_in_whatever_order_that_is_told(
    seed: int,
) -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}")
    says(harness, f"/ecos link {TARGET} as feeds")
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    harness.world.faults = replace(harness.world.faults, webhooks=unruly, seed=seed)
    harness.act(acts.TransferRepository("anna", FLUENCE, "partner"))
    harness.flow()
    says(harness, f"Uses gerivdb/{TARGET}", where="WAZAA#30")

    there = "FLUENCE#20"
    assert harness.state.resolve_repository_name(FLUENCE) == harness.state.resolve_repository_name(
        RepoName("partner", "FLUENCE")
    )
    assert harness.links() == {
        (CHORE, "uses", there),
        (CHORE, "feeds", there),
        ("WAZAA#30", "uses", there),
    }


@pytest.mark.parametrize("status", [307, 404])
def test_an_answer_follows_an_account_whose_new_name_nobody_told(status: int) -> None:
    """The webhook of the renaming is lost, and GitHub refuses the write under the old name."""
    rule = Rule(Status(status), method="POST", path="gerivdb/WAZAA/issues/31/comments$", times=99)
    harness = settled()
    if status != 307:  # which is what the sandbox answers by itself
        harness.world.faults = replace(harness.world.faults, rules=(rule,))
    harness.say("anna", CHORE, "/ecos help")
    harness.step()
    harness.world.faults = replace(harness.world.faults, drop_next=1)
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.flow()

    known = harness.state.repositories[harness.state.names[RepoName("zenith", "wazaa")]]
    assert known.snapshot.name.owner == "zenith"
    at = IssueId(known.snapshot.id, 31)
    answers = [one.body for one in harness.world.store.comments_on(at) if "ecos:reply" in one.body]
    assert len(answers) == 1
    wrote = (one for one in harness.world.journal if isinstance(one, Requested))
    ends = [one.status for one in wrote if (one.method, one.path[-12:]) == ("POST", "/31/comments")]
    assert (ends[0], ends[-1]) == (status, 201)


def test_who_takes_the_login_of_a_renamed_account_is_not_of_the_ecosystem() -> None:
    harness = settled()
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.flow()
    harness.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    harness.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    harness.act(acts.Install("gerivdb", "gerivdb"))
    harness.flow()
    known = harness.state.repositories[harness.state.names[RepoName("zenith", "wazaa")]]
    harness.act(acts.Comment("anna", known.snapshot.name, 31, "Uses gerivdb/Shop#5"))
    harness.flow()

    assert harness.links(confirmed=False) == set()
    assert {one.login for one in harness.state.installations.values()} == {"zenith", "partner"}


def test_who_takes_the_login_before_the_renaming_is_heard_of_is_not_either() -> None:
    harness = settled()
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    harness.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    harness.act(acts.Install("gerivdb", "gerivdb"))
    harness.flow()

    assert "gerivdb" not in {one.login for one in harness.state.installations.values()}


def test_who_takes_a_name_gets_into_no_trust_group_by_it() -> None:
    harness = settled(trust=[["gerivdb/FLUENCE", "gerivdb/DevTools"]])
    state = harness.state.create_branch()
    wazaa = state.find_repository_by_name(WAZAA)
    assert wazaa is not None
    taker = replace(wazaa.snapshot, name=FLUENCE)
    away.assign_repository_name(state, taker, None)
    away.apply_policy(state, state.policy)

    assert state.policy.trust == ((DEVTOOLS,),)


def test_words_count_by_the_right_that_their_author_has_when_they_are_read_again() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="tom")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.links() == {USES}
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))
    choose(harness, WAZAA)
    says(harness, f"Feeds {TARGET}", by="tom")
    choose(harness, WAZAA, FLUENCE)

    assert harness.links() == {USES}


def test_a_crash_while_links_are_restored_loses_none(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(texts_to_reread, "SWEEP_CHUNK_SIZE", 1)

    def back(course: Course | None = None) -> ReplicaHarness:
        harness = ReplicaHarness(course)
        harness.flow()
        for where in ("WAZAA#29", "WAZAA#30", CHORE):
            says(harness, f"/ecos link {TARGET} as uses", where=where)
        choose(harness, WAZAA)
        choose(harness, WAZAA, FLUENCE)
        return harness

    calm = back()
    end = len(calm.effects)
    assert len(calm.links()) == 3
    for nth in range(end - 40, end - 20, 6):
        assert back(Course(crashes=frozenset({nth}))).links() == calm.links()


def test_a_relation_that_ecos_made_is_its_own_after_the_issue_moved() -> None:
    harness = settled()
    comment = harness.say("anna", CHORE, f"Depends on {TARGET}")
    harness.flow()
    moved = harness.act(acts.TransferIssue("anna", FLUENCE, 20, DEVTOOLS))
    harness.flow()
    assert harness.links() == {(CHORE, "depends-on", f"DevTools#{moved.number}")}
    assert any(harness.world.store.relations.blockers.values())
    harness.edit("anna", comment, "Nothing.")
    harness.flow()

    assert harness.links(confirmed=False) == set()
    assert not any(harness.world.store.relations.blockers.values())


@pytest.mark.parametrize("seed", range(6))
def test_links_follow_an_issue_in_whatever_order_its_move_is_told(seed: int) -> None:
    harness = settled()
    harness.rewrite("anna", TARGET, "Part of WAZAA#29")
    says(harness, f"Uses {TARGET}")
    says(harness, "Feeds WAZAA#30", where=TARGET)
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    harness.world.faults = replace(harness.world.faults, webhooks=unruly, seed=seed)
    there = f"DevTools#{harness.act(acts.TransferIssue('anna', FLUENCE, 20, DEVTOOLS)).number}"
    harness.flow()
    says(harness, f"Integrates {TARGET}", where="WAZAA#30")

    assert harness.links() == {
        (there, "part-of", "WAZAA#29"),
        (CHORE, "uses", there),
        (there, "feeds", "WAZAA#30"),
        ("WAZAA#30", "integrates", there),
    }


def test_nobody_learns_of_what_is_hidden_by_its_return() -> None:
    """A public thread names an item of a private repository, where ecos is installed only later."""
    vault = RepoName("gerivdb", "Vault")
    harness = settled()
    choose(harness, WAZAA, FLUENCE)
    says(harness, "Uses gerivdb/Vault#7 and depends on Vault#7", where="WAZAA#29")
    before = [deed for deed in harness.deeds() if deed.kind.startswith("comment")]
    choose(harness, WAZAA, FLUENCE, vault)
    says(harness, "/ecos status", where="WAZAA#29")

    assert ("WAZAA#29", "uses", "Vault#7") in harness.links()
    assert "Vault" not in "".join(harness.said("WAZAA#29") + harness.shown("WAZAA#29"))
    after = [deed for deed in harness.deeds() if deed.kind.startswith("comment")]
    assert len(after) == len(before) + 1, "nothing but the answer"


def test_words_go_on_to_mean_what_they_meant_when_another_repository_takes_the_name() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET} and DevTools#162")
    choose(harness, WAZAA, FLUENCE)
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    harness.flow()
    choose(harness, WAZAA, RepoName("gerivdb", "STREAM"), FLUENCE)

    assert harness.links() == {(CHORE, "uses", "STREAM#20"), (CHORE, "uses", "FLUENCE#162")}
