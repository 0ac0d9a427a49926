"""Lists the project's own text files, for the tests that check all of them."""

import os
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).parents[1]
GENERATED_OR_FOREIGN = {
    ".git",  # a folder; a file in a further work tree
    ".venv",
    ".venv-crew",
    ".conformance",
    ".peers",
    ".clients",
    ".redis",
    ".etcd",
    ".fuzz",
    ".hypothesis",
    "node_modules",
    "__pycache__",
}


def get_project_relative_path(file: Path) -> str:
    return file.relative_to(ROOT).as_posix()


def iter_project_text_files() -> Iterator[tuple[Path, str]]:
    """Yield the path and text of each UTF-8 file in the project, except in generated and third-party folders."""
    for folder, folders, names in os.walk(ROOT):
        folders[:] = [f for f in folders if f not in GENERATED_OR_FOREIGN and not f.endswith("_cache")]
        for file in (Path(folder, name) for name in names if name not in GENERATED_OR_FOREIGN):
            try:
                yield file, file.read_text("utf-8")
            except UnicodeDecodeError:
                continue
