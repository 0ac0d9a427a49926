"""Tells from its words whether a piece of a plan changes anything, and which file it creates."""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.changes import CHANGE
from bot.text.units.names import strip_section_name

_QUALIFIER = (
    r"(?:finale?s?|full|manual(?:ly)?|manuel(?:le)?s?|visual(?:ly)?|globale?|overall|complete|all|the|les"
    r"|existing|end.to.end|e2e|integration|regression|smoke|local|unit"
    r"|quality|focused|targeted|relevant)"
)
_CHECK_NOUN = (
    r"(?:v[ée]rifications?|verify|v[ée]rifier|validat(?:ions?|e)|checks?|review|qa|recette|commit(?:ter)?"
    r"|push|gates?|lint|type.?check|smoke.tests?|manual test(?:s|ing)?"
    r"|tests? manuels?|acceptance|test(?:ing)? checklist)"
)
_CHECK_FILLER = rf"(?:{_QUALIFIER}|build|test(?:s|ing)?|suite|changes|work|pass|checklist|and|et)"
_CERTAIN_CHECK = compile_lazily(
    rf"(?:{_CHECK_FILLER}\W+){{0,4}}{_CHECK_NOUN}(?:\W+(?:{_CHECK_NOUN}|{_CHECK_FILLER})){{0,5}}\W*(?:\(.*)?$"
    r"|(?:final )?checkpoint(?: ?[-:—–0-9]|$)"
    r"|commit(?: ?:| with| the (?:changes?|work|code|files?|fix|result))|git (?:commit|push)"
    r"|(?:run|start|launch) the (?:app|application|dev server) and (?:verify|check|confirm)|final commit"
    r"|open (?:an? |the )?(?:pr|pull request)\W*$"
    r"|(?:verify|check|confirm|v[ée]rifier) (?:that|it|everything|no|qu)(?:e?\b)"
    r"|(?:verify|check|confirm|ensure|make sure) .*\b"
    r"(?:(?:pass(?:es)?|renders?|builds|compiles)\b|works?(?: correctly| as expected| end.to.end)?\W*$)"
    r"|(?:npm|pnpm|yarn|cargo) (?:run )?(?:test|lint|build|check)\b"
    r"|(?:manual(?:ly)?|visual(?:ly)?) (?:test|verif|check|qa)|test(?:er)? manu"
    rf"|(?:run|lancer|ex[ée]cuter) (?:{_QUALIFIER} )*"
    r"(?:(?:tests?|lint\w*|build|checks|gates|type.?check)(?: suite)?(?:\W*$|[,/]| and | et | to | for )"
    r"|(?:npm|pnpm|yarn|pytest|cargo|make)\b)"
    r"|(?:最[终終]|完整|全量|整体|手[动動]|构建|编译|動作|集成|端到端){0,3}(?:验证|驗證|验收|検証|確認|提交)$"
    r"|检查点|チェックポイント",
    re.IGNORECASE,
)
"""Matches words that ask for no change. "Validate the address" and "Run jobs in parallel" do ask for one."""
_BEHAVIOUR = compile_lazily(
    r"\b(?:(?:after|on) (?:each|every)|before (?!commit|merg|push|proceed|continu|mov|open)\w+ing|in CI|nightly)\b",
    re.IGNORECASE,
)
"""Matches words by which a check is one that the product makes."""
_CLOSING_CHECK = compile_lazily(
    rf"(?:{_QUALIFIER}[ -]|build(?:,| and| &) )*(?:verify|v[ée]rifier|confirm|test(?:er)?|sanity|spot.check"
    r"|v[ée]rification|validation check\w+|check (?:how|whether|if)|run|lancer|ex[ée]cuter)\b"
    r"|(?:perform|do|final|manual|validate)\b.*"
    r"\b(?:checks?|tests?|testing|v[ée]rif\w+|validation|lint\w*|build|qa|review|commit|behaviou?r|manual\w*)\b"
    r"|.*\b(?:smoke|manual)[ -](?:test|check|qa|verif)|.*(?:验证|驗證|验收|検証|確認)(?:$|[与和與])",
    re.IGNORECASE,
)
_LOOKING_TASK = compile_lazily(
    r"(?:manually )?(?:verify|confirm|review|inspect|check that|v[ée]rifier|relire) "
    r"|(?:run|lancer) .*(?:test|lint|build|check|v[ée]rif|validat)",
    re.IGNORECASE,
)
_OPENING_STUDY = compile_lazily(
    r"(?:read|review|audit|inspect|explore|analy[sz]e|study|lire|examiner) (?:the )?"
    r"(?:existing|current|code\b|\S+/\S+\.\w+(?:,|$| and))|(?:investigate|reproduce|locate) ",
    re.IGNORECASE,
)
_THOUGHT = compile_lazily(
    r"(?:review|consider|(?:re-?)?evaluate|assess|decide|identify|understand|investigate|inspect|explore"
    r"|verify|confirm|envisager|[ée]valuer|d[ée]cider|[ée]tudier) ",
    re.IGNORECASE,
)
_HANDING_IN = compile_lazily(
    r"(?:(?:create|open|submit|prepare|push|commit|review|final|and|an?|the)\W+)*"
    r"(?:pull request|pr|code review|wrap.?up|hand.?off"
    r"|(?:post|pre|after).(?:release|merge|deploy\w*|implementation))"
    r"(?:\W+(?:and|release|review|merge|tasks|steps|checklist))*\W*(?:\(.*)?",
    re.IGNORECASE,
)
_COMMIT = compile_lazily(r"(?:commit(?:t?er)?(?: (?:the )?changes)?|提交)\W*", re.IGNORECASE)
_NAMED_FILE = compile_lazily(r"(?<![\w./@:-])(?:(?:[\w.@-]++/)+|(?<=`))[\w-][\w.-]*\.[a-z]{1,6}(?![\w(/])")
_PLACEHOLDER = compile_lazily(
    r"[\W\d]*(?:tb[dac]\b|todo\W*$|to be (?:determined|defined|planned)|à d[ée]finir|待定)", re.IGNORECASE
)
_PAPERWORK = compile_lazily(
    r"\b(?:draft\w*|agree\w*|reviewed|approved|signed|discuss\w*|brouillon|relu|approuvé|validé)\b", re.IGNORECASE
)
_CHECK_WORD = compile_lazily(
    r"\b(?:v[ée]rif\w+|validation|checks?|checklist|checkpoint|smoke|qa|test(?:s|ing)?|review|commit|run)\b"
    r"|验[证收]|驗[證收]|测试|測試|テスト|[检檢审審自]查|自[检檢审審]|検証|確認",
    re.IGNORECASE,
)
_CHECKING_STEP = compile_lazily(
    rf"(?:{_QUALIFIER} )?(?:verify|check|confirm|ensure|test|run|validate|expected|commit|v[ée]rifier|tester"
    r"|lancer)\b|运行|執行|验证|驗證|确认|预期|.*確認",
    re.IGNORECASE,
)
_AUTOMATED_TESTS = compile_lazily(
    r"\b(?:unit|integration|e2e|property|automated) test|tests? (?:unitaires|d.int)|(?:单元|集成)测试"
    r"|(?:單元|整合)測試|(?:単体|ユニット|統合|結合)テスト",
    re.IGNORECASE,
)
_STUDY = compile_lazily(
    r"(?:audit(?:er)?(?! log| trail)|investigat\w+|research|reproduce|pre.?flight|pr[ée]requis\w*"
    r"|baseline|create (?:an? |the )?(?:\w+ )?(?:branch|worktree)$)\b|调研|調査",
    re.IGNORECASE,
)
_TEST_WORD = compile_lazily(r"\btests?\b|测试|測試|テスト", re.IGNORECASE)
_FAILS_FIRST = compile_lazily(
    r"\btests? (?:first|d.abord)|(?:must|should|they) fail\b(?! (?:if|when|with))|doi(?:ven)?t [ée]chouer"
    r"|(?:^|(?:write|add|create) (?:\w+ )?)failing (?:\w+ )?tests?|tests? qui [ée]chou|tests? \((?:tdd|red)"
    r"|失败的?测试|测试先行|測試優先|失敗するテスト|テストファースト",
    re.IGNORECASE,
)
_IMPLEMENTATION = compile_lazily(
    r"(?<!before )(?<!test the )(?<!verify the )\bimpl[ée]ment|^(?:fix|corriger)|实现|実装", re.IGNORECASE
)
_CREATED_FILE = compile_lazily(
    r"(?:(?:files?|fichiers?) ?: )?(?:create|cr[ée]er|cr[ée]ation(?: d[eu])?|new file|创建|新建|建立)"
    r"(?: (?:the|an?|new|le|un|nouveau|file|fichier|module|script)(?=[ :]))* ?[:：]? ?`?(?:\./)?"
    r"(?P<path>[\w./@\[\]-]*\w)",
    re.IGNORECASE,
)
_FURTHER_FILE = compile_lazily(r"`?(?:,? and|,? et|,| \+) `?([\w./-]+\.\w+)")


def is_only_check(title: str, details: Sequence[str] = ()) -> bool:
    """Return whether the piece with this ``title`` only checks or commits what other pieces did."""
    title, *steps = map(strip_section_name, (title, *details))
    if _BEHAVIOUR.search(title):
        return False
    has_changes = any(map(CHANGE.search, steps))
    if _CERTAIN_CHECK.match(title) and not CHANGE.search(title):
        return not (has_changes and title.lower().startswith("validat"))  # It may be that of input.
    if has_changes or CHANGE.search(title) or _IMPLEMENTATION.search(title):
        return False
    may_be_check = _CHECK_WORD.search(title) and not _AUTOMATED_TESTS.search(title)
    return bool(may_be_check) and any(map(_CHECKING_STEP.match, steps))


def do_tasks_only_check(title: str, tasks: Sequence[str]) -> bool:
    """Return whether a piece has several tasks, which all only check or read, under a title such as "Setup"."""
    if len(tasks) < 2 or any(map(asks_for_change, (title, *tasks))):
        return False
    return all(
        (_LOOKING_TASK.match(task) or _OPENING_STUDY.match(task) or is_only_check(task)) and not _BEHAVIOUR.search(task)
        for task in map(strip_section_name, tasks)
    )


def is_closing_check(title: str, details: Sequence[str]) -> bool:
    """Return whether the last piece of a plan only tries the result. In that place, vaguer words are enough."""
    title = strip_section_name(title)
    if CHANGE.search(title) or _BEHAVIOUR.search(title) or _AUTOMATED_TESTS.match(title):
        return False
    # "Add a book" may be a step of a test by hand.
    is_mostly_looking = 4 * sum(map(asks_for_change, details)) <= len(details)
    return bool(_CLOSING_CHECK.match(title)) and is_mostly_looking and not changes_files(details)


def is_opening_study(title: str, details: Sequence[str]) -> bool:
    """Return whether the first piece of a plan only reads the code."""
    has_changes = any(map(asks_for_change, (title, *details)))
    return bool(_OPENING_STUDY.match(strip_section_name(title))) and not has_changes


def is_only_thought(title: str, details: Sequence[str]) -> bool:
    """Return whether a step such as "Consider a cache" may well end without a change."""
    has_changes = any(map(asks_for_change, (title, *details))) or _BEHAVIOUR.search(title)
    return bool(_THOUGHT.match(strip_section_name(title))) and not has_changes


def is_about_handing_in(title: str) -> bool:
    """Return whether a title such as "Pull request and release" is about what follows the work."""
    return bool(_HANDING_IN.fullmatch(strip_section_name(title)))


def is_commit(words: str) -> bool:
    return bool(_COMMIT.fullmatch(strip_section_name(words)))


def changes_files(lines: Sequence[str]) -> bool:
    """Return whether any of ``lines`` asks to write tests, or to change a file that it names."""
    changes = filter(asks_for_change, lines)
    return any(re.search(r"\btests\b", line) or find_named_files(line) for line in changes)


def find_named_files(text: str) -> set[str]:
    """Find the names of files that have a folder, or are written as code."""
    return {*_NAMED_FILE.findall(text)}


def is_placeholder(words: str) -> bool:
    return bool(_PLACEHOLDER.match(words))


def is_about_paperwork(words: str) -> bool:
    """Return whether a line such as "Draft approved" is about the plan itself."""
    return bool(_PAPERWORK.search(words)) and not asks_for_change(words)


def is_only_preparation(title: str, details: Sequence[str], tasks: Sequence[str]) -> bool:
    """Return whether a piece only studies the code, or writes tests that the next piece makes pass.

    ``tasks`` are those of its ``details`` that are checkboxes or steps.
    """
    title, *steps = map(strip_section_name, (title, *details))
    if _STUDY.match(title) and steps:
        return not any(map(CHANGE.search, steps))
    if not _TEST_WORD.search(title) or any(map(_IMPLEMENTATION.search, (title, *tasks))):
        return False
    return any(map(_FAILS_FIRST.search, (title, *steps)))


def asks_for_change(words: str) -> bool:
    return bool(CHANGE.search(strip_section_name(words)))


def is_about_checks(title: str) -> bool:
    return bool(_CHECK_WORD.search(title))


def list_created_paths(words: str) -> list[str]:
    """List what may be the paths in a line such as "Create `a.py` and `b.py`". "Create a form in a.py" has none."""
    words = strip_section_name(words)
    match = _CREATED_FILE.match(words)
    if match is None or not re.search(r"[./]|\wfile$", match["path"]):
        return []
    return [match["path"], *_FURTHER_FILE.findall(words, match.end())]
