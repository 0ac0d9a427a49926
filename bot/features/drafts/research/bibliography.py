"""The text of the bibliography. Titles and names are shown as code, where GitHub links and formats nothing."""

from collections.abc import Mapping

from bot.features.drafts.research.matcher import Checked, Verdict
from bot.features.drafts.research.references import Reference, references, unread
from bot.features.drafts.research.survey import REFERENCE_LIMIT, Survey
from bot.frozen import dataclass
from bot.orchestrator.runtime.library import Paper, PaperLibrary, PaperService
from bot.text.escape import quoted
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Language

TEXTS = Texts(__file__)


@dataclass(frozen=True, slots=True)
class Bibliography:
    """``empty``: it has no verdict and no suggestion; unread entries count if there is no reference."""

    text: str
    away: Mapping[PaperService, str]
    empty: bool


async def bibliography(
    text: str, domain: str, library: PaperLibrary, language: Language
) -> Bibliography:
    """Check the references in ``text``, and suggest papers if there is a ``domain``."""
    survey = Survey(library.ask)
    written = references(text)
    say = TEXTS[language]
    checked = await survey.check_all(written[:REFERENCE_LIMIT])
    rest = [Checked(one, Verdict.NOT_CHECKED) for one in written[REFERENCE_LIMIT:]]
    new = await survey.suggest(domain, checked + rest) if domain else []
    rows = [
        say.row(
            verdict=one.verdict.value,
            written=_written(one.reference),
            paper=one.paper and _paper(one.paper),
            differs=one.differs,
            agency=Markdown(_code(one.paper.agency, 60)) if one.paper else "",
        )
        for one in checked
    ]
    skipped = [Markdown(_code(one, 120)) for one in unread(text)]
    shown = say.section(
        rows=[*dict.fromkeys(rows)],
        limit=REFERENCE_LIMIT,
        unread=skipped,
        rest=len(rest),
        domain=domain,
        new=[*map(_paper, new)],
        away=[one.value for one in survey.away],
        stand_ins=library.settings.stand_ins,
    )
    has_news = (
        any(one.verdict is not Verdict.NOT_CHECKED for one in checked) if checked else skipped
    )
    return Bibliography(str(shown), survey.away, not (new or has_news))


def _cited(title: str, authors: tuple[str, ...], year: int | None) -> str:
    names = f"{authors[0]} et al." if len(authors) > 3 else ", ".join(authors)
    parts = (title and _code(title, 200), names and _code(names, 80), year and str(year))
    return ", ".join(str(one) for one in parts if one)


def _code(words: str, limit: int) -> str:
    """``words`` as code. The starts of HTML comments are broken up, since they could forge a section marker."""
    return quoted(words.replace("<!", "< !").replace("<?", "< ?"), limit)


def _written(one: Reference) -> Markdown:
    return Markdown(_cited(one.title or one.id, one.authors, one.year))


def _paper(one: Paper) -> Markdown:
    cited = _cited(one.title, one.authors, next(iter(one.years), None))
    link = f"[{quoted(one.id)}]({one.url})" if one.url else ""
    return Markdown(f"{cited} ({link})" if cited and link else cited or link)
