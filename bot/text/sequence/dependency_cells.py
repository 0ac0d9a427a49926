"""Reads a table's column of dependencies, whose cells name other rows by a file, by their title or by their phase."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.names import SequenceNodes, SequencePair, WorkNameIndex
from bot.text.sequence.sections import LineOrCellPassage

_FILE = compile_lazily(r"(?<![\w.-])[\w-][\w.-]{0,100}\.[A-Za-z]\w{0,7}\b")
_PATH = compile_lazily(rf"(?:[\w.-]{{1,100}}/){{0,12}}{_FILE.pattern}")
_SEPARATOR = compile_lazily(r"[,;+&]| (?:and|et) ")
_PARENTHESIZED_REMARK = compile_lazily(r"\([^()]*\)")
OR_SEPARATOR = compile_lazily(r" (?:or|ou) ")


def split_dependency_cell(words: str) -> list[str]:
    """Split the words of a cell into the things that it lists, without remarks in parentheses."""
    return [part.strip() for part in _SEPARATOR.split(_PARENTHESIZED_REMARK.sub("", words))]


class DependencyCellReader:
    """Resolves the words in a table's column of dependencies to the work that they name."""

    def __init__(self, names: WorkNameIndex, passages: Sequence[LineOrCellPassage]) -> None:
        self._names = names
        self._paths_by_file_name = defaultdict[str, list[tuple[str, int]]](list)
        """For each file name, the paths that end in it, each with the index of the entry whose title has that path."""
        for passage in passages:
            position = passage.section.entry
            if position is not None and passage.is_title and not passage.awaited:
                for path in _PATH.findall(passage.text):
                    self._paths_by_file_name[path.rpartition("/")[2]].append((path, position))

    def read_sequence_pairs(self, passage: LineOrCellPassage) -> Iterator[SequencePair]:
        """Yield a pair of earlier and later work for each dependency that the cell ``passage`` lists.

        A cell that offers a choice with "or" gives none.
        """
        position = passage.section.entry
        if position is None or OR_SEPARATOR.search(passage.awaited):
            return
        for part in split_dependency_cell(passage.awaited):
            nodes = self._resolve_dependency(part, passage)
            if nodes and position not in nodes:
                yield nodes, (position,)

    def _resolve_dependency(self, words: str, passage: LineOrCellPassage) -> SequenceNodes:
        """Return the work that ``words`` name, by a leading name such as ``A1``, or else by a file or a title."""
        if "#" not in words and not _PATH.fullmatch(words):
            groups = self._names.find_work_name_groups(words, passage.section)
            if groups and groups[0].begin == 0 and not groups[0].is_bare:
                return groups[0].nodes
        return self.find_rows_by_file_or_title(words, passage)

    def find_rows_by_file_or_title(self, words: str, passage: LineOrCellPassage) -> SequenceNodes:
        """Return the rows that ``words`` name, either as the path of a file in their title or as their whole title."""
        position = passage.section.entry
        if position is None or not words or "#" in words:
            return ()
        if _PATH.fullmatch(words):
            rows = [
                row
                for path, row in self._paths_by_file_name.get(words.rpartition("/")[2], ())
                if row != position and (f"/{path}".endswith(f"/{words}") or "/" not in path)
            ]
            return tuple([row for row in rows if row < position] or rows[:1])
        return self._names.find_work_by_title(words)
