"""Joins lines that a dependency is hard-wrapped across, such as ``This change depends`` on one line and ``on
#3`` on the next. A sentence about a parent is joined too, since its subject may be on the line above.

Two such lines are read as one. All other lines stay apart, since GitHub shows them so and people end
sentences with a line break.
"""

from collections.abc import Sequence
from itertools import pairwise

from bot.basics.record import replace
from bot.basics.vocabulary import Relation
from bot.text.bot_address import is_addressed_to_bot
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, HyperlinkInLine, LinePiece, VisibleLine
from bot.text.markdown.inline import InlineKind
from bot.text.phrases import AMBIGUOUS_PHRASES, MEANS_DEPENDS_ON, RELATION_PHRASES
from bot.text.relations import GrammarSettings, normalize_words
from bot.text.sentences.clauses import find_stated_relations
from bot.text.sentences.groups import LineWithItemGroups, tokenize_line_and_group_items
from bot.text.sentences.labels import parse_relation_from_label_tokens
from bot.text.sentences.list_labels import MAX_LIST_LABEL_CHARS
from bot.text.sentences.parent_subjects import FINITE_VERBS_OF_PARENT_PHRASES
from bot.text.sentences.relation_phrases import find_phrase_before_items
from bot.text.sentences.tokens import ITEM, tokenize
from bot.text.sentences.word_lists import (
    ARTICLES,
    CONDITIONS,
    DENIAL_WORDS,
    HYPOTHETICAL_WORDS,
    NEGATIONS,
    NOUN_PHRASE_BREAKERS,
    PAST_TENSE_WORDS,
    PREPOSITIONS,
    PRONOUNS,
    SENTENCE_ENDS,
    VERBS,
    make_word_set,
)

_LINE_TAIL_CODE_POINTS = 200
"""The number of code points at the end of a line that are examined."""
_MAX_LINES_ABOVE = 4
"""The number of lines above the items in which their sentence is examined."""
_REST_OF_QUESTION = compile_lazily(r"(?: ?\r?\n[^.!?;\r\n]{1,200}){1,4}\?")
"""Matches the rest of a question on the next lines."""
_LINE_BREAK = compile_lazily(r" ?\r?\n[ \t>]*")
_CAPITALIZED_WORD = compile_lazily(r"[A-ZÀ-Ý][a-zà-ÿ]")
_DEPENDENCY_PHRASE_WORDS = frozenset(
    word for phrase, means in RELATION_PHRASES.items() if means == MEANS_DEPENDS_ON for word in phrase.split()
)
_DOUBT_WORDS = CONDITIONS | DENIAL_WORDS | NEGATIONS | PAST_TENSE_WORDS | HYPOTHETICAL_WORDS
_UNFINISHED_LINE_ENDS = (
    ARTICLES | PREPOSITIONS | NOUN_PHRASE_BREAKERS | make_word_set("around beyond behind into est sont")
) - {"("}
_MIN_WRAPPED_LINE_CHARS = 60
"""The length from which a line may have been broken only because it was full."""


def join_wrapped_lines(
    lines: Sequence[LineWithItemGroups], source: str, grammar: GrammarSettings
) -> list[LineWithItemGroups]:
    """Return ``lines`` with one joined line in place of the lines that a dependency or a parent is wrapped across."""
    line_runs: list[list[LineWithItemGroups]] = []
    for index, grouped_line in enumerate(lines):
        above = lines[max(0, index - _MAX_LINES_ABOVE) : index]
        if (
            above
            and grouped_line.groups
            and (
                _is_dependency_wrapped_across_lines(above, grouped_line, source, grammar)
                or _is_parent_wrapped_across_lines(above[-1], grouped_line, source, grammar)
            )
        ):
            line_runs[-1].append(grouped_line)
        else:
            line_runs.append([grouped_line])
    return [
        run[0]
        if len(run) == 1
        else tokenize_line_and_group_items(_join_lines([grouped_line.line for grouped_line in run]), source, grammar)
        for run in line_runs
    ]


def _is_parent_wrapped_across_lines(
    above: LineWithItemGroups, below: LineWithItemGroups, source: str, grammar: GrammarSettings
) -> bool:
    """Return whether ``below`` would state a parent by itself, but continues a sentence of ``above``."""
    if not below.line.text[0].islower() or not _are_consecutive_lines(above.line, below.line, source):
        return False
    last_words, _ = _extract_last_sentence(above.line)
    if not last_words or is_addressed_to_bot(above.line.text, grammar.slug):
        return False
    first_word = below.words[0].word
    is_full = len(above.line.text) >= _MIN_WRAPPED_LINE_CHARS
    may_continue = first_word in FINITE_VERBS_OF_PARENT_PHRASES or (is_full and first_word in PRONOUNS)
    if last_words[-1] not in _UNFINISHED_LINE_ENDS and (above.groups or not may_continue):
        return False
    stated = next(find_stated_relations(below.words, grammar), None)
    return stated is not None and stated.sure and stated.word.relation is Relation.PART_OF


def _is_dependency_wrapped_across_lines(
    above: Sequence[LineWithItemGroups], below: LineWithItemGroups, source: str, grammar: GrammarSettings
) -> bool:
    """Return whether a dependency phrase that begins in the last line of ``above`` has the first items of
    ``below`` as its object.
    """
    line = above[-1].line
    if not line.text[-1].isalpha() or not _are_consecutive_lines(line, below.line, source):
        return False
    if normalize_words(line.text[-_LINE_TAIL_CODE_POINTS:]).rpartition(" ")[2] not in _DEPENDENCY_PHRASE_WORDS:
        return False
    last_words, has_sentence_end = _extract_last_sentence(line)
    words = [token.word for token in below.words]
    item_index = words.index(ITEM)
    phrase = find_phrase_before_items([*last_words, *words[:item_index]], grammar)
    if phrase is None or phrase.word != MEANS_DEPENDS_ON or not phrase.direct:
        return False
    if not phrase.begin < len(last_words) <= phrase.end or (item_index and _CAPITALIZED_WORD.match(below.line.text)):
        return False
    if phrase.end == len(last_words) and _may_line_stand_alone(
        above[-1], last_words[phrase.begin :], words[item_index:], grammar
    ):
        return False
    if SENTENCE_ENDS.isdisjoint(words[item_index:]) and _REST_OF_QUESTION.match(source, below.line.end):
        return False
    return not is_addressed_to_bot(line.text, grammar.slug) and (
        has_sentence_end or _is_sentence_start_free_of_doubt_and_items(above, source)
    )


def _is_sentence_start_free_of_doubt_and_items(above: Sequence[LineWithItemGroups], source: str) -> bool:
    """Return whether the part of the sentence before the last line of ``above`` has no word of doubt and no
    other item.
    """
    for later, earlier in pairwise(reversed(above)):
        if not _are_consecutive_lines(earlier.line, later.line, source):
            break
        words, has_sentence_end = _extract_last_sentence(earlier.line)
        if not _DOUBT_WORDS.isdisjoint(words) or "#" in words:
            return False
        if has_sentence_end:
            break
    return True


def _may_line_stand_alone(
    above: LineWithItemGroups, phrase: Sequence[str], below: Sequence[str], grammar: GrammarSettings
) -> bool:
    """Return whether a line that ends in a whole ``phrase`` is complete by itself: a label, or a sentence
    before another one.
    """
    if not VERBS.isdisjoint(below[1:2]) or (len(phrase) == 1 and phrase[0] in AMBIGUOUS_PHRASES):
        return True
    text = above.line.text
    return (
        not above.groups
        and len(text) <= MAX_LIST_LABEL_CHARS
        and parse_relation_from_label_tokens(tokenize(text), grammar) == MEANS_DEPENDS_ON
    )


def _are_consecutive_lines(line: VisibleLine, following: VisibleLine, source: str) -> bool:
    """Return whether both lines are in one paragraph, with only a plain line break between them."""
    return (
        line.block is following.block is BlockKind.PARAGRAPH
        and line.depth == following.depth
        and not following.inside_link
        and _LINE_BREAK.fullmatch(source, line.end, following.start) is not None
    )


def _extract_last_sentence(line: VisibleLine) -> tuple[list[str], bool]:
    """Return the words of ``line`` after the last end of a sentence, and whether the line has such an end."""
    words = [token.word for token in tokenize(line.text[-_LINE_TAIL_CODE_POINTS:])]
    begin = max((index + 1 for index, word in enumerate(words) if word in SENTENCE_ENDS), default=0)
    return words[begin:], begin > 0


def _join_lines(lines: Sequence[VisibleLine]) -> VisibleLine:
    """Combine ``lines`` into one line, with a blank in place of each line break."""
    pieces: list[LinePiece] = []
    anchors: list[HyperlinkInLine] = []
    begins: list[int] = []
    offset = 0
    for line in lines:
        if pieces:
            pieces.append(LinePiece(InlineKind.SPACE, pieces[-1].end, line.start, " "))
            begins.append(offset - 1)
        pieces += line.pieces
        anchors += (replace(anchor, first=offset + anchor.first, last=offset + anchor.last) for anchor in line.anchors)
        begins += (offset + begin for begin in line.begins)
        offset += len(line.text) + 1
    return replace(
        lines[0],
        end=lines[-1].end,
        pieces=tuple(pieces),
        anchors=tuple(anchors),
        begins=tuple(begins),
        text=" ".join(line.text for line in lines),
    )
