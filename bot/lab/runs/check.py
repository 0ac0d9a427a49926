"""The test command of the scripted agent's repositories: ``python check.py``. To start fast, it imports little."""

import os
import sys

BROKEN = "BROKEN"
"""The tests fail while a file has this word, or a conflict marker."""


def _fails(text: str) -> bool:
    lines = text.split("\n")[:-1]
    marked = any(line.startswith(("<" * 7 + " ", ">" * 7 + " ")) for line in lines)
    return marked or "=" * 7 in lines or BROKEN in text


def check() -> int:
    code = 0
    for folder, folders, names in os.walk("."):
        folders[:] = [one for one in folders if one != ".git"]
        for path in (os.path.normpath(f"{folder}/{name}") for name in names):
            with open(path, encoding="utf-8", errors="replace") as file:  # noqa: PTH123 pathlib is slow to import
                if _fails(file.read()):
                    sys.stdout.buffer.write(f"FAILED {path}\n".encode())
                    code = 1
    return code


if __name__ == "__main__":
    sys.exit(check())
