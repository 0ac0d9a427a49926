"""`ecos up` offers once to test pull requests."""

import pytest

from bot.cli.up.pull_request_tests import offer_pull_request_tests
from bot.config.policy import read_policy


@pytest.mark.parametrize(("has_tests", "answer", "questions"), [(True, True, 1), (True, False, 1), (False, True, 0)])
def test_key_is_offered_once_and_only_with_test_commands(tmp_path, monkeypatch, has_tests, answer, questions):
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("owners: [acme]\n")
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/profiles.yml").write_text("mine:\n  command: [agent]\n" + "  test: [make]\n" * has_tests)
    asked = []
    monkeypatch.setattr("click.confirm", lambda question: asked.append(question) or answer)

    for _ in range(2):
        offer_pull_request_tests(policy, "mine", {"XDG_CONFIG_HOME": str(tmp_path), "APPDATA": str(tmp_path)})

    assert len(asked) == questions
    assert read_policy(policy).test_pull_requests == (has_tests and answer)
