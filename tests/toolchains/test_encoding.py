"""Manifests are read and written back in the encoding that their tool accepts."""

import pytest

from bot.toolchains.encoding import decode_manifest, encode_manifest
from bot.toolchains.table import find_pin, get_toolchain
from bot.toolchains.toolchain import Library, ProjectFiles

LIBRARY = Library("acme/lib", ProjectFiles(texts={"pyproject.toml": '[project]\nname = "lib"\n'}))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_pin_in_requirements_moves_and_the_file_keeps_its_encoding(encoding):
    path = "requirements.txt"
    content = "lib==1.0.0\r\nsix==1.16.0\r\n".encode(encoding)
    files = ProjectFiles(names={path}, texts={path: decode_manifest(path, content)})

    move = get_toolchain("pip").plan_move(files, find_pin(files, LIBRARY), "1.1.0")

    expected = "lib==1.1.0\r\nsix==1.16.0\r\n".encode(encoding)
    assert encode_manifest(path, move.edits[path], content) == expected
