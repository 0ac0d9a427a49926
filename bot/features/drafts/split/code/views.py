"""Cuts lists of files, results of a search and texts of files to the size that a model gets. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from bot.text.credential_files import screen_file
from bot.text.hidden import without_invisible

LIST_LIMIT = 4_000
SEARCH_LIMIT = 3_000
TEXT_LIMIT = 8_000
OUTLINE_LIMIT = 1_000
"""Code points of a list of files, of the lines that a search finds, of a file's text, and of what follows it."""
LINE_LIMIT = 160
"""Code points of a line that a search finds."""
LINES_A_FILE = 3
MOST_FILES = 30
MOST_NAMES = 10
"""Of a search: the lines that it shows of a file, the files that it screens, and those that it finds by name."""
LARGEST_SEARCHED = 200_000
"""In bytes."""

_UNSEARCHED = re.compile(
    r"(?:^|/)(?:node_modules|vendor|third_party|\.?venv|__pycache__)/|[.-]lock(?:\.json|\.yaml)?$|(?:^|/)go\.sum$"
    r"|\.(?:min\.js|min\.css|map|png|jpe?g|gif|ico|svg|webp|pdf|zip|gz|jar|woff2?|ttf|mp[34]|exe|dll|so|pyc)$",
    re.IGNORECASE,
)
"""Other people's code, generated files, and those that are no text."""
_NO_CODE = re.compile(r"\.(?:md|rst|txt|json|jsonl|csv|po|snap|xml|html)$", re.IGNORECASE)
_DEFINITION = re.compile(
    r"\s{0,4}(?:(?:export|default|pub|public|static|async)\s+)*"
    r"(?:def|class|func|fn|function|interface|struct|enum|impl|trait)\s|#{2,3} "
)


@dataclass(frozen=True, slots=True)
class Query:
    """A line matches if it has all words of one of the ``alternatives``, in any case."""

    alternatives: tuple[tuple[str, ...], ...]

    def matches(self, text: str) -> bool:
        folded = text.casefold()
        return any(all(word in folded for word in words) for words in self.alternatives)


def read_query(words: str) -> Query:
    """Read ``gift card|voucher``."""
    parts = (part.strip("\"'` ").split() for part in words.casefold().split("|"))
    return Query(tuple(tuple(part) for part in parts if part))


def select_folder(paths: Iterable[str], folder: str) -> list[str]:
    """Return the paths in ``folder``, which may be a file too. An empty name is the root."""
    prefix = f"{folder}/" if folder else ""
    return sorted(path for path in paths if f"{path}/".startswith(prefix))


def list_paths(paths: Sequence[str], folder: str) -> dict[str, object]:
    """List the files by folder, as deep as fits. Deeper folders are listed with their numbers of files."""
    top = folder.count("/") + 2 if folder else 1
    rows = _list_to_depth(paths, top)
    for depth in range(top + 1, max(path.count("/") for path in paths) + 2):
        deeper = _list_to_depth(paths, depth)
        if sum(len(place) + len(" ".join(names)) for place, names in deeper.items()) > LIST_LIMIT:
            break
        rows = deeper
    lines = [f"{place}/: {', '.join(names)}" for place, names in rows.items()]
    text = "\n".join(lines)
    cut = {"cut": "The list goes on. Search for a name."} if len(text) > 2 * LIST_LIMIT else {}
    return {"untrusted_text": without_invisible(text[: 2 * LIST_LIMIT]), **cut}


def read_listed_paths(listing: str) -> list[str]:
    """Return the whole paths in a text of :func:`list_paths`."""
    rows = (row.partition("/: ") for row in listing.split("\n"))
    return [f"{place}/{name}" for place, _, names in rows for name in names.split(", ")]


def _list_to_depth(paths: Sequence[str], depth: int) -> dict[str, list[str]]:
    entries: Counter[tuple[str, str, bool]] = Counter()
    for path in paths:
        parts = path.split("/")
        *above, name = parts[:depth]
        entries["/".join(above) or ".", name, len(parts) > depth] += 1
    rows: dict[str, list[str]] = {}
    for (place, name, is_folder), count in sorted(entries.items()):
        rows.setdefault(place, []).append(f"{name}/ ({count} files)" if is_folder else name)
    return rows


def order_for_search(paths: Sequence[str], sizes: Mapping[str, int], query: Query) -> list[str]:
    """Return the files that are worth searching, the most promising first."""
    small = (path for path in paths if sizes[path] <= LARGEST_SEARCHED)
    wanted = (path for path in small if not _UNSEARCHED.search(path))
    return sorted(wanted, key=lambda path: (not query.matches(path), _is_no_code(path)))


def search_texts(
    paths: Sequence[str], texts: Mapping[str, str | None], query: Query
) -> dict[str, object]:
    """Return the matching lines as ``path:number: line``, and the matching names. Files with credentials give none."""
    ranked = []
    for path in paths:
        if lines := _find_lines(texts.get(path) or "", query):
            defines = _DEFINITION.match(lines[0][1]) is not None
            rank = _is_no_code(path), not query.matches(path), not defines, -len(lines)
            ranked.append((rank, path))
    rows = [f"{path} (by its name)" for path in paths if query.matches(path)][:MOST_NAMES]
    is_cut = len(ranked) > MOST_FILES
    for _, path in sorted(ranked)[:MOST_FILES]:
        lines = _find_lines(_screen(texts[path] or "") or "", query)
        rows += (f"{path}:{number}: {_shorten(line)}" for number, line in lines[:LINES_A_FILE])
        if more := lines[LINES_A_FILE:]:
            rows.append(f"{path}: {len(more)} more matching, from line {min(more)[0]} on")
    kept = _take_lines(rows, SEARCH_LIMIT)
    result: dict[str, object] = {"untrusted_text": without_invisible("\n".join(kept))}
    if is_cut or len(kept) < len(rows):
        result["cut"] = "More files match. Use rarer words, or name a folder."
    return result


def _find_lines(text: str, query: Query) -> list[tuple[int, str]]:
    """Return the matching lines with their numbers, definitions first."""
    if not query.matches(text):
        return []
    lines = enumerate(text.split("\n"), start=1)
    matching = ((number, line) for number, line in lines if query.matches(line))
    return sorted(matching, key=lambda row: _DEFINITION.match(row[1]) is None)


def show_text(text: str, first: int) -> dict[str, object] | None:
    """Return a file from its line ``first``, and the definitions that follow; ``None`` if it has credentials."""
    screened = _screen(text)
    if screened is None:
        return None
    lines = screened.removesuffix("\n").split("\n")
    first = min(max(first, 1), len(lines))
    shown = _take_lines(lines[first - 1 :], TEXT_LIMIT) or [lines[first - 1][:TEXT_LIMIT]]
    last = first + len(shown) - 1
    result: dict[str, object] = {
        "lines": f"{first} to {last} of {len(lines)}",
        "untrusted_text": "\n".join(shown),
    }
    later = enumerate(lines[last:], start=last + 1)
    outline = [
        f"{number}: {_shorten(line, 60)}" for number, line in later if _DEFINITION.match(line)
    ]
    if outline:
        result["untrusted_later_lines"] = "\n".join(_take_lines(outline, OUTLINE_LIMIT))
    return result


def _screen(text: str) -> str | None:
    return screen_file(without_invisible(text.replace("\r\n", "\n")))


def _is_no_code(path: str) -> bool:
    return _NO_CODE.search(path) is not None


def _shorten(line: str, limit: int = LINE_LIMIT) -> str:
    return line.strip()[:limit]


def _take_lines(lines: Iterable[str], limit: int) -> list[str]:
    """Return the first lines that have at most ``limit`` code points together."""
    taken = []
    for line in lines:
        limit -= len(line) + 1
        if limit < 0:
            break
        taken.append(line)
    return taken
