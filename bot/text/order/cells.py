"""Reads a column of dependencies that names other rows by a file, by their words or by their phase."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from bot.text.order.names import Names, Nodes, Pair
from bot.text.order.sections import Passage

_FILE = re.compile(r"(?<![\w.-])[\w-][\w.-]{0,100}\.[A-Za-z]\w{0,7}\b")
_PATH = re.compile(rf"(?:[\w.-]{{1,100}}/){{0,12}}{_FILE.pattern}")
_SEPARATOR = re.compile(r"[,;+&]| (?:and|et) ")
_REMARK = re.compile(r"\([^()]*\)")
CHOICE = re.compile(r" (?:or|ou) ")


def split_cell(words: str) -> list[str]:
    """Split the words of a cell into the things that it lists, without remarks in parentheses."""
    return [part.strip() for part in _SEPARATOR.split(_REMARK.sub("", words))]


class DependencyCells:
    def __init__(self, names: Names, passages: Sequence[Passage]) -> None:
        self._names = names
        self._paths = defaultdict[str, list[tuple[str, int]]](list)
        """For the name of a file, its paths, each with the position of the entry that has it."""
        for passage in passages:
            position = passage.section.entry
            if position is not None and passage.is_title and not passage.awaited:
                for path in _PATH.findall(passage.text):
                    self._paths[path.rpartition("/")[2]].append((path, position))

    def read(self, passage: Passage) -> Iterator[Pair]:
        position = passage.section.entry
        if position is None or CHOICE.search(passage.awaited):
            return
        for part in split_cell(passage.awaited):
            nodes = self._look_up(part, passage)
            if nodes and position not in nodes:
                yield nodes, (position,)

    def _look_up(self, words: str, passage: Passage) -> Nodes:
        if "#" not in words and not _PATH.fullmatch(words):
            groups = self._names.find_groups(words, passage.section)
            if groups and groups[0].begin == 0 and not groups[0].is_bare:
                return groups[0].nodes
        return self.find_by_words(words, passage)

    def find_by_words(self, words: str, passage: Passage) -> Nodes:
        """Find the rows that have the file or the title ``words``."""
        position = passage.section.entry
        if position is None or not words or "#" in words:
            return ()
        if _PATH.fullmatch(words):
            rows = [
                row
                for path, row in self._paths.get(words.rpartition("/")[2], ())
                if row != position and (f"/{path}".endswith(f"/{words}") or "/" not in path)
            ]
            return tuple([row for row in rows if row < position] or rows[:1])
        return self._names.find_title(words)
