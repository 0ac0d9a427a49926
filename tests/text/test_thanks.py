"""Only a comment that says nothing but thanks or agreement is no remark."""

import pytest

from bot.text.thanks import is_only_thanks


@pytest.mark.parametrize(
    "text",
    [
        *("thanks", "Thanks!", "Thank you very much, @tom :)", "**LGTM**", "Looks good to me.\r\n\r\nThanks a lot!"),
        *("Thanks for the fix", "Great work 🎉", "OK", "+1", ":+1:", "👍", "👍🏽", "❤️"),
        *("merci", "Merci beaucoup\u202f!", "C’est parfait, merci à tous", "OK pour moi", "Ça me va", "Ge\u0301nial"),
        *("Thanks, that is what I meant.", "That’s exactly what I wanted!", "It works now, thanks", "Much better"),
        *("Merci, c’est bien ce que je voulais dire.", "Merci, ça marche"),
    ],
)
def test_thanks_or_agreement_alone_is_recognised(text):
    assert is_only_thanks(text)


@pytest.mark.parametrize(
    "text",
    [
        *("Thanks, but rename x.", "Thanks!\n\nUse kilograms.", "Rename x, thanks", "LGTM except the title", "👍 if"),
        *("Merci de renommer x", "Merci, mais non", "Pas top", "not ok", "No thanks", "LGTM?", "~~LGTM~~", "👎"),
        *("Thanks 👎", "Thanks #12", "Thanks ![](a.png)", "> Rename x.\n\n+1", "`ok`", "+10", "-1", "Thanks 请改名"),
        *("Thanks, that is not what I meant.", "That is what I meant: use kg", "Ça marche pas", "It works?"),
        *("type", "yes", "@tom", "@thanks", "...", ""),
    ],
)
def test_any_other_word_or_sign_makes_a_remark(text):
    assert not is_only_thanks(text)
