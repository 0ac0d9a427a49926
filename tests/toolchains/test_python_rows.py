"""How the rows uv and pip read pins, edit manifests, and judge a commit that moves a pin."""

import re
from pathlib import PureWindowsPath

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import PinKind
from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.python.pip import Pip
from bot.toolchains.python.uv import Uv
from bot.toolchains.python.version_ranges import raise_lower_bound
from bot.toolchains.table import find_pins
from bot.toolchains.toolchain import Library, LinkRequest, MoveRequest, MoveTarget, Pin, UnmergedLibrary
from tests.toolchains.python_harness import build_files

OLD = "a" * 40
NEW = "b" * 40
ADDRESS = "https://example.test/acme/lib.git"
LIBRARY = Library("Acme/Lib", build_files({"pyproject.toml": '[project]\nname = "My_Lib"\n'}))
SOURCES = '[project]\ndependencies = ["my-lib"]\n[tool.uv.sources'


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("", ">=1.2.0"),
        (">= 1.0, <2", ">= 1.2.0, <2"),
        (">1.0", ">=1.2.0"),
        (">=1.10", ">=1.10"),
        ("==1.0", "==1.2.0"),
        ("==1.*", "==1.*,>=1.2.0"),
        ("<1.1", "<1.1,>=1.2.0"),
        ("~=1.0", "~=1.2"),
        ("~=1.0.0", "~=1.0.0,>=1.2.0"),
    ],
)
def test_lower_bound_is_raised_and_an_upper_bound_stays(before, after):
    assert raise_lower_bound(before, "1.2.0") == after


MOVES = [
    ("requirements.txt", "\ufeffMy.Lib[a, b] ==«1.0|1.2» ; os_name == 'nt'  # my-lib==1.0\r\nmy-lib-x==1\r\n"),
    ("requirements/dev.txt", "-r base.txt\nmy_lib«|>=1.2»  # why\n"),
    ("requirements.txt", f"my-lib @ git+{ADDRESS}@«v1.0|{NEW}» ; os_name == 'nt'\n"),
    ("requirements.txt", f"-e git+ssh://git@example.test/acme/lib.git«|@{NEW}»#egg=my-lib\r\n"),
    ("requirements.txt", f"my-lib @ git+https://${{TOKEN}}@example.test/acme/lib@«v1|{NEW}»\n"),
    ("requirements.txt", f"-e git+git@example.test:acme/lib.git@«v1|{NEW}»#egg=my-lib\n"),
    ("requirements.txt", f"git+http://127.0.0.1:8030/acme/lib@«feature/x|{NEW}»\n"),
    (
        "pyproject.toml",
        (
            '[project]\r\nkeywords = ["my-lib"] # it\'s "my-lib>=1"\r\ndescription = """\r\n"my-lib"\r\n"""\r\n'
            'dependencies = [\r\n  "my-lib (>=«1.0|1.2»); os_name == \\"nt\\"",\r\n]\r\n'
            "[dependency-groups]\r\n\"a.b\" = ['my-lib[x]«|>=1.2»', {include-group = 'my-lib'}]\r\n"
        ),
    ),
    ("pyproject.toml", f'{SOURCES}]\nmy-lib = {{ git = "{ADDRESS}", «tag = "v1|rev = "{NEW}»" }}\n'),
    ("pyproject.toml", f'{SOURCES}]\n"my-lib" = {{«branch="x|rev="{NEW}»", git="{ADDRESS}"}}\n'),
    ("pyproject.toml", f'{SOURCES}]\nmy-lib = [{{ git = "{ADDRESS}"«|, rev = "{NEW}"» }}]\n'),
    ("pyproject.toml", f'{SOURCES}]\nmy-lib = {{git = "{ADDRESS}"«|, rev = "{NEW}"»}}\n'),
    ("pyproject.toml", f"{SOURCES}.my-lib]\ngit = '{ADDRESS}' # ours«|\nrev = '{NEW}'»\n".replace("\n", "\r\n")),
    ("pyproject.toml", f'{SOURCES}]\nmy-lib.git = "{ADDRESS}"«|\nmy-lib.rev = "{NEW}"»\n'),
    ("pyproject.toml", f"\ufeff{SOURCES}.my-lib]\n  «tag  = 'v1|rev  = '{NEW}»'  # ours\ngit = '{ADDRESS}'"),
    ("pyproject.toml", '[project]\ndependencies = [ # a\n\t"my-lib>=«1|1.2»" , # b\n  # c\n "x"]\n'),
    ("requirements.txt", "# why \\\nmy-lib \\\r\n  >=«1|1.2»\n"),
    (
        "pyproject.toml",
        (
            f'[[tool.uv.index]]\nurl = "a"\n[tool.uv.sources]\nmy-lib = {{ git = "{ADDRESS}", rev = "«v1|{NEW}»" }}\n\n'
            '[[tool.uv.index]]\nurl = "b"\n'
        ),
    ),
    ("setup.py", 'NEEDS = ["é", "my-lib>=«1|1.2»"]\nsetup(keywords=["my-lib"], install_requires=NEEDS)'),
    ("setup.cfg", "[metadata]\nkeywords =\n my-lib\n[options]\ninstall_requires =\n my-lib>=«1|1.2»\n"),
]
"""Manifests in which ``«before|after»`` marks what a move changes."""


def plan_move(row, files, pin, target, **options):
    return row.prepare_moves(
        MoveRequest(PureWindowsPath("D:/app"), files, (), [MoveTarget(pin, LIBRARY, target, **options)])
    )


def split_versions(marked):
    """Return the text before the move, and after it."""
    return tuple(re.sub(r"«(.*?)\|(.*?)»", side, marked, flags=re.DOTALL) for side in (r"\1", r"\2"))


@pytest.mark.parametrize(("path", "marked"), MOVES, ids=range(len(MOVES)))
def test_move_changes_only_the_pin_and_the_guard_accepts_nothing_more(path, marked):
    before, after = split_versions(marked)
    files = build_files({path: before})
    pin = find_pins(files, LIBRARY)[0]

    def is_accepted(text):
        return Pip().moves_only_pins(files, build_files({path: text}), [pin.package])

    assert plan_move(Pip(), files, pin, NEW if NEW in after else "1.2").edits == {path: after}
    assert is_accepted(after)
    assert not is_accepted(f"{after}\n# more")
    if NEW in after:
        assert not is_accepted(after.replace("acme/", "other/"))
        assert not is_accepted(after.replace(NEW, "unreviewed"))
    else:
        assert not is_accepted(after.replace("1.2", f"1.2 @ git+{ADDRESS}@{NEW}"))


OLD_PYTHON = "; python_version < '3.9'"
NEW_PYTHON = "; python_version >= '3.9'"


@pytest.mark.parametrize("row", [Uv(), Pip()], ids=["uv", "pip"])
@pytest.mark.parametrize(
    ("requirements", "advice"),
    [
        (["my-lib>=1,<2"], "my-lib>=1,<2, which excludes 2.1.0. Raise the upper bound"),
        (["my-lib~=2.0.0"], "Raise the upper bound"),
        (["my-lib==2.0.*"], "Raise the upper bound"),
        ([f"my-lib<2{OLD_PYTHON}", f"my-lib>=2{NEW_PYTHON}"], "my-lib<2, which excludes"),
        ([f"my-lib==1.4{OLD_PYTHON}", f"my-lib==2.0{NEW_PYTHON}"], "in different environments"),
    ],
)
def test_move_that_a_range_or_marker_forbids_is_refused_with_advice(row, requirements, advice):
    files = build_files({"pyproject.toml": f"[project]\ndependencies = {requirements}"})

    move = plan_move(row, files, Pin(row.name, "my-lib", PinKind.RELEASE), "2.1.0")

    assert advice in (move.refusals["my-lib"] if "environments" in advice else move.conflict)
    assert (move.edits, move.commands) == ({}, ())


def test_move_of_a_requirement_with_hashes_is_refused():
    files = build_files({"requirements.txt": "my-lib==1.0 \\\n    --hash=sha256:00"})

    assert "has hashes" in plan_move(Pip(), files, find_pins(files, LIBRARY)[0], "1.2").refusals["my-lib"]


def test_guard_refuses_one_version_for_environments_that_had_their_own():
    before, merged, kept_apart = (
        build_files({"requirements.txt": f"my-lib=={old}{OLD_PYTHON}\nmy-lib=={new}{NEW_PYTHON}"})
        for old, new in (("1.4", "2.0"), ("2.1", "2.1"), ("1.4", "2.1"))
    )

    assert not Pip().moves_only_pins(before, merged, ["my-lib"])
    assert Pip().moves_only_pins(before, kept_apart, ["my-lib"])


POETRY = '[build-system]\nbuild-backend = "poetry.core"\n[tool.poetry]\nname = "app"\n'
POETRY_GROUP = f"{POETRY}[tool.poetry.group.dev.dependencies]\n"


@pytest.mark.parametrize(
    ("texts", "is_proposed"),
    [
        ({"backend/requirements.txt": "flask"}, True),
        ({"requirements/production.txt": "flask"}, True),
        ({"Pipfile": ""}, False),
        ({"pyproject.toml": f'{POETRY_GROUP}pytest-asyncio = "*"'}, False),
        ({"pyproject.toml": f'{POETRY}package-mode = false\ndependencies.flask = "*"'}, False),
        ({"pyproject.toml": f'{POETRY_GROUP}pytest = "*"'}, True),
        ({"Pipfile": "", "requirements.txt": "flask"}, True),
        ({"docs/requirements.txt": "sphinx"}, True),
    ],
)
def test_nothing_is_proposed_that_would_leave_out_needed_packages(texts, is_proposed):
    files = build_files(texts | {"tests/test_app.py": ""})

    assert bool(Pip().propose_commands(files, lambda _: True)) == is_proposed


@pytest.mark.parametrize(
    "texts",
    [
        {"requirements.txt": "-e ../lib\nmy-lib @ file:///lib\n"},
        {"requirements.txt": "my-lib @ git+https://example.test/fork/lib.git\n"},
        {"requirements.txt": f"part @ git+{ADDRESS}#subdirectory=part\n"},
        {"examples/requirements.txt": "my-lib\n", "setup.py": ""},
        {"pyproject.toml": f'{SOURCES}]\nmy-lib = {{ path = "../lib" }}\n'},
        {"pyproject.toml": f"{SOURCES}]\n", "poetry.lock": ""},
        {"pyproject.toml": "", "uv.lock": '[[package]]\nname = "my-lib"\nsource = { editable = "../lib" }'},
        {"pyproject.toml": "", "uv.lock": f'[[package]]\nname = "-x"\nsource = {{ git = "{ADDRESS}#{OLD}" }}'},
    ],
)
def test_folder_fork_or_other_project_is_no_pin(texts):
    assert find_pins(build_files(texts), LIBRARY) == []


@pytest.mark.parametrize(
    ("install", "python", "needs_variable"),
    [
        (".venv/Scripts/python.exe -m pip install .", ".venv/Scripts/python.exe", False),
        (r"env\Scripts\pip.exe install .", r"env\Scripts\python.exe", False),
        ("py -3.12 -m pip install .", "py -3.12", True),
        ("uv pip install -p venv .", "uv run --no-project --python venv python", True),
        ("uv pip install --python=3.12 .", "uv run --no-project --python 3.12 python", True),
        ("pip --python env/bin/python install .", "env/bin/python", False),
        ("uv pip sync requirements.txt", "uv run --no-project python", False),
    ],
)
def test_link_runs_with_the_python_of_the_setup(install, python, needs_variable):
    files = build_files({"requirements.txt": "my-lib"})
    stand_in = UnmergedLibrary(find_pins(files, LIBRARY)[0], LIBRARY, PureWindowsPath("D:/trees/lib"), NEW)
    setup = [tuple(install.split()), ("make", "assets")]

    link = Pip().prepare_link(LinkRequest(PureWindowsPath("D:/trees/app"), files, setup, [stand_in]))

    assert link.commands[0][:-1] == tuple(python.split())
    assert ("PYTHONPATH" in link.variables) == needs_variable


def format_entry(name, version, *dependencies):
    wheel = f"https://files.example.test/{name.replace('-', '_')}-{version}-py3-none-any.whl"
    return f"""
[[package]]
name = "{name}"
version = "{version}"
source = {{ registry = "https://example.test/simple" }}
dependencies = [{", ".join(f'{{ name = "{other}" }}' for other in dependencies)}]
wheels = [{{ url = "{wheel}", hash = "sha256:{name}{version}" }}]
"""


def format_lock(bound, *entries):
    return f"""\
version = 1
revision = 3
requires-python = ">=3.11"

[[package]]
name = "app"
version = "0.1"
source = {{ editable = "." }}
dependencies = [{{ name = "my-lib" }}, {{ name = "other" }}]

[package.metadata]
requires-dist = [{{ name = "my-lib", specifier = ">={bound}" }}, {{ name = "other", specifier = ">=5" }}]
{format_entry("other", "5")}{"".join(entries)}"""


OLD_LOCK = format_lock(
    "1.0", format_entry("my-lib", "1.0", "dropped", "raised"), format_entry("dropped", "1"), format_entry("raised", "1")
)
NEW_LOCK = format_lock(
    "1.2", format_entry("my-lib", "1.2", "added", "raised"), format_entry("added", "7"), format_entry("raised", "2")
)


def is_lock_accepted(after, before=OLD_LOCK, tried=NEW_LOCK):
    """Judge as the guard does, which lets only the version and the hashes of the library differ from the rehearsal."""
    old, new, shown = (build_files({"uv.lock": text}) for text in (before, after, tried))
    made, announced = (
        {change.source if change.package == "my-lib" else change for change in list_package_changes(old, files)}
        for files in (new, shown)
    )
    return Uv().moves_only_pins(old, new, ["my-lib"]) and made <= announced


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("", ""),
        ("revision = 3", "revision = 5"),
        ('{ editable = "." }', '{ editable = "." }\ndefault-groups = ["tests"]'),
        ('{ name = "other" }', '{ name = "other", marker = "os_name == \'nt\'" }'),
        ('other5" }', 'other5", upload-time = "2026-01-01T00:00:00Z" }'),
        ('version = "0.1"', 'version = "0.2"'),
        ('">=5"', '">=4"'),
        (">=3.11", ">=3.12"),
        ('">=3.11"', '">=3.11"\noptions.exclude-newer = "2026-01-01T00:00:00Z"'),
    ],
)
def test_guard_accepts_needed_lock_entries_and_what_another_uv_rewrites(old, new):
    assert old in NEW_LOCK
    assert is_lock_accepted(NEW_LOCK.replace(old, new))


SPOILED = {
    "another version": (format_entry("other", "5"), format_entry("other", "6")),
    "another package": (format_entry("other", "5"), format_entry("other", "5") + format_entry("x", "1")),
    "an entry twice": (format_entry("other", "5"), format_entry("other", "5") * 2),
    "a removed package": (format_entry("other", "5"), ""),
    "a hash": ("sha256:other5", "sha256:forged"),
    "a replaced wheel": ("other-5-py3", "other-5-1-py3"),
    "the host of a wheel": ("files.example.test/my_lib", "elsewhere.test/my_lib"),
    "a wheel of another package": ("my_lib-1.2", "stranger-1.2"),
    "the registry": ('1.2"\nsource = { registry = "https://', '1.2"\nsource = { registry = "https://x.'),
    "a new git source": ('"7"\nsource = { registry', '"7"\nsource = { git'),
    "a new folder": ('"7"\nsource = { registry', '"7"\nsource = { directory'),
    "a folder of the app": ('editable = "."', 'editable = "../app"'),
    "a second source": ('"7"\nsource = { registry', '"7"\nsource = { registry = "https://example.test/simple", url'),
    "a constraint for builds": ('">=3.11"', '">=3.11"\nmanifest.build-constraints = [{ name = "x", url = "y" }]'),
    "a mode for which uv drops all versions": ('">=3.11"', '">=3.11"\noptions.resolution-mode = "lowest"'),
    "the syntax": ("[package.metadata]", "[package.metadata"),
}


@pytest.mark.parametrize("what", SPOILED)
def test_guard_refuses_a_lock_file_that_changes_more(what):
    assert SPOILED[what][0] in NEW_LOCK
    assert not is_lock_accepted(NEW_LOCK.replace(*SPOILED[what]))


@pytest.mark.parametrize("what", ["a hash", "a replaced wheel", "a wheel of another package", "a new git source"])
def test_guard_refuses_what_a_review_cannot_show_even_if_the_rehearsal_had_it(what):
    lock = NEW_LOCK.replace(*SPOILED[what])

    assert not is_lock_accepted(lock, tried=lock)


def test_guard_accepts_another_wheel_only_if_the_rehearsal_had_it():
    lock = NEW_LOCK.replace('other5" }', 'other5" }, { url = "https://files.example.test/other-5-cp315-none-any.whl" }')

    assert is_lock_accepted(lock, tried=lock)
    assert not is_lock_accepted(lock)


@pytest.mark.parametrize("stranger", ["else", "acme/lib/..\\t/..\\t/else"])
@pytest.mark.parametrize("host", ["example.test", "github.com"])
def test_guard_refuses_the_wheel_of_another_owner_on_a_shared_host(host, stranger):
    before, after = (
        lock.replace("/simple", "/acme/lib/simple").replace("files.example.test", f"{host}/acme/lib/files")
        for lock in (OLD_LOCK, NEW_LOCK)
    )

    assert is_lock_accepted(after, before, after)
    assert not is_lock_accepted(after.replace("acme/lib/files/my_lib", f"{stranger}/lib/files/my_lib"), before, after)


HEADER = "# This file was autogenerated by uv via the following command:\n#    uv export"
EXPORT = f"{HEADER}\n-e .\nmy-lib==1.0 \\\n    --hash=sha256:00\n    # via app\n"


@pytest.mark.parametrize(
    "line",
    [
        *("--index-url https://x.test", "-e ../x", "x", "x>=1", "x @ https://x.test/x.whl", "x==1 --config-settings=a"),
        *("# a\f-e ../x", "# a \\\n-e ../x", "x==1 # a \\\n-e ../x", f"x @ git+https://${{KEY}}@x.test/a/b@{NEW}"),
    ],
)
def test_guard_accepts_only_listed_packages_in_an_exported_file(line):
    old, listed, other = (
        build_files({"requirements.txt": EXPORT + more}) for more in ("", "x==1 ; os_name == 'nt'", line)
    )

    assert Uv().moves_only_pins(old, listed, ["my-lib"])
    assert [(change.package, change.version) for change in list_package_changes(old, listed)] == [("x", "1")]
    assert not Uv().moves_only_pins(old, other, ["my-lib"])


@pytest.mark.parametrize(
    ("arguments", "is_renewed"),
    [
        ("", True),
        (r" --locked --format requirements-txt --extra=a -o .\requirements.txt", True),
        (" -o other.txt", False),
        (" --python ./program", False),
        (" --extra --directory", False),
        (" && make", False),
    ],
)
def test_exported_file_is_renewed_only_with_known_options(arguments, is_renewed):
    files = build_files({"pyproject.toml": "", "uv.lock": OLD_LOCK, "requirements.txt": f"{HEADER}{arguments}\n"})

    move = plan_move(Uv(), files, find_pins(files, LIBRARY)[0], "1.2")

    assert any("export" in command for command in move.commands) == is_renewed


def test_index_is_a_new_source_only_for_a_package_that_came_from_elsewhere():
    before, after = (
        build_files({"requirements.txt": f"{HEADER}\n{lines}"})
        for lines in (f"my-lib @ git+{ADDRESS}@{OLD}", "my-lib==1\nadded==1")
    )

    assert [change.package for change in list_package_changes(before, after) if change.has_new_source] == ["my-lib"]


def test_pins_have_their_ref_folder_and_lower_bound():
    folders = {"a": "parts/a", "b": "parts/b", "c": "tests/c"}
    texts = {f"{folder}/pyproject.toml": f'project.name = "{name}"' for name, folder in folders.items()}
    files = build_files({"requirements.txt": f"git+{ADDRESS}#subdirectory=./parts/a/\nb>=1.4,<2\nc\n"})

    assert find_pins(files, Library("acme/lib", build_files(texts))) == [
        Pin("pip", "a", PinKind.COMMIT, ref="HEAD", folder="parts/a"),
        Pin("pip", "b", PinKind.RELEASE, "1.4", folder="parts/b"),
    ]


@pytest.mark.parametrize("row", [Uv(), Pip()], ids=["uv", "pip"])
@pytest.mark.parametrize(("key", "refs"), [("project.dependencies", ["v1"]), ("dependency-groups.dev", [])])
def test_package_passes_on_no_development_dependency(row, key, refs):
    text = f'{key} = ["my-lib"]\ntool.uv.sources.my-lib = {{ git = "{ADDRESS}", tag = "v1" }}'

    assert [pin.ref for pin in row.find_required_pins(build_files({"a/pyproject.toml": text}), "a", LIBRARY)] == refs


def test_requirement_that_follows_a_branch_stays_and_is_fetched_with_git():
    files = build_files({"requirements.txt": f"my-lib @ git+{ADDRESS}@main"})

    move = plan_move(Pip(), files, find_pins(files, LIBRARY)[0], NEW, follows_branch=True)

    assert (move.edits, move.commands, move.variables) == ({}, (), {"UV_NO_GITHUB_FAST_PATH": "1"})


def test_source_of_a_git_requirement_has_no_password():
    (package,) = Pip().list_packages("requirements.txt", "my-lib @ git+https://ada:secret@example.test/acme/lib.git@v1")

    assert (package.version, package.source) == ("v1", "https://example.test/acme/lib")


def test_guard_accepts_a_locked_commit_only_from_the_same_repository():
    entry = '[[package]]\nname = "my-lib"\nversion = "1"\nsource = {{ git = "{}" }}\n'
    before = format_lock("1", entry.format(f"{ADDRESS}?tag=v1#{OLD}"))
    after = format_lock("1", entry.format(f"{ADDRESS}?rev={NEW}#{NEW}"))

    assert is_lock_accepted(after, before, after)
    assert not is_lock_accepted(after.replace("acme/", "other/"), before, after)
    assert not is_lock_accepted(after.replace("?rev", "?subdirectory=x&rev"), before, after)


@pytest.mark.parametrize("row", [Uv(), Pip()], ids=["uv", "pip"])
def test_guard_refuses_a_new_file_and_a_changed_setting(row):
    empty, old, new = (
        build_files(texts)
        for texts in ({}, {"pyproject.toml": "[tool.uv]\n"}, {"pyproject.toml": "[tool.uv]\na = 1\n"})
    )

    assert not any(row.moves_only_pins(*pair, ["my-lib"]) for pair in ((empty, old), (old, new)))


@given(
    st.sampled_from([*((path, split_versions(text)[0]) for path, text in MOVES), ("uv.lock", OLD_LOCK)]),
    st.integers(0, 900),
    st.integers(0, 20),
    st.sampled_from(["", "1", "[]", "{}", "{", "}", '"', "'''", "\n", "\\", "\0", "[[x]]", "#", "é"]),
)
def test_damaged_file_raises_nothing(manifest, position, length, insertion):
    path, text = manifest
    start = position % len(text)
    whole = {"pyproject.toml": "", "test_a.py": "", path: text}
    files = build_files(whole | {path: text[:start] + insertion + text[start + length :]})
    for row in (Uv(), Pip()):
        row.propose_commands(files, lambda _: True)
        row.moves_only_pins(build_files(whole), files, ["my-lib"])
        row.list_packages(path, files.texts[path])
        row.find_required_pins(files, "", LIBRARY)
        for pin in row.find_pins(files, LIBRARY):
            plan_move(row, files, pin, "")
            plan_move(row, files, pin, NEW if pin.kind is PinKind.COMMIT else "1.2")
            stand_in = UnmergedLibrary(pin, Library("acme/lib", files), PureWindowsPath("lib"), NEW)
            row.prepare_link(LinkRequest(PureWindowsPath("app"), files, (), [stand_in]))
