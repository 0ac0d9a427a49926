"""Defines the searches by which a person chooses repositories: for a file, a language or a text. Pure."""

from collections.abc import Iterable, Mapping
from enum import StrEnum
from fnmatch import fnmatchcase
from pathlib import PurePosixPath


class SearchKind(StrEnum):
    FILE = "file"
    LANGUAGE = "language"
    TEXT = "text"


QUOTES = {'"': '"', "'": "'", "`": "`", "“": "”", "‘": "’", "«": "»"}
"""The closing quote for each opening one."""
QUOTED_VALUE = "(?:{})".format("|".join(f"{opening}[^{closing}\n]*{closing}" for opening, closing in QUOTES.items()))
"""The regular expression for a text in quotes."""
EXTENSIONS_BY_LANGUAGE = {
    "bash": (".sh", ".bash"),
    "batch": (".bat", ".cmd"),
    "c": (".c",),
    "c#": (".cs",),
    "c++": (".cpp", ".cc", ".cxx", ".hpp"),
    "clojure": (".clj", ".cljs"),
    "css": (".css", ".scss", ".less"),
    "dart": (".dart",),
    "elixir": (".ex", ".exs"),
    "erlang": (".erl",),
    "f#": (".fs",),
    "fortran": (".f", ".f90"),
    "go": (".go",),
    "groovy": (".groovy",),
    "haskell": (".hs",),
    "html": (".html", ".htm"),
    "java": (".java",),
    "javascript": (".js", ".jsx", ".mjs", ".cjs"),
    "julia": (".jl",),
    "jupyter": (".ipynb",),
    "kotlin": (".kt", ".kts"),
    "latex": (".tex",),
    "lua": (".lua",),
    "markdown": (".md",),
    "nix": (".nix",),
    "ocaml": (".ml",),
    "perl": (".pl", ".pm"),
    "php": (".php",),
    "powershell": (".ps1", ".psm1"),
    "python": (".py",),
    "r": (".r",),
    "ruby": (".rb",),
    "rust": (".rs",),
    "scala": (".scala",),
    "shell": (".sh", ".bash", ".zsh"),
    "sql": (".sql",),
    "svelte": (".svelte",),
    "swift": (".swift",),
    "terraform": (".tf",),
    "typescript": (".ts", ".tsx", ".mts", ".cts"),
    "vue": (".vue",),
    "yaml": (".yml", ".yaml"),
    "zig": (".zig",),
}
INTERPRETERS_BY_LANGUAGE = {
    "bash": ("bash", "sh"),
    "javascript": ("node",),
    "lua": ("lua",),
    "perl": ("perl",),
    "php": ("php",),
    "python": ("python",),
    "ruby": ("ruby",),
    "shell": ("bash", "dash", "ksh", "sh", "zsh"),
}
"""The programs that the first line of a script may name."""
_LANGUAGES_BY_SHORT_NAME = {"cpp": "c++", "csharp": "c#", "golang": "go", "js": "javascript", "ts": "typescript"}


def is_search(word: str) -> bool:
    return word.lower().startswith(tuple(f"{kind}:" for kind in SearchKind))


def find_language(name: str) -> str | None:
    """Return the key of ``EXTENSIONS_BY_LANGUAGE`` that ``name`` means, if there is one."""
    language = _LANGUAGES_BY_SHORT_NAME.get(name.lower(), name.lower())
    return language if language in EXTENSIONS_BY_LANGUAGE else None


def has_language(paths: Iterable[str], name: str) -> bool:
    extensions = EXTENSIONS_BY_LANGUAGE.get(find_language(name) or "", ())
    return any(path.lower().endswith(extensions) for path in paths)


def list_interpreters(name: str) -> tuple[str, ...]:
    return INTERPRETERS_BY_LANGUAGE.get(find_language(name) or "", ())


def has_script(first_lines: Mapping[str, str], name: str) -> bool:
    """Return whether a file without an extension is in the language ``name``. ``first_lines`` has a ``#!`` by path."""
    lines = (line for path, line in first_lines.items() if not PurePosixPath(path).suffix)
    programs = {word.rpartition("/")[2].rstrip("0123456789.") for line in lines for word in line[2:].split()}
    return not programs.isdisjoint(list_interpreters(name))


def has_file(paths: Iterable[str], pattern: str) -> bool:
    """Return whether ``pattern``, which begins at the repository's root, is one of ``paths`` or a folder of one.

    As in git, ``*`` also stands for slashes, and ``**/`` for any folders or none.
    """
    pattern = pattern.replace("\\", "/").removeprefix("./").strip("/")
    pattern = pattern.replace("[", "[[]")  # Web frameworks have files such as `[id].tsx`.
    forms = {form for file in (pattern, pattern.replace("**/", "")) for form in (file, f"{file}/*")}
    return any(fnmatchcase(path, form) for path in paths for form in forms)
