"""What is sent or stored may hold a template's text wherever its type says ``str``."""

import pytest

from bot.record import codec
from bot.record.payload import Parked
from bot.record.plain import to_plain, to_plain_json
from bot.runner_api.runs import BeatResult
from bot.text.templates import Markdown


@pytest.mark.parametrize("encode", [to_plain, to_plain_json])
def test_text_of_a_template_is_sent_as_a_string(encode):
    assert encode(BeatResult(message=Markdown("`a` < b"))) == encode(BeatResult(message="`a` < b"))


def test_text_of_a_template_is_logged_as_a_string():
    assert codec.encode_as_proposal(Parked("call:1", Markdown("`a` < b")), "key") == codec.encode_as_proposal(
        Parked("call:1", "`a` < b"), "key"
    )


def test_value_without_a_form_in_json_is_refused():
    with pytest.raises(TypeError, match="cannot hold a function"):
        to_plain([lambda: None])
