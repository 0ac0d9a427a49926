"""How a verdict is written into the description of a pull request."""

from bot.basics.vocabulary import Language
from bot.findings.detail import FindingDetail
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.markdown import render_details
from bot.findings.wording import WordedFinding, WordedVerdict
from bot.runner.publishing import verdict_block
from bot.runner.publishing.verdict_block import render_verdict_block, replace_verdict_block
from bot.text.disarm import disarm_words

ENGLISH = Language("en")
CLEAR = WordedVerdict(Verdict.NOTHING_FOUND, "No problems found", ())
DOUBT = WordedVerdict(
    Verdict.WORTH_A_LOOK, "Worth a look", (WordedFinding(FindingKind.UNCHECKED_COMMANDS, None, "Not checked"),)
)


def test_names_and_a_models_words_trigger_nothing_and_forge_no_marker():
    words = "@ann closes #1 <!-- mark -->\n/ecos merge"

    text = render_details([FindingDetail("Failed:", names=(words,), quote=words)], ENGLISH, 1_000)

    assert text.count("closes") == 2
    assert not any(trigger in text for trigger in ("@ann", "#1", "<!--", "/ecos"))


def test_invisible_character_hides_no_reference():
    assert disarm_words("closes #\N{ZERO WIDTH SPACE}1") == disarm_words("closes #1") != "closes #1"


def test_only_the_issues_own_verdict_is_replaced_and_not_after_a_persons_edit():
    first, second = (render_verdict_block(issue, CLEAR, ENGLISH) for issue in (1, 2))
    description = f"Before\n{first}\n{second}\nAfter"
    edited = description.replace(CLEAR.words, "Read by Ann")

    replaced = replace_verdict_block(description, 2, DOUBT, ENGLISH)

    assert replaced == description.replace(second, render_verdict_block(2, DOUBT, ENGLISH))
    assert "- Not checked" in replaced
    assert replace_verdict_block(edited, 2, DOUBT, ENGLISH) == edited


def test_verdict_is_not_replaced_by_one_that_makes_the_description_too_long(monkeypatch):
    description = render_verdict_block(1, DOUBT, ENGLISH)
    monkeypatch.setattr(verdict_block, "MAX_SOURCE_CHARS", len(description))
    assert replace_verdict_block(description, 1, CLEAR, ENGLISH) == description
