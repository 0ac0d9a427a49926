"""The real clients with the stand-ins."""

import re
import socket
from dataclasses import replace
from itertools import chain, repeat

import pytest
from markdown_it import MarkdownIt

from bot.config.research import (
    ResearchSettings,
    build_sandbox_research_settings,
    read_research_settings,
)
from bot.config.variables import read_variables_with_defaults
from bot.errors import Misconfigured
from bot.features.drafts.proposal_check import find_text_flaw
from bot.features.drafts.research import shell
from bot.features.drafts.research.bibliography import build_bibliography
from bot.features.drafts.research.matcher import ReferenceVerdict
from bot.features.drafts.research.references import Reference
from bot.features.drafts.research.survey import PaperSearch
from bot.lab.sandbox.papers import arxiv
from bot.lab.sandbox.papers.catalogue import Work
from bot.lab.sandbox.wire import Response
from bot.orchestrator.runtime.library import PaperQuery, PaperService, ServiceUnavailable
from bot.vocabulary import Language
from tests.features.drafts.research.served import Served, served
from tests.features.drafts.research.test_references import CITING

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_three_papers_within_the_rate_limits_and_then_from_the_cache() -> None:
    async with served() as it:
        made = await build_bibliography(CITING, "multi-agent-systems", it.library, Language.FRENCH)
        assert made.text.count("**Introuvable**") == 2
        assert "**Diffère** (titre) : `Multi-Agent Reinforcement Learning`, `Tampuu`" in made.text
        assert "(https://doi.org/10.1371/journal.pone.0172395)" in made.text
        assert "`Multi-Agent Systems: A Survey`" in made.text
        assert "parliament" not in made.text
        await build_bibliography(CITING, "", it.library, Language.ENGLISH)
        assert [status for *_, status in it.stand_ins.seen] == [200] * 8
        assert "mailto:ops@example.org" in it.stand_ins.seen[0][0].headers["user-agent"]


async def test_the_cache_is_bounded_and_expires(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shell, "MAX_CACHED_ANSWERS", 1)
    async with served() as it:
        for title, later in (("x", 0), ("y", 0), ("x", shell.SECONDS_PER_DAY), ("x", 0), ("x", 0)):
            await it.library.ask(PaperQuery(PaperService.ARXIV, title=title))
            it.now += later
        assert len(it.stand_ins.seen) == 4


@pytest.mark.parametrize(
    ("service", "fault"),
    [
        ("arxiv", arxiv.error("busy", 200)),
        ("arxiv", Response(200, {}, b"Rate exceeded.")),
        ("arxiv", Response(503, {"retry-after": "Fri, 01 Jan 2100 00:00:00 GMT"}, b"")),
        ("crossref", Response(200, {"content-type": "application/json"}, b"{}")),
        ("crossref", Response(429, {"retry-after": "600"}, b'{"message": "slow down"}')),
    ],
)
async def test_a_service_that_is_away_denies_no_paper(service: str, fault: Response) -> None:
    async with served() as it:
        it.stand_ins.faults[service] = repeat(fault)
        survey = PaperSearch(it.library.ask)
        id_ = "2301.99999" if service == "arxiv" else "10.5555/1"
        for reference in (Reference("Unheard of"), Reference(id=id_)):
            assert (await survey.check_reference(reference)).verdict is ReferenceVerdict.NOT_CHECKED
        tries = sum(service in request.path for request, *_ in it.stand_ins.seen)
        assert tries == (1 if "retry-after" in fault.headers else shell.MAX_ATTEMPTS)


async def test_a_second_client_is_told_to_wait_and_waits() -> None:
    async with served() as it:
        other = shell.PaperServices(it.library.settings, lambda: it.now, it.sleep)
        it.stand_ins.faults["arxiv"] = iter([Response(503, {"retry-after": "17"}, b"")])
        for ask in (it.library.ask, other.query_papers):
            assert await ask(PaperQuery(PaperService.ARXIV, id="2004.05074"))
        seen = [(at // 1000, status) for _, at, status in it.stand_ins.seen]
        assert seen == [(0, 503), (17, 200), (17, 429), (20, 200)]


@pytest.mark.parametrize("service", PaperService)
async def test_silence_ends(service: PaperService) -> None:
    with socket.create_server(("127.0.0.1", 0)) as deaf:
        settings, it = (
            build_sandbox_research_settings(f"http://127.0.0.1:{deaf.getsockname()[1]}"),
            Served(),
        )
        services = shell.PaperServices(replace(settings, timeout=0.05), lambda: it.now, it.sleep)
        with pytest.raises(ServiceUnavailable):
            await services.query_papers(PaperQuery(service, title="x"))


async def test_arxiv_ids_share_a_request_and_a_malformed_one_spoils_no_other() -> None:
    ids = ["math/0309136", "hep-th/9901001", *(f"2301.{n:05}" for n in range(23))]
    text = f"arXiv:math.GT/0309136v2, hep-th/9901001, arXiv:{' arXiv:'.join(ids[2:])}"
    async with served([Work(f"On {one}", ["A B"], 2003, arxiv=one) for one in ids]) as it:
        made = await build_bibliography(text, "", it.library, Language.FRENCH)
        assert made.text.count("**Trouvé**") == len(ids)
        assert "Thank you to arXiv for use of its open access interoperability." in made.text
        assert len(it.stand_ins.seen) == 1

        text = "arXiv:1203.12345 arXiv:2301.00001 arXiv:2301.00002 arXiv:2301.99999"
        made = await build_bibliography(text, "", it.library, Language.ENGLISH)
        assert re.findall(r"- \*\*(.*?)\*", made.text) == [
            "Not found",
            "Found",
            "Found",
            "Not found",
        ]
        assert [status for *_, status in it.stand_ins.seen] == [200, 400, 400, 400, 200, 200]


@pytest.mark.long
async def test_a_doi_of_another_agency_exists() -> None:
    works = [Work("A data set", ["A B"], 2020, "10.5281/zenodo.1", agency="DataCite")]
    async with served(works) as it:
        text = "10.5281/zenodo.1 and 10.5281/zenodo.2"
        made = await build_bibliography(text, "", it.library, Language.ENGLISH)
        assert re.findall(r"- \*\*(.*?)\*", made.text) == ["Registered", "Not found"]
        assert "(https://doi.org/10.5281/zenodo.1) is a DOI of `DataCite`" in made.text

        absent, busy = Response(404, {}, b"Resource not found."), Response(503, {}, b"")
        it.stand_ins.faults["crossref"] = chain([absent], repeat(busy))
        checked = await PaperSearch(it.library.ask).check_reference(
            Reference(id="10.5281/zenodo.3")
        )
        assert checked.verdict is ReferenceVerdict.NOT_CHECKED


async def test_a_wrong_id_is_named() -> None:
    async with served() as it:
        reference = Reference("The Part-Time Parliament", id="10.5555/1")
        assert (await PaperSearch(it.library.ask).check_reference(reference)).differs == ("id",)


@pytest.mark.long
async def test_pages_the_limit_and_cited_papers() -> None:
    works = [Work(f"Swarms {n}", ["A B"], 1980 + n, arxiv=f"2301.{n:05}") for n in range(45)]
    text = " ".join(f"arXiv:{one.arxiv}" for one in works[8:39])
    async with served(works) as it:
        made = await build_bibliography(text, "swarms", it.library, Language.ENGLISH)
    checked, new = made.text.split("###")
    assert checked.count("**Found**") == 30
    assert "**Not checked**: 1 more" in checked
    assert [n for n in range(45) if f"`Swarms {n}`" in new] == [4, 5, 6, 7, 39]


async def test_words_stay_text_in_both_directions() -> None:
    title = (
        "Swarms ` @anna #1 <img src=x> [a](b) <!-- ecos:end draft -->\n/ecos approve \x1b[2J\u202e"
    )
    works = [Work(title, ["@anna `x"], 2020, "10.5555/a(1)"), Work("Swarms", ["B"], 2020, "x) y")]
    async with served(works) as it:
        await it.library.ask(PaperQuery(PaperService.ARXIV, title='x" OR au:y&start=9'))
        sent = it.stand_ins.seen[0][0].query["search_query"]
        assert sent.startswith('ti:"x or au y start 9" OR (ti:x OR ti:au')
        text = (await build_bibliography("", "swarms", it.library, Language.ENGLISH)).text
    parts = [one for block in MarkdownIt().parse(text) for one in block.children or ()]
    assert {one.type for one in parts if "@anna" in one.content} == {"code_inline"}
    assert [one.attrs["href"] for one in parts if one.attrs] == ["https://doi.org/10.5555/a%281%29"]
    assert find_text_flaw(text) is None


def test_settings() -> None:
    real = ResearchSettings("https://export.arxiv.org/api/query", "https://api.crossref.org")
    assert read_research_settings(read_variables_with_defaults({})) == real
    for name in ("ARXIV_URL", "CROSSREF_URL", "CROSSREF_MAILTO", "RESEARCH_PRIVATE"):
        with pytest.raises(Misconfigured, match=name):
            read_research_settings(read_variables_with_defaults({f"ECOS_{name}": "maybe"}))
