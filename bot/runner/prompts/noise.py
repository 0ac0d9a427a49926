"""Removes from a prompt what tells an agent nothing: ecos's footers, and repeated titles, criteria and passages."""

import re
from dataclasses import dataclass, field

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode

from bot.text.criteria import COPIED_PASSAGE
from bot.text.headings import HeadingTopic, classify_heading
from bot.text.hidden_text import QUOTE_MARK

_FOOTER_PATTERNS = (
    # Of an issue that a split has filed.
    r"---\nPart of \S+ Filed by ecos from draft .*",
    r"---\nFait partie de \S+ Créée par ecos à partir du brouillon .*",
    # Of a copy of a plan file. The footer of an outline stays, since it says where the rest is.
    rf"> {re.escape(QUOTE_MARK)}\n> A copy of .* ecos never writes the file\.",
    rf"> {re.escape(QUOTE_MARK)}\n> Copie de .* ecos n'écrit jamais dans le fichier\.",
    # Of a copy of a typed sentence or plan.
    rf"> {re.escape(QUOTE_MARK)}\n> Repositories: .* A copy of a text that was given to ecos, version `\w+`\.",
    rf"> {re.escape(QUOTE_MARK)}\n> Dépôts\s: .* Une copie d.un texte confié à ecos, version `\w+`\.",
    # Of all that ecos writes with a person's token.
    r"<sub>Written by ecos, a tool that runs with this account\.</sub>",
    r"<sub>Écrit par ecos, un outil qui utilise ce compte\.</sub>",
)
_FOOTER = re.compile(rf"^(?:{'|'.join(_FOOTER_PATTERNS)}) *$", re.MULTILINE)
_SHARED_CRITERIA_LABELS = (
    "Together with the other issues of the plan, it must meet:",
    "Avec les autres issues du plan, elle doit satisfaire à ceci :",
)
"""The lines under which a split repeats the plan's criteria in each issue."""
_MAX_LABEL_WORDS = 5
_BULLET_AND_BOX = re.compile(r"^\s*(?:[-+*]|[0-9]+[.)])\s+(?:\[[ xX]\]\s)?")
_INLINE_MARKUP = re.compile(r"\*\*|[`\\]")


@dataclass(slots=True)
class NoiseFilter:
    """Filters the titles and descriptions of one prompt. It must get them in the order in which they are shown."""

    shown_titles: set[str] = field(default_factory=set)
    _shown_criteria: set[str] = field(default_factory=set)
    _shown_copies: set[str] = field(default_factory=set)
    """The words of the passages that a split has copied from the plan into an issue."""

    def is_copied_above(self, description: str) -> bool:
        """Return whether an earlier description had a copy of all of ``description``, as of a plan of one sentence."""
        return _normalize_words(description) in self._shown_copies

    def filter_title(self, title: str, description: str) -> str:
        """Return ``title``, or nothing if ``description`` begins with it."""
        self.shown_titles.add(title)
        return "" if _begins_with_title(description, title) else title

    def filter_description(self, description: str) -> str:
        """Return ``description`` without footers, and without the criteria and passages that an earlier one had."""
        lines = COPIED_PASSAGE.sub(self._filter_copy, remove_footers(description)).split("\n")
        document = SyntaxTreeNode(MarkdownIt("commonmark").parse("\n".join(lines)))
        repeated_lines = set[int]()
        criteria = set[str]()
        for criteria_list in filter(_is_list_of_criteria, document.walk()):
            words = {entry: _read_words(entry, lines) for entry in criteria_list.children}
            criteria.update(words.values())
            repeated = [entry for entry in words if words[entry] in self._shown_criteria]
            if len(repeated) == len(words) and not _has_more_under_heading(criteria_list):
                repeated_lines.update(_find_lines_with_label(criteria_list))
            for entry in repeated:
                repeated_lines.update(_get_line_numbers(entry))
        self._shown_criteria |= criteria
        kept_lines = (line for number, line in enumerate(lines) if number not in repeated_lines)
        return "\n".join(kept_lines).rstrip()

    def _filter_copy(self, copy: re.Match[str]) -> str:
        words = _normalize_words(copy["text"])
        if not words:
            return copy[0]
        is_repeated = words in self._shown_copies
        self._shown_copies.add(words)
        return "" if is_repeated else copy[0]


def remove_footers(text: str) -> str:
    """Return ``text`` without the footers that ecos adds on GitHub, and with Unix line ends."""
    parts = _FOOTER.split(re.sub(r"\r\n?", "\n", text))
    return "\n\n".join(part.lstrip("\n").rstrip() for part in parts if part.strip())


def _begins_with_title(description: str, title: str) -> bool:
    """Return whether the first line has the title: as a heading, as its sentence, or as a quoted line of the plan."""
    first_line = description.partition("\n")[0]
    heading = first_line.lstrip("#")
    # The title of a typed sentence lacks its full stop, and that of a long one its end.
    may_be_part = title.endswith("…") or len(title.split()) > 2
    if may_be_part and _normalize_words(first_line).startswith(_normalize_words(title.removesuffix("…"))):
        return True
    # A plan's line may begin with its repository, as in "web: Show the total".
    quoted_lines = (words for span in first_line.split("`")[1::2] for words in (span, span.partition(": ")[2]))
    return _normalize_words(title) in map(_normalize_words, (heading, first_line.rstrip(" .:"), *quoted_lines))


def _is_list_of_criteria(node: SyntaxTreeNode) -> bool:
    label = node.previous_sibling
    if node.type not in ("bullet_list", "ordered_list") or label is None:
        return False
    if label.type not in ("heading", "paragraph"):
        return False
    words = _normalize_words(label.children[0].content)
    if words in _SHARED_CRITERIA_LABELS:
        return True
    # A longer paragraph says more than that criteria follow.
    is_label = label.type == "heading" or len(words.split()) <= _MAX_LABEL_WORDS
    return is_label and classify_heading(words) is HeadingTopic.CRITERIA


def _has_more_under_heading(criteria_list: SyntaxTreeNode) -> bool:
    """Return whether the label of ``criteria_list`` is a heading whose section goes on after the list."""
    label = criteria_list.previous_sibling
    following = criteria_list.next_sibling
    if label is None or following is None:
        return False
    return label.type == "heading" and following.type != "heading"


def _find_lines_with_label(criteria_list: SyntaxTreeNode) -> range:
    """Return the numbers of the lines from the label above ``criteria_list`` to the list's end."""
    assert criteria_list.previous_sibling is not None, "the list was recognised by its label"
    first_line = _get_line_numbers(criteria_list.previous_sibling).start
    return range(first_line, _get_line_numbers(criteria_list).stop)


def _get_line_numbers(block: SyntaxTreeNode) -> range:
    assert block.map is not None, "the parser gives each block its lines"
    return range(*block.map)


def _read_words(entry: SyntaxTreeNode, lines: list[str]) -> str:
    """Return the words of a list's ``entry``, without its bullet and checkbox."""
    source = "\n".join(lines[number] for number in _get_line_numbers(entry))
    return _normalize_words(_BULLET_AND_BOX.sub("", source))


def _normalize_words(source: str) -> str:
    """Return ``source`` on one line, without the markup that a split drops or adds when it copies a line."""
    return " ".join(_INLINE_MARKUP.sub("", source).split())
