"""Provides a fake ``gh`` program."""

from pathlib import Path


def fake_gh(folder: Path, script: str) -> None:
    (folder / "gh").write_text(f"#!/bin/sh\n{script}\n")
    (folder / "gh").chmod(0o755)
