"""Formats file lists, search results and file contents for a model, and truncates them to size. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.text.credential_files import redact_file_for_model
from bot.text.hidden_text import strip_invisible_characters

MAX_FILE_LIST_CHARS = 4_000
"""The size in code points up to which a file list goes into deeper folders. The list is cut at twice this size."""
MAX_SEARCH_RESULT_CHARS = 3_000
"""The most code points of all the lines that one search returns."""
MAX_FILE_TEXT_CHARS = 8_000
"""The most code points of a file's text in one answer."""
MAX_OUTLINE_CHARS = 1_000
"""The most code points of the list of definitions that follows a truncated file."""
MAX_MATCHING_LINE_CHARS = 160
"""The most code points of one line that a search finds."""
MAX_MATCHES_PER_FILE = 3
"""The most matching lines that a search shows of one file."""
MAX_MATCHING_FILES = 30
"""The most matching files that a search screens for credentials and shows."""
MAX_NAME_MATCHES = 10
"""The most files that a search lists because their names match."""
MAX_SEARCHED_FILE_BYTES = 200_000
"""The size of the largest file that is searched."""

_UNSEARCHED_PATH = re.compile(
    r"(?:^|/)(?:node_modules|vendor|third_party|\.?venv|__pycache__)/|[.-]lock(?:\.json|\.yaml)?$|(?:^|/)go\.sum$"
    r"|\.(?:min\.js|min\.css|map|png|jpe?g|gif|ico|svg|webp|pdf|zip|gz|jar|woff2?|ttf|mp[34]|exe|dll|so|pyc)$",
    re.IGNORECASE,
)
"""Matches the paths that a search skips: third-party code, generated files, and files that are not text."""
_NON_CODE_PATH = re.compile(r"\.(?:md|rst|txt|json|jsonl|csv|po|snap|xml|html)$", re.IGNORECASE)
_DEFINITION_LINE = re.compile(
    r"\s{0,4}(?:(?:export|default|pub|public|static|async)\s+)*"
    r"(?:def|class|func|fn|function|interface|struct|enum|impl|trait)\s|#{2,3} "
)


class SearchQuery(Record):
    """A code search. A line matches if it has all words of one of the ``alternatives``, ignoring case."""

    alternatives: tuple[tuple[str, ...], ...]

    def matches(self, text: str) -> bool:
        folded = text.casefold()
        return any(all(word in folded for word in words) for words in self.alternatives)


def parse_query(words: str) -> SearchQuery:
    """Parse a search such as ``gift card|voucher``, in which ``|`` separates alternatives."""
    parts = (part.strip("\"'` ").split() for part in words.casefold().split("|"))
    return SearchQuery(tuple(tuple(part) for part in parts if part))


def select_paths_in_folder(paths: Iterable[str], folder: str) -> list[str]:
    """Return the sorted paths in ``folder``, which may also name a single file. An empty name means the root."""
    prefix = f"{folder}/" if folder else ""
    return sorted(path for path in paths if f"{path}/".startswith(prefix))


def render_file_list(paths: Sequence[str], folder: str) -> dict[str, object]:
    """Render the files grouped by folder, as deep as fits. Deeper folders are listed with their numbers of files."""
    first_depth = folder.count("/") + 2 if folder else 1
    rows = _group_paths_by_folder(paths, first_depth)
    for depth in range(first_depth + 1, max(path.count("/") for path in paths) + 2):
        deeper = _group_paths_by_folder(paths, depth)
        if sum(len(parent) + len(" ".join(names)) for parent, names in deeper.items()) > MAX_FILE_LIST_CHARS:
            break
        rows = deeper
    lines = [f"{parent}/: {', '.join(names)}" for parent, names in rows.items()]
    text = "\n".join(lines)
    truncation_note = {"cut": "The list goes on. Search for a name."} if len(text) > 2 * MAX_FILE_LIST_CHARS else {}
    return {"untrusted_text": strip_invisible_characters(text[: 2 * MAX_FILE_LIST_CHARS]), **truncation_note}


def parse_file_list(listing: str) -> list[str]:
    """Return the full paths in a text that :func:`render_file_list` wrote."""
    rows = (row.partition("/: ") for row in listing.split("\n"))
    return [f"{parent}/{name}" for parent, _, names in rows for name in names.split(", ")]


def _group_paths_by_folder(paths: Sequence[str], depth: int) -> dict[str, list[str]]:
    """Return the names in each folder, down to ``depth`` levels. A folder at that level appears with its file count."""
    entries: Counter[tuple[str, str, bool]] = Counter()
    for path in paths:
        parts = path.split("/")
        *parent_parts, name = parts[:depth]
        entries["/".join(parent_parts) or ".", name, len(parts) > depth] += 1
    rows: dict[str, list[str]] = {}
    for (parent, name, is_folder), count in sorted(entries.items()):
        rows.setdefault(parent, []).append(f"{name}/ ({count} files)" if is_folder else name)
    return rows


def rank_files_for_search(paths: Sequence[str], sizes: Mapping[str, int], query: SearchQuery) -> list[str]:
    """Return the files that are worth searching, the most promising first."""
    small = (path for path in paths if sizes[path] <= MAX_SEARCHED_FILE_BYTES)
    searchable = (path for path in small if not _UNSEARCHED_PATH.search(path))
    return sorted(searchable, key=lambda path: (not query.matches(path), _is_non_code_file(path)))


def search_texts(paths: Sequence[str], texts: Mapping[str, str | None], query: SearchQuery) -> dict[str, object]:
    """Search the files, and return the matching lines as ``path:number: line`` and the matching file names.

    No lines are returned from a file that holds credentials.
    """
    ranked = []
    for path in paths:
        if lines := _find_matching_lines(texts.get(path) or "", query):
            defines = _DEFINITION_LINE.match(lines[0][1]) is not None
            rank = _is_non_code_file(path), not query.matches(path), not defines, -len(lines)
            ranked.append((rank, path))
    rows = [f"{path} (by its name)" for path in paths if query.matches(path)][:MAX_NAME_MATCHES]
    is_cut = len(ranked) > MAX_MATCHING_FILES
    for _, path in sorted(ranked)[:MAX_MATCHING_FILES]:
        lines = _find_matching_lines(_screen_for_credentials(texts[path] or "") or "", query)
        rows += (f"{path}:{number}: {_truncate_line(line)}" for number, line in lines[:MAX_MATCHES_PER_FILE])
        if further_lines := lines[MAX_MATCHES_PER_FILE:]:
            rows.append(f"{path}: {len(further_lines)} more matching, from line {min(further_lines)[0]} on")
    shown_rows = _take_lines_that_fit(rows, MAX_SEARCH_RESULT_CHARS)
    result: dict[str, object] = {"untrusted_text": strip_invisible_characters("\n".join(shown_rows))}
    if is_cut or len(shown_rows) < len(rows):
        result["cut"] = "More files match. Use rarer words, or name a folder."
    return result


def _find_matching_lines(text: str, query: SearchQuery) -> list[tuple[int, str]]:
    """Return the matching lines with their numbers, definitions first."""
    if not query.matches(text):
        return []
    lines = enumerate(text.split("\n"), start=1)
    matching = ((number, line) for number, line in lines if query.matches(line))
    return sorted(matching, key=lambda row: _DEFINITION_LINE.match(row[1]) is None)


def render_file_excerpt(text: str, first_line: int) -> dict[str, object] | None:
    """Return a file's text from ``first_line`` on, as much as fits, and an outline of the definitions after that.

    Return ``None`` if the file holds credentials.
    """
    screened = _screen_for_credentials(text)
    if screened is None:
        return None
    lines = screened.removesuffix("\n").split("\n")
    first_line = min(max(first_line, 1), len(lines))
    shown_lines = _take_lines_that_fit(lines[first_line - 1 :], MAX_FILE_TEXT_CHARS) or [
        lines[first_line - 1][:MAX_FILE_TEXT_CHARS]
    ]
    last_line = first_line + len(shown_lines) - 1
    result: dict[str, object] = {
        "lines": f"{first_line} to {last_line} of {len(lines)}",
        "untrusted_text": "\n".join(shown_lines),
    }
    later = enumerate(lines[last_line:], start=last_line + 1)
    outline = [f"{number}: {_truncate_line(line, 60)}" for number, line in later if _DEFINITION_LINE.match(line)]
    if outline:
        result["untrusted_later_lines"] = "\n".join(_take_lines_that_fit(outline, MAX_OUTLINE_CHARS))
    return result


def _screen_for_credentials(text: str) -> str | None:
    return redact_file_for_model(strip_invisible_characters(text.replace("\r\n", "\n")))


def _is_non_code_file(path: str) -> bool:
    return _NON_CODE_PATH.search(path) is not None


def _truncate_line(line: str, limit: int = MAX_MATCHING_LINE_CHARS) -> str:
    return line.strip()[:limit]


def _take_lines_that_fit(lines: Iterable[str], limit: int) -> list[str]:
    """Return the first lines that have at most ``limit`` code points together."""
    taken = []
    for line in lines:
        limit -= len(line) + 1
        if limit < 0:
            break
        taken.append(line)
    return taken
