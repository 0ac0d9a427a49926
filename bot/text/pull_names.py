"""Reads which issues the title and the branch name of a pull request claim to work on."""

import re

from bot.text.links import LinkStatement, read_links
from bot.text.markdown.reader import read
from bot.text.mentions import Mention, most_mentions
from bot.text.relations import Grammar
from bot.vocabulary import Relation

LONGEST_TITLE = 256
"""GitHub's limit, in characters."""

_WORKING = (Relation.IMPLEMENTS, Relation.CLOSES, Relation.PART_OF, Relation.RELATES)
_UNSIGNED = re.compile(r"(?i)^(?:issue|ticket) (?=[0-9]+ ?[:—–-])")
"""The start of "Issue 3: round totals"."""
_REVERT = re.compile(r"(?i)(?:\[[^]]*\]|\W)*revert(?:s|ed)?\b")
_ENUMERATION = re.compile(r"(?i)(?:[\s,/&+]|\b(?:and|or|et|ou)\b)*")
_FILLER = re.compile(r"(?i)\b(?:l['’]|(?:the|le|la|les|issues?|tickets?|bugs?|epic|also|aussi)\b)")
_WORK_BEFORE = re.compile(
    r"""(?ix) \b
    (?: part(?:ie)? | step | [ée]tape | phase | half | rest | work | start | progress | travail | fix | solution
      | impl[ée]mentation | correction | correctif | r[ée]solution | œuvre )
    [\s\d/]+ (?:of|on|to|de|du|sur) \W* $"""
)
"""Phrases such as "part 2 of", which claim work although they end in a preposition."""
_CITING_WORD = r"""
    revert\w* | undo(?:es)? | roll[ -]?back | annul\w+ | follow(?:s|ing|[ -]?ups?) | suite | suivi
  | needs? | needed | requir\w+ | requi(?:ert|se?) | n[ée]cess\w+ | (?:un)?block\w* | (?:d[ée])?bloqu\w+
  | a?wait\w* | pending | attend\w* | prep | pr[ée]par\w+ | groundwork | prerequisite | pr[ée]requis
  | work[ -]?around | contourn\w+ | supersedes? | replaces? | remplace | related | see | voir | cf
  | after | apr[èe]s | before | avant | since | depuis | until | post | pre | (?:un)?like | comme | vs
  | not | pas | without | sans | except | sauf
"""
_CITING_BEFORE = re.compile(
    rf"""(?ix)
      \b (?: {_CITING_WORD} | to | of | on | by | from | in | with | de | du | à | au | par | sur | dans | avec )
      [\s:.-]* $
    | \b (?: {_CITING_WORD} ) \s+ (?:for|pour) \s* $
    | (?: \bnot | n['’]t ) \s+ (?:fix|close|resolve|implement|address) \s* $"""
)
_CITING_AFTER = re.compile(r"(?i)\s*follow[ -]?ups?\b")

_BRANCH_NUMBER = re.compile(r"(?i)(?:^|[/_#-])(?:issue|gh|bug|fix)?0*([1-9][0-9]{0,8})(?=$|[/_-])")
_ISSUE_NUMBER = re.compile(
    r"(?i)(?:(?:^|[/_-])(?:issue|ticket|gh)[/_-]?|#)0*([1-9][0-9]{0,8})(?=$|[/_-])"
)
_DATE = re.compile(r"20[0-9]{2}[_-]?[01][0-9][_-]?[0-3][0-9](?![0-9])")
_OTHER_NUMBERED = re.compile(
    r"(?i)(?:^|[/_-])(?:phase|step|[ée]tape|part(?:ie)?|sprint|patch|v|version|revert|follow-?up|after)$"
)
"""Words after which a number in the name of a branch is not that of its issue."""


def may_name_issue(title: str) -> bool:
    """Whether :func:`read_title` may find anything. It needs no parser."""
    return bool(most_mentions(title) or _UNSIGNED.match(title))


def read_title(title: str, grammar: Grammar) -> tuple[Mention, ...]:
    """Return the items that ``title`` names, except those that it only cites, as in "follow-up to #3"."""
    # The padding keeps the offsets of the title.
    title = _UNSIGNED.sub(lambda words: "#".rjust(len(words[0]), ":"), title[:LONGEST_TITLE])
    if not most_mentions(title) or _REVERT.match(title):
        return ()
    claimed: list[Mention] = []
    previous_end = 0
    is_cited = False
    for statement in read_links(read(title), grammar).claims:
        mention = statement.mention
        before = _FILLER.sub("", title[previous_end : mention.start])
        if not _ENUMERATION.fullmatch(before):  # In "after #3 and #4", "after" applies to both.
            is_cited = bool(_CITING_BEFORE.search(before)) and not _WORK_BEFORE.search(before)
        previous_end = mention.end
        if (
            not is_cited
            and _may_mean_work(statement)
            and not _CITING_AFTER.match(title, mention.end)
        ):
            claimed.append(mention)
    return tuple(claimed)


def _may_mean_work(statement: LinkStatement) -> bool:
    meaning = statement.guess or statement
    return meaning.relation in _WORKING and not meaning.inverse


def read_branch_number(branch: str) -> int:
    """Return the number that ``branch`` calls an issue, else the first that may be one (``fix/12-sum``), else 0."""
    branch = _DATE.sub("date", branch)
    if called_issue := _ISSUE_NUMBER.search(branch):
        return int(called_issue[1])
    for match in _BRANCH_NUMBER.finditer(branch):
        if not _OTHER_NUMBERED.search(branch, 0, match.start()):
            return int(match[1])
    return 0
