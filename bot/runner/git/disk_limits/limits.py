"""Reads what git has found out about a disk when it made a clone there. Pure."""

import re
from dataclasses import dataclass
from typing import Self


@dataclass(frozen=True, slots=True)
class DiskLimits:
    """What a disk cannot hold of a commit."""

    ignores_case: bool = False
    decomposes_accents: bool = False
    lacks_executable_bit: bool = False
    lacks_links: bool = False

    @classmethod
    def from_git_config(cls, config: str) -> Self:
        settings = dict(re.findall(r"(\w+) = (\w+)", config.lower()))
        return cls(
            ignores_case=settings.get("ignorecase") == "true",
            decomposes_accents=settings.get("precomposeunicode") == "true",
            lacks_executable_bit=settings.get("filemode") == "false",
            lacks_links=settings.get("symlinks") == "false",
        )
