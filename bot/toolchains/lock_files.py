"""Recognises lock files, also those of package managers that have no row in the table."""

import re

from bot.toolchains.node.pnpm_settings import SETTINGS_FILE
from bot.toolchains.table import TOOLCHAINS, is_manifest

_LOCK_FILES_OF_ROWS = {name for toolchain in TOOLCHAINS for name in toolchain.lock_files}
_OTHER_LOCK_FILE = re.compile(
    r"""bun\.lockb
    | ( yarn | bun | deno | poetry | pdm | pixi | Pipfile | Gemfile | composer | mix | rebar
      | pubspec | Podfile | flake | paket | conan | renv | Gopkg | Chart | stack\.yaml | MODULE\.bazel )\.lock
    | pylock\.([^.]+\.)?toml | conda-lock\.yml | packages\.lock\.json | (Package|Cartfile)\.resolved
    | (\w+-)?gradle\.lockfile | cabal\.project\.freeze | \.terraform\.lock\.hcl""",
    re.VERBOSE,
)


def is_lock_file(path: str) -> bool:
    name = path.rpartition("/")[2]
    return name in _LOCK_FILES_OF_ROWS or _OTHER_LOCK_FILE.fullmatch(name) is not None


def may_have_tried_versions(path: str) -> bool:
    """Return whether a move needs the text that its test install gave ``path``. Requirements may be compiled."""
    return is_lock_file(path) or path == SETTINGS_FILE or (is_manifest(path) and path.endswith(".txt"))
