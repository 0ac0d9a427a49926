"""Reads which issues the title and the branch name of a pull request claim to work on."""

from bot.basics.vocabulary import Relation
from bot.text.lazy_pattern import compile_lazily
from bot.text.links import LinkStatement, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention, count_possible_mentions
from bot.text.relations import GrammarSettings

MAX_TITLE_CHARS = 256
"""GitHub's limit on the length of a title, in characters."""

_WORK_RELATIONS = (Relation.IMPLEMENTS, Relation.CLOSES, Relation.PART_OF, Relation.RELATES)
_ISSUE_PREFIX_WITHOUT_HASH = compile_lazily(r"(?i)^(?:issue|ticket) (?=[0-9]+ ?[:—–-])")
"""Matches the start of a title such as "Issue 3: round totals", whose number has no ``#``."""
_REVERT_PREFIX = compile_lazily(r"(?i)(?:\[[^]]*\]|\W)*revert(?:s|ed)?\b")
_LIST_SEPARATOR = compile_lazily(r"(?i)(?:[\s,/&+]|\b(?:and|or|et|ou)\b)*")
_FILLER_WORDS = compile_lazily(r"(?i)\b(?:l['’]|(?:the|le|la|les|issues?|tickets?|bugs?|epic|also|aussi)\b)")
_WORK_PHRASE_BEFORE_MENTION = compile_lazily(
    r"""(?ix) \b
    (?: part(?:ie)? | step | [ée]tape | phase | half | rest | work | start | progress | travail | fix | solution
      | impl[ée]mentation | correction | correctif | r[ée]solution | œuvre )
    [\s\d/]+ (?:of|on|to|de|du|sur) \W* $"""
)
"""Matches phrases such as "part 2 of", which claim work although they end in a preposition."""
_CITING_WORD = r"""
    revert\w* | undo(?:es)? | roll[ -]?back | annul\w+ | follow(?:s|ing|[ -]?ups?) | suite | suivi
  | needs? | needed | requir\w+ | requi(?:ert|se?) | n[ée]cess\w+ | (?:un)?block\w* | (?:d[ée])?bloqu\w+
  | a?wait\w* | pending | attend\w* | prep | pr[ée]par\w+ | groundwork | prerequisite | pr[ée]requis
  | work[ -]?around | contourn\w+ | supersedes? | replaces? | remplace | related | see | voir | cf
  | after | apr[èe]s | before | avant | since | depuis | until | post | pre | (?:un)?like | comme | vs
  | not | pas | without | sans | except | sauf
"""
_CITATION_BEFORE_MENTION = compile_lazily(
    rf"""(?ix)
      \b (?: {_CITING_WORD} | to | of | on | by | from | in | with | de | du | à | au | par | sur | dans | avec )
      [\s:.-]* $
    | \b (?: {_CITING_WORD} ) \s+ (?:for|pour) \s* $
    | (?: \bnot | n['’]t ) \s+ (?:fix|close|resolve|implement|address) \s* $"""
)
_CITATION_AFTER_MENTION = compile_lazily(r"(?i)\s*follow[ -]?ups?\b")

_BRANCH_NUMBER = compile_lazily(r"(?i)(?:^|[/_#-])(?:issue|gh|bug|fix)?0*([1-9][0-9]{0,8})(?=$|[/_-])")
_EXPLICIT_ISSUE_NUMBER = compile_lazily(r"(?i)(?:(?:^|[/_-])(?:issue|ticket|gh)[/_-]?|#)0*([1-9][0-9]{0,8})(?=$|[/_-])")
_DATE = compile_lazily(r"20[0-9]{2}[_-]?[01][0-9][_-]?[0-3][0-9](?![0-9])")
_NON_ISSUE_NUMBER_PREFIX = compile_lazily(
    r"(?i)(?:^|[/_-])(?:phase|step|[ée]tape|part(?:ie)?|sprint|patch|v|version|revert|follow-?up|after)$"
)
"""Matches the words after which a number in the name of a branch is not the number of its issue."""


def may_title_name_issue(title: str) -> bool:
    """Return whether :func:`find_issues_in_title` may find anything. This quick check does not parse the Markdown."""
    return bool(count_possible_mentions(title) or _ISSUE_PREFIX_WITHOUT_HASH.match(title))


def find_issues_in_title(title: str, grammar: GrammarSettings) -> tuple[ItemMention, ...]:
    """Return the items that ``title`` names, except those that it only cites, as in "follow-up to #3"."""
    # The padding keeps the offsets of the title.
    title = _ISSUE_PREFIX_WITHOUT_HASH.sub(lambda words: "#".rjust(len(words[0]), ":"), title[:MAX_TITLE_CHARS])
    if not count_possible_mentions(title) or _REVERT_PREFIX.match(title):
        return ()
    claimed: list[ItemMention] = []
    previous_end = 0
    is_cited = False
    for statement in read_links(parse_markdown(title), grammar).claims:
        mention = statement.mention
        before = _FILLER_WORDS.sub("", title[previous_end : mention.start])
        if not _LIST_SEPARATOR.fullmatch(before):  # In "after #3 and #4", "after" applies to both.
            is_cited = bool(_CITATION_BEFORE_MENTION.search(before)) and not _WORK_PHRASE_BEFORE_MENTION.search(before)
        previous_end = mention.end
        if (
            not is_cited
            and _may_mean_pull_works_on_item(statement)
            and not _CITATION_AFTER_MENTION.match(title, mention.end)
        ):
            claimed.append(mention)
    return tuple(claimed)


def _may_mean_pull_works_on_item(statement: LinkStatement) -> bool:
    """Return whether the statement's relation, or its guess, may mean that the pull request works on the item."""
    meaning = statement.guess or statement
    return meaning.relation in _WORK_RELATIONS and not meaning.inverse


def find_issue_number_in_branch(branch: str) -> int:
    """Return the issue number in the name of a branch, or 0 if it has none.

    A number that the name calls an issue is preferred. Otherwise the first number that may be an issue's
    counts, as in ``fix/12-sum``.
    """
    branch = _DATE.sub("date", branch)
    if called_issue := _EXPLICIT_ISSUE_NUMBER.search(branch):
        return int(called_issue[1])
    for match in _BRANCH_NUMBER.finditer(branch):
        if not _NON_ISSUE_NUMBER_PREFIX.search(branch, 0, match.start()):
            return int(match[1])
    return 0
