"""The calls that list and read the files of a default branch."""

from bot.basics.vocabulary import RepoName
from bot.github.files import tree
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.port import GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.stories.story import parse_story
from tests.lab.sandbox.client import START, app_jwt, world_from
from tests.lab.sandbox.conftest import SMALL

VAULT = RepoName("gerivdb", "Vault")
ODD_PATH = "docs/été #1 50%?.md"


def test_files_are_listed_and_read_at_one_commit(observer):
    world = world_from(parse_story(SMALL, "small.yml"), observer)
    (installation,) = world.store.installations
    port = Port(world, app_jwt)
    assert tree.read_tree(port.send(tree.build_tree_call(installation, VAULT), START)).sizes == {}

    world.act(acts.WriteFile("anna", VAULT, ODD_PATH, "old"), START)
    commit = tree.read_newest_commit(port.send(tree.build_newest_commit_call(installation, VAULT), START))
    world.act(acts.WriteFile("anna", VAULT, ODD_PATH, "newer"), START)

    then = tree.read_tree(port.send(tree.build_tree_call(installation, VAULT, commit), START))
    now = tree.read_tree(port.send(tree.build_tree_call(installation, VAULT), START))
    assert (then.sizes, now.sizes) == ({ODD_PATH: 3}, {ODD_PATH: 5})
    file = port.send(build_contents_call(installation, VAULT, ODD_PATH, commit), START)
    assert read_contents(file) == b"old"
    paths = ["missing.md", ODD_PATH]
    call = tree.build_file_texts_call(installation, VAULT, commit, paths)
    assert not call.is_write
    assert tree.read_file_texts(port.send(call, START), paths) == {"missing.md": None, ODD_PATH: "old"}


def test_tree_listing_omits_submodules_and_symlinks_which_could_lead_to_credentials():
    entries = [
        {"path": "notes.md", "mode": "120000", "type": "blob", "size": 4},
        {"path": "vendor", "mode": "160000", "type": "commit"},
        {"path": "run.sh", "mode": "100755", "type": "blob", "size": 9},
    ]
    answer = GitHubAnswer(200, body={"tree": entries, "truncated": True})
    listed = tree.read_tree(answer)
    assert (listed.sizes, [*listed.blobs], listed.is_complete) == ({"run.sh": 9}, ["run.sh"], False)
