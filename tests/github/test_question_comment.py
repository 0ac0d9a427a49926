"""ecos reads back who has answered a question, from its comments of today and of earlier releases."""

import pytest

from bot.basics.vocabulary import OPERATOR_LOGIN, Language
from bot.features.agents.claims.holds.texts import TEXTS
from bot.github.own.question_comment import PostedAnswer, mark_question_ended, read_answer, read_question
from bot.text.templates import Markdown
from tests.english_words import list_english_lines

MARKER = "<!-- ecos:reply 0a -->"


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("login", [OPERATOR_LOGIN, "anna"])
def test_who_answered_or_ended_a_hold_is_read_back(language, login):
    say = TEXTS[language]
    answer = str(say.answer(login=login, quote=Markdown("> UUID"), on_terminal=True)).strip()
    ending = str(say.hold_ended(login=login))
    question = mark_question_ended(f"`ada` :\n\n> UUID ?\n\n`/ecos release`\n\n{MARKER}", ending)

    assert read_answer(f"{answer}\n\n{MARKER}") == PostedAnswer(login, "UUID")
    assert read_question(question).ended_by == login
    if language is Language.FRENCH:
        assert list_english_lines(f"{answer}\n{ending}".replace("`", "")) == []


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("kind", ["", "not_planned", "needs_no_change", "is_on_pull"])
def test_each_kind_of_question_is_read_back_and_loses_its_commands_when_it_ends(language, kind):
    flags = {name: name == kind for name in ("not_planned", "needs_no_change", "is_on_pull")}
    text = TEXTS[language].question(who=Markdown("`ada`"), quote=Markdown("> UUID"), mentions="", **flags)
    body = f"{str(text).strip()}\n\n{MARKER}"

    assert (read_question(body).words, read_question(body).not_planned) == ("UUID", kind == "not_planned")
    assert "/ecos" not in mark_question_ended(body, "Ended.")


def test_french_answer_of_an_earlier_release_is_still_read():
    body = f"`operator` a répondu au terminal :\n\n> UUID\n\n{MARKER}"

    assert read_answer(body) == PostedAnswer(OPERATOR_LOGIN, "UUID")
