"""Renders the text of a bibliography. Titles and names are shown as code, where GitHub links and formats nothing."""

from collections.abc import Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.features.plans.drafts.research.matcher import CheckedReference, ReferenceStatus
from bot.features.plans.drafts.research.paper_search import MAX_CHECKED_REFERENCES, PaperSearch
from bot.features.plans.drafts.research.references import PaperReference, find_references, find_unparsed_entries
from bot.orchestrator.runtime.paper_library import Paper, PaperLibrary, PaperService
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


class Bibliography(Record):
    """The rendered result of checking a text's references."""

    text: str
    away: Mapping[PaperService, str]
    """The services that did not answer, each with the reason."""
    empty: bool
    """Whether the text has no result of a check and no suggestion.

    Entries that could not be parsed count as content only if there is no reference.
    """


async def build_bibliography(text: str, domain: str, library: PaperLibrary, language: Language) -> Bibliography:
    """Check the references in ``text``, suggest papers if there is a ``domain``, and render the result."""
    search = PaperSearch(library.ask)
    parsed_references = find_references(text)
    texts = TEXTS[language]
    checks = await search.check_references(parsed_references[:MAX_CHECKED_REFERENCES])
    over_limit = [
        CheckedReference(reference, ReferenceStatus.NOT_CHECKED)
        for reference in parsed_references[MAX_CHECKED_REFERENCES:]
    ]
    suggestions = await search.suggest_papers(domain, checks + over_limit) if domain else []
    rows = [
        texts.row(
            status=check.status.value,
            written=_format_reference(check.reference),
            paper=check.paper and _format_paper(check.paper),
            differs=check.differs,
            agency=Markdown(_format_as_code(check.paper.agency, 60)) if check.paper else "",
        )
        for check in checks
    ]
    unparsed = [Markdown(_format_as_code(entry, 120)) for entry in find_unparsed_entries(text)]
    section_text = texts.section(
        rows=[*dict.fromkeys(rows)],
        limit=MAX_CHECKED_REFERENCES,
        unread=unparsed,
        rest=len(over_limit),
        domain=domain,
        new=[*map(_format_paper, suggestions)],
        away=[service.value for service in search.failed_services],
        is_simulated=library.settings.uses_fakes,
    )
    has_news = any(check.status is not ReferenceStatus.NOT_CHECKED for check in checks) if checks else unparsed
    return Bibliography(str(section_text), search.failed_services, not (suggestions or has_news))


def _format_citation(title: str, authors: tuple[str, ...], year: int | None) -> str:
    names = f"{authors[0]} et al." if len(authors) > 3 else ", ".join(authors)
    parts = (title and _format_as_code(title, 200), names and _format_as_code(names, 80), year and str(year))
    return ", ".join(str(part) for part in parts if part)


def _format_as_code(text: str, limit: int) -> str:
    """Return ``text`` as inline code. The starts of HTML comments are broken up, since they could forge a
    section marker.
    """
    return quote_as_code(text.replace("<!", "< !").replace("<?", "< ?"), limit)


def _format_reference(reference: PaperReference) -> Markdown:
    return Markdown(_format_citation(reference.title or reference.id, reference.authors, reference.year))


def _format_paper(paper: Paper) -> Markdown:
    citation_text = _format_citation(paper.title, paper.authors, next(iter(paper.years), None))
    link = f"[{quote_as_code(paper.id)}]({paper.url})" if paper.url else ""
    return Markdown(f"{citation_text} ({link})" if citation_text and link else citation_text or link)
