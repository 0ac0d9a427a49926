"""Recognises the linters that rewrite files because of their settings, although their call only asks to check."""

import posixpath
import re
from collections.abc import Iterator
from typing import NamedTuple

from bot.toolchains.proposals.programs import NODE_MANAGERS, get_program, list_operands, unwrap_call
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles


class _Setting(NamedTuple):
    """How a linter is told to fix what it finds."""

    file_names: tuple[str, ...]
    pattern: str = r"""(?<![\w-])fix(?:-only)?["']? *[=:] *true"""
    overriding_options: tuple[str, ...] = ()
    """The options with which it only checks all the same."""


_SETTINGS_BY_PROGRAM = {
    "ruff": _Setting(("pyproject.toml", "ruff.toml", ".ruff.toml"), overriding_options=("--no-fix", "--diff")),
    "codespell": _Setting(("pyproject.toml", "setup.cfg", ".codespellrc"), r"\bwrite-changes *=(?! *false)"),
    **dict.fromkeys(
        ("autoflake", "autopep", "docformatter"),
        _Setting(("pyproject.toml", "setup.cfg", "tox.ini"), r"\bin[-_]place *= *(?i:true)", ("--check",)),
    ),
    "stylelint": _Setting(
        (
            "package.json",
            *(f".stylelintrc{ending}" for ending in ("", ".json", ".yaml", ".yml", ".js", ".cjs", ".mjs")),
            *(f"stylelint.config.{ending}" for ending in ("js", "cjs", "mjs", "ts")),
        )
    ),
    "markdownlint-cli": _Setting(
        ("package.json", *(f".markdownlint-cli2.{ending}" for ending in ("jsonc", "yaml", "cjs", "mjs")))
    ),
    "golangci-lint": _Setting(
        tuple(f".golangci.{ending}" for ending in ("yml", "yaml", "toml", "json")), overriding_options=("--fix=false",)
    ),
}
_COMMENT = re.compile(r"(?m)^[ \t]*(?:#|//).*")
_EXTENDED_FILE = re.compile(r"""\bextend *= *["']([^"'\n]+)""")


def is_set_to_rewrite(call: Call, files: CommitFiles) -> bool:
    """Return whether ``call`` starts a linter whose settings let it change files."""
    call = unwrap_call(call)
    if get_program(call) in NODE_MANAGERS and (operands := list_operands(call)):
        call = call.skip_words(call.words.index(operands[0], 1))
    setting = _SETTINGS_BY_PROGRAM.get(get_program(call))
    # `ruff format` has a rule of its own, and does not read that setting.
    if setting is None or call.words[1:2] == ("format",):
        return False
    text = _COMMENT.sub("", "\n".join((*call.words, *_read_settings(call, setting, files))))
    found = re.findall(setting.pattern, text)
    is_overridden = any(option in call.words for option in setting.overriding_options)
    # ruff's `fix-only` holds despite `--no-fix`.
    return any(not is_overridden or ("-only" in words and "--diff" not in call.words) for words in found)


def _read_settings(call: Call, setting: _Setting, files: CommitFiles) -> Iterator[str]:
    """Yield the text of each file that ``call`` names, that lies in its folder or above, or that one extends."""
    parts = call.folder.split("/") if call.folder else []
    paths = [posixpath.join(*parts[:depth], name) for depth in range(len(parts) + 1) for name in setting.file_names]
    paths += map(call.locate, call.list_values(("--config", "-c", "--toml")))
    for path in paths:
        text = files.read_text(path)
        extended = map(Call((), posixpath.dirname(path)).locate, _EXTENDED_FILE.findall(text))
        paths += sorted({*extended} - {*paths})
        yield text
