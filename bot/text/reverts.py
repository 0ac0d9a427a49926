"""Reads which pull requests the title, the description and the branch of a pull request say that it reverts.

Only a whole revert counts, so words that may mean a part, a plan or a doubt say nothing.
"""

from collections.abc import Iterator

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention, count_possible_mentions, find_line_mentions
from bot.text.relations import GrammarSettings

MAX_REVERTED_PULLS = 50
"""The most pull requests that one revert is read to take back."""
MAX_SENTENCE_CHARS = 300
"""How far before and after a mention its sentence is read."""

_REVERT_WORDS = (
    "revert", "reapply", "annul", "undo", "rollback", "rollsback", "roll back", "rolls back", "back out", "backs out"
)  # fmt: skip
_BLANK_LINE = compile_lazily(r"\n\r?\n")
_SENTENCE_END = compile_lazily(r"[.!;]\s|\x00")
_OBJECT = r"""
    (?: (?:the\s)? changes\s (?:made\s|introduced\s)? (?:from|in|of|by)\s
      | commit\s [0-9a-f\x01]+ \s (?:from\s|of\s|\()
      | (?:["“][^"”]*["”])\s\( )?
    (?: (?:the\s|la\s)? (?:PRs?|pull\srequests?)\s? )? $"""
_WHOLLY = r"(?:(?:fully|completely|temporarily|simply|just|also)\s)?"
_STATEMENT = compile_lazily(
    rf"""(?ix)
    (?: ^\W* (?: (?:this|it) (?:\s(?:PR|pull\srequest|change|commit|patch))? \s | (?:ceci|cette\sPR)\s )?
      | (?:\band|\bet|,)\s )
    {_WHOLLY}
    (?: reverts | reverting | undoes | rolls\sback | backs\sout | annule | (?:is\s)? (?:an?\s)? (?:full\s)? revert\sof )
    \s?:?\s {_OBJECT}
    | \b by\sreverting\s {_OBJECT}"""
)
_TITLE_TAG = r"(?:\[[^]]*\]\s*|\w+(?:\([^)]*\))?!?:\s*)*"
_COMMAND = compile_lazily(
    rf"(?ix) ^{_TITLE_TAG} {_WHOLLY} (?:reverts?|reverted|undo|roll\s?back|back\sout|annuler?) :?\s {_OBJECT}"
)
"""Matches "Revert #2". That is a statement only in a title or a first line: further down, it is a way out or a task."""
_DOUBT = compile_lazily(
    r"(?i)\b(?:not|never|no|without|instead|if|unless|would|could|should|may|might|will|later|that|which|pas|si)\b"
    r"|n['’]t\b|^\W*\S*#[0-9]"
)
"""Matches the words before a statement that deny it, or give it another subject, as in "#5 fixes it and reverts #2"."""
_LIST_SEPARATOR = compile_lazily(r"(?i)(?:[\s,&+]|\b(?:and|et|PR)\b)+")
_END_OF_OBJECT = compile_lazily(
    r"(?i)\s*(?:$|[.,:;!()\"“—–-]|(?:because|since|as|which|due|to|until|for now|and|so|entirely|completely|car|et)\b)"
)
_RESERVATION = compile_lazily(
    r"(?i)\b(?:partial\w*|partly|in part|except|only|but keeps?|partiel\w*|en partie|sauf|would|might)\b"
    r"|\bhowever\b|\?"
)
_NO_WHOLE_REVERT = compile_lazily(
    r"""(?ix) (?: partial\w* | partly | \bnot | n['’]t ) \s (?:an?\s)? (?:full\w*\s)? revert
    | revert\w* \s (?:only\s | (?:a\s)? (?:parts?|some|most|half) \s of)
    | (?: revert | annul ) [^.\n]{0,80}? \b (?: partial | partly | in\spart | except | partiel | en\spartie )"""
)
_QUOTED_TITLE = compile_lazily(r'".*"')
_REVERT_TITLE = compile_lazily(rf"(?i){_TITLE_TAG}revert\b")
_TITLE_BY_GIT = compile_lazily(
    rf'(?i){_TITLE_TAG}revert "(?:Merge pull request #([1-9][0-9]{{0,8}}) .*|.* \(#([1-9][0-9]{{0,8}})\))"\s*$'
)
"""Matches the subject that ``git revert`` gives to the revert of GitHub's merge commit, or of its squash."""
_RESTORING_TITLE_BY_GIT = compile_lazily(rf'(?i){_TITLE_TAG}reapply ".*" \(#([1-9][0-9]{{0,8}})\)\s*$')
"""Matches the subject that ``git revert`` gives to the revert of a squashed revert, whose number comes last."""
_BRANCH_BY_BUTTON = compile_lazily(r"revert-([1-9][0-9]{0,8})-")
_QUOTING_TITLE = compile_lazily(
    r"(?:(?P<revert>Revert|Annuler|Retirer)|Reapply|Rétablir)"
    r'\s["«]\s?(?P<quoted>.+?)(?:\s?["»](?: \(#[0-9]+\))?|(?<=…))'
)
"""Matches git's titles, also in French ("Retirer" up to 0.6). A cut title has no closing quote."""


def unwrap_revert_title(title: str) -> tuple[str, bool]:
    """Return the title of the work that ``title`` quotes at any depth, and whether ``title`` takes that work back."""
    takes_back = False
    while match := _QUOTING_TITLE.fullmatch(title):
        title = match["quoted"]
        takes_back ^= bool(match["revert"])
    return title, takes_back


def may_speak_of_revert(title: str, description: str) -> bool:
    """Return whether :func:`find_reverted_pulls` may find anything. This quick check does not parse the Markdown."""
    return _has_revert_word(title) or _has_revert_word(description)


def _has_revert_word(text: str) -> bool:
    # A pattern that ignores case is several times slower, and an import searches every description.
    return any(map(text.casefold().__contains__, _REVERT_WORDS))


def has_revert_title(title: str) -> bool:
    """Return whether ``title`` begins as that of a revert, so that the branch may say what is reverted."""
    return _REVERT_TITLE.match(title) is not None


def find_reverted_number_in_branch(branch: str) -> int:
    """Return the number in the name that GitHub's button gives to the branch of a revert, or 0."""
    match = _BRANCH_BY_BUTTON.match(branch)
    return int(match[1]) if match else 0


def find_reverted_pulls(
    title: str, description: str, branch_number: int, grammar: GrammarSettings
) -> tuple[ItemMention, ...]:
    """Return the items that a pull request says it reverts.

    ``branch_number`` comes from :func:`find_reverted_number_in_branch`.
    """
    if not may_speak_of_revert(title, description):
        return ()
    # The quoted title of the reverted pull request says nothing about the revert.
    own_title = _QUOTED_TITLE.sub('""', title)
    if _NO_WHOLE_REVERT.search(own_title):
        return ()
    if stated := (*_read_statements(description, grammar),) or (*_read_statements(own_title, grammar),):
        return tuple(dict.fromkeys(stated))[:MAX_REVERTED_PULLS]
    restoring = _RESTORING_TITLE_BY_GIT.match(title)
    if not (restoring or has_revert_title(title)) or _NO_WHOLE_REVERT.search(description):
        return ()
    if restoring:
        return (ItemMention(None, None, int(restoring[1]), 0, 0),)
    by_git = _TITLE_BY_GIT.match(title)
    number = branch_number or (int(by_git[1] or by_git[2]) if by_git else 0)
    return (ItemMention(None, None, number, 0, 0),) if number else ()


def _read_statements(source: str, grammar: GrammarSettings) -> Iterator[ItemMention]:
    """Yield the items of which a sentence of ``source`` says that they are reverted."""
    # Parsing is slow, and many templates of pull requests have "revert" in their list of the kinds of changes.
    paragraphs = filter(_has_revert_word, _BLANK_LINE.split(source))
    has_link_definitions = "]:" in source
    if not (has_link_definitions or any(map(count_possible_mentions, paragraphs))):
        return
    for position, line in enumerate(parse_markdown(source).lines):
        if _has_revert_word(line.text):
            yield from _read_line(line, source, grammar, is_first=position == 0 and line.depth == 0)


def _read_line(line: VisibleLine, source: str, grammar: GrammarSettings, *, is_first: bool) -> Iterator[ItemMention]:
    mentions = find_line_mentions(line, source, grammar)
    lists = [mentions[:1]] if mentions else []
    for mention in mentions[1:]:
        if _LIST_SEPARATOR.fullmatch(line.text, lists[-1][-1].end, mention.begin):
            lists[-1].append(mention)
        else:
            lists.append([mention])
    for listed in lists:
        begin = listed[0].begin
        end = listed[-1].end
        before = _SENTENCE_END.split(line.text[max(0, begin - MAX_SENTENCE_CHARS) : begin])[-1]
        after = _SENTENCE_END.split(line.text[end : end + MAX_SENTENCE_CHARS])[0]
        is_stated = _STATEMENT.search(before) or (is_first and _COMMAND.match(before))
        is_certain = not _DOUBT.search(_QUOTED_TITLE.sub("", before)) and not _RESERVATION.search(after)
        if is_stated and is_certain and _END_OF_OBJECT.match(after):
            yield from (member.mention for member in listed)
