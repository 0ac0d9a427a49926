"""Finds the references to papers in a Markdown text.

A DOI or an arXiv id counts anywhere. Under a heading such as "References", a title with authors counts. Elsewhere it
also needs a year, and "et al." or initials. Code blocks, images and HTML comments are not read.
"""

import re
from collections.abc import Iterator

from bot.basics.record import Record
from bot.features.plans.drafts.research.citation import parse_citation
from bot.orchestrator.runtime.paper_library import ARXIV_ID, DOI, split_normalized_words
from bot.text.bot_address import strip_hidden_characters
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import normalize_newlines

MAX_CITATION_CHARS = 600
"""The maximum length of an entry that is parsed as a citation, in code points. In a longer one only ids count."""

_IGNORED_MARKUP = compile_lazily(
    r"^[ \t>]*+(?P<fence>`{3,}+(?!.*`)|~{3,}+)(?s:.*?)(?:^[ \t>]*+(?P=fence).*|\Z)"
    r"|(?P<code>(?<!`)(?P<ticks>`++).{1,600}?(?<!`)(?P=ticks)(?!`))"
    r"|<!--(?s:.*?)(?:-->|\Z)|!\[[^\[\]\n]*\]\([^()\n]*\)|<img\b[^<>]*>",
    re.MULTILINE,
)
"""Matches code blocks, comments and images, which are not read.

It also matches inline code as the group ``code``, which stays, so that none of the others begins inside it.
"""
_HEADING_UNDERLINE = compile_lazily(r"=+|--+")
_ISSUE_REFERENCE = compile_lazily(r"[\w./-]*#\d+\b|https://github\.com/\S+/(?:issues|pull)/\d")
_URL = compile_lazily(r"<?https?://(?:[^\s()]|\(\w*\))*")
_URL_VIEW_SUFFIX = compile_lazily(
    r"(?:[/.](?:full(?:text|-text)?|abstract|e?pdf|html|meta)){1,3}(?=/?(?:[?#]|\W{0,9}$))"
)
_BIORXIV_VERSION = compile_lazily(r"(10\.1101/[\d.]+)v\d+")
_BULLET = compile_lazily(r"(?:(?:[-*+]|\d{1,3}[.)]|\[\^?\w{1,8}\]:?|\[ \])\s+|[|>]\s*)+")
_HEADING = compile_lazily(r"(#{1,6})\s.*|\*\*[^*]{1,40}\*\* ?:?|[^\W\d][\w ]{1,30}:")
_PAPERS_HEADING_WORD = compile_lazily(
    r"\b(?:references?|bibliogra\w+|papers?|articles|publications|litt?erature|reading|lectures|sources|cited)\b"
)
_TOOLS_HEADING_WORD = compile_lazily(r"\b(?:implementations?|tools|outils|libraries|bibliotheques|software|api)\b")
_ARXIV_SUBJECT_CLASS = r"(?:\.[a-z-]{2,18})?"
"""The subject class of an old arXiv id, as in ``math.GT/0309136``. It is no part of the id that arXiv takes."""
_ARXIV_ARCHIVES = (
    "astro-ph|cond-mat|cs|gr-qc|hep-(?:ex|lat|ph|th)|math|math-ph|nlin|nucl-(?:ex|th)|physics|q-bio|quant-ph"
)
_PAPER_ID = compile_lazily(
    rf"(?:10\.48550/)?arxiv(?:\.org/(?:abs|pdf|html)/|[:. ] ?)"
    rf"(?P<arxiv>{ARXIV_ID.pattern}|[a-z-]{{2,10}}{_ARXIV_SUBJECT_CLASS}/[0-9]{{7}})(?:v\d+)?"
    rf"|(?<![\w/.-])(?P<old>(?:{_ARXIV_ARCHIVES}){_ARXIV_SUBJECT_CLASS}/[09][0-9](?:0[1-9]|1[0-2])[0-9]{{3}})(?:v\d+)?\b"
    r"|(?:doi: ?)?(?<![\w.])(?P<doi>10\.\d{4,9}/(?:[\w.;:/+-]|\([\w.-]*\)|<\d[\w:.-]*>)*[^\W_])",
    re.IGNORECASE,
)
_SCHOLARLY_AUTHORS = compile_lazily(r"\bet al\b|\w, [A-Z]\.|\b[A-Z]\. [A-Z]\w")


class PaperReference(Record):
    """A reference to a paper, with the fields that somebody wrote."""

    title: str = ""
    authors: tuple[str, ...] = ()
    """The family names of the authors."""
    year: int | None = None
    id: str = ""


def find_references(text: str) -> list[PaperReference]:
    """Return the distinct references to papers in ``text``, in order."""
    all_references = (
        reference
        for entry, is_under_papers_heading in _classify_entries(text)
        for reference in _parse_entry(entry.strip(), is_under_papers_heading=is_under_papers_heading)
    )
    return [*dict.fromkeys(all_references)]


def find_unparsed_entries(text: str) -> list[str]:
    """Return the entries in lists of papers that cannot be parsed as references.

    Entries that name an issue, and notes below a reference, are left out.
    """
    unparsed: list[str] = []
    reference_indent = None  # the indent of the reference above
    for row, is_under_papers_heading in _classify_entries(text):
        entry = row.lstrip()
        indent = len(row) - len(entry)
        if not entry or (reference_indent is not None and indent > reference_indent):
            continue
        reference_indent = None
        if is_under_papers_heading and (bullet := _BULLET.match(entry)) and bullet[0].strip("|> "):
            if _parse_entry(entry, is_under_papers_heading=True):
                reference_indent = indent
            elif split_normalized_words(rest := entry[bullet.end() :]) and not _ISSUE_REFERENCE.match(rest):
                unparsed.append(rest)
    return [*dict.fromkeys(unparsed)]


def _classify_entries(text: str) -> Iterator[tuple[str, bool]]:
    """Yield each entry of ``text``, with whether it is under a heading for papers."""
    lists_papers_by_level = {0: False}  # by the level of each open heading
    for entry in _split_into_entries(text):
        if heading := _HEADING.fullmatch(entry.strip()):
            level = len(heading[1] or "") or 7
            name = " ".join(split_normalized_words(entry))
            lists_papers_by_level = {
                outer_level: lists_papers
                for outer_level, lists_papers in lists_papers_by_level.items()
                if outer_level < level
            }
            is_about_papers = lists_papers_by_level[max(lists_papers_by_level)] or bool(
                _PAPERS_HEADING_WORD.search(name)
            )
            lists_papers_by_level[level] = is_about_papers and not _TOOLS_HEADING_WORD.search(name)
            yield entry.lstrip("# "), False
        else:
            yield entry, lists_papers_by_level[max(lists_papers_by_level)]


def _split_into_entries(text: str) -> Iterator[str]:
    """Yield the lines of ``text`` with their indent. An indented line without a bullet is joined to the list
    item above.
    """
    indent = entry = ""
    readable_text = _IGNORED_MARKUP.sub(lambda match: match["code"] or " ", normalize_newlines(text))
    for row in readable_text.splitlines():
        line = strip_hidden_characters(" ".join(row.split()))
        in_list = _BULLET.match(entry[:20])
        if line and row[0].isspace() and in_list and not _BULLET.match(line):
            entry += f" {line}"
        elif _HEADING_UNDERLINE.fullmatch(line) and _may_be_heading(entry):
            entry = f"{'#' if line[0] == '=' else '##'} {entry}"
        else:
            yield indent + entry
            indent = row[: len(row) - len(row.lstrip())]
            entry = line
    yield indent + entry


def _may_be_heading(entry: str) -> bool:
    """Return whether dashes below ``entry`` make it a heading. Below a citation, they are a horizontal rule."""
    return bool(entry) and not (
        entry[0] == "#" or _BULLET.match(entry) or _parse_entry(entry, is_under_papers_heading=True)
    )


def _extract_paper_ids(entry: str) -> list[str]:
    """Return the DOIs and arXiv ids in ``entry``.

    A publisher's URL may append a view such as ``/pdf`` to the DOI, which is removed. At doi.org, the whole
    path is the DOI.
    """
    entry = _URL.sub(lambda url: url[0] if "doi.org/" in url[0] else _URL_VIEW_SUFFIX.sub("", url[0]), entry)
    matches = _PAPER_ID.finditer(_BIORXIV_VERSION.sub(r"\1", entry))
    ids = (match["doi"] or re.sub(r"\..*/", "/", match["arxiv"] or match["old"]) for match in matches)
    distinct_ids = dict.fromkeys(paper_id.lower() for paper_id in ids)
    return [paper_id for paper_id in distinct_ids if ARXIV_ID.fullmatch(paper_id) or DOI.fullmatch(paper_id)]


def _parse_entry(entry: str, *, is_under_papers_heading: bool) -> list[PaperReference]:
    """Return the references in one entry: one for each id, or one without an id if the entry reads as a citation."""
    ids = _extract_paper_ids(entry)
    dois = [*filter(DOI.fullmatch, ids)]
    has_several_papers = len(dois) > 1 or len(ids) - len(dois) > 1
    if (
        has_several_papers
        or len(entry) > MAX_CITATION_CHARS
        or not (is_under_papers_heading or _SCHOLARLY_AUTHORS.search(entry))
    ):
        return [PaperReference(id=paper_id) for paper_id in ids]
    bullet = _BULLET.match(entry)
    line = _PAPER_ID.sub("", _URL.sub("", entry[bullet.end() if bullet else 0 :]))
    title, authors, year = parse_citation(line)
    quoted = is_under_papers_heading and re.search(r'["“«]|\bet al\b', line)
    if not (title and ((authors and year) or (quoted and (authors or year)))):
        if not ids:
            return []
        scholarly = authors and _SCHOLARLY_AUTHORS.search(line)
        if title and not (len(title.split()) > 3 and (quoted or scholarly or _is_title_case(title))):
            title = ""
            authors = authors if scholarly else ()  # a label or a remark
    # a preprint is often older than the paper, so the year belongs to the DOI
    return [
        PaperReference(title, authors, None if dois and paper_id not in dois else year, paper_id)
        for paper_id in ids or [""]
    ]


def _is_title_case(title: str) -> bool:
    """Return whether most of the longer words of ``title`` begin with a capital."""
    long_words = [word for word in title.split() if len(word) > 3]
    return 2 * sum(word[0].isupper() for word in long_words) > len(long_words)
