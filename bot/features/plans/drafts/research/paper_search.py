"""Decides which requests to arXiv and Crossref are made to check references and to suggest papers."""

from collections.abc import Sequence
from copy import replace

from bot.features.plans.drafts.research.matcher import (
    CheckedReference,
    ReferenceStatus,
    compare_with_paper,
    is_title_of_paper,
    match_closest_paper,
    normalize_title,
)
from bot.features.plans.drafts.research.references import PaperReference
from bot.orchestrator.runtime.paper_library import (
    DOI,
    RESULTS_PER_PAGE,
    IdRefused,
    Paper,
    PaperLookup,
    PaperQuery,
    PaperService,
    ServiceUnavailable,
    extract_keywords,
)

MAX_CHECKED_REFERENCES = 30
MAX_SUGGESTIONS = 5
MAX_SUGGESTION_PAGES = 2


class PaperSearch:
    """Checks the references and suggests the papers for one bibliography."""

    def __init__(self, ask: PaperLookup) -> None:
        self._send_query = ask
        self.failed_services: dict[PaperService, str] = {}
        """The services that failed, each with the reason. They are not asked again."""
        self._preprints: dict[str, Paper | None] = {}
        """The paper that arXiv returned for each id that was asked for, or None if it has none."""

    async def check_references(self, references: Sequence[PaperReference]) -> list[CheckedReference]:
        """Check each of ``references``. All their arXiv ids are looked up in one request."""
        ids = dict.fromkeys(
            reference.id for reference in references if reference.id and not DOI.fullmatch(reference.id)
        )
        await self._fetch_preprints([*ids])
        return [await self.check_reference(reference) for reference in references]

    async def check_reference(self, reference: PaperReference) -> CheckedReference:
        """Look up ``reference`` by its id, or else search for its title, and return the status.

        A search yields "not found" or "differs" only if both services answered, since either may have the
        paper.
        """
        unchecked = CheckedReference(reference, ReferenceStatus.NOT_CHECKED)
        if reference.id:
            service = PaperService.CROSSREF if DOI.fullmatch(reference.id) else PaperService.ARXIV
            if (paper := await self._fetch_paper_by_id(service, reference.id)) is not None:
                registered = CheckedReference(reference, ReferenceStatus.REGISTERED, paper)
                return registered if paper.agency else compare_with_paper(reference, paper)
            if service in self.failed_services and reference.id not in self._preprints:
                return unchecked
            if not reference.title:
                return CheckedReference(reference, ReferenceStatus.NOT_FOUND)
        papers: list[Paper] = []
        for service in PaperService:
            papers += await self._query_unless_failed(PaperQuery(service, "", reference.title, reference.authors[:3]))
            if (best := match_closest_paper(reference, papers)).status is ReferenceStatus.FOUND:
                break
        if self.failed_services and best.status is not ReferenceStatus.FOUND:
            return unchecked
        if reference.id and best.paper and best.paper.id != reference.id:
            return replace(best, status=ReferenceStatus.DIFFERS, differs=(*best.differs, "id"))
        return best

    async def suggest_papers(self, domain: str, cited: Sequence[CheckedReference]) -> list[Paper]:
        """Return the newest among the most relevant papers of ``domain`` that are not ``cited`` yet.

        The newest of all its papers would change each day.
        """
        cited_works = [check.paper or check.reference for check in cited]
        ids = {work.id for work in cited_works}
        titles = {normalize_title(work.title) for work in cited_works}
        unmatched_titles = [check.reference.title for check in cited[:MAX_CHECKED_REFERENCES] if not check.paper]
        terms = [normalize_title(word).removesuffix("s") for word in extract_keywords(domain)]
        candidates: dict[str, Paper] = {}
        for service in PaperService:
            for page in range(MAX_SUGGESTION_PAGES):
                papers = await self._query_unless_failed(PaperQuery(service, domain=domain, page=page))
                for paper in papers:
                    title = normalize_title(paper.title)
                    is_relevant = service is PaperService.ARXIV or all(term in title for term in terms)
                    if paper.id in ids or any(
                        is_title_of_paper(cited_title, paper) for cited_title in unmatched_titles
                    ):
                        titles.add(title)
                    elif is_relevant and title and paper.url and paper.authors and paper.years:
                        candidates.setdefault(title, paper)
                if len(papers) < RESULTS_PER_PAGE:
                    break
        uncited = (paper for title, paper in candidates.items() if title not in titles)
        return sorted(uncited, key=lambda paper: (-paper.years[0], paper.id))[:MAX_SUGGESTIONS]

    async def _fetch_paper_by_id(self, service: PaperService, paper_id: str) -> Paper | None:
        """Return the paper with this DOI or arXiv id, or None if the service does not know it or fails.

        Crossref has no details of other agencies' DOIs, such as Zenodo's, but knows whether they exist.
        """
        if service is PaperService.ARXIV:
            await self._fetch_preprints([] if paper_id in self._preprints else [paper_id])
            return self._preprints.get(paper_id)
        papers = await self._query_unless_failed(PaperQuery(service, paper_id))
        return next(iter(papers or await self._query_unless_failed(PaperQuery(service, paper_id, agency=True))), None)

    async def _fetch_preprints(self, ids: Sequence[str]) -> None:
        """Fetch the arXiv papers with these ``ids`` into ``_preprints``.

        arXiv refuses a whole list if one id is malformed. Then each half is asked for separately.
        """
        if not ids:
            return
        try:
            papers = await self._query_unless_failed(PaperQuery(PaperService.ARXIV, ",".join(ids)))
        except IdRefused:
            papers = ()
            if half := len(ids) // 2:
                await self._fetch_preprints(ids[:half])
                await self._fetch_preprints(ids[half:])
                return
        if PaperService.ARXIV not in self.failed_services:
            self._preprints |= dict.fromkeys(ids) | {paper.id: paper for paper in papers}

    async def _query_unless_failed(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Return the papers for ``query``, or none if its service fails now or has failed before."""
        if query.service not in self.failed_services:
            try:
                return await self._send_query(query)
            except ServiceUnavailable as error:
                self.failed_services[query.service] = str(error)
        return ()
