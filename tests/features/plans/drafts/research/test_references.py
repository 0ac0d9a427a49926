"""How references to papers are parsed from a text, including the labelled data sets."""

import pytest

from bot.features.plans.drafts.research.matcher import ReferenceStatus, match_closest_paper
from bot.features.plans.drafts.research.references import PaperReference, find_references
from bot.orchestrator.runtime.paper_library import Paper
from tests.features.plans.drafts.research.harness import CITING
from tests.features.plans.drafts.research.judge import load_labelled_data, load_works, matches_label, score_data_set


def test_papers_are_parsed_as_references_but_software_entries_are_not() -> None:
    assert [reference.authors for reference in find_references(CITING)] == [("Lamport",), ("Tampuu",), ("Terry",)]


@pytest.mark.parametrize(
    "text",
    [
        '## Papers\n## Plan\n- "Ship the dashboard" - Anna, 2025',
        "## References\n- [Redis docs](https://redis.test)\n- FLUENCE#20\n- **Kafka**: Event streams",
        "```\ndoi:10.5555/1\n```\n<!-- doi:10.5555/2 -->",
        "10.5555/../../members, 10.0.0.0/8, build 2301.00001",
        "## References\n" + "A. B, " * 99 + "\n" + "Aa, " * 140 + "\n" + "*[" * 20_000,
    ],
    ids=range(5),
)
def test_lines_that_cite_no_paper_yield_no_references(text: str) -> None:
    assert not find_references(text)


@pytest.mark.parametrize(
    "line",
    [
        "- Lamport, L. (2006).\n  Fast Paxos. Distributed Computing.",
        "- Leslie Lamport, Fast Paxos, Distributed Computing, 2006",
        '- "Fast Paxos" - Lamport, Nature, 2006',
        "| Fast Paxos | Lamport | 2006 |",
        "[^1]: L. Lamport. Fast Paxos. DC, 2006.",
        "- [Lamport 2006](https://papers.test/1): Fast Paxos",
    ],
)
def test_common_citation_styles_parse_to_the_same_reference(line: str) -> None:
    assert find_references(f"Sources:\n{line}") == [PaperReference("Fast Paxos", ("Lamport",), 2006)]


@pytest.mark.long
def test_title_matching_gives_the_labelled_status_for_each_reference() -> None:
    known = load_works("references")
    papers = [Paper(key, work.title, (*work.authors,), (work.year,)) for key, work in known.items()]
    for row in load_labelled_data("references")["references"]:
        (read,) = find_references(f"## References\n{row['line']}")
        assert read.id or matches_label(row, match_closest_paper(read, papers), known), row


def test_paper_without_authors_does_not_match_a_reference_by_title_alone() -> None:
    chapter = Paper("10.5555/1", "Consensus")
    assert match_closest_paper(PaperReference("Consensus", ("Doe",)), [chapter]).status is ReferenceStatus.NOT_FOUND


@pytest.mark.long
@pytest.mark.anyio
async def test_real_clients_reach_the_expected_accuracy_on_labelled_references() -> None:
    assert (await score_data_set("references"), await score_data_set("held_out")) == (0, 1)


@pytest.mark.parametrize(
    "line",
    [
        *(
            f"https://papers.test/10.1101/20.03{view}"
            for view in ("/full", "/abstract?a=1", "/pdf.", ".pdf", "v3.full", "v3.full.pdf")
        ),
        "[![DOI](https://papers.test/10.1101/20.03.svg)](https://doi.org/10.1101/20.03)",
        "- [read this one first](https://doi.org/10.1101/20.03)",
        "- Transformers: we use this for the planner 10.1101/20.03",
        "Markers begin with `<!--`.\n10.1101/20.03",
        "```\n<!--\n```\n10.1101/20.03",
        "### Attention doi:10.1101/20.03",
    ],
)
def test_doi_is_extracted_without_url_suffixes_or_surrounding_text(line: str) -> None:
    assert find_references(f"## References\n{line}") == [PaperReference(id="10.1101/20.03")]


def test_citation_with_arxiv_id_and_doi_yields_two_references_with_the_title() -> None:
    assert find_references("Lee et al. (2019). Invented. arXiv:1706.03762, doi:10.5555/1") == [
        PaperReference("Invented", ("Lee",), None, "1706.03762"),
        PaperReference("Invented", ("Lee",), 2019, "10.5555/1"),
    ]


@pytest.mark.parametrize("heading", ["## Papers", "Papers\n---", "Papers\n==="])
def test_months_and_journal_names_are_not_parsed_as_authors(heading: str) -> None:
    text = f'{heading}\n- Meeting notes, March 2024\n- "Deep learning", Nature, 2015\n---'
    assert find_references(text) == [PaperReference("Deep learning", (), 2015)]
