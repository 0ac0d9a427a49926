"""Tests how a copy is compared with its source, and what is written."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.record.previews import CopySource, CopyState
from bot.runner.copies.errors import Obstacle, RefusalReason
from bot.runner.copies.line_ends import digest_content
from bot.runner.copies.paths import find_obstacle, is_safe_path, list_folders, tidy_path
from bot.runner.copies.rules import RegularFile, SourceFiles, TargetFiles, judge_copy
from tests.english_words import list_english_lines

EQUAL, BEHIND, MISSING, CHANGED = CopyState.EQUAL, CopyState.BEHIND, CopyState.MISSING, CopyState.CHANGED
OLD, NEW = "# vérifie\nold\n".encode(), "# vérifie\nnew\n".encode()
PICTURE = b"\x89PNG\r\n\x1a\n\0\n"


def with_crlf(content):
    return content.replace(b"\n", b"\r\n")


def build_source(histories, *, is_executable=False):
    """Build a source from the versions of each path, oldest first. A last version of None deletes the file."""
    files = {path: RegularFile(versions[-1], is_executable) for path, versions in histories.items() if versions[-1]}
    digests = {path: {*map(digest_content, filter(None, versions))} for path, versions in histories.items()}
    return SourceFiles(CopySource(7, "hooks"), files, digests)


def judge(histories, present, **attributes):
    files = {path: RegularFile(content) for path, content in present.items() if content is not None}
    return judge_copy(build_source(histories), TargetFiles(files, **attributes))


@pytest.mark.parametrize(
    ("versions", "present", "state", "written"),
    [
        ([OLD, NEW], NEW, EQUAL, None),
        ([OLD, NEW], with_crlf(NEW), EQUAL, None),
        ([OLD, with_crlf(NEW)], NEW, EQUAL, None),
        ([OLD, NEW], OLD, BEHIND, NEW),
        ([OLD, NEW], with_crlf(OLD), BEHIND, with_crlf(NEW)),
        ([with_crlf(OLD), with_crlf(NEW)], OLD, BEHIND, NEW),
        ([b"a\nb\nc\n", NEW], b"a\r\nb\nc\r\n", BEHIND, with_crlf(NEW)),
        ([b"one line", with_crlf(NEW)], b"one line", BEHIND, with_crlf(NEW)),
        ([OLD, NEW], None, MISSING, NEW),
        ([with_crlf(NEW)], None, MISSING, with_crlf(NEW)),
        ([OLD, NEW], with_crlf(NEW + b"mine\n"), CHANGED, with_crlf(NEW)),
        ([OLD, NEW], b"# verifie\nnew\n", CHANGED, NEW),
        ([OLD, NEW], NEW.decode().encode("cp1252"), CHANGED, NEW),
        ([OLD, NEW], b"", CHANGED, NEW),
        ([PICTURE], PICTURE, EQUAL, None),
        ([PICTURE], PICTURE.replace(b"\r\n", b"\n"), CHANGED, PICTURE),
        ([OLD, PICTURE], with_crlf(OLD), BEHIND, PICTURE),
        ([b"\1\2\n"], b"\1\2\r\n", CHANGED, b"\1\2\n"),
        ([b"%PDF-1.4\n"], b"%PDF-1.4\r\n", CHANGED, b"%PDF-1.4\n"),
    ],
)
def test_file_is_judged_without_line_ends_and_keeps_its_own(versions, present, state, written):
    outcome = judge({"hook": versions}, {"hook": present})
    assert outcome.state is state
    assert outcome.written == ({"hook": RegularFile(written)} if written else {})


@pytest.mark.parametrize(
    ("present", "attribute", "written"),
    [
        (None, "text_paths", NEW),
        (with_crlf(OLD), "text_paths", with_crlf(NEW)),
        (OLD, "binary_paths", with_crlf(NEW)),
        (NEW, "binary_paths", with_crlf(NEW)),
    ],
)
def test_attributes_of_the_target_decide_the_line_ends_of_new_and_binary_files(present, attribute, written):
    outcome = judge({"hook": [OLD, with_crlf(NEW)]}, {"hook": present}, **{attribute: {"hook"}})
    assert outcome.written == {"hook": RegularFile(written)}


@pytest.mark.parametrize(("in_source", "in_target"), [(True, False), (False, True), (False, False)])
def test_copy_is_executable_if_the_source_or_the_present_file_is(in_source, in_target):
    source = build_source({"hook": [OLD, NEW]}, is_executable=in_source)
    outcome = judge_copy(source, TargetFiles({"hook": RegularFile(OLD, in_target)}))
    assert outcome.written["hook"].is_executable == (in_source or in_target)


@pytest.mark.parametrize(
    ("present", "state", "written", "deleted"),
    [
        ({"a": NEW, "b": NEW}, EQUAL, "", ""),
        ({"a": NEW, "b": NEW, "own": OLD}, EQUAL, "", ""),
        ({"a": NEW, "b": NEW, "gone": b"mine\n"}, EQUAL, "", ""),
        ({"a": NEW, "b": NEW, "gone": with_crlf(OLD)}, BEHIND, "", "gone"),
        ({"a": OLD, "b": NEW}, BEHIND, "a", ""),
        ({"a": NEW}, BEHIND, "b", ""),
        ({"gone": OLD}, BEHIND, "a b", "gone"),
        ({"a": OLD, "b": OLD}, CHANGED, "a b", ""),
        ({"own": OLD}, MISSING, "a b", ""),
    ],
)
def test_each_file_of_a_folder_is_judged_by_itself(present, state, written, deleted):
    outcome = judge({"a": [OLD, NEW], "b": [NEW], "gone": [OLD, None]}, present)
    assert (outcome.state, [*outcome.written], [*outcome.deleted]) == (state, written.split(), deleted.split())


SCRIPT, OLD_SCRIPT = b"#!/bin/sh\nexit 0\n", b"#!/bin/sh\nexit 1\n"


@pytest.mark.parametrize(
    ("newest", "present", "written"),
    [
        (RegularFile(NEW, True), RegularFile(with_crlf(NEW)), RegularFile(with_crlf(NEW), True)),
        (RegularFile(NEW), RegularFile(NEW, True), None),
        (RegularFile(SCRIPT), RegularFile(with_crlf(SCRIPT), True), RegularFile(SCRIPT, True)),
        (RegularFile(SCRIPT), RegularFile(b"#!/bin/sh\nexit 0\r\n"), RegularFile(SCRIPT)),
        (RegularFile(SCRIPT), RegularFile(with_crlf(OLD_SCRIPT)), RegularFile(SCRIPT)),
        (RegularFile(with_crlf(SCRIPT)), RegularFile(with_crlf(SCRIPT)), None),
        (RegularFile(with_crlf(SCRIPT)), RegularFile(SCRIPT), None),
    ],
)
def test_copy_is_behind_if_it_lacks_the_executable_bit_or_is_a_script_with_crlf(newest, present, written):
    source = build_source({"hook": [OLD_SCRIPT, newest.content]}, is_executable=newest.is_executable)
    outcome = judge_copy(source, TargetFiles({"hook": present}))
    assert (outcome.state, outcome.written.get("hook")) == (BEHIND if written else EQUAL, written)


def judge_folder(present, deleted, *, restores=False):
    """Judge a copy of a folder with a subfolder, whose source has renamed ``hooks/was-b`` to ``hooks/b``."""
    source = build_source({f"hooks/{name}": [OLD, NEW] for name in ("a", "b", "lib/c", "lib/d")})
    source = replace(source, former_paths={"hooks/b": ["hooks/was-b"]})
    files = {f"hooks/{name}": RegularFile(content) for name, content in present.items()}
    target = TargetFiles(
        files, deleted_paths={f"hooks/{name}" for name in deleted.split()}, folders=list_folders(files)
    )
    return judge_copy(source, target, restores=restores)


def join_names(paths):
    return " ".join(path.removeprefix("hooks/") for path in paths)


LIB = {"lib/c": NEW, "lib/d": NEW}


@pytest.mark.parametrize(
    ("present", "deleted", "state", "written", "removed"),
    [
        ({"a": OLD, **LIB}, "b", BEHIND, "a", "b"),
        ({"a": NEW, **LIB}, "b", CHANGED, "", "b"),
        ({"a": NEW, **LIB}, "was-b", CHANGED, "", "b"),
        ({"a": NEW, "was-b": NEW, **LIB}, "b", CHANGED, "", "b"),
        ({"a": NEW, "b": NEW, **LIB}, "was-b", EQUAL, "", ""),
        ({"a": b"mine\n", **LIB}, "b", CHANGED, "a", "b"),
        ({"a": OLD}, "lib/c", BEHIND, "a b", "lib/c lib/d"),
        ({"a": NEW, "b": NEW, "lib/own": NEW}, "lib/c", BEHIND, "lib/d", "lib/c"),
        ({}, "a", CHANGED, "", "a b lib/c lib/d"),
    ],
)
def test_file_or_folder_that_the_owner_has_removed_comes_back_only_on_request(
    present, deleted, state, written, removed
):
    outcome = judge_folder(present, deleted)
    restored = judge_folder(present, deleted, restores=True)

    assert (outcome.state, join_names(outcome.written), join_names(outcome.removed_paths)) == (state, written, removed)
    assert not outcome.deleted
    assert restored.written.keys() == {*outcome.written, *outcome.removed_paths}
    assert restored.version == outcome.version
    assert (outcome.version == judge_folder(present, "").version) == (not removed)


@pytest.mark.parametrize(
    ("present", "state", "written", "deleted"),
    [
        ({"was-b": with_crlf(OLD)}, BEHIND, with_crlf(NEW), "was-b"),
        ({"was-b": b"mine\n"}, CHANGED, NEW, "was-b"),
        ({"was-b": OLD, "b": NEW}, BEHIND, None, "was-b"),
        ({"was-b": b"mine\n", "b": NEW}, EQUAL, None, ""),
    ],
)
def test_copy_under_an_earlier_name_is_moved_but_with_local_changes_is_changed(present, state, written, deleted):
    outcome = judge_folder({"a": NEW, **LIB, **present}, "")

    assert (outcome.state, outcome.written) == (state, {"hooks/b": RegularFile(written)} if written else {})
    assert join_names(outcome.deleted) == join_names(outcome.moved_paths) == deleted


def test_copy_is_the_file_with_the_newest_of_the_earlier_names():
    source = replace(build_source({"third": [OLD, NEW]}), former_paths={"third": ["second", "first"]})

    outcome = judge_copy(source, TargetFiles({"first": RegularFile(b"mine\n"), "second": RegularFile(OLD)}))

    assert (outcome.state, outcome.deleted) == (BEHIND, ("second",))


@pytest.mark.parametrize(
    ("present", "state", "deleted"),
    [
        ({"bin/a": NEW}, BEHIND, ()),
        ({"bin/a": NEW, "hooks/a": NEW}, EQUAL, ()),
        ({"bin/a": b"mine\n"}, CHANGED, ()),
        ({"hooks/was-a": NEW}, BEHIND, ("hooks/was-a",)),
    ],
)
def test_copy_that_keeps_to_its_path_deletes_an_earlier_name_only_there(present, state, deleted):
    source = replace(
        build_source({"hooks/a": [NEW]}),
        source=CopySource(7, "hooks", keeps_to_path=True),
        former_paths={"hooks/a": ["hooks/was-a", "bin/a"]},
    )

    outcome = judge_copy(source, TargetFiles({path: RegularFile(content) for path, content in present.items()}))

    assert (outcome.state, outcome.deleted) == (state, deleted)


def test_version_changes_with_the_copy_but_not_with_line_ends_or_own_files():
    def name(**present):
        return judge({"a": [NEW], "b": [NEW]}, present).version

    assert len(name(a=OLD)) == 12
    assert name(a=OLD) == name(a=with_crlf(OLD), own=NEW)
    assert len({name(a=OLD), name(b=OLD), name(a=OLD, b=OLD), name(a=OLD + b"\n")}) == 4


@pytest.mark.parametrize(
    "path", ["", ".", "/etc/passwd", "../x", "a/../../x", "a//b", ".git", "a/.GIT/config", ".git./x", "GIT~1/x", "a\nb"]
)
def test_path_outside_the_checkout_or_in_its_git_folder_is_unsafe(path):
    assert not is_safe_path(tidy_path(path))


@pytest.mark.parametrize("typed", [".githooks/é b", "./.githooks/é b/", ".\\.githooks\\é b"])
def test_typed_path_is_read_as_git_writes_it(typed):
    assert tidy_path(typed) == ".githooks/é b"
    assert is_safe_path(tidy_path(typed))


@pytest.mark.parametrize(
    ("modes", "obstacle"),
    [
        ({"tools/sync": "100755", "tools/own": "120000", "Tools/other": "100644"}, None),
        ({"tools/sync": "120000"}, "tools/sync is a symbolic link here"),
        ({"tools": "120000"}, "tools is a symbolic link here"),
        ({"tools": "160000"}, "tools is a submodule here"),
        ({"tools": "100644"}, "tools is a file here, but a folder in the source"),
        ({"tools/sync/main": "100644"}, "tools/sync is a folder here, but a file in the source"),
        ({"tools/Sync": "100644"}, "tools/sync is spelled tools/Sync here"),
        ({"Tools/own": "100644"}, "tools is spelled Tools here"),
    ],
)
def test_what_is_in_the_way_of_a_copy_is_named(modes, obstacle):
    found = find_obstacle(["tools/sync"], modes)

    assert (found and found.describe(Language.ENGLISH).partition(":")[0]) == obstacle


@pytest.mark.parametrize("reason", RefusalReason)
def test_each_refusal_of_a_copy_has_its_own_french_sentence(reason):
    def describe(reason):
        return Obstacle(reason, "hooks/check", "acme/api", "main", amount=5001, most=5000).describe(Language.FRENCH)

    assert list_english_lines(describe(reason)) == []
    assert "\\" not in describe(reason)
    assert [other for other in RefusalReason if describe(other) == describe(reason)] == [reason]
