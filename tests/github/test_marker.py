import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.github.writes.marker import (
    append_marker,
    build_kept_comment_marker,
    build_reply_marker,
    find_marker,
    hash_text,
    is_roll_up_marker,
    is_same_body,
    strip_marker,
)
from bot.record.action import ActionId, make_action_id

MARKERS = st.one_of(
    st.builds(build_kept_comment_marker, st.sampled_from(["links", "run"]), st.text()),
    st.text().map(lambda cause: build_reply_marker(make_action_id(cause, 0))),
)


@pytest.mark.slow
@given(st.text(), MARKERS)
def test_text_and_marker_can_both_be_read_back_from_a_comment_body(text: str, marker: str) -> None:
    body = append_marker(text, marker)

    assert find_marker(body) == marker
    assert strip_marker(body) == text


@given(MARKERS, MARKERS)
def test_a_marker_quoted_in_the_text_does_not_count(quoted: str, marker: str) -> None:
    assert find_marker(append_marker(f"they wrote {quoted}", marker)) == marker


def test_a_body_without_a_marker_is_all_text() -> None:
    assert find_marker("hello") is None
    assert strip_marker("hello") == "hello"
    assert not is_roll_up_marker(None)


def test_rollup_marker_is_distinguished_from_a_reply_marker() -> None:
    assert is_roll_up_marker(build_kept_comment_marker("links", "text"))
    assert not is_roll_up_marker(build_reply_marker(ActionId("abc")))


@pytest.mark.slow
@given(st.text(alphabet=st.characters(codec="utf-8") | st.sampled_from("\ud800\r\n")))
def test_digest_accepts_any_text_including_lone_surrogates(text: str) -> None:
    assert len(hash_text(text)) == 20


def test_body_comparison_ignores_crlf_line_endings() -> None:
    assert is_same_body("a\r\nb\r\n", "a\nb")
    assert not is_same_body("a\nb", "ab")
