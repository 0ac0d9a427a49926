"""What ecos keeps between two looks at a large plan equals what it would compute anew."""

from copy import replace
from itertools import product

import pytest

from bot.basics.vocabulary import InstallationId, IssueId, RepoId, RepoName, TextId, UserId, Visibility
from bot.orchestrator.say import unresolved
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.unresolved import find_unresolved_dependencies
from bot.record.fact import RepositoryObserved
from bot.record.observed import AppIdentitySeen
from tests.features.plans.rollup.harness import PLAN, REPO, build_scene_with_plan

BODY = TextId("body")


def add_repository(scene, number, name, visibility=Visibility.PRIVATE, readers=()):
    snapshot = replace(REPO, id=RepoId(number), name=RepoName("gerivdb", name), visibility=visibility)
    scene.tell(RepositoryObserved(snapshot, InstallationId(1)))
    stored = replace(scene.state.repositories[snapshot.id], readers=tuple(map(UserId, readers)))
    scene.state.repositories = scene.state.repositories.set(snapshot.id, stored)


def build_audience(scene, repo):
    return Audience(scene.state, scene.titles.get, "https://github.com", scene.state.repositories[repo].snapshot)


@pytest.fixture
def scene():
    scene = build_scene_with_plan()
    scene.state.app = AppIdentitySeen("ecos", UserId(99), "github.com")
    scene.state.policy = replace(scene.state.policy, trust_same_readers=True, owners=("gerivdb",))
    scene.state.items = scene.state.items.set(PLAN, replace(scene.state.items[PLAN], body=BODY))
    add_repository(scene, 2, "api", readers=(1,))
    add_repository(scene, 3, "web", readers=(1,))
    add_repository(scene, 4, "shared", readers=(1, 2))
    add_repository(scene, 5, "unknown")
    return scene


def assert_moved_readers_see_what_new_ones_see(scene):
    repos = [*scene.state.repositories]
    for start in repos:
        audience = build_audience(scene, start)
        for target, other in product(repos, repos):
            assert audience.move_to_repo(target).work.sees(other) == build_audience(scene, target).work.sees(other)


def test_readers_moved_to_a_repository_see_only_what_its_readers_see_also_after_a_change(scene):
    assert_moved_readers_see_what_new_ones_see(scene)

    add_repository(scene, 3, "web", readers=(1, 3))
    assert_moved_readers_see_what_new_ones_see(scene)

    add_repository(scene, 3, "web", readers=(1,))
    assert_moved_readers_see_what_new_ones_see(scene)

    scene.state.policy = replace(scene.state.policy, trust_same_readers=False)
    assert_moved_readers_see_what_new_ones_see(scene)


def test_repositories_with_the_same_readers_share_one_model_of_work(scene):
    audience = build_audience(scene, REPO.id)

    assert audience.move_to_repo(RepoId(2)).work is audience.move_to_repo(RepoId(3)).work


def list_unresolved_words(scene):
    """List the unresolved dependencies of the plan, and check that they are the same without earlier readings."""
    found = [*find_unresolved_dependencies(PLAN, build_audience(scene, REPO.id))]
    unresolved._PARSED_TEXTS.clear()
    assert found == [*find_unresolved_dependencies(PLAN, build_audience(scene, REPO.id))]
    return [(dependency.words, dependency.cause) for dependency in found]


def test_unresolved_dependencies_follow_the_text_the_items_and_the_names_of_repositories(scene):
    scene.titles[BODY] = "Depends on #7"
    assert list_unresolved_words(scene) == [("#7", "unknown")]

    scene.item(7)
    assert list_unresolved_words(scene) == [("#7", "late")]

    scene.titles[BODY] = "Depends on core#8"
    assert list_unresolved_words(scene) == [("core#8", "unknown")]

    add_repository(scene, 6, "core", Visibility.PUBLIC)
    item = IssueId(RepoId(6), 8)
    scene.state.items = scene.state.items.set(item, replace(scene.state.items[PLAN], id=item))
    assert list_unresolved_words(scene) == [("core#8", "late")]


def test_unchanged_text_is_parsed_once(scene):
    scene.titles[BODY] = "Depends on #7"
    list_unresolved_words(scene)
    (reading,) = unresolved._PARSED_TEXTS.values()

    assert [*find_unresolved_dependencies(PLAN, build_audience(scene, REPO.id))]
    assert next(iter(unresolved._PARSED_TEXTS.values())) is reading
