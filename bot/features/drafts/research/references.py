"""Finds the references to papers in a Markdown text.

A DOI or an arXiv id counts anywhere. Under a heading such as "References", a title with authors counts. Elsewhere it
also needs a year, and "et al." or initials. Code blocks, images and HTML comments are not read.
"""

import re
from collections.abc import Iterator

from bot.features.drafts.research.citation import citation
from bot.frozen import dataclass
from bot.orchestrator.runtime.library import ARXIV_ID, DOI, split_normalized_words
from bot.text.address import visible
from bot.text.markdown.blocks import with_plain_ends

LINE_LIMIT = 600
"""Code points of an entry that may be a citation. In longer ones only ids count."""

_HIDDEN = re.compile(
    r"^[ \t>]*+(?P<fence>`{3,}+(?!.*`)|~{3,}+)(?s:.*?)(?:^[ \t>]*+(?P=fence).*|\Z)"
    r"|(?P<code>(?<!`)(?P<ticks>`++).{1,600}?(?<!`)(?P=ticks)(?!`))"
    r"|<!--(?s:.*?)(?:-->|\Z)|!\[[^\[\]\n]*\]\([^()\n]*\)|<img\b[^<>]*>",
    re.MULTILINE,
)
"""Code blocks, comments and images. Inline ``code`` stays, and none of them begins in it."""
_UNDERLINE = re.compile(r"=+|--+")
_ISSUE = re.compile(r"[\w./-]*#\d+\b|https://github\.com/\S+/(?:issues|pull)/\d")
_ADDRESS = re.compile(r"<?https?://(?:[^\s()]|\(\w*\))*")
_VIEW = re.compile(
    r"(?:[/.](?:full(?:text|-text)?|abstract|e?pdf|html|meta)){1,3}(?=/?(?:[?#]|\W{0,9}$))"
)
_BIORXIV_VERSION = re.compile(r"(10\.1101/[\d.]+)v\d+")
_BULLET = re.compile(r"(?:(?:[-*+]|\d{1,3}[.)]|\[\^?\w{1,8}\]:?|\[ \])\s+|[|>]\s*)+")
_HEADING = re.compile(r"(#{1,6})\s.*|\*\*[^*]{1,40}\*\* ?:?|[^\W\d][\w ]{1,30}:")
_PAPERS = re.compile(
    r"\b(?:references?|bibliogra\w+|papers?|articles|publications|litt?erature|reading|lectures|sources|cited)\b"
)
_TOOLS = re.compile(r"\b(?:implementations?|tools|outils|libraries|bibliotheques|software|api)\b")
_CLASS = r"(?:\.[a-z-]{2,18})?"
"""The subject class of an old arXiv id, as in ``math.GT/0309136``. It is no part of the id that arXiv takes."""
_ARCHIVES = "astro-ph|cond-mat|cs|gr-qc|hep-(?:ex|lat|ph|th)|math|math-ph|nlin|nucl-(?:ex|th)|physics|q-bio|quant-ph"
_ID = re.compile(
    rf"(?:10\.48550/)?arxiv(?:\.org/(?:abs|pdf|html)/|[:. ] ?)"
    rf"(?P<arxiv>{ARXIV_ID.pattern}|[a-z-]{{2,10}}{_CLASS}/[0-9]{{7}})(?:v\d+)?"
    rf"|(?<![\w/.-])(?P<old>(?:{_ARCHIVES}){_CLASS}/[09][0-9](?:0[1-9]|1[0-2])[0-9]{{3}})(?:v\d+)?\b"
    r"|(?:doi: ?)?(?<![\w.])(?P<doi>10\.\d{4,9}/(?:[\w.;:/+-]|\([\w.-]*\)|<\d[\w:.-]*>)*[^\W_])",
    re.IGNORECASE,
)
_SCHOLARLY = re.compile(r"\bet al\b|\w, [A-Z]\.|\b[A-Z]\. [A-Z]\w")


@dataclass(frozen=True, slots=True)
class Reference:
    """What somebody wrote of a paper. ``authors``: family names."""

    title: str = ""
    authors: tuple[str, ...] = ()
    year: int | None = None
    id: str = ""


def references(text: str) -> list[Reference]:
    """The distinct references in ``text``, in order."""
    found = (one for entry, listed in _placed(text) for one in _read(entry.strip(), listed=listed))
    return [*dict.fromkeys(found)]


def unread(text: str) -> list[str]:
    """The entries of lists of papers that are not understood, except issues and notes below a reference."""
    found: list[str] = []
    cited_at = None  # the indent of the reference above
    for row, listed in _placed(text):
        entry = row.lstrip()
        indent = len(row) - len(entry)
        if not entry or (cited_at is not None and indent > cited_at):
            continue
        cited_at = None
        if listed and (bullet := _BULLET.match(entry)) and bullet[0].strip("|> "):
            if _read(entry, listed=True):
                cited_at = indent
            elif split_normalized_words(rest := entry[bullet.end() :]) and not _ISSUE.match(rest):
                found.append(rest)
    return [*dict.fromkeys(found)]


def _placed(text: str) -> Iterator[tuple[str, bool]]:
    """Each entry, and whether it is under a heading for papers."""
    listed = {0: False}  # by the level of each open heading
    for entry in _entries(text):
        if heading := _HEADING.fullmatch(entry.strip()):
            level = len(heading[1] or "") or 7
            name = " ".join(split_normalized_words(entry))
            listed = {above: one for above, one in listed.items() if above < level}
            papers = listed[max(listed)] or bool(_PAPERS.search(name))
            listed[level] = papers and not _TOOLS.search(name)
            yield entry.lstrip("# "), False
        else:
            yield entry, listed[max(listed)]


def _entries(text: str) -> Iterator[str]:
    """The lines, with their indent. An indented one continues the one above, unless it has a bullet."""
    indent = entry = ""
    readable_text = _HIDDEN.sub(lambda one: one["code"] or " ", with_plain_ends(text))
    for row in readable_text.splitlines():
        line = visible(" ".join(row.split()))
        in_list = _BULLET.match(entry[:20])
        if line and row[0].isspace() and in_list and not _BULLET.match(line):
            entry += f" {line}"
        elif _UNDERLINE.fullmatch(line) and _may_be_heading(entry):
            entry = f"{'#' if line[0] == '=' else '##'} {entry}"
        else:
            yield indent + entry
            indent = row[: len(row) - len(row.lstrip())]
            entry = line
    yield indent + entry


def _may_be_heading(entry: str) -> bool:
    """Whether dashes below ``entry`` make it a heading. Below a citation, they are a horizontal rule."""
    return bool(entry) and not (
        entry[0] == "#" or _BULLET.match(entry) or _read(entry, listed=True)
    )


def _ids(entry: str) -> list[str]:
    """The ids in ``entry``. A publisher's URL may append a view to the DOI; at doi.org, the whole path is the DOI."""
    entry = _ADDRESS.sub(
        lambda url: url[0] if "doi.org/" in url[0] else _VIEW.sub("", url[0]), entry
    )
    found = _ID.finditer(_BIORXIV_VERSION.sub(r"\1", entry))
    ids = (one["doi"] or re.sub(r"\..*/", "/", one["arxiv"] or one["old"]) for one in found)
    named = dict.fromkeys(one.lower() for one in ids)
    return [one for one in named if ARXIV_ID.fullmatch(one) or DOI.fullmatch(one)]


def _read(entry: str, *, listed: bool) -> list[Reference]:
    ids = _ids(entry)
    dois = [*filter(DOI.fullmatch, ids)]
    several = len(dois) > 1 or len(ids) - len(dois) > 1
    if several or len(entry) > LINE_LIMIT or not (listed or _SCHOLARLY.search(entry)):
        return [Reference(id=one) for one in ids]
    bullet = _BULLET.match(entry)
    line = _ID.sub("", _ADDRESS.sub("", entry[bullet.end() if bullet else 0 :]))
    title, authors, year = citation(line)
    quoted = listed and re.search(r'["“«]|\bet al\b', line)
    if not (title and ((authors and year) or (quoted and (authors or year)))):
        if not ids:
            return []
        scholarly = authors and _SCHOLARLY.search(line)
        if title and not (len(title.split()) > 3 and (quoted or scholarly or _capitalised(title))):
            title = ""
            authors = authors if scholarly else ()  # a label or a remark
    # a preprint is often older than the paper, so the year belongs to the DOI
    return [
        Reference(title, authors, None if dois and one not in dois else year, one)
        for one in ids or [""]
    ]


def _capitalised(title: str) -> bool:
    long = [word for word in title.split() if len(word) > 3]
    return 2 * sum(word[0].isupper() for word in long) > len(long)
