"""Tests the creation of the data folder and of the operator token in it."""

from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.config.folder import get_operator_token_path, make_data_folder, renew_operator_token


def test_uncreatable_data_folder_error_explains_the_fix() -> None:
    with pytest.raises(Misconfigured) as refused:
        make_data_folder(Path("/proc/x"))

    assert str(refused.value) == (
        "ECOS_DATA_DIR: /proc/x cannot be made (No such file or directory): "
        "name a folder that the bot may make and fill"
    )


def test_operator_token_is_regenerated_at_each_start_and_readable_only_by_owner(tmp_path: Path) -> None:
    first, second = renew_operator_token(tmp_path), renew_operator_token(tmp_path)

    assert first != second == get_operator_token_path(tmp_path).read_text()
    assert get_operator_token_path(tmp_path).stat().st_mode & 0o777 == 0o600
