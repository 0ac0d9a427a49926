"""A file is erased even while a program has it open."""

from bot.system.erasure import Eraser


def test_open_file_is_unreadable_at_once_and_gone_after_a_restart(tmp_path):
    file = tmp_path / "attempt" / "text.log"
    file.parent.mkdir()
    file.write_text("A password")

    with file.open():
        Eraser(tmp_path).erase(file.parent)
        assert not file.exists() or file.read_text() == ""
    Eraser(tmp_path)

    assert not [*tmp_path.iterdir()]
