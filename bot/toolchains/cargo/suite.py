"""How Rust projects keep their tests."""

import re
from collections.abc import Collection

from bot.basics.toml import load_toml
from bot.toolchains.cargo.inline_tests import restore_rust_tests
from bot.toolchains.cargo.reach import list_cargo_reach
from bot.toolchains.cargo.suite_output import READERS
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import Change, CommitFiles
from bot.toolchains.suites.conventions import InlineTests, SuiteConventions
from bot.toolchains.suites.settings import Keys, graft_settings
from bot.toolchains.toml_writing import format_toml

_INLINE_TEST = re.compile(r"#!?\[[^\]\n]{0,80}test\b|//[/!] *```")
_SETTING_KEYS = ("test", "doctest", "harness", "autotests", "default-members")


def _restore_manifest(earlier: str, new: str, _scripts: Collection[str]) -> str | None:
    def is_test_setting(keys: Keys) -> bool:
        return keys[0] in ("test", "lib", "package", "workspace") and keys[-1] in _SETTING_KEYS

    document = load_toml(new)
    grafted = graft_settings(load_toml(earlier), document, is_test_setting)
    return None if grafted == document else format_toml(grafted)


def _may_run_tests(_files: CommitFiles, _calls: Collection[Call]) -> bool:
    return True  # An alias or a task runner may hide the call of `cargo test`.


def _has_inline_tests(path: str, change: Change) -> bool:
    commits = (change.before, change.after)
    return path.endswith(".rs") and any(_INLINE_TEST.search(files.read_text(path)) for files in commits)


def _restore_inline_tests(path: str, change: Change) -> str | None:
    others = (change.after.read_text(other) for other in change.changed if other != path and other.endswith(".rs"))
    return restore_rust_tests(change.before.read_text(path), change.after.read_text(path), others)


RUST_SUITE = SuiteConventions(
    source_suffixes=(".rs",),
    configuration_patterns=("nextest.toml", ".cargo/config.toml", ".cargo/config"),
    mixed_files={"Cargo.toml": _restore_manifest},
    package_manifests=("Cargo.toml",),
    tools=("cargo",),
    reach={"cargo": list_cargo_reach},
    test_call_patterns=("cargo test",),
    readers=READERS,
    inline_tests=InlineTests(_may_run_tests, _has_inline_tests, _restore_inline_tests),
    test_heading_pattern=r"#\[(?:\w+::)*test\b.*\]\s+(?:#\[.*\]\s+)*(?:pub )?(?:async )?fn (?P<name>\w+)",
)
