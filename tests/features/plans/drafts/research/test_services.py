"""The real arXiv and Crossref clients, tested against fake services."""

import re
import socket
from copy import replace
from itertools import chain, repeat

import pytest
from markdown_it import MarkdownIt

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Language
from bot.config.research import ResearchSettings, build_sandbox_research_settings, read_research_settings
from bot.config.variables import read_variables_with_defaults
from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.features.plans.drafts.research import shell
from bot.features.plans.drafts.research.bibliography import build_bibliography
from bot.features.plans.drafts.research.matcher import ReferenceStatus
from bot.features.plans.drafts.research.paper_search import PaperSearch
from bot.features.plans.drafts.research.references import PaperReference
from bot.lab.sandbox.papers import arxiv
from bot.lab.sandbox.papers.catalogue import Work
from bot.lab.sandbox.wire import Response
from bot.orchestrator.runtime.paper_library import PaperQuery, PaperService, ServiceUnavailable
from tests.features.plans.drafts.research.harness import CITING
from tests.features.plans.drafts.research.served import ResearchHarness, serve_fake_paper_services

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.long
async def test_paper_lookups_respect_rate_limits_and_repeats_come_from_the_cache() -> None:
    async with serve_fake_paper_services() as harness:
        made = await build_bibliography(CITING, "multi-agent-systems", harness.library, Language.FRENCH)
        assert made.text.count("**Introuvable**") == 2
        assert "**Diffère** (titre) : `Multi-Agent Reinforcement Learning`, `Tampuu`" in made.text
        assert "(https://doi.org/10.1371/journal.pone.0172395)" in made.text
        assert "`Multi-Agent Systems: A Survey`" in made.text
        assert "parliament" not in made.text
        await build_bibliography(CITING, "", harness.library, Language.ENGLISH)
        assert [status for *_, status in harness.is_simulated.seen] == [200] * 8
        assert "mailto:ops@example.org" in harness.is_simulated.seen[0][0].headers["user-agent"]


async def test_paper_cache_is_bounded_and_expires(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shell, "MAX_CACHED_ANSWERS", 1)
    async with serve_fake_paper_services() as harness:
        for title, later in (("x", 0), ("y", 0), ("x", shell.SECONDS_PER_DAY), ("x", 0), ("x", 0)):
            await harness.library.ask(PaperQuery(PaperService.ARXIV, title=title))
            harness.now += later
        assert len(harness.is_simulated.seen) == 4


@pytest.mark.long
@pytest.mark.parametrize(
    ("service", "fault"),
    [
        ("arxiv", arxiv.error("busy", 200)),
        ("arxiv", Response(200, {}, b"Rate exceeded.")),
        ("arxiv", Response(200, {}, b'<!DOCTYPE feed [<!ENTITY a "b">]><feed>&a;</feed>')),
        ("arxiv", Response(200, {}, b"<feed><entry></feed>")),
        ("arxiv", Response(503, {"retry-after": "Fri, 01 Jan 2100 00:00:00 GMT"}, b"")),
        ("crossref", Response(200, {"content-type": "application/json"}, b"{}")),
        ("crossref", Response(429, {"retry-after": "600"}, b'{"message": "slow down"}')),
    ],
)
async def test_unavailable_paper_service_yields_not_checked_instead_of_not_found(service: str, fault: Response) -> None:
    async with serve_fake_paper_services() as harness:
        harness.is_simulated.faults[service] = repeat(fault)
        survey = PaperSearch(harness.library.ask)
        id_ = "2301.99999" if service == "arxiv" else "10.5555/1"
        for reference in (PaperReference("Unheard of"), PaperReference(id=id_)):
            assert (await survey.check_reference(reference)).status is ReferenceStatus.NOT_CHECKED
        tries = sum(service in request.path for request, *_ in harness.is_simulated.seen)
        assert tries == (1 if "retry-after" in fault.headers else shell.MAX_ATTEMPTS)


async def test_paper_clients_wait_and_retry_after_503_and_429_responses() -> None:
    async with serve_fake_paper_services() as harness:
        other = shell.PaperServices(harness.library.settings, lambda: harness.now, harness.sleep)
        harness.is_simulated.faults["arxiv"] = iter([Response(503, {"retry-after": "17"}, b"")])
        for ask in (harness.library.ask, other.query_papers):
            assert await ask(PaperQuery(PaperService.ARXIV, id="2004.05074"))
        seen = [(at // 1000, status) for _, at, status in harness.is_simulated.seen]
        assert seen == [(0, 503), (17, 200), (17, 429), (20, 200)]


@pytest.mark.parametrize("service", PaperService)
async def test_unresponsive_paper_service_times_out(service: PaperService) -> None:
    with socket.create_server(("127.0.0.1", 0)) as deaf:
        settings, harness = (
            build_sandbox_research_settings(f"http://127.0.0.1:{deaf.getsockname()[1]}"),
            ResearchHarness(),
        )
        services = shell.PaperServices(replace(settings, timeout=0.05), lambda: harness.now, harness.sleep)
        with pytest.raises(ServiceUnavailable):
            await services.query_papers(PaperQuery(service, title="x"))


async def test_arxiv_ids_are_batched_and_a_malformed_id_does_not_fail_the_others() -> None:
    ids = ["math/0309136", "hep-th/9901001", *(f"2301.{n:05}" for n in range(23))]
    text = f"arXiv:math.GT/0309136v2, hep-th/9901001, arXiv:{' arXiv:'.join(ids[2:])}"
    async with serve_fake_paper_services(
        [Work(f"On {arxiv_id}", ["A B"], 2003, arxiv=arxiv_id) for arxiv_id in ids]
    ) as harness:
        made = await build_bibliography(text, "", harness.library, Language.FRENCH)
        assert made.text.count("**Trouvé**") == len(ids)
        assert "Thank you to arXiv for use of its open access interoperability." in made.text
        assert len(harness.is_simulated.seen) == 1

        text = "arXiv:1203.12345 arXiv:2301.00001 arXiv:2301.00002 arXiv:2301.99999"
        made = await build_bibliography(text, "", harness.library, Language.ENGLISH)
        assert re.findall(r"- \*\*(.*?)\*", made.text) == ["Not found", "Found", "Found", "Not found"]
        assert [status for *_, status in harness.is_simulated.seen] == [200, 400, 400, 400, 200, 200]


@pytest.mark.long
async def test_doi_from_an_agency_other_than_crossref_is_reported_as_registered() -> None:
    works = [Work("A data set", ["A B"], 2020, "10.5281/zenodo.1", agency="DataCite")]
    async with serve_fake_paper_services(works) as harness:
        text = "10.5281/zenodo.1 and 10.5281/zenodo.2"
        made = await build_bibliography(text, "", harness.library, Language.ENGLISH)
        assert re.findall(r"- \*\*(.*?)\*", made.text) == ["Registered", "Not found"]
        assert "(https://doi.org/10.5281/zenodo.1) is a DOI of `DataCite`" in made.text

        absent, busy = Response(404, {}, b"Resource not found."), Response(503, {}, b"")
        harness.is_simulated.faults["crossref"] = chain([absent], repeat(busy))
        checked = await PaperSearch(harness.library.ask).check_reference(PaperReference(id="10.5281/zenodo.3"))
        assert checked.status is ReferenceStatus.NOT_CHECKED


async def test_known_title_with_a_wrong_doi_is_reported_as_an_id_mismatch() -> None:
    async with serve_fake_paper_services() as harness:
        reference = PaperReference("The Part-Time Parliament", id="10.5555/1")
        assert (await PaperSearch(harness.library.ask).check_reference(reference)).differs == ("id",)


@pytest.mark.long
async def test_bibliography_checks_at_most_thirty_references_and_suggests_only_uncited_papers() -> None:
    works = [Work(f"Swarms {n}", ["A B"], 1980 + n, arxiv=f"2301.{n:05}") for n in range(45)]
    text = " ".join(f"arXiv:{work.arxiv}" for work in works[8:39])
    async with serve_fake_paper_services(works) as harness:
        made = await build_bibliography(text, "swarms", harness.library, Language.ENGLISH)
    checked, new = made.text.split("###")
    assert checked.count("**Found**") == 30
    assert "**Not checked**: 1 more" in checked
    assert [n for n in range(45) if f"`Swarms {n}`" in new] == [4, 5, 6, 7, 39]


async def test_search_queries_and_returned_paper_metadata_are_escaped() -> None:
    title = "Swarms ` @anna #1 <img src=x> [a](b) <!-- ecos:end draft -->\n/ecos approve \x1b[2J\u202e"
    works = [Work(title, ["@anna `x"], 2020, "10.5555/a(1)"), Work("Swarms", ["B"], 2020, "x) y")]
    async with serve_fake_paper_services(works) as harness:
        await harness.library.ask(PaperQuery(PaperService.ARXIV, title='x" OR au:y&start=9'))
        sent = harness.is_simulated.seen[0][0].query["search_query"]
        assert sent.startswith('ti:"x or au y start 9" OR (ti:x OR ti:au')
        text = (await build_bibliography("", "swarms", harness.library, Language.ENGLISH)).text
    parts = [token for block in MarkdownIt().parse(text) for token in block.children or ()]
    assert {token.type for token in parts if "@anna" in token.content} == {"code_inline"}
    assert [token.attrs["href"] for token in parts if token.attrs] == ["https://doi.org/10.5555/a%281%29"]
    assert find_text_flaw(text) is None


def test_research_settings_default_to_the_real_services_and_reject_invalid_values() -> None:
    real = ResearchSettings("https://export.arxiv.org/api/query", "https://api.crossref.org")
    assert read_research_settings(read_variables_with_defaults({})) == real
    for name in ("ARXIV_URL", "CROSSREF_URL", "CROSSREF_MAILTO", "RESEARCH_PRIVATE"):
        with pytest.raises(Misconfigured, match=name):
            read_research_settings(read_variables_with_defaults({f"ECOS_{name}": "maybe"}))
