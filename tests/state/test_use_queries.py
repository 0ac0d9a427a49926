"""What the table of uses answers. web uses api, which is at 1.2.0."""

import pytest

from bot.basics.vocabulary import PinKind
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, Use, find_newer_target, find_users
from tests.state.harness import API, DOCS, WEB, build_state, put_out_of_reach

HEAD = "b" * 40


def build_state_with(*uses):
    rows = ((MANIFEST_SUMMARIES, use.user, ManifestSummary(uses=(use,))) for use in uses)
    return build_state((MANIFEST_SUMMARIES, API, ManifestSummary(packages=(("api", "1.2.0"),), head=HEAD)), *rows)


@pytest.mark.parametrize(
    ("kind", "current", "ref", "newer"),
    [
        (PinKind.RELEASE, "1.1.10", "", "1.2.0"),
        (PinKind.RELEASE, "1.2", "", ""),
        (PinKind.COMMIT, "a" * 40, "main", HEAD),
        (PinKind.COMMIT, "a" * 40, "v1.2.0", ""),
        (PinKind.COMMIT, HEAD[:12], HEAD[:12], ""),
        (PinKind.COMMIT, "", "HEAD", ""),
    ],
)
def test_pin_is_behind_by_its_version_or_else_by_its_commit(kind, current, ref, newer):
    use = Use(WEB, API, "api", kind, current=current, ref=ref)
    assert find_newer_target(build_state_with(use), use) == newer


@pytest.mark.parametrize(("version", "users"), [("1.2.1", [WEB]), ("1.16.0", [])])
def test_series_that_the_library_has_not_reached_is_of_another_package(version, users):
    assert find_users(build_state_with(Use(WEB, API, "api", PinKind.RELEASE, version)), [API]) == users


def test_users_are_found_around_a_circle_but_not_through_a_hidden_repository():
    pairs = ((WEB, API), (DOCS, WEB), (API, DOCS))
    state = build_state_with(*(Use(user, library, "lib", PinKind.COMMIT) for user, library in pairs))
    assert find_users(state, [API]) == [WEB, DOCS]
    assert find_users(put_out_of_reach(state, WEB), [API]) == []
