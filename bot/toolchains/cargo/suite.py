"""How Rust projects keep their tests."""

import re
import tomllib
from collections.abc import Collection

from bot.toolchains.cargo.reach import list_cargo_reach
from bot.toolchains.cargo.suite_output import READERS
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import Change, FileRole
from bot.toolchains.suites.conventions import SuiteConventions
from bot.toolchains.suites.settings import Keys, graft_settings
from bot.toolchains.toml_writing import format_toml

_INLINE_TEST = re.compile(r"#!?\[[^\]\n]{0,80}test\b|//[/!] *```")
_SETTING_KEYS = ("test", "doctest", "harness", "autotests", "default-members")


def _restore_manifest(earlier: str, new: str, _scripts: Collection[str]) -> str | None:
    def is_test_setting(keys: Keys) -> bool:
        return keys[0] in ("test", "lib", "package", "workspace") and keys[-1] in _SETTING_KEYS

    document = tomllib.loads(new)
    grafted = graft_settings(tomllib.loads(earlier), document, is_test_setting)
    return None if grafted == document else format_toml(grafted)


def _refine_role(path: str, role: FileRole, change: Change, _calls: Collection[Call]) -> FileRole:
    is_source = role is FileRole.CODE and path.endswith(".rs")
    if is_source and _INLINE_TEST.search(change.before.read_text(path) + change.after.read_text(path)):
        return FileRole.UNTOLD
    return role


RUST_SUITE = SuiteConventions(
    source_suffixes=(".rs",),
    configuration_patterns=("nextest.toml", ".cargo/config.toml", ".cargo/config"),
    mixed_files={"Cargo.toml": _restore_manifest},
    package_manifests=("Cargo.toml",),
    tools=("cargo",),
    reach={"cargo": list_cargo_reach},
    test_call_patterns=("cargo test",),
    readers=READERS,
    refine_role=_refine_role,
)
