"""Side branches, and the issues that a merge closes."""

from bot.features.claims.tools import arguments as tools
from bot.lab.sandbox import acts
from tests.replica.harness import place
from tests.work.gate import Gate


def test_a_change_is_done_when_its_branches_reach_the_default_one() -> None:
    gate = Gate()
    low, middle = gate.pull(head="low"), gate.pull(head="middle", base="low")
    top, fork = gate.pull(base="middle"), gate.pull(by="stranger", fork=True, head="middle")
    waiting = gate.pull(f"Depends-On: {top}", repo="FLUENCE")
    assert gate.passes(top)
    assert middle.replace("#", "\\#") in gate.summary(top)

    for pull in (top, fork, middle):
        gate.merge(pull)
        assert "not yet on the default branch" in gate.summary(waiting)
    gate.merge(low)

    assert gate.passes(waiting)


def test_a_merge_into_a_branch_that_was_merged_before_is_not_done() -> None:
    gate = Gate()
    low, top = gate.pull(head="low"), gate.pull(base="low")
    gate.merge(low)
    gate.merge(top)
    assert not gate.passes(gate.pull(f"Depends-On: {top}"))


def test_github_is_asked_where_no_webhook_showed_the_branches() -> None:
    gate, lib = Gate(), place("far/lib#1").repo
    for number, more in ((40, {"head": "low"}), (41, {"base": "low"})):
        gate.act(acts.OpenPull("anna", lib, "Half", number=number, **more))  # type: ignore[arg-type]
    gate.merge("far/lib#41")
    pull = gate.pull("Depends-On: far/lib#41")
    assert not gate.passes(pull)
    gate.merge("far/lib#40")
    gate.again(pull)
    assert gate.passes(pull)


def test_without_the_setting_the_check_warns_and_the_issue_stays_open() -> None:
    gate = Gate()
    pull = gate.pull("Closes FLUENCE#20")
    assert "Write `Closes gerivdb/FLUENCE#20`" in gate.summary(pull)
    gate.merge(pull)
    assert gate.is_open("FLUENCE#20")


def test_it_closes_for_the_description_at_the_merge_but_no_plan() -> None:
    gate = Gate(close_issues=True)
    gate.says("anna", "Extension#1", "Part of DevTools#162")
    pull = gate.pull(
        "Closes FLUENCE#20\nCorrige #31\nCloses WAZAA#29\nCloses DevTools#162",
        by="stranger",
        fork=True,
    )
    assert "**At the merge, ecos closes** [FLUENCE" in gate.summary(pull)
    assert gate.summary(pull).count("ecos closes no master issue") == 2

    gate.act(acts.MergePull("anna", place(pull).repo, place(pull).number))
    gate.rewrite("stranger", pull, "Closes eco#236")
    gate.settle()

    closed = [
        one
        for one in ("FLUENCE#20", "WAZAA#31", "WAZAA#29", "DevTools#162", "ECOYSTEM#236")
        if not gate.is_open(one)
    ]
    assert closed == ["FLUENCE#20", "WAZAA#31"]
    assert [pull.replace("#", "\\#") in one for one in gate.said("FLUENCE#20")] == [True]


def test_it_needs_the_rights_of_whoever_merged_and_names_no_hidden_pull_request() -> None:
    gate = Gate(close_issues=True)
    gate.merge(gate.pull("Closes FLUENCE#20"), by="renobot")
    assert gate.is_open("FLUENCE#20")
    gate.merge(gate.pull("Closes FLUENCE#20", repo="Vault"))
    assert not gate.is_open("FLUENCE#20")
    assert gate.said("FLUENCE#20") == [
        "I am closing this issue, since a pull request that closes it was merged."
    ]


def test_done_with_a_pull_request_closes_the_issue_when_that_reaches_the_default_branch() -> None:
    gate = Gate()
    low, top = gate.pull(head="low"), gate.pull(base="low")
    token = gate.call("ada", tools.Claim("WAZAA#31"))["token"]
    gate.call("ada", tools.Done("WAZAA#31", token, pull_request=top))
    gate.merge(top)
    assert gate.is_open("WAZAA#31")
    gate.merge(low)
    assert not gate.is_open("WAZAA#31")


def test_a_branch_that_is_merged_elsewhere_first_still_carries_the_change() -> None:
    gate = Gate()
    gate.pull(head="release")
    develop = gate.pull(head="develop")
    change = gate.pull(base="develop")
    gate.merge(change)
    waiting = gate.pull(f"Depends-On: {change}")
    gate.rewrite("anna", develop, f"Depends-On: {change}")
    assert gate.passes(gate.pull(f"Depends-On: {change}", base="develop"))
    assert gate.passes(develop)

    gate.merge(gate.pull(head="develop", base="release"))
    assert not gate.passes(waiting)
    gate.merge(develop)

    assert gate.passes(waiting)
