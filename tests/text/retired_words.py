"""Finds the words that ecos no longer uses in what it shows to people and to agents.

``python -m tests.text.retired_words PATH…`` lists the uses below some paths.
"""

import ast
import re
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

from tests.tidy_harness import ROOT

ENGLISH = {
    r"wish(es|ed)?|remarks?": "feedback",
    r"mend(s|ed|ing)?": "fix, or repair if an agent does it",
    r"(?<!worth )(a|the|each|its|this) look": "preview",
    r"(an|standing) order(?! of)|orders(?! (by|the|them|it))": "recurring change",
    r"(a|the|each|its|this|one|next|last|first) round(?![ -]trip)|rounds": "its date, or one chance to fix",
    r"required versions?": "pin",
    r"(library|libraries) (and|with) (its |their )?users|users of (a|the|this|that) library|has users": "dependents",
    r"siblings?": "api's checkout",
    r"stand-ins?": "the unmerged api",
    r"rehears\w+": "test install",
    r"wrappers?": "isolation",
    r"(?<!in )practi[cs](e|ed|ing)": "the sandbox",
    r"joint": "one pull request per repository",
    r"(?<!^ )adopt(s|ed|ing|ion)?": "let ecos keep GitHub up to date",
    r"operators?": "you, or whoever runs ecos",
    r"proposals?": "draft",
    r"passages?": "the plan's text",
    r"given back": "agent gave up",
    r"half merged": "merged 1 of 3",
    r"how plan and work match": "Plan and progress",
    r"(?<!security )policy|policies": "ecosystem.yml",
    r"ledgers?": "database",
    r"rights": "access or permission",
    r"old failures?": "already fails on main",
    r"unsteady": "flaky",
    r"(broke|broken|breaks?) off": "exited with an error",
}
"""The pattern of each retired word, and what to write instead."""

FRENCH = {
    r"souhaits?|remarques?": "retour",
    r"propositions?": "brouillon",
    r"versions? (requises?|exigées?)": "version épinglée",
    r"doublures?": "api non fusionné",
    r"répétitions?": "installation de test",
    r"entraînement": "bac à sable",
    r"opérateurs?|exploitants?": "la personne qui fait tourner ecos",
    r"politique": "ecosystem.yml",
    r"droits": "accès",
    r"adopt(é|ée|er|ez|ion)": "laisser ecos tenir GitHub à jour",
}

OTHER_MEANINGS = (
    "bot/cluster/",
    "bot/consensus/",
    "bot/lab/simulation/",
    "bot/lab/sandbox/endpoints/",  # These answer in the words of GitHub's API.
    "bot/text/",
    "docs/dev/",
    "docs/upgrading.md",
)
"""Consensus has proposals, rounds and joint majorities. The readers of texts list the words that people write.

The pages for contributors use the names in the code, and the upgrade steps those of earlier versions.
"""

_NO_PROSE = re.compile(
    r"`[^`\n]*`|\]\([^)]*\)|<[^>\n]*>|%\(\w+\)s|\{\w[^{}]*\}"  # code, a link's target, a tag, a placeholder
    r"|/?ecos(-bot)? (help )?(adopt|orders)\b|[\w-]*([_/=]|\.(?=\w)|--)[\w./=-]*"  # a command, a name, an option
    r"|^## (adopt|orders)$|\[(adopt|orders)\b"  # the heading of a command, and a link to it
    r"|^\s*[a-z]+:(?= [\[{\"~-]| \w+$|$)"  # a key in a sample of YAML
    r"|\[[\w-]+(\|[\w-]+)+\]"  # the choices in a usage
    r'|"\w+":'  # a key in a sample of JSON
)
_JINJA = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}", re.DOTALL)
_JINJA_STRING = re.compile(r'"[^"\n]*"|\'[^\'\n]*\'')
_IS_SENTENCE = re.compile(r"\S \S|^[A-Z][a-z]+:?$")


def iter_python_texts(source: str, *, has_help: bool) -> Iterator[tuple[int, str]]:
    """Yield the strings of a module that are more than a key. Only the docstring of a command is shown to people."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {id(node.value) for node in nodes if isinstance(node, ast.Expr)}
    if has_help:
        commands = (node for node in nodes if isinstance(node, ast.FunctionDef) and node.decorator_list)
        shown = (node.body[0] for node in commands if "command" in ast.unparse(node.decorator_list[0]))
        docstrings -= {id(statement.value) for statement in shown if isinstance(statement, ast.Expr)}
    for node in nodes:
        is_string = isinstance(node, ast.Constant) and isinstance(node.value, str)
        if is_string and id(node) not in docstrings and _IS_SENTENCE.search(node.value):
            yield node.lineno, node.value


def strip_template(source: str) -> str:
    """Return a template with only the sentences of its tags. The lines keep their numbers."""

    def keep_sentences(tag: re.Match[str]) -> str:
        strings = [] if tag[0].startswith("{#") else [text[1:-1] for text in _JINJA_STRING.findall(tag[0])]
        return " " + " · ".join(filter(_IS_SENTENCE.search, strings)) + " " + "\n" * tag[0].count("\n")

    return _JINJA.sub(keep_sentences, source)


def iter_texts(path: Path) -> Iterator[tuple[int, str]]:
    source = path.read_text("utf-8")
    if path.suffix == ".py":
        yield from iter_python_texts(source, has_help="cli" in path.parts)
    elif path.parent.name == "french":
        yield from ((1, str(translation)) for translation in tomllib.loads(source).values())
    else:
        text = strip_template(source) if path.is_relative_to(ROOT / "bot") else source
        yield from enumerate(text.splitlines(), start=1)


def compile_words(words: dict[str, str]) -> re.Pattern[str]:
    groups = "|".join(f"(?P<word{number}>{pattern})" for number, pattern in enumerate(words))
    return re.compile(rf"(?<![\w-])(?:{groups})(?![\w-])", re.IGNORECASE)


_PATTERNS = {False: compile_words(ENGLISH), True: compile_words(FRENCH)}


def iter_retired_words(text: str, *, is_french: bool = False) -> Iterator[str]:
    """Yield each retired word in the prose of ``text``, with what to write instead."""
    advice = list((FRENCH if is_french else ENGLISH).values())
    if _PATTERNS[is_french].search(text):
        for match in _PATTERNS[is_french].finditer(_NO_PROSE.sub("·", text)):
            yield f"{match[0]!r}: write {advice[int(match.lastgroup.removeprefix('word'))]}"


def list_files(*paths: str) -> list[Path]:
    files = (file for path in paths for file in (ROOT / path, *sorted((ROOT / path).rglob("*"))))
    return [
        file
        for file in files
        if (file.suffix in {".py", ".md", ".html"} or file.name == "prompts.yaml" or file.parent.name == "french")
        and not file.relative_to(ROOT).as_posix().startswith(OTHER_MEANINGS)
    ]


def list_uses(*paths: str) -> list[str]:
    """List the retired words in the texts below ``paths``, each with its file and line."""
    return [
        f"{file.relative_to(ROOT).as_posix()}:{line}: {use}"
        for file in list_files(*paths)
        for line, text in iter_texts(file)
        for use in iter_retired_words(text, is_french=file.name.endswith(".fr.md") or file.parent.name == "french")
    ]


if __name__ == "__main__":
    sys.stdout.writelines(f"{use}\n" for use in list_uses(*sys.argv[1:]))
