"""Defines and validates the answer in which a model writes search words for a plan, in the language of its tracker."""

from dataclasses import dataclass

from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.serialization import MalformedJson, parse_dataclass, serialize_dataclass
from bot.text.plain import to_plain_line
from bot.text.words import extract_keywords

SEARCH_WORDS_STEP = "search-words"
"""The name of the only step for a brief that has a ``search_language``."""
MAX_PHRASES = 60
MAX_PHRASE_LENGTH = 160
"""The maximum length of a phrase, in code points. The rest is cut off."""


@dataclass(frozen=True, slots=True)
class SearchWords:
    """A model's guesses at the titles of a plan's work. They are only searched for: never shown, and in no prompt."""

    phrases: tuple[str, ...]


def normalize_search_words(text: str) -> str:
    """Validate the model's answer in ``text``, and return it as JSON in its normal form. Raises MalformedJson."""
    phrases = (to_plain_line(phrase, MAX_PHRASE_LENGTH) for phrase in parse_model_answer(SearchWords, text).phrases)
    usable_phrases = [*dict.fromkeys(filter(extract_keywords, phrases))]
    if not usable_phrases:
        raise MalformedJson("$.phrases: expected phrases with words to search for, found none")
    return serialize_dataclass(SearchWords(tuple(usable_phrases[:MAX_PHRASES])))


def parse_search_words(answer: str) -> tuple[str, ...]:
    """Return the phrases in an answer from :func:`normalize_search_words`."""
    return parse_dataclass(SearchWords, answer).phrases
