"""The wording of replies: each kind of command error has its own sentence, and hidden items are never named."""

import pytest

from bot.basics.vocabulary import TextId
from bot.features.plans.drafts.messages import DraftSettled
from bot.features.plans.links.texts import LinkConfirmed, UnlinkConfirmed
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record import codec
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.text import Span
from bot.state.model import State
from tests.record.nouns import build_filled_value, list_record_subclasses

TEXT = TextId("a text")
ABOUT_ITEMS = [
    message
    for message in map(build_filled_value, list_record_subclasses(Message))
    if b'"repo":' in codec.to_bytes(message)
]


def said(mistake: MistakeNoted, words: str | None = "lnik") -> str:
    return render_reply((mistake,), Audience(State(), {TEXT: words}.get, "https://github.com"))


@pytest.mark.parametrize("kind", MistakeKind)
@pytest.mark.parametrize("words", ["lnik", "`@anna` <b>", None], ids=["", "hostile", "erased"])
def test_every_command_error_renders_as_a_sentence_without_raw_mentions(kind: MistakeKind, words: str | None) -> None:
    span = Span(TEXT, 0, len(words or ""))
    text = said(MistakeNoted(kind, span, "link", "depends-on"), words)

    assert text[0].isupper() or text[0] == "`"
    assert text.endswith((".", "?", "`"))
    assert "None" not in text
    assert " @anna" not in text


def test_every_command_error_kind_has_a_distinct_message() -> None:
    texts = [said(MistakeNoted(kind, Span(TEXT, 0, 4), "link")) for kind in MistakeKind]

    assert len(set(texts)) == len(texts)


@pytest.mark.parametrize("message", ABOUT_ITEMS, ids=lambda message: codec.get_kind_name(type(message)))
def test_reply_about_issue_hidden_after_decision_says_no_such_issue(message: Message) -> None:
    text = render_reply((message,), Audience(State(), {TEXT: "words"}.get, "https://github.com"))

    if message.omits_hidden_items:
        assert text in ("The request to merge has ended.", "Cancelled. What is merged already stays merged.")
    else:
        assert text.startswith("There is no such issue or pull request")


def test_hidden_issue_cases_include_link_unlink_and_draft_messages() -> None:
    kinds = {type(message) for message in ABOUT_ITEMS}

    assert kinds > {LinkConfirmed, UnlinkConfirmed, DraftSettled}


@pytest.mark.parametrize("kind", [kind for kind in MistakeKind if kind is not MistakeKind.NO_THREAD])
def test_command_error_on_the_terminal_names_no_command_for_comments(kind: MistakeKind) -> None:
    assert "/ecos" not in said(MistakeNoted(kind, Span(TEXT, 0, 4), "link"))
