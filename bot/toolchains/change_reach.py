"""Decides from its paths which dependents of a repository a change can reach. A path in doubt reaches all."""

import re
from collections.abc import Collection

from bot.basics.vocabulary import ChangeReach
from bot.toolchains.earlier_suite.layout import SOURCE_SUFFIXES, Layout
from bot.toolchains.project_folders import DOCUMENT_FOLDERS
from bot.toolchains.suites.change import FileRole
from bot.toolchains.table import is_manifest

_GITHUB_SETTINGS = re.compile(
    r"""\.github/(?: dependabot\.ya?ml | CODEOWNERS | FUNDING\.yml | ecos\.yml
    | (?:ISSUE|PULL_REQUEST)_TEMPLATE(?:\.md|/.+) )""",
    re.VERBOSE | re.IGNORECASE,
)
_AUTOMATION = (".github/workflows/", ".github/actions/", ".githooks/", ".husky/", ".pre-commit-config.yaml")
_ROOT_DOCUMENT = re.compile(
    r"(?i)(?:readme|change(?:s|log)|history|news|contributing|code_of_conduct|security|support|governance"
    r"|architecture|agents)"
    r"(?:[._-]\w\w)?\.(?:md|rst|adoc)"
)
_DOCUMENT_SUFFIXES = (".md", ".mdx", ".rst", ".adoc", ".png", ".jpg", ".gif", ".svg")
_CERTAIN_TEST = re.compile(r"test/.+|(?:.+/)?(?:tests|__tests__|testdata)/.+|.+_test\.go|.+\.(?:test|spec)\.\w+")
"""A name alone, such as ``test_client.py``, may be a part of the product."""


def find_change_reach(paths: Collection[str]) -> ChangeReach:
    """Return whom a change of ``paths`` can reach. They must be all paths, also the former ones of renamed files."""
    layout = Layout(paths)
    files = [path for path in paths if not _GITHUB_SETTINGS.fullmatch(path)]
    if not paths or not all(_is_outside_packages(path, layout) for path in files):
        return ChangeReach.ALL_USERS
    return ChangeReach.CHECKOUTS if files else ChangeReach.NO_USER


def _is_outside_packages(path: str, layout: Layout) -> bool:
    """Return whether ``path`` is a test, a document, a workflow or a hook, which no user of a package runs."""
    if path.startswith(_AUTOMATION) or _ROOT_DOCUMENT.fullmatch(path):
        return True
    if is_manifest(path) and not path.endswith(SOURCE_SUFFIXES):  # It may be that of a package or a workspace.
        return False
    if path.partition("/")[0] in DOCUMENT_FOLDERS and path.endswith(_DOCUMENT_SUFFIXES):
        return True
    return bool(_CERTAIN_TEST.fullmatch(path)) and layout.find_role(path) in (FileRole.TEST, FileRole.CONFIGURATION)
