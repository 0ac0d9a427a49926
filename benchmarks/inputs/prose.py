"""Seeded Markdown for generated issues: paragraphs, lists, quotes and code, without references to items."""

from math import log
from random import Random

_WORDS = """
the the the a a of to to in is it that this for with on not we be when but should would after before only also
build test cache window thread buffer option value error message release version branch commit patch function
header compiler platform library config wallet dialog table index query timeout signal memory result review
change call return check move remove rename keep allow fail start stop read write print seems works think
slow empty wrong simple default current previous optional unused again here maybe probably already naïve don't
""".split()  # noqa: SIM905 a list would take a line for each word
_MARKED = ("`{}()`", "`--{}`", "**{}**", "_{}_", "[{0}](https://example.org/docs/{0})", "({})")
_SPREAD = 1.0
"""Of the logarithm of a text's length: most texts are short, a few are long."""
_LONGEST = 20_000


class Prose:
    """Combines sentences from a fixed stock, which is much faster than drawing each word."""

    def __init__(self, dice: Random) -> None:
        self._dice = dice
        self._sentences = [self._sentence() for _ in range(3_000)]

    def title(self) -> str:
        return self._words(3, 9).capitalize()

    def blocks(self, mean: int) -> list[str]:
        """The blocks of one text. With blank lines between them, texts have about ``mean`` characters."""
        length = self._dice.lognormvariate(log(mean) - _SPREAD**2 / 2, _SPREAD)
        left, made = min(int(length), _LONGEST), list[str]()
        while not made or left > 30:
            made.append(self._block(min(max(left // 60, 1), self._dice.randint(1, 5))))
            left -= len(made[-1]) + 2
        return made

    def _block(self, sentences: int) -> str:
        lines, kind = self._dice.choices(self._sentences, k=sentences), self._dice.random()
        if kind < 0.08:
            return "\n".join(f"- {line}" for line in lines)
        if kind < 0.16:
            return "> " + " ".join(lines)
        if kind < 0.26:
            code = (f"    {self._words(2, 4).replace(' ', '_')}(*first, size[0]);" for _ in lines)
            return "\n".join(("```", *code, "```"))
        if kind < 0.29:
            return f"### {self.title()}"
        return " ".join(lines)

    def _sentence(self) -> str:
        dice = self._dice
        marked = dice.choice(_MARKED).format(dice.choice(_WORDS)) if dice.random() < 0.3 else "and"
        return f"{self._words(2, 7).capitalize()} {marked} {self._words(2, 7)}{dice.choice('...?')}"

    def _words(self, least: int, most: int) -> str:
        return " ".join(self._dice.choices(_WORDS, k=self._dice.randint(least, most)))
