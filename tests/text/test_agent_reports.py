"""The marks in an agent's summary are read as models write them."""

import pytest

from bot.text.agent_reports import find_no_change_report, read_agent_report


@pytest.mark.parametrize(
    "line",
    [
        "DECISION: `cents` it is",
        "- **Decision:** `cents` it is",
        "2. **Décision**\u00a0: `cents` it is",
        "DÉCISION :`cents`\r\n  it is",
    ],
)
def test_decision_is_taken_out_of_the_summary(line):
    report = read_agent_report(f"Before.\n{line}\nAfter.")
    assert report == (("`cents` it is",), "Before.\nAfter.")
    assert read_agent_report(report.to_text()) == report


@pytest.mark.parametrize("text", ["My decision: none", "```\ndecision: 1\n```", "**Decision:**"])
def test_text_without_a_decision_stays_as_it_is(text):
    assert read_agent_report(text) == ((), text)


@pytest.mark.parametrize("report", ["Already done: see a.py", "**Déjà fait :**\nvoir a.py"])
def test_report_of_no_change_is_found_after_a_heading(report):
    assert find_no_change_report(f"# Summary\n\n{report}") == report


@pytest.mark.parametrize(
    "text",
    [
        "",
        "502 Bad Gateway",
        "Already done:",
        "Not already done: a.py",
        "I could not do it.\n\nAlready done: the schema.",
    ],
)
def test_silence_or_an_error_is_no_report_of_no_change(text):
    assert not find_no_change_report(text)
