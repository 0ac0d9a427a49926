"""Tells from its words whether a piece of a plan changes anything, and which file it creates."""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.units.names import strip_section_name

_CHANGE = compile_lazily(
    r"(?:^|\b(?:and|then|et|puis) |[:,&+] )(?:add|create|write|implement|update|modify|remove|delete|replace"
    r"|refactor|rename|extend|document|wire|reject|return|define|ajouter|cr[ée]er|[ée]crire|impl[ée]menter"
    r"|modifier|supprimer|documenter|mettre à jour)\b(?!:? (?:none|nothing))"
    r"|^(?:新增|新建|创建|建立|添加|编写|实现|修改|更新|删除)|(?:作成|追加|実装|更新)(?:する)?$",
    re.IGNORECASE,
)
_QUALIFIER = (
    r"(?:finale?s?|full|manual(?:ly)?|manuel(?:le)?s?|visual(?:ly)?|globale?|overall|complete|all|the|les"
    r"|existing|end.to.end|e2e|integration|regression|smoke|local|unit)"
)
_CHECK_NOUN = (
    r"(?:v[ée]rifications?|verify|v[ée]rifier|validat(?:ions?|e)|checks?|review|qa|recette|commit(?:ter)?"
    r"|push|lint|type.?check|smoke.tests?|manual test(?:s|ing)?|tests? manuels?|acceptance|test(?:ing)? checklist)"
)
_CHECK_FILLER = rf"(?:{_QUALIFIER}|build|test(?:s|ing)?|suite|changes|work|pass|checklist|and|et)"
_CERTAIN_CHECK = compile_lazily(
    rf"(?:{_CHECK_FILLER}\W+){{0,4}}{_CHECK_NOUN}(?:\W+(?:{_CHECK_NOUN}|{_CHECK_FILLER})){{0,5}}\W*(?:\(.*)?$"
    r"|(?:final )?checkpoint(?: ?[-:—–0-9]|$)|commit(?: ?:| with| the)|git (?:commit|push)"
    r"|open (?:an? |the )?(?:pr|pull request)\W*$"
    r"|(?:verify|check|confirm|v[ée]rifier) (?:that|it|everything|no|qu)(?:e?\b)"
    r"|(?:verify|check|confirm|ensure|make sure) .*\b(?:pass(?:es)?|works?|renders?|builds|compiles)\b"
    r"|(?:manual(?:ly)?|visual(?:ly)?) (?:test|verif|check|qa)|test(?:er)? manu"
    rf"|(?:run|lancer|ex[ée]cuter) (?:{_QUALIFIER} )*"
    r"(?:(?:tests?|lint\w*|build)(?: suite)?(?:\W*$|,| and | et | to )|(?:npm|pnpm|yarn|pytest|cargo|make)\b)"
    r"|(?:最[终終]|完整|全量|整体|手[动動]|构建|编译|動作|集成|端到端){0,3}(?:验证|驗證|验收|検証|確認|提交)$"
    r"|检查点|チェックポイント",
    re.IGNORECASE,
)
"""Matches words that ask for no change. "Validate the address" and "Run jobs in parallel" do ask for one."""
_CHECK_WORD = compile_lazily(
    r"\b(?:v[ée]rif\w+|validation|checks?|checklist|checkpoint|smoke|qa|test(?:s|ing)?|review|commit|run)\b"
    r"|验[证收]|驗[證收]|测试|検証|確認",
    re.IGNORECASE,
)
_CHECKING_STEP = compile_lazily(
    rf"(?:{_QUALIFIER} )?(?:verify|check|confirm|ensure|test|run|validate|expected|commit|v[ée]rifier|tester"
    r"|lancer)\b|运行|執行|验证|驗證|确认|预期|.*確認",
    re.IGNORECASE,
)
_AUTOMATED_TESTS = compile_lazily(
    r"\b(?:unit|integration|e2e|property|automated) test|tests? (?:unitaires|d.int)|(?:单元|集成)测试",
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
    r"(?<!before )\bimpl[ée]ment|^(?:fix|corriger)|实现|実装", re.IGNORECASE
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
    has_changes = any(map(_CHANGE.search, steps))
    if _CERTAIN_CHECK.match(title) and not _CHANGE.search(title):
        return not (has_changes and title.lower().startswith("validat"))  # It may be that of input.
    if has_changes or _CHANGE.search(title) or _IMPLEMENTATION.search(title):
        return False
    may_be_check = _CHECK_WORD.search(title) and not _AUTOMATED_TESTS.search(title)
    return bool(may_be_check) and any(map(_CHECKING_STEP.match, steps))


def is_only_preparation(title: str, details: Sequence[str], tasks: Sequence[str]) -> bool:
    """Return whether a piece only studies the code, or writes tests that the next piece makes pass.

    ``tasks`` are those of its ``details`` that are checkboxes or steps.
    """
    title, *steps = map(strip_section_name, (title, *details))
    if _STUDY.match(title) and steps:
        return not any(map(_CHANGE.search, steps))
    if not _TEST_WORD.search(title) or any(map(_IMPLEMENTATION.search, (title, *tasks))):
        return False
    return any(map(_FAILS_FIRST.search, (title, *steps)))


def asks_for_change(words: str) -> bool:
    return bool(_CHANGE.search(strip_section_name(words)))


def is_about_checks(title: str) -> bool:
    return bool(_CHECK_WORD.search(title))


def list_created_paths(words: str) -> list[str]:
    """List what may be the paths in a line such as "Create `a.py` and `b.py`". "Create a form in a.py" has none."""
    words = strip_section_name(words)
    match = _CREATED_FILE.match(words)
    if match is None or not re.search(r"[./]|\wfile$", match["path"]):
        return []
    return [match["path"], *_FURTHER_FILE.findall(words, match.end())]
