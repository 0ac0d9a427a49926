"""Which requests a check of references makes."""

from collections.abc import Sequence
from dataclasses import replace

from bot.features.drafts.research.matcher import (
    Checked,
    Verdict,
    compared,
    is_title,
    nearest,
    spelling,
)
from bot.features.drafts.research.references import Reference
from bot.orchestrator.runtime.library import (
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

REFERENCE_LIMIT = 30
SUGGESTED = 5
PAGES = 2


class Survey:
    """One run. ``away``: the services that failed, and why; they are not asked again."""

    def __init__(self, ask: PaperLookup) -> None:
        self._ask = ask
        self.away: dict[PaperService, str] = {}
        self._preprints: dict[str, Paper | None] = {}
        """What arXiv answered for each id."""

    async def check_all(self, references: Sequence[Reference]) -> list[Checked]:
        """One request to arXiv covers all of its ids."""
        ids = dict.fromkeys(one.id for one in references if one.id and not DOI.fullmatch(one.id))
        await self._look_up([*ids])
        return [await self.check(one) for one in references]

    async def check(self, reference: Reference) -> Checked:
        """A search yields "not found" or "differs" only if both services answered: either may have the paper."""
        unchecked = Checked(reference, Verdict.NOT_CHECKED)
        if reference.id:
            service = PaperService.CROSSREF if DOI.fullmatch(reference.id) else PaperService.ARXIV
            if (named := await self._named(service, reference.id)) is not None:
                registered = Checked(reference, Verdict.REGISTERED, named)
                return registered if named.agency else compared(reference, named)
            if service in self.away and reference.id not in self._preprints:
                return unchecked
            if not reference.title:
                return Checked(reference, Verdict.NOT_FOUND)
        papers: list[Paper] = []
        for service in PaperService:
            papers += await self._papers(
                PaperQuery(service, "", reference.title, reference.authors[:3])
            )
            if (best := nearest(reference, papers)).verdict is Verdict.FOUND:
                break
        if self.away and best.verdict is not Verdict.FOUND:
            return unchecked
        if reference.id and best.paper and best.paper.id != reference.id:
            return replace(best, verdict=Verdict.DIFFERS, differs=(*best.differs, "id"))
        return best

    async def suggest(self, domain: str, cited: Sequence[Checked]) -> list[Paper]:
        """The newest among the most relevant papers. The newest of all would change each day."""
        known = [one.paper or one.reference for one in cited]
        ids = {one.id for one in known}
        titles = {spelling(one.title) for one in known}
        unsure = [one.reference.title for one in cited[:REFERENCE_LIMIT] if not one.paper]
        terms = [spelling(word).removesuffix("s") for word in extract_keywords(domain)]
        new: dict[str, Paper] = {}
        for service in PaperService:
            for page in range(PAGES):
                papers = await self._papers(PaperQuery(service, domain=domain, page=page))
                for one in papers:
                    title = spelling(one.title)
                    fits = service is PaperService.ARXIV or all(term in title for term in terms)
                    if one.id in ids or any(is_title(short, one) for short in unsure):
                        titles.add(title)
                    elif fits and title and one.url and one.authors and one.years:
                        new.setdefault(title, one)
                if len(papers) < RESULTS_PER_PAGE:
                    break
        uncited = (one for title, one in new.items() if title not in titles)
        return sorted(uncited, key=lambda one: (-one.years[0], one.id))[:SUGGESTED]

    async def _named(self, service: PaperService, id_: str) -> Paper | None:
        """Crossref has no details of other agencies' DOIs, such as Zenodo's, but knows whether they exist."""
        if service is PaperService.ARXIV:
            await self._look_up([] if id_ in self._preprints else [id_])
            return self._preprints.get(id_)
        found = await self._papers(PaperQuery(service, id_))
        return next(iter(found or await self._papers(PaperQuery(service, id_, agency=True))), None)

    async def _look_up(self, ids: Sequence[str]) -> None:
        """ArXiv refuses a whole list for one malformed id. Then each half is asked for."""
        if not ids:
            return
        try:
            papers = await self._papers(PaperQuery(PaperService.ARXIV, ",".join(ids)))
        except IdRefused:
            papers = ()
            if half := len(ids) // 2:
                await self._look_up(ids[:half])
                await self._look_up(ids[half:])
                return
        if PaperService.ARXIV not in self.away:
            self._preprints |= dict.fromkeys(ids) | {one.id: one for one in papers}

    async def _papers(self, query: PaperQuery) -> tuple[Paper, ...]:
        if query.service not in self.away:
            try:
                return await self._ask(query)
            except ServiceUnavailable as away:
                self.away[query.service] = str(away)
        return ()
