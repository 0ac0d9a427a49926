"""Adds a submodule to a repository of the lab, and reads commits with their submodules."""

from bot.basics.vocabulary import RepoId
from bot.lab.runs.lab import USER, Lab
from bot.lab.sandbox.changes.change import By
from bot.lab.sandbox.changes.code import write_files
from bot.lab.sandbox.model.commits import Files, tip
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.model.tree import Entry, Mode
from bot.toolchains.submodules import list_submodules

SETUP_COMMAND = ("git", "submodule", "update", "--init")
_MANIFEST = ".gitmodules"


def add_submodule(lab: Lab, repo: RepoId, library: RepoId) -> None:
    """Let the default branch of ``repo`` pin the newest commit of ``library``, in a folder with its name."""
    world = lab.stage.world
    store = world.store
    files = build_submodule_files(store, library)
    now = lab.stage.clock()
    change = write_files(store, By(store.logins[USER]), store.repositories[repo], now, files)
    world.record("AddSubmodule", change, now)
    lab.stage.box.touched()


def build_submodule_files(store: Store, library: RepoId) -> Files:
    """Return the files that pin the newest commit of ``library``, in a folder with its name."""
    name = store.repositories[library].name
    address = _build_clone_url(store, library)
    return {
        _MANIFEST: f'[submodule "{name}"]\n\tpath = {name}\n\turl = {address}\n'.encode(),
        name: Entry(tip(store, library).encode(), Mode.SUBMODULE),
    }


def read_pins(lab: Lab, repo: RepoId, commit: str) -> dict[str, str]:
    """Return the commit that each submodule is pinned to, by its path."""
    tree = lab.git.git.read_tree(repo, commit)
    return {path: entry.sha for path, entry in tree.items() if entry.is_submodule}


def read_fresh_clone(lab: Lab, repo: RepoId, commit: str) -> dict[str, bytes]:
    """Return the files that a clone of ``commit`` has after ``SETUP_COMMAND``, by their path."""
    store = lab.stage.world.store
    repos_by_address = {_build_clone_url(store, other): other for other in store.repositories}
    files = lab.git.git.files(repo, commit)
    pins = read_pins(lab, repo, commit)
    for submodule in list_submodules(files.get(_MANIFEST, b"").decode()):
        library_files = lab.git.git.files(repos_by_address[submodule.address], pins[submodule.path])
        files |= {f"{submodule.path}/{path}": content for path, content in library_files.items()}
    return files


def _build_clone_url(store: Store, repo: RepoId) -> str:
    return f"{store.links.web}/{store.full_name(store.repositories[repo])}.git"
