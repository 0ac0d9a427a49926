"""Names change and repositories come and go; what people said of their items goes on to count as it did."""

from dataclasses import replace

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Rule, Status, WebhookRates
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.inputs import texts_to_reread
from bot.state.fold import away
from bot.vocabulary import IssueId, Permission, RepoName
from tests.replica.harness import Village, policy
from tests.replica.virtual import Course

WAZAA, FLUENCE, DEVTOOLS = (RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "DevTools"))
CHORE, TARGET = "WAZAA#31", "FLUENCE#20"
USES = (CHORE, "uses", TARGET)


def settled(**changes: object) -> Village:
    village = Village(policy=policy(**changes))
    village.flow()
    return village


def says(village: Village, text: str, by: str = "anna", where: str = CHORE) -> None:
    village.say(by, where, text)
    village.flow()


def choose(village: Village, *repos: RepoName) -> None:
    village.act(acts.ChooseRepositories("anna", "gerivdb", repos))
    village.flow()


def test_a_mention_that_was_confirmed_is_so_when_its_repository_is_back() -> None:
    village = settled()
    says(village, f"Uses {TARGET}", by="rita")
    says(village, f"/ecos confirm {TARGET}")
    choose(village, WAZAA)
    assert village.links(confirmed=False) == set()
    choose(village, WAZAA, FLUENCE)

    assert village.links() == {USES}


def test_a_mention_without_the_right_comes_back_as_a_mention() -> None:
    village = settled()
    says(village, f"Uses {TARGET}", by="rita")
    choose(village, WAZAA)
    choose(village, WAZAA, FLUENCE)

    assert (village.links(), village.links(confirmed=False)) == (set(), {USES})


def test_words_that_were_edited_or_deleted_meanwhile_do_not_come_back() -> None:
    village = settled()
    edited = village.say("anna", CHORE, f"Uses {TARGET}")
    deleted = village.say("anna", CHORE, f"Feeds {TARGET}")
    village.flow()
    choose(village, WAZAA)
    village.edit("anna", edited, "Nothing.")
    village.act(acts.DeleteComment("anna", deleted))
    village.flow()
    choose(village, WAZAA, FLUENCE)

    assert village.links(confirmed=False) == set()


def test_a_link_that_was_taken_back_by_command_after_its_return_stays_away() -> None:
    village = settled()
    says(village, f"/ecos link {TARGET} as uses")
    choose(village, WAZAA)
    choose(village, WAZAA, FLUENCE)
    assert village.links() == {USES}
    says(village, f"/ecos unlink {TARGET}")
    choose(village, WAZAA)
    choose(village, WAZAA, FLUENCE)

    assert village.links(confirmed=False) == set()


def test_what_ecos_made_on_github_is_its_own_after_the_return() -> None:
    village = settled()
    comment = village.say("anna", CHORE, f"Depends on {TARGET}")
    village.flow()
    choose(village, WAZAA)
    choose(village, WAZAA, FLUENCE)
    assert village.world.store.relations.blockers
    village.edit("anna", comment, "Nothing.")
    village.flow()

    assert not any(village.world.store.relations.blockers.values())


def test_what_is_kept_of_the_absent_is_bounded_and_goes_with_a_deleted_repository(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(away, "MOST", 2)
    village = settled()
    for relation in ("uses", "feeds", "integrates"):
        says(village, f"/ecos link {TARGET} as {relation}")
    choose(village, WAZAA)
    assert len(village.state.away) == 2
    state = village.state.branch()
    away.forget(state, village.id(TARGET).repo)
    assert not state.away
    assert FLUENCE.folded() not in state.former


def test_a_former_name_leads_on_until_another_repository_takes_it() -> None:
    village = settled()
    village.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    village.flow()
    says(village, "Uses FLUENCE#20")
    assert village.links() == {(CHORE, "uses", "STREAM#20")}
    village.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    village.flow()
    says(village, "Uses gerivdb/FLUENCE#162", where="WAZAA#30")

    assert ("WAZAA#30", "uses", "FLUENCE#162") in village.links()
    says(village, "/ecos link FLUENCE#20 as feeds", where="WAZAA#30")
    assert "WAZAA#30 feeds" not in str(village.links()), "there is no such item any more"


def test_a_former_name_that_only_github_knows_is_learnt_from_it() -> None:
    village = settled()
    village.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    village.flow()
    choose(village, WAZAA)
    state = village.state
    assert state.meant(FLUENCE) is None
    choose(village, WAZAA, RepoName("gerivdb", "STREAM"))
    says(village, "Uses gerivdb/FLUENCE#20")

    assert village.links() == {(CHORE, "uses", "STREAM#20")}


@pytest.mark.parametrize("seed", range(6))
def test_links_follow_a_repository_to_another_owner_in_whatever_order_that_is_told(
    seed: int,
) -> None:
    village = settled()
    says(village, f"Uses {TARGET}")
    says(village, f"/ecos link {TARGET} as feeds")
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    village.world.faults = replace(village.world.faults, webhooks=unruly, seed=seed)
    village.act(acts.TransferRepository("anna", FLUENCE, "partner"))
    village.flow()
    says(village, f"Uses gerivdb/{TARGET}", where="WAZAA#30")

    there = "FLUENCE#20"
    assert village.state.meant(FLUENCE) == village.state.meant(RepoName("partner", "FLUENCE"))
    assert village.links() == {
        (CHORE, "uses", there),
        (CHORE, "feeds", there),
        ("WAZAA#30", "uses", there),
    }


@pytest.mark.parametrize("status", [307, 404])
def test_an_answer_follows_an_account_whose_new_name_nobody_told(status: int) -> None:
    """The webhook of the renaming is lost, and GitHub refuses the write under the old name."""
    rule = Rule(Status(status), method="POST", path="gerivdb/WAZAA/issues/31/comments$", times=99)
    village = settled()
    if status != 307:  # which is what the sandbox answers by itself
        village.world.faults = replace(village.world.faults, rules=(rule,))
    village.say("anna", CHORE, "/ecos help")
    village.step()
    village.world.faults = replace(village.world.faults, drop_next=1)
    village.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    village.flow()

    known = village.state.repositories[village.state.names[RepoName("zenith", "wazaa")]]
    assert known.snapshot.name.owner == "zenith"
    at = IssueId(known.snapshot.id, 31)
    answers = [one.body for one in village.world.store.comments_on(at) if "ecos:reply" in one.body]
    assert len(answers) == 1
    wrote = (one for one in village.world.journal if isinstance(one, Requested))
    ends = [one.status for one in wrote if (one.method, one.path[-12:]) == ("POST", "/31/comments")]
    assert (ends[0], ends[-1]) == (status, 201)


def test_who_takes_the_login_of_a_renamed_account_is_not_of_the_ecosystem() -> None:
    village = settled()
    village.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    village.flow()
    village.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    village.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    village.act(acts.Install("gerivdb", "gerivdb"))
    village.flow()
    known = village.state.repositories[village.state.names[RepoName("zenith", "wazaa")]]
    village.act(acts.Comment("anna", known.snapshot.name, 31, "Uses gerivdb/Shop#5"))
    village.flow()

    assert village.links(confirmed=False) == set()
    assert {one.login for one in village.state.installations.values()} == {"zenith", "partner"}


def test_who_takes_the_login_before_the_renaming_is_heard_of_is_not_either() -> None:
    village = settled()
    village.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    village.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    village.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    village.act(acts.Install("gerivdb", "gerivdb"))
    village.flow()

    assert "gerivdb" not in {one.login for one in village.state.installations.values()}


def test_who_takes_a_name_gets_into_no_trust_group_by_it() -> None:
    village = settled(trust=[["gerivdb/FLUENCE", "gerivdb/DevTools"]])
    state = village.state.branch()
    wazaa = state.named(WAZAA)
    assert wazaa is not None
    taker = replace(wazaa.snapshot, name=FLUENCE)
    away.call(state, taker, None)
    away.entrust(state, state.policy)

    assert state.policy.trust == ((DEVTOOLS,),)


def test_words_count_by_the_right_that_their_author_has_when_they_are_read_again() -> None:
    village = settled()
    says(village, f"Uses {TARGET}", by="tom")
    choose(village, WAZAA)
    choose(village, WAZAA, FLUENCE)
    assert village.links() == {USES}
    village.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))
    choose(village, WAZAA)
    says(village, f"Feeds {TARGET}", by="tom")
    choose(village, WAZAA, FLUENCE)

    assert village.links() == {USES}


def test_a_crash_while_links_are_restored_loses_none(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(texts_to_reread, "CHUNK", 1)

    def back(course: Course | None = None) -> Village:
        village = Village(course)
        village.flow()
        for where in ("WAZAA#29", "WAZAA#30", CHORE):
            says(village, f"/ecos link {TARGET} as uses", where=where)
        choose(village, WAZAA)
        choose(village, WAZAA, FLUENCE)
        return village

    calm = back()
    end = len(calm.effects)
    assert len(calm.links()) == 3
    for nth in range(end - 40, end - 20, 6):
        assert back(Course(crashes=frozenset({nth}))).links() == calm.links()


def test_a_relation_that_ecos_made_is_its_own_after_the_issue_moved() -> None:
    village = settled()
    comment = village.say("anna", CHORE, f"Depends on {TARGET}")
    village.flow()
    moved = village.act(acts.TransferIssue("anna", FLUENCE, 20, DEVTOOLS))
    village.flow()
    assert village.links() == {(CHORE, "depends-on", f"DevTools#{moved.number}")}
    assert any(village.world.store.relations.blockers.values())
    village.edit("anna", comment, "Nothing.")
    village.flow()

    assert village.links(confirmed=False) == set()
    assert not any(village.world.store.relations.blockers.values())


@pytest.mark.parametrize("seed", range(6))
def test_links_follow_an_issue_in_whatever_order_its_move_is_told(seed: int) -> None:
    village = settled()
    village.rewrite("anna", TARGET, "Part of WAZAA#29")
    says(village, f"Uses {TARGET}")
    says(village, "Feeds WAZAA#30", where=TARGET)
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    village.world.faults = replace(village.world.faults, webhooks=unruly, seed=seed)
    there = f"DevTools#{village.act(acts.TransferIssue('anna', FLUENCE, 20, DEVTOOLS)).number}"
    village.flow()
    says(village, f"Integrates {TARGET}", where="WAZAA#30")

    assert village.links() == {
        (there, "part-of", "WAZAA#29"),
        (CHORE, "uses", there),
        (there, "feeds", "WAZAA#30"),
        ("WAZAA#30", "integrates", there),
    }


def test_nobody_learns_of_what_is_hidden_by_its_return() -> None:
    """A public thread names an item of a private repository, where ecos is installed only later."""
    vault = RepoName("gerivdb", "Vault")
    village = settled()
    choose(village, WAZAA, FLUENCE)
    says(village, "Uses gerivdb/Vault#7 and depends on Vault#7", where="WAZAA#29")
    before = [deed for deed in village.deeds() if deed.kind.startswith("comment")]
    choose(village, WAZAA, FLUENCE, vault)
    says(village, "/ecos status", where="WAZAA#29")

    assert ("WAZAA#29", "uses", "Vault#7") in village.links()
    assert "Vault" not in "".join(village.said("WAZAA#29") + village.shown("WAZAA#29"))
    after = [deed for deed in village.deeds() if deed.kind.startswith("comment")]
    assert len(after) == len(before) + 1, "nothing but the answer"


def test_words_go_on_to_mean_what_they_meant_when_another_repository_takes_the_name() -> None:
    village = settled()
    says(village, f"Uses {TARGET} and DevTools#162")
    choose(village, WAZAA, FLUENCE)
    village.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    village.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    village.flow()
    choose(village, WAZAA, RepoName("gerivdb", "STREAM"), FLUENCE)

    assert village.links() == {(CHORE, "uses", "STREAM#20"), (CHORE, "uses", "FLUENCE#162")}
