"""Recognises lock files, also those of package managers that have no row in the table."""

import re

_LOCK_FILE_NAME = re.compile(
    r"""package-lock\.json | npm-shrinkwrap\.json | pnpm-lock\.yaml | bun\.lockb | go\.(work\.)?sum
    | ( yarn | bun | deno | uv | poetry | pdm | pixi | Pipfile | Cargo | Gemfile | composer | mix | rebar
      | pubspec | Podfile | flake | paket | conan | renv | Gopkg | Chart | stack\.yaml | MODULE\.bazel )\.lock
    | pylock\.([^.]+\.)?toml | conda-lock\.yml | packages\.lock\.json | (Package|Cartfile)\.resolved
    | (\w+-)?gradle\.lockfile | cabal\.project\.freeze | \.terraform\.lock\.hcl""",
    re.VERBOSE,
)


def is_lock_file(path: str) -> bool:
    return _LOCK_FILE_NAME.fullmatch(path.rpartition("/")[2]) is not None
