"""The key ``local_files`` of a profile, and what the runner reads for it."""

import pytest

from bot.basics.errors import Misconfigured
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.profiles import AGENT_VARIABLE, load_profiles
from bot.runner.git.local_files import MAX_SOURCE_BYTES, LocalFiles, find_obstacle

OLD, NEW = "plum-orchard-lantern", "pear-meadow-candle"
ENV = f"API_KEY={OLD}\r\n"


def load(folder, files="{.env: ~/shop.env}", more=""):
    text = f"claude:\n  repositories:\n    acme/*:\n      local_files: {files}\n{more}"
    (folder / "p.yml").write_text(text, "utf-8")
    return load_profiles(folder / "p.yml", {})


def read(profile, folder):
    return read_local_files(profile, "acme/shop", {"HOME": str(folder)})


def test_files_apply_by_repository_and_to_a_fallback_with_its_own_tests(tmp_path):
    more = "    acme/docs: {local_files: []}\n  fallback: codex\ncodex: {test: [pytest]}\n"
    profile = load(tmp_path, r"{./web\.env: '{profiles}/web.env', key.pem: ~/key.pem}", more)["claude"]

    for row in (profile, *profile.fallback_profiles):
        sources = {file.path: file.source for file in read(row, tmp_path / "home").given}
        assert sources == {"web/.env": tmp_path / "web.env", "key.pem": tmp_path / "home/key.pem"}
        assert row.local_files_for("acme/docs") == row.local_files_for("other/shop") == {}


@pytest.mark.parametrize(
    ("files", "advice"),
    [
        *(
            (f"{{'{path}': ~/a}}", "path from the repository's root first")
            for path in (
                "../a",
                "/a",
                "~/a",
                "C:/a",
                ".",
                "web/",
                ".GIT/config",
                "git~1/a",
                "a.",
                "a:b",
                "*.env",
                "nul",
            )
        ),
        ("{.env: .env}", "write a whole path"),
        ("{.env: '{workspace}/.env.example'}", "write a whole path"),
        ("{.env: ~/a, .ENV: ~/b}", "collides"),
        ("{web/.env: ~/a, web: ~/b}", "collides"),
        ("[.env]", "~/code/shop/.env"),
        ("{}\n  local_files: {.env: ~/a}", "for which repository"),
    ],
)
def test_path_that_leaves_the_checkout_and_source_inside_it_are_refused(tmp_path, files, advice):
    with pytest.raises(Misconfigured, match=advice):
        load(tmp_path, files)


def test_file_of_accepted_commands_cannot_list_local_files(tmp_path):
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/tests.yml").write_text("acme/shop: {local_files: {.env: ~/.ssh/id_rsa}}")

    with pytest.raises(Misconfigured, match="unknown key"):
        load_profiles(None, {"XDG_CONFIG_HOME": str(tmp_path)})


@pytest.mark.parametrize(
    ("make", "problem"),
    [
        (lambda source: None, "does not exist"),
        (lambda source: source.mkdir(), "folder"),
        (lambda source: source.write_bytes(b"\0" * (MAX_SOURCE_BYTES + 1)), "larger than 1 MiB"),
        (lambda source: source.write_bytes("A=1\nPASSWORD=brûlée\n".encode("cp1252")), "line 2 is not in UTF-8"),
        (lambda source: source.write_bytes(ENV.encode("utf-16") + b"PORT=3000\r\n"), "save the file as UTF-8"),
        (lambda source: source.write_bytes(b"\x01\0\xff" + ENV.encode()), "cannot be read for its secrets"),
    ],
)
def test_source_that_cannot_be_used_has_a_problem_and_no_content(tmp_path, make, problem):
    make(tmp_path / "shop.env")

    (file,) = read(load(tmp_path)["claude"], tmp_path).given

    assert problem in file.content.problem
    assert not file.content.data


@pytest.mark.parametrize(
    "content",
    [
        ENV.encode() + "PORT=3000\r\n".encode("utf-16-le"),
        b"PORT=3000\r\n" + ENV.encode("utf-16-le"),
        ENV.encode("utf-16-le"),
        ENV.encode("utf-16-be"),
        ENV.encode("utf-16") + b"PORT=3000\r\n",
        "PORT=3000\r\n".encode("utf-16") + ENV.encode(),
    ],
)
@pytest.mark.guard
def test_source_in_utf16_without_its_mark_or_with_mixed_encodings_is_refused_and_its_key_masked(tmp_path, content):
    (tmp_path / "shop.env").write_bytes(content)
    profile = load(tmp_path)["claude"]

    (file,) = read(profile, tmp_path).given

    assert "save the file as UTF-8" in file.content.problem
    assert not file.content.data
    assert gather_secrets(profile, {"HOME": str(tmp_path)}, ()).mask(OLD) == "***"


@pytest.mark.guard
def test_key_is_known_in_a_mixed_source_that_has_the_bytes_of_a_binary_file(tmp_path):
    (tmp_path / "shop").write_bytes(ENV.encode() + "NAME=Привет\r\n".encode("utf-16-le"))
    profile = load(tmp_path, "{data: ~/shop}")["claude"]

    read(profile, tmp_path)

    assert gather_secrets(profile, {"HOME": str(tmp_path)}, ()).mask(OLD) == "***"


@pytest.mark.parametrize(
    ("content", "is_refused"),
    [
        (b"SQLite format 3\0\x10\0\x01\x01\0@ \xff" + ENV.encode(), False),
        (b"\xa7\xe1" * 16, False),
        ("PASSWORD=brûlée\n".encode("cp1252"), True),
        ("NAME=“shop”\r\n".encode("utf-16") + ENV.encode(), True),
    ],
)
def test_source_whose_name_says_nothing_is_given_if_binary_and_refused_if_broken_text(tmp_path, content, is_refused):
    (tmp_path / "shop").write_bytes(content)

    (file,) = read(load(tmp_path, "{data: ~/shop}")["claude"], tmp_path).given

    assert file.content.data == (b"" if is_refused else content)
    secrets = gather_secrets(load(tmp_path, "{data: ~/shop}")["claude"], {"HOME": str(tmp_path)}, ())
    assert bool(secrets.find(OLD)) == (is_refused and OLD.encode() in content)


def test_changed_file_has_another_digest_and_both_its_keys_stay_secret(tmp_path):
    profile = load(tmp_path)["claude"]
    digests = {LocalFiles().digest, LocalFiles(withheld=(".env",)).digest, read(profile, tmp_path).digest}
    for key in (OLD, NEW):
        (tmp_path / "shop.env").write_text(f"API_KEY={key}\n")
        digests.add(read(profile, tmp_path).digest)

    assert len(digests) == 5
    assert gather_secrets(profile, {"HOME": str(tmp_path)}, ()).mask(f"{OLD} {NEW}") == "*** ***"
    assert NEW not in repr(read(profile, tmp_path))


@pytest.mark.parametrize(
    ("path", "obstacle"),
    [
        ("new/folder/.env", ""),
        ("Config.json", "tracks"),
        ("module/.env", "submodule"),
        ("file/.env", "is a file"),
        ("folder", "a folder has its name"),
        ("link/deep/.env", "symbolic link"),
    ],
)
def test_no_file_goes_over_a_tracked_one_into_a_submodule_or_through_a_link(tmp_path, path, obstacle):
    (tmp_path / "folder").mkdir()
    (tmp_path / "file").touch()
    (tmp_path / "link").symlink_to(tmp_path / "folder")

    found = find_obstacle(tmp_path, path, {"config.json", "module"})

    assert obstacle in found
    assert bool(found) == bool(obstacle)


def test_shipped_profile_that_inherits_the_files_finds_them_beside_the_users_profiles(tmp_path):
    load(tmp_path, "{.env: '{profiles}/shop.env'}", "  fallback: codex\n")
    profiles = load_profiles(tmp_path / "p.yml", {AGENT_VARIABLE: "claude"})

    for profile in (profiles[REVERT_PROFILE], *profiles["claude"].fallback_profiles):
        assert [file.source for file in read(profile, tmp_path).given] == [tmp_path / "shop.env"]
