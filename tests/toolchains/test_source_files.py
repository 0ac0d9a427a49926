"""Which files of a library may name a source."""

from bot.toolchains.source_files import select_source_files


def test_settings_above_a_very_deep_package_are_selected():
    paths = {"pip.conf", "a/uv.toml", "b/uv.toml"}

    assert select_source_files(paths, ["a/" * 2000 + "a"], {}) == {"pip.conf", "a/uv.toml"}
