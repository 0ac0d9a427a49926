"""Tells from the path of a file whether it is a plan, by the usual places and names."""

import re

from bot.text.lazy_pattern import compile_lazily

PLAN_PATHS_VERSION = 2
"""The version of these rules. Raise it when they change, so that each repository's files are listed again."""

_PLANNING_TOOL_PATH = compile_lazily(
    r"(?P<above>(?:[^/]+/)*?)(?:"
    r"specs/[0-9][^/]*/tasks\.md"  # spec-kit
    r"|\.kiro/specs/[^/]+/tasks\.md"
    r"|openspec/changes/[^/]+/tasks\.md"
    r"|\.?backlog/tasks/[^/]+ - [^/]+\.md"
    r"|\.cursor/plans/[^/]+\.plan\.md"
    r"|\.planning/(?:phases|quick)/[^/]+/(?:[^/]+-)?PLAN\.md"  # GSD
    r")"
)
_AGENT_FOLDER_PATH = compile_lazily(
    r"(?:[^/]+/)*?(?:"
    r"(?:\.[^/]+|docs?|docs?/superpowers)/plans/(?P<plan>.+)"
    r"|(?:docs?/stories|_bmad-output/implementation-artifacts)/(?P<story>.+)"
    r")\.md",
    re.IGNORECASE,
)
"""Matches a file in a folder where agents save plans under any name, together with notes about them."""
_STORY_NAME = compile_lazily(r"(?:[a-z]+[-_. ]?)?[0-9]|(?:story|(?:tech-)?spec)[-_. ]|.*\.story$", re.IGNORECASE)
_PLAN_PLACE = compile_lazily(
    r"(?:docs?/)?(?:prds?|prd-moc|moc|epics?|intents?|roadmaps?)/|(?:docs?/)?(?:todo|plan)\.md$", re.IGNORECASE
)
_PLAN_NAME = compile_lazily(
    r"(?i:prd(?:[-_ ].*)?|epic[-_ ]?[0-9].*|roadmap)"
    r"|PLAN|TODO"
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
_PLAN_KIND_WORDS = frozenset(("prd", "prds", "moc", "epic", "epics", "intent", "intents", "roadmap"))
_NON_PLAN_WORDS = frozenset(("index", "readme", "template", "modele", "modèle", "adr", "archive", "archived"))
_NOTE_WORDS = frozenset(("research", "retro", "retrospective", "handoff", "summary", "summaries", "design"))
"""The last words of the names of files and folders that accompany a plan."""
_NOTE_OR_FEATURE_WORDS = frozenset(("notes", "findings", "feedback", "report", "reports", "review", "reviews"))
"""Words that name a note if they stand alone, but a feature in a name such as ``sales-report``."""
_FINISHED_FOLDERS = frozenset(("done", "completed"))
_GENERIC_WORDS = _NON_PLAN_WORDS | _NOTE_WORDS | _NOTE_OR_FEATURE_WORDS | {"agents", "claude", "context", "status"}
"""Words that name no plan if they are all that a file's name says."""
_FILLER_WORDS = frozenset(("plan", "story", "code", "validation", "implementation", "completion"))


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
    if _has_excluded_folder(folders):
        return False
    if agent_match := _AGENT_FOLDER_PATH.fullmatch(path):
        return _is_plan_in_agent_folder(
            agent_match["plan"] or agent_match["story"], is_story=bool(agent_match["story"])
        )
    if _is_non_plan_file_name(stem):
        return False
    return bool(_PLAN_PLACE.match(path) or _PLAN_NAME.fullmatch(stem))


def is_archived_path(path: str) -> bool:
    return any(map(_ARCHIVE_FOLDER.fullmatch, path.split("/")[:-1]))


def _has_excluded_folder(folders: str) -> bool:
    return any(_EXCLUDED_FOLDER.fullmatch(folder) for folder in folders.split("/"))


def _is_plan_in_agent_folder(inner_path: str, *, is_story: bool) -> bool:
    """Return whether a file is a plan or story, by its path within the agent's folder and without ``.md``."""
    *folders, stem = inner_path.split("/")
    if any(folder.casefold() in _FINISHED_FOLDERS or _names_note(folder) for folder in folders):
        return False
    subject = set(_list_words(stem)) - _FILLER_WORDS
    if subject and subject <= _GENERIC_WORDS:
        return False
    # After a date or a number comes the subject, which may well be a search index or an email template.
    is_numbered = stem[:1].isdigit()
    if not is_numbered and _is_non_plan_file_name(stem):
        return False
    if is_story and not (_STORY_NAME.match(stem) or _PLAN_NAME.fullmatch(stem)):
        return False
    return (is_story and is_numbered) or not _names_note(stem)


def _names_note(name: str) -> bool:
    """Return whether a file or folder is named like research, a summary or another note about a plan."""
    words = _list_words(name)
    if len(words) == 1 and words[0] in _NOTE_OR_FEATURE_WORDS:
        return True
    return words[:1] == ["research"] or not _NOTE_WORDS.isdisjoint(words[-1:])


def _list_words(name: str) -> list[str]:
    return re.findall(r"[^\W\d_]+", name.casefold())


def _is_non_plan_file_name(stem: str) -> bool:
    """Return whether a file's name says that it is not a plan, but for example an index or a template.

    ``PRD-000-index`` says so, while ``PRD-012-search-index`` is a plan about an index.
    """
    subject = [word for word in _list_words(stem) if word not in _PLAN_KIND_WORDS]
    if not subject:
        return False
    if _NUMBERED_PLAN.match(stem):
        return stem.casefold().endswith(".template")
    return subject[0] in _NON_PLAN_WORDS or subject[-1] in _NON_PLAN_WORDS
