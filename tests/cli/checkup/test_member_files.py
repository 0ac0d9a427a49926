"""``ecos wazaa`` tells the files of a group's members from other YAML files in their folder."""

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.checkup.architecture import _read_member_files


def test_other_file_is_skipped_whatever_its_encoding(tmp_path):
    (tmp_path / "notes.yml").write_bytes("title: café\n".encode("cp1252"))

    assert _read_member_files(tmp_path) == {}


def test_member_file_with_mixed_encodings_is_refused_by_name(tmp_path):
    (tmp_path / "a.yml").write_bytes("name: a\r\nfounder: true\r\n".encode("utf-16") + b"# my note\n")

    with pytest.raises(Misconfigured, match=r"a\.yml: from line 3 on, UTF-8 and UTF-16 are mixed"):
        _read_member_files(tmp_path)
