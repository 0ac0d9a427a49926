"""The rules for a disk that ignores case, or has no executable bit or symbolic links."""

import pytest

from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.listing import DiskListing
from bot.runner.git.disk_limits.mode_rules import (
    EXECUTABLE_MODE,
    FILE_MODE,
    LINK_MODE,
    choose_edited_link_mode,
    choose_new_mode,
    find_forgotten_modes,
    match_sources,
)
from bot.runner.git.disk_limits.name_rules import Twins, find_renames, settle_twins, spell_folders, spell_new_file
from bot.runner.git.tree_entries import TreeEntry

WINDOWS = DiskLimits.from_git_config("[core]\n\tfilemode = false\n\tsymlinks = false\n\tignorecase = true\n")
BOTH = {"A": "upper", "a": "lower"}


@pytest.mark.parametrize(
    ("known", "on_disk", "renames"),
    [
        pytest.param("été", {"été": "Été"}, {"été": "Été"}, id="file"),
        pytest.param("d/a", {"d/a": "D/a", "d/new": "D/new"}, {"d/a": "D/a", "d/new": "D/new"}, id="folder"),
        pytest.param("d/a", {"D/a": "d/a"}, {}, id="only git has renamed it"),
        pytest.param("a", {"a": "A", "A": "A"}, {"a": "A"}, id="both names are staged"),
        pytest.param("A a", {"A": "A", "a": "A"}, {}, id="twin files"),
        pytest.param("D/a d/b", {"D/a": "D/a", "d/b": "D/B"}, {"d/b": "d/B"}, id="inside twin folders"),
        pytest.param("D/a d/b", {"D/a": "d/a", "d/b": "d/b"}, {"D/a": "d/a"}, id="twin folders are united"),
        pytest.param("D/a d/a", {"D/a": "d/a", "d/a": "d/a"}, {}, id="no twin replaces the other"),
        pytest.param("D d/a", {"D": "d", "d/a": "d/a"}, {}, id="file and folder"),
        pytest.param("A a", {"a": "A"}, {}, id="the other twin is removed"),
        pytest.param("Dd dd/a", {"Dd": "DD", "dd/a": "DD/a"}, {"dd/a": "DD/a"}, id="folder in a file's place"),
    ],
)
def test_only_a_spelling_that_the_agent_gave_the_disk_is_a_rename(known, on_disk, renames):
    assert find_renames(on_disk, known.split()) == renames


def test_reset_of_the_branch_keeps_a_rename_that_is_still_on_the_disk():
    assert find_renames({"a": "A"}, ["A"], rewound=["a"]) == {"a": "A"}


def test_new_file_joins_the_twin_folder_that_has_its_neighbours():
    assert spell_new_file("D/sub/new", spell_folders(["D/a", "d/sub/b"])) == "d/sub/new"


@pytest.mark.parametrize(
    ("staged", "on_disk", "kept", "is_listed"),
    [
        pytest.param(BOTH, "lower", BOTH, False, id="untouched"),
        pytest.param({"A": "lower", "a": "lower"}, "lower", BOTH, False, id="git add"),
        pytest.param(BOTH, "lower\nmore", {"A": "upper", "a": "lower\nmore"}, False, id="edited"),
        pytest.param(BOTH, "other", BOTH, True, id="rewritten"),
        pytest.param(BOTH, "upper", BOTH, True, id="one has the name of the other"),
        pytest.param({"A": "other", "a": "lower"}, "lower", BOTH, True, id="changed in the index"),
        pytest.param(BOTH, "", BOTH, True, id="deleted"),
        pytest.param({}, "", BOTH, True, id="deleted before git add"),
        pytest.param({}, "lower", BOTH, True, id="both are untracked"),
        pytest.param({"A": "upper"}, "", {"A": "upper"}, False, id="git rm"),
        pytest.param({"A": "upper"}, "lower", {"A": "upper"}, False, id="git rm --cached"),
        pytest.param({"A": "upper"}, "other", {"A": "other"}, False, id="united"),
    ],
)
def test_change_of_a_twin_is_committed_or_listed(staged, on_disk, kept, is_listed):
    contents = {text: text.encode() for text in (*BOTH.values(), on_disk)}

    assert settle_twins(Twins(BOTH, staged, on_disk, name_on_disk="a"), contents) == (kept, is_listed)


def test_twins_go_with_their_folder():
    assert settle_twins(Twins(BOTH, BOTH, "", "a", is_folder_removed=True), {}) == ({}, False)


def test_source_is_rather_a_removed_file_and_is_not_just_any_empty_one():
    empty = "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391"
    kept = {"plain": TreeEntry(FILE_MODE, "text"), "hook": TreeEntry(EXECUTABLE_MODE, empty)}
    removed = {"a": TreeEntry(EXECUTABLE_MODE, "text"), "b": TreeEntry(EXECUTABLE_MODE, "short")}
    added = {path: TreeEntry(FILE_MODE, text) for path, text in (("c", "text"), ("d", "longer"), (".keep", empty))}

    assert match_sources(kept | removed, kept | added, similar={"d": "b"}) == {"c": removed["a"], "d": removed["b"]}


def test_new_file_keeps_the_mode_that_git_was_told():
    assert choose_new_mode(EXECUTABLE_MODE, None, b"binary", WINDOWS) == EXECUTABLE_MODE


@pytest.mark.parametrize(
    ("path", "content", "removed", "mode"),
    [
        pytest.param("copy", "binary", "", EXECUTABLE_MODE, id="copied"),
        pytest.param("tools/run", "rewritten", "bin/run", EXECUTABLE_MODE, id="moved and rewritten"),
        pytest.param("tools/run", "other", "", FILE_MODE, id="only the same name"),
        pytest.param("new", "#!/bin/bash", "", EXECUTABLE_MODE, id="new script"),
        pytest.param("lib.rs", "#![no_std]", "", FILE_MODE, id="Rust"),
        pytest.param("moved", "#!/bin/sh", "sourced", FILE_MODE, id="moved plain script"),
        pytest.param("newest", "v2", "latest", LINK_MODE, id="moved link"),
        pytest.param("version", "v2", "", FILE_MODE, id="text like a link"),
    ],
)
def test_new_file_gets_a_mode_only_where_the_disk_has_none(path, content, removed, mode):
    old = {
        "bin/run": TreeEntry(EXECUTABLE_MODE, "binary"),
        "sourced": TreeEntry(FILE_MODE, "#!/bin/sh"),
        "latest": TreeEntry(LINK_MODE, "v2"),
    }
    new = {name: old[name] for name in old if name != removed} | {path: TreeEntry(FILE_MODE, content)}
    source = match_sources(old, new, similar={}).get(path)

    assert choose_new_mode(FILE_MODE, source, content.encode(), WINDOWS) == mode
    assert choose_new_mode(FILE_MODE, source, content.encode(), DiskLimits()) == FILE_MODE


@pytest.mark.parametrize(("content", "mode"), [(b"v3", LINK_MODE), (b"Text\n", FILE_MODE), (b"v2\nText\n", None)])
def test_text_never_becomes_the_target_of_a_link(content, mode):
    assert choose_edited_link_mode(b"v2", content, WINDOWS) == mode


def test_modes_are_forgotten_only_where_the_disk_has_none_and_no_program_is_spared():
    old = {"a": TreeEntry(EXECUTABLE_MODE, "a"), "b": TreeEntry(EXECUTABLE_MODE, "b"), "c": TreeEntry(LINK_MODE, "c")}
    plain = {path: TreeEntry(FILE_MODE, path) for path in old}

    assert find_forgotten_modes(old, plain, WINDOWS) == old
    assert not find_forgotten_modes(old, plain, DiskLimits())
    assert not find_forgotten_modes(old, plain | {"b": old["b"], "c": TreeEntry(FILE_MODE, "Text")}, WINDOWS)


def test_decomposed_accent_is_no_other_spelling(tmp_path):
    (tmp_path / "e\N{COMBINING ACUTE ACCENT}").touch()

    assert DiskListing(tmp_path, DiskLimits(decomposes_accents=True)).has_all_exactly(["é"])


def test_disk_is_respelled_but_not_through_a_link(tmp_path):
    for path in ("tree/src/file", "outside/deep/file"):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).touch()
    (tmp_path / "tree/link").symlink_to(tmp_path / "outside")

    DiskListing(tmp_path / "tree", WINDOWS).rename_to(["Src/File", "link/deep/File"])

    spellings = DiskListing(tmp_path, WINDOWS).spell_paths(["tree/src/file", "outside/deep/file"])
    assert [*spellings.values()] == ["tree/Src/File", "outside/deep/file"]
