"""A command with an unknown repository name gets a suggestion: the closest name that the thread's readers may see."""

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.sandbox import acts
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


def answer(written: str, where: str = "WAZAA#29", harness: ReplicaHarness | None = None) -> str:
    harness = harness or ReplicaHarness()
    harness.comment("anna", where, f"/ecos link {written}")
    harness.run_until_idle()
    return harness.list_reply_texts(where)[-1]


@pytest.mark.long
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
def test_misspelled_repository_gets_closest_name_as_suggestion(written: str, meant: str) -> None:
    assert f"Did you mean `{meant}`?" in answer(written)


@pytest.mark.parametrize(
    "written", ["FLUENCE#999", "gerivdb/FLUENCE#999", "eco#999", "partner/Shop#99", "zzzzzz#1", "fluense#x`@tom"]
)
def test_no_suggestion_when_repository_name_is_correct_or_has_no_close_match(written: str) -> None:
    assert "Did you mean" not in answer(written)


def test_private_repository_is_not_suggested_in_public_thread() -> None:
    assert "Did you mean" not in answer("vaullt#7")
    assert "Did you mean" not in answer("gerivdb/vaullt#7")
    assert "Did you mean `Vault#7`?" in answer("vaullt#7", "Vault#7")


def test_suggestion_is_removed_when_suggested_repository_goes_private() -> None:
    harness = ReplicaHarness()
    assert "FLUENCE#3" in answer("fluense#3", harness=harness)

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.run_until_idle()

    assert not any("FLUENCE" in said for said in harness.list_reply_texts("WAZAA#29"))
