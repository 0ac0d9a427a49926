"""Lists the words with which people ask to read something, and which are no commands. Each only leads to a hint."""

from collections.abc import Mapping

_WORDS_BY_COMMAND = {
    "docs --summary": (
        "summary summaries summarize summarise sum-up recap tldr tl;dr "
        "resume resumes resumer resumez synthese recapitulatif recapitule sommaire"
    ),
    "docs --link-theory": "link-theory theory theorie",
    "docs --changelog": "changelog changes changements",
    "docs --findings": "findings",
    "docs --updates": "updates news nouvelles",
    "status": (
        "progress state overview report results show view look read list links info details describe review "
        "avancement avancee progres progression situation bilan apercu rapport resultats liste revue "
        "montre montrer affiche afficher donne voir lire decris"
    ),
    "why": "explain explique expliquer",
}

COMMANDS_BY_READING_WORD: Mapping[str, str] = {
    word: command for command, words in _WORDS_BY_COMMAND.items() for word in words.split()
}
"""The command that shows what each word asks for. The words are in lower case, without accents.

None leads to ``plan``, which can run a pull request's code.
"""
