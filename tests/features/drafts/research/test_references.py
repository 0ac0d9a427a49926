"""Which lines are references, and the labelled ones."""

import pytest

from bot.features.drafts.research.matcher import ReferenceVerdict, match_closest_paper
from bot.features.drafts.research.references import Reference, find_references
from bot.orchestrator.runtime.library import Paper
from tests.features.drafts.research.judge import is_right, judge, labelled, works

CITING = """\
## 📚 Références Académiques

### **Papers Fondamentaux**
1. **"Distributed Consensus and Fault Tolerance"** - Lamport, 2019
   - Raft consensus pour coordination agents
2. **"Multi-Agent Reinforcement Learning"** - Tampuu et al., 2017
3. **"Session Management in Distributed Systems"** - Terry et al., 2013

### **Implémentations Référence**
- **Apache Kafka** : Event streaming pour messaging
- **HashiCorp Raft** - HashiCorp, 2014
"""


def test_papers_are_references_and_implementations_are_not() -> None:
    assert [one.authors for one in find_references(CITING)] == [
        ("Lamport",),
        ("Tampuu",),
        ("Terry",),
    ]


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
def test_other_lines_are_none(text: str) -> None:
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
def test_styles(line: str) -> None:
    assert find_references(f"Sources:\n{line}") == [Reference("Fast Paxos", ("Lamport",), 2006)]


@pytest.mark.long
def test_labelled_titles_among_all_works() -> None:
    known = works("references")
    papers = [Paper(key, one.title, (*one.authors,), (one.year,)) for key, one in known.items()]
    for row in labelled("references")["references"]:
        (read,) = find_references(f"## References\n{row['line']}")
        assert read.id or is_right(row, match_closest_paper(read, papers), known), row


def test_a_title_alone_confirms_no_author() -> None:
    chapter = Paper("10.5555/1", "Consensus")
    assert (
        match_closest_paper(Reference("Consensus", ("Doe",)), [chapter]).verdict
        is ReferenceVerdict.NOT_FOUND
    )


@pytest.mark.long
@pytest.mark.anyio
async def test_labelled_references_through_the_clients() -> None:
    assert (await judge("references"), await judge("held_out")) == (0, 1)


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
def test_only_the_id_is_read(line: str) -> None:
    assert find_references(f"## References\n{line}") == [Reference(id="10.1101/20.03")]


def test_both_ids_keep_the_title() -> None:
    assert find_references("Lee et al. (2019). Invented. arXiv:1706.03762, doi:10.5555/1") == [
        Reference("Invented", ("Lee",), None, "1706.03762"),
        Reference("Invented", ("Lee",), 2019, "10.5555/1"),
    ]


@pytest.mark.parametrize("heading", ["## Papers", "Papers\n---", "Papers\n==="])
def test_months_and_journals_are_no_authors(heading: str) -> None:
    text = f'{heading}\n- Meeting notes, March 2024\n- "Deep learning", Nature, 2015\n---'
    assert find_references(text) == [Reference("Deep learning", (), 2015)]
