"""Tells the language of a text by its most common words, which is enough to compare a plan with its tracker. Pure."""

import re
from collections import Counter
from collections.abc import Iterable

UNKNOWN_LANGUAGE = "unknown"
"""Stands for any language that has no common words here."""
MIN_SHARE_OF_COMMON_WORDS = 0.08
"""The share that names the language of a text with many non-ASCII words. Polish has "to" too, but less often."""
MIN_SHARE_OF_NON_ASCII_WORDS = 0.15
"""The share from which a text without enough common words is in an unknown language, and not just terse."""

# A word that is common in two of these languages is listed for both, or for neither. But the French "du", "et", "au"
# and "ne" are not listed again: a short French text would be a tie, and the others have enough words of their own.
_COMMON_WORDS = {
    "English": "the of to and for with from that this is are be not when it by should must into add remove update",
    "French": "le la les un une des de du et pour dans avec sur par est sont qui que pas ne au aux en à il ce cette se",
    "German": "der das den dem des und für mit von zu ist sind nicht ein eine einen auf im wird werden bei als",
    "Spanish": "el la los las un una de del y para con por en que es se al como este esta",
    "Portuguese": "o da dos das um uma de e para com por em que é se ao não na como este esta",
    "Italian": "il la le gli un una di del della dei e con che è non sono nel alla da",
    "Dutch": "de het een en van voor met niet zijn op te dat wordt naar bij als",
    "Romanian": "de la un o și si în cu pentru care este sunt nu se să pe din",
    "Swedish": "de en ett och att som till för med av är inte ska har på det",
    "Danish": "de en og som til med af er ikke skal har på det",
    "Indonesian": "yang dan untuk dengan dari ini itu tidak pada ke akan",
    "Russian": "и в на не с для что по как это из при или",
    "Ukrainian": "і в на не з для що по як це із при або та",
    "Chinese": "的 了 和 是 在 为 与 将 这",
    "Japanese": "の を に は が と で す る",
}
_LANGUAGES_BY_WORD = {
    word: [language for language, others in _COMMON_WORDS.items() if word in others.split()]
    for words in _COMMON_WORDS.values()
    for word in words.split()
}
_WORD = re.compile(r"[\u3040-\u30ff\u3400-\u9fff]|[^\s\u3040-\u30ff\u3400-\u9fff]+")
"""Matches what stands between spaces, so that a path is one word. In Chinese and Japanese, each character is one."""
_ELISION = re.compile(r"\b(d|qu)['\u2019](?=\w)")
"""Matches the short forms of the French "de" and "que"."""
_PUNCTUATION = "\"'“”«»()[],.;:!?*"


def detect_language(text: str, *, min_common_words: int = 1) -> str | None:
    """Return the English name of the language of ``text``, or ``UNKNOWN_LANGUAGE``. None means that it does not show.

    It shows in ``min_common_words`` different common words, or in letters outside of ASCII.
    """
    stripped_words = (word.strip(_PUNCTUATION) for word in _WORD.findall(_ELISION.sub(r"\1e ", text)))
    # Capitals are an abbreviation, such as "MIT" or "DES".
    words = [word.lower() for word in stripped_words if word.isalpha() and not word.isupper()]
    if not words:
        return None
    counts = Counter(language for word in words for language in _LANGUAGES_BY_WORD.get(word, ()))
    language = _find_clear_leader(counts)
    common_words = [word for word in words if language in _LANGUAGES_BY_WORD.get(word, ())]
    non_ascii_count = sum(not word.isascii() for word in words)
    is_non_ascii = non_ascii_count > min_common_words and non_ascii_count >= MIN_SHARE_OF_NON_ASCII_WORDS * len(words)
    min_count = MIN_SHARE_OF_COMMON_WORDS * len(words) if is_non_ascii else 0
    if len(set(common_words)) >= min_common_words and len(common_words) >= min_count:
        return language
    return UNKNOWN_LANGUAGE if is_non_ascii else None


def find_prevailing_language(texts: Iterable[str]) -> str | None:
    """Return the language that more of ``texts`` have than any other. Those that show none are not counted."""
    return _find_clear_leader(Counter(filter(None, map(detect_language, texts))))


def _find_clear_leader(counts: Counter[str]) -> str | None:
    highest_count = max(counts.values(), default=0)
    leaders = [language for language, count in counts.items() if count == highest_count]
    return leaders[0] if len(leaders) == 1 else None
