"""An approval asks only what can change its result."""

import click
import pytest

from bot.cli.plans import approval

ONE = "- [x] N1 `Store`\n\n### N1\n\n```text\nrepository: api\n```\n"


@pytest.mark.parametrize(
    ("text", "existing", "expected"),
    [
        (ONE, 0, False),
        (ONE, 1, True),
        (ONE.replace("api", "api, web"), 0, True),
        (ONE + ONE.replace("N1", "N2"), 0, True),
        (ONE.replace("[x]", "[ ]"), 2, False),
    ],
)
def test_running_together_is_a_choice_only_if_a_ticked_issue_has_company(text, existing, expected):
    assert approval.has_issues_to_join(approval.parse_split_draft(text).issues, existing) is expected


@pytest.mark.parametrize("issues", [(), ("  api: Store", "  web: Sell")])
def test_proposal_with_nothing_ticked_is_sent_without_a_question_or_a_test(issues, monkeypatch):
    split = approval._ProposedSplit("1f0c", "acme/api#1", True if issues else None, issues, (), None, "", ())
    asked, requests = [], []
    monkeypatch.setattr(approval, "parse_command_words", lambda *_: approval.Approve())
    monkeypatch.setattr(approval, "_find_split", lambda *_: split)
    monkeypatch.setattr(approval, "has_terminal", lambda: True)
    monkeypatch.setattr(approval, "run_preflight", lambda _, request: requests.append(request))
    for name in ("read_bot_address", "call_as_operator"):
        monkeypatch.setattr(approval, name, lambda *_: None)
    monkeypatch.setattr(click, "confirm", lambda question, *_, **__: asked.append(question) or True)

    assert approval.approve_draft(lambda *_: 1, {}, (), None) == 1

    assert bool(asked) == any(request.test_bases for request in requests) == bool(issues)
