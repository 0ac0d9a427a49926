"""Moves settings from one parsed file into another, and writes the result."""

import configparser
import io
from collections.abc import Callable

from bot.toolchains.unchecked import Table, as_table

Keys = tuple[str, ...]
"""The keys that lead from the top of a file to a value."""


def graft_settings(earlier: Table, new: Table, is_test_setting: Callable[[Keys], bool], parents: Keys = ()) -> Table:
    """Return ``new``, in which each test setting is as in ``earlier``, or absent as there."""
    grafted: dict[str, object] = {}
    for key in {**new, **earlier}:
        keys = (*parents, key)
        source = earlier if is_test_setting(keys) else new
        if isinstance(source.get(key, new.get(key, earlier.get(key))), dict):
            table = graft_settings(as_table(earlier, key), as_table(new, key), is_test_setting, keys)
            if table or key in source:
                grafted[key] = table
        elif key in source:
            grafted[key] = source[key]
    return grafted


def parse_ini(text: str) -> Table:
    """Return the sections of an INI file. Raises ValueError if it is malformed."""
    parser = _IniParser()
    try:
        parser.read_string(text)
    except configparser.Error as error:
        raise ValueError(error.message) from error
    return {section: dict(parser[section]) for section in parser.sections()}


def format_ini(sections: Table) -> str:
    parser = _IniParser()
    parser.read_dict({name: as_table(section) for name, section in sections.items()})
    stream = io.StringIO()
    parser.write(stream)
    return stream.getvalue()


class _IniParser(configparser.RawConfigParser):
    """A parser that keeps the case of keys, and treats ``[DEFAULT]`` like any section."""

    def __init__(self) -> None:
        super().__init__(strict=False, default_section="")

    def optionxform(self, optionstr: str) -> str:
        return optionstr
