"""Who names a repository that nobody has in a command, is told the nearest name that the thread may know."""

import pytest

from bot.lab.sandbox import acts
from bot.vocabulary import RepoName, Visibility
from tests.replica.harness import ReplicaHarness


def answer(written: str, where: str = "WAZAA#29", harness: ReplicaHarness | None = None) -> str:
    harness = harness or ReplicaHarness()
    harness.say("anna", where, f"/ecos link {written}")
    harness.flow()
    return harness.said(where)[-1]


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("fluense#3", "FLUENCE#3"),
        ("fluense #3", "FLUENCE#3"),
        ("`fluense` #3", "FLUENCE#3"),
        ("as uses fluense#3", "FLUENCE#3"),
        ("devtool#162", "DevTools#162"),
        ("extention#1", "Extension#1"),
        ("gerivdb/fluense#3", "FLUENCE#3"),
        ("gerivbd/FLUENCE#3", "FLUENCE#3"),
        ("#29 from fluense#3", "FLUENCE#3"),
        ("shopp#5", "Shop#5"),
    ],
)
def test_the_nearest_name_is_suggested(written: str, meant: str) -> None:
    assert f"Did you mean `{meant}`?" in answer(written)


@pytest.mark.parametrize(
    "written",
    [
        "FLUENCE#999",
        "gerivdb/FLUENCE#999",
        "eco#999",
        "partner/Shop#99",
        "zzzzzz#1",
        "fluense#x`@tom",
    ],
)
def test_nothing_is_suggested_where_the_name_is_right_or_like_no_other(written: str) -> None:
    assert "Did you mean" not in answer(written)


def test_nothing_hidden_is_suggested() -> None:
    assert "Did you mean" not in answer("vaullt#7")
    assert "Did you mean" not in answer("gerivdb/vaullt#7")
    assert "Did you mean `Vault#7`?" in answer("vaullt#7", "Vault#7")


def test_a_name_that_is_hidden_later_is_taken_back() -> None:
    harness = ReplicaHarness()
    assert "FLUENCE#3" in answer("fluense#3", harness=harness)

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.flow()

    assert not any("FLUENCE" in said for said in harness.said("WAZAA#29"))
