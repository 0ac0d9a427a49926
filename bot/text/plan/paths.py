"""Tells from the path of a file whether it is a plan, by the usual places and names."""

import re

from bot.text.lazy_pattern import compile_lazily

_PLANNING_TOOL_PATH = compile_lazily(
    r"(?P<above>(?:[^/]+/)*?)(?:"
    r"specs/[0-9][^/]*/tasks\.md"  # spec-kit
    r"|\.kiro/specs/[^/]+/tasks\.md"
    r"|openspec/changes/[^/]+/tasks\.md"
    r"|\.?backlog/tasks/[^/]+ - [^/]+\.md"
    r")"
)
_PLAN_FOLDER = compile_lazily(
    r"(?:docs?/)?(?:prds?|prd-moc|moc|epics?|intents?|roadmaps?)/", re.IGNORECASE
)
_PLAN_NAME = compile_lazily(
    r"(?i:prd(?:[-_ ].*)?|epic[-_ ]?[0-9].*|roadmap)"
    r"|(?:EPIC|MOC|INTENT|ROADMAP)[-_ ].*"
    r"|.*-MASTER"
)
_EXCLUDED_FOLDER = compile_lazily(
    r"[._]?(?:archive[ds]?|templates?|mod[eè]les?|adrs?|examples?|fixtures|testdata|tests?|node_modules|vendor)"
    r"|\.github|\.specify",
    re.IGNORECASE,
)
_ARCHIVE_FOLDER = compile_lazily(r"[._]?archive[ds]?", re.IGNORECASE)
_NUMBERED_PLAN = compile_lazily(r"(?:prd|moc|epic|intent)[-_ ]?0*[1-9]", re.IGNORECASE)
_PLAN_KIND_WORDS = frozenset(
    ("prd", "prds", "moc", "epic", "epics", "intent", "intents", "roadmap")
)
_NON_PLAN_WORDS = frozenset(
    ("index", "readme", "template", "modele", "modèle", "adr", "archive", "archived")
)


def is_plan_path(path: str) -> bool:
    """Return whether people usually keep a plan at ``path``. Templates, archives, indexes and decision
    records are not plans.
    """
    if not path.isprintable() or not path.lower().endswith(".md"):
        return False
    if tool_match := _PLANNING_TOOL_PATH.fullmatch(path):
        return not _has_excluded_folder(tool_match["above"])
    folders, _, name = path.rpartition("/")
    stem = name[: -len(".md")]
    if _has_excluded_folder(folders) or _is_non_plan_file_name(stem):
        return False
    return bool(_PLAN_FOLDER.match(path) or _PLAN_NAME.fullmatch(stem))


def is_archived_path(path: str) -> bool:
    return any(map(_ARCHIVE_FOLDER.fullmatch, path.split("/")[:-1]))


def _has_excluded_folder(folders: str) -> bool:
    return any(_EXCLUDED_FOLDER.fullmatch(folder) for folder in folders.split("/"))


def _is_non_plan_file_name(stem: str) -> bool:
    """Return whether a file's name says that it is not a plan, but for example an index or a template.

    ``PRD-000-index`` says so, while ``PRD-012-search-index`` is a plan about an index.
    """
    words = re.findall(r"[^\W\d_]+", stem.casefold())
    subject = [word for word in words if word not in _PLAN_KIND_WORDS]
    if not subject:
        return False
    if _NUMBERED_PLAN.match(stem):
        return stem.casefold().endswith(".template")
    return subject[0] in _NON_PLAN_WORDS or subject[-1] in _NON_PLAN_WORDS
