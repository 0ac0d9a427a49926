"""Reads the file that configures a member of a PBFT group."""

from pathlib import Path

from bot.config.pbft import PbftFile, read_member_file


def read_pbft_member_file(path: Path | str) -> PbftFile:
    file = read_member_file(Path(path))
    assert isinstance(file, PbftFile)
    return file
