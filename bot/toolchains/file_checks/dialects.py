"""Tells whether a new file that does not parse is simply meant for another parser than that of ecos.

It calls the parsers, so call this module in a process that has limits.
"""

import re
from collections.abc import Mapping

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.syntax import SyntaxFault, find_syntax_fault
from bot.toolchains.file_checks.text_file import (
    BeyondLimits,
    FileLanguage,
    TextFile,
    decode_file,
    get_language,
    is_markdown,
)

_PLACEHOLDER = r"""(?<!\$)\{\{(?:[-~ ]|[\w.$(/\#>]).{0,2000}?\}\} | \{%.{1,2000}?%\} | <%.{1,2000}?%>
    | \{\#[ -].{0,2000}?\#\} | \$\{\w+\}"""
_PLACEHOLDERS = re.compile(_PLACEHOLDER, re.VERBOSE | re.DOTALL)
_FILLING = "\0"
_LINE_OF_FILLINGS = re.compile(rf"(?m)^[ \t]*{_FILLING}[ \t{_FILLING}]*$")
_SETTINGS_OF_TEMPLATE = re.compile(r"\A---\n(?:.*\n){0,50}?---\n")
"""Jekyll fills in a file of any kind that begins so."""
_FOLDER_OF_AGENT = re.compile(r"(?:^|/)\.(?!changeset/)[^/]+/(?!\w+_TEMPLATE)")
"""Coding agents keep their files in hidden folders. Of other tools that do, two read front matter as YAML."""
_FILE_OF_PLUGIN = re.compile(r"(?:^|/)(?:SKILL\.md$|(?:agents|commands|skills)/)")
_SETTINGS_OF_AGENT = re.compile(r"(?:(?:(?!title:)[\w-]+:(?: .*)?|[ \t]+\S.*|- .*|#.*|[ \t]*)\n)*")
"""Plain lines of a key and a text. With a title, they are those of a site's page."""


def is_other_dialect(file: TextFile, fault: SyntaxFault) -> bool:
    """Return whether ``file``, which has ``fault``, shows by itself that ecos's parser is the wrong one for it."""
    return fault.is_own_limit or _is_template(file, fault) or _has_settings_of_agent(file)


def do_neighbours_fail(contents_by_path: Mapping[str, bytes]) -> bool:
    """Return whether most of these files do not parse. Pages without front matter do not count."""
    files = filter(None, (decode_file(path, content) for path, content in contents_by_path.items()))
    parsed = [file for file in files if (find_front_matter(file.text) if is_markdown(file.path) else file.text.strip())]
    return 2 * sum(map(_is_refused, parsed)) > len(parsed)


def _is_refused(file: TextFile) -> bool:
    try:
        return find_syntax_fault(file) is not None
    except BeyondLimits:
        return False


def _is_template(file: TextFile, fault: SyntaxFault) -> bool:
    """Return whether the parser has stumbled over a placeholder: once those are filled in, it gets further."""
    if _PLACEHOLDERS.search(file.path):
        return True
    text, count = _PLACEHOLDERS.subn(lambda placeholder: _FILLING + "\n" * placeholder[0].count("\n"), file.text)
    if not count:
        return False
    text = _LINE_OF_FILLINGS.sub("", text)
    if get_language(file.path) not in (None, FileLanguage.YAML) and _SETTINGS_OF_TEMPLATE.match(text):
        return True
    faults = (find_syntax_fault(file._replace(text=text.replace(_FILLING, value))) for value in ("x", "1", ""))
    return any(later is None or later.line > fault.line for later in faults)


def _has_settings_of_agent(file: TextFile) -> bool:
    """Return whether ``file`` has front matter for a coding agent, which takes all after a key's colon as its text."""
    block = find_front_matter(file.text) if is_markdown(file.path) else None
    if block is None:
        return False
    is_of_plugin = _FILE_OF_PLUGIN.search(file.path) and _SETTINGS_OF_AGENT.fullmatch(block.text)
    return bool(is_of_plugin or _FOLDER_OF_AGENT.search(file.path))
