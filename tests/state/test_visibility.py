"""Whether the items and the code of one repository may be shown to the readers of another."""

from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import RepoId, RepoName, UserId, Visibility
from bot.record.inbound import RepositorySnapshot
from bot.record.policy import Policy
from bot.state.visibility import (
    find_replies_naming_hidden_repos,
    may_link_items,
    may_name_repository,
    may_readers_know,
    may_show_code,
)
from tests.state.harness import (
    API,
    API_NAME,
    DOCS,
    DOCS_ISSUE,
    DOCS_NAME,
    ISSUE,
    WEB,
    WEB_ISSUE,
    WEB_NAME,
    build_state,
    change_repository,
    put_out_of_reach,
)

PUBLIC, INTERNAL, PRIVATE = Visibility.PUBLIC, Visibility.INTERNAL, Visibility.PRIVATE


def repository(
    visibility: Visibility, name: str = "A", owner: int = 1, enterprise: int | None = None
) -> RepositorySnapshot:
    repo = RepoId(ord(name))
    return RepositorySnapshot(repo, RepoName("octo", name), UserId(owner), visibility, enterprise=enterprise)


@pytest.mark.parametrize("where", Visibility)
@pytest.mark.parametrize("named", Visibility)
def test_repository_of_same_owner_may_be_named_only_where_all_readers_can_see_it(
    named: Visibility, where: Visibility
) -> None:
    shown = named is PUBLIC or (named is INTERNAL and where is not PUBLIC)

    assert may_name_repository(repository(named, "B"), repository(where), Policy(), {}) is shown


@pytest.mark.parametrize("visibility", Visibility)
def test_a_repository_may_always_name_itself(visibility: Visibility) -> None:
    assert may_name_repository(repository(visibility), repository(visibility), Policy(), {})


@pytest.mark.parametrize(("theirs", "ours", "shown"), [(8, 8, True), (8, 9, False), (None, None, False)])
def test_internal_repository_of_another_owner_may_be_named_only_in_same_enterprise(
    theirs: int | None, ours: int | None, shown: bool
) -> None:
    named = repository(INTERNAL, "B", owner=2, enterprise=theirs)

    assert may_name_repository(named, repository(PRIVATE, enterprise=ours), Policy(), {}) is shown


def test_private_repository_may_be_named_in_public_one_of_same_trust_group() -> None:
    group = (RepoName("OCTO", "a"), RepoName("octo", "b"))
    named, where = repository(PRIVATE, "B"), repository(PUBLIC)

    assert may_name_repository(named, where, Policy(trust=(group,)), {})
    assert not may_name_repository(named, where, Policy(trust=(group[:1], group[1:])), {})


ALL = ((API_NAME, WEB_NAME, DOCS_NAME),)


@pytest.mark.parametrize(
    ("policy", "source", "reader_repo", "shown"),
    [
        ({}, DOCS, API, "code"),
        ({}, WEB, API, "nothing"),
        ({}, 77, API, "nothing"),
        ({}, DOCS, 77, "nothing"),
        ({"trust": ALL}, WEB, API, "names"),
        ({"share_code": ALL}, WEB, API, "nothing"),
        ({"trust": ALL, "share_code": ALL}, WEB, API, "code"),
        ({"trust": ALL, "share_code": ALL}, WEB, DOCS, "names"),
        ({"trust": ALL, "share_code": ((API_NAME,), (WEB_NAME,))}, WEB, API, "names"),
        ({"trust": ((RepoName("acme", "*"),),)}, WEB, API, "names"),
        ({"trust": ((RepoName("acme", "*"),),)}, WEB, DOCS, "nothing"),
    ],
)
def test_trust_shows_only_names_and_private_code_never_goes_to_a_public_repository(policy, source, reader_repo, shown):
    state = build_state(**policy)

    assert may_readers_know(state, source, reader_repo) is (shown != "nothing")
    assert may_show_code(state, source, reader_repo) is (shown == "code")


@pytest.mark.parametrize(
    ("is_trusted", "of_source", "of_thread", "is_shown"),
    [(True, (1, 2), (1,), True), (True, (1,), (1, 2), False), (True, (1,), (), False), (False, (1,), (1,), False)],
)
def test_private_code_is_shown_where_all_readers_are_known_to_read_it(is_trusted, of_source, of_thread, is_shown):
    state = change_repository(build_state(trust_same_readers=is_trusted), WEB, readers=of_source)
    state = change_repository(state, API, readers=of_thread)
    state = change_repository(state, DOCS, readers=of_thread)

    assert may_show_code(state, WEB, API) is is_shown
    assert not may_show_code(state, WEB, DOCS)


def test_repository_that_is_out_of_reach_is_known_only_where_the_thread_is_out_of_reach_too():
    state = put_out_of_reach(build_state(), DOCS)

    assert not may_readers_know(state, DOCS, API)
    assert may_readers_know(put_out_of_reach(state, API), DOCS, API)


def test_item_links_only_to_what_its_readers_may_know_and_only_where_ecos_is_installed():
    assert may_link_items(build_state(), ISSUE, DOCS_ISSUE)
    assert not may_link_items(build_state(), ISSUE, WEB_ISSUE)
    assert not may_link_items(change_repository(build_state(), API, installation=None), ISSUE, DOCS_ISSUE)


def test_reply_is_withdrawn_once_any_repository_that_it_names_is_hidden():
    state = build_state()
    replies = SimpleNamespace(comment=1, names=(API, DOCS)), SimpleNamespace(comment=2, names=(DOCS, WEB))
    state.posted_replies = state.posted_replies.set(ISSUE, replies)
    assert find_replies_naming_hidden_repos(ISSUE, state) == (2,)


def test_same_readers_do_not_count_across_owners():
    state = change_repository(build_state(trust_same_readers=True), API, readers=(1,))
    state = change_repository(state, WEB, readers=(1,), snapshot=replace(state.repositories[WEB].snapshot, owner=8))
    assert not may_readers_know(state, WEB, API)
