"""Draws a graph of invented packages, and what agents and the person do with it."""

from dataclasses import dataclass
from random import Random

NAMES = ("alder", "birch", "cedar", "dogwood", "elm")
RAISED, ADDED = "saw", "glue"
"""Other people's packages. A library may raise the first to version 2, and begin to use the second."""
VERSION_PINS = ("range", "exact")
GIT_PINS = ("commit", "tag", "branch")


@dataclass(frozen=True)
class Package:
    """A repository with one package. The plan changes each."""

    name: str
    libraries: tuple[str, ...]
    pinned_by: str
    """How all its users name it, since Python's installers allow one source for a package."""
    has_lock: bool
    """In Python, a package with a lock file uses uv, and any other pip."""
    tests_new_use: bool
    """Whether a test fails without the new code of its libraries."""
    bumps_version: bool
    """Whether the pull request has the next version, and not only the release."""

    @property
    def is_in_registry(self):
        return self.pinned_by in VERSION_PINS


@dataclass(frozen=True)
class Graph:
    language: str
    packages: tuple[Package, ...]
    """Each comes after its libraries. The last is the app, which needs all others, directly or not."""
    has_uv_sources: bool
    """Whether git addresses are in ``[tool.uv.sources]``, so that a wheel has only the bare names."""
    adder: str | None
    """The library that begins to use ``ADDED``, of which a new version comes out after the rehearsal."""
    raiser: str | None
    """The library that raises ``RAISED``."""
    app_bound: str
    """The app's upper bound on ``RAISED``: "none", "repaired" by its agent, or "stays"."""
    merge_method: str
    waits_for_pins: bool

    @property
    def app(self):
        return self.packages[-1]

    @property
    def can_merge(self):
        return self.app_bound != "stays"

    def get_package(self, name):
        return self.packages[NAMES.index(name)]


def draw_graph(seed):
    random = Random(seed)
    # Three choices go round with the seed, so that few seeds have all their combinations.
    language = ("python", "python", "node")[seed % 3]
    lock_share = (1, 0.4)[seed % 2]
    packages = {}
    for name, libraries in _draw_libraries(random).items():
        # Registries take no package that has a git dependency.
        may_release = all(packages[library].is_in_registry for library in libraries)
        packages[name] = Package(
            name=name,
            libraries=libraries,
            pinned_by=random.choice(VERSION_PINS if may_release and random.random() < 0.6 else GIT_PINS),
            has_lock=random.random() < lock_share,
            tests_new_use=random.random() < 0.5,
            bumps_version=random.random() < 0.7,
        )
    *libraries, app = packages.values()
    app_bound = {3: "repaired", 6: "repaired", 10: "stays"}.get(seed % 11, "none")
    raiser = random.choice(app.libraries) if random.random() < 0.4 or app_bound != "none" else None
    return Graph(
        language=language,
        packages=(*libraries, app),
        has_uv_sources=language == "python" and lock_share == 1 and random.random() < 0.6,
        adder=random.choice(libraries).name if random.random() < 0.5 else None,
        raiser=raiser,
        app_bound=app_bound,
        merge_method=random.choice(("merge", "squash", "rebase")),
        waits_for_pins=random.random() < 0.5,
    )


def _draw_libraries(random):
    """Map each package to its libraries. One with two users begins a diamond."""
    names = NAMES[: random.choice((2, 2, 3, 3, 3, 4, 4, 5))]
    libraries = dict.fromkeys(names, ())
    for position, name in enumerate(names[:-1], 1):
        near = names[position : position + 2]
        for user in random.choice((near, near, near[:1], near[:1], near[-1:])):
            libraries[user] += (name,)
    return libraries
