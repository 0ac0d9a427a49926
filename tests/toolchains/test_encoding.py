"""Manifests are read and written back in the encoding that their tool accepts."""

from pathlib import PurePath

import pytest

from bot.toolchains.encoding import decode_manifest, encode_manifest
from bot.toolchains.table import find_pins, get_toolchain
from bot.toolchains.toolchain import Library, MoveRequest, MoveTarget, ProjectFiles

LIBRARY = Library("acme/lib", ProjectFiles(texts={"pyproject.toml": '[project]\nname = "lib"\n'}))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_pin_in_requirements_moves_and_the_file_keeps_its_encoding(encoding):
    path = "requirements.txt"
    content = "lib==1.0.0\r\nsix==1.16.0\r\n".encode(encoding)
    files = ProjectFiles(names={path}, texts={path: decode_manifest(path, content)})

    targets = [MoveTarget(pin, LIBRARY, "1.1.0") for pin in find_pins(files, LIBRARY)]
    move = get_toolchain("pip").prepare_moves(MoveRequest(PurePath(), files, (), targets))

    expected = "lib==1.1.0\r\nsix==1.16.0\r\n".encode(encoding)
    assert encode_manifest(path, move.edits[path], content) == expected
