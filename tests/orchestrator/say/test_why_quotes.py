"""Tests how much of a sentence ``/ecos why`` quotes, and to whom."""

from copy import replace

from bot.basics.vocabulary import IssueId, Permission, Relation, TextId
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.fact import LinkEvidenceStated
from bot.record.link import Evidence, Link, Origin, Provenance
from bot.record.message import LinkOriginsShown
from bot.record.text import Span
from bot.state.model import State
from tests.state.harness import (
    ANNA,
    API_NAME,
    DOCS,
    DOCS_ISSUE,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    WEB_ISSUE,
    WEB_NAME,
    apply_facts,
    build_state,
)

TEXT = TextId("a text")
WORDS = "part of acme/api#1"
SENTENCE = f"Like vault#7, this is {WORDS}"


def render_why(state: State, written_in: IssueId, asked_in: IssueId, source: str | None = SENTENCE) -> str:
    words = Span(TEXT, SENTENCE.index(WORDS), len(SENTENCE))
    evidence = Evidence(Link(written_in, Relation.PART_OF, asked_in), words)
    writer = Provenance(ANNA.id, ANNA.login, Permission.WRITE)
    state = apply_facts(state, [LinkEvidenceStated(Origin(written_in), TEXT, writer, NOW, (evidence,))])
    audience = Audience(state, {TEXT: source}.get, "https://github.com", state.repositories[asked_in.repo].snapshot)
    return render_reply((LinkOriginsShown(asked_in),), audience)


def test_readers_of_a_private_repository_get_its_whole_sentence() -> None:
    assert f"wrote `{SENTENCE}` in" in render_why(build_state(), OTHER_ISSUE, ISSUE)


def test_readers_who_only_know_of_the_repository_get_the_words_of_the_link() -> None:
    assert f"wrote `{WORDS}` in" in render_why(build_state(trust=((API_NAME, WEB_NAME),)), WEB_ISSUE, ISSUE)


def test_public_reply_leaves_other_repositories_out_of_the_sentence() -> None:
    reply = render_why(build_state(), IssueId(DOCS, 2), DOCS_ISSUE)

    assert f"wrote `Like …, this is {WORDS}` in" in reply


def test_private_reply_leaves_other_repositories_out_of_a_sentence_from_elsewhere() -> None:
    state = build_state(trust=((API_NAME, WEB_NAME),))
    state.policy = replace(state.policy, share_code=state.policy.trust)

    assert f"wrote `Like …, this is {WORDS}` in" in render_why(state, WEB_ISSUE, ISSUE)


def test_words_of_the_link_leave_out_the_other_repositories_of_their_list() -> None:
    source = SENTENCE.replace(WORDS, "in vault#7, api #1")

    assert "wrote `in …, api #1` in" in render_why(build_state(trust=((API_NAME, WEB_NAME),)), WEB_ISSUE, ISSUE, source)


def test_erased_sentence_is_not_quoted() -> None:
    assert "wrote (erased) in" in render_why(build_state(), OTHER_ISSUE, ISSUE, None)
