"""Which repositories an option or a sentence means."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import PinKind, RepoName, Visibility
from bot.features.agents.plan_files.arguments import TypedPlan
from bot.features.agents.plan_files.placement import build_typed_scope, place_typed_plan
from bot.features.agents.plan_files.refusal import FileRefused
from bot.features.agents.split.choice.rule import ChoiceFacts, ListedRepository
from bot.features.agents.split.choice.selectors import parse_selectors
from bot.features.agents.split.choice.words import join_repository_names, split_repository_names
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, Use
from bot.state.model import Repository, State
from tests.state.harness import APP, INSTALLATION, OWNER

NAMES = ("api", "core", "docs", "shop-cart", "shop-till", "web")
ALL = " ".join(NAMES)
USERS = "api core web"
CHECKOUT = "shop-till"
FOUND = {
    "api": ("language:python", "file:package.json"),
    "core": ("language:python", "language:c++", "text:tools/Sync.py", "text:Sync", "text:old name"),
    "docs": ("text:tools/Sync.py", "text:Sync"),
    "shop-cart": ("file:package.json", "language:go"),
}


def place(text="add a licence", given="", *, more=(), hidden=()):
    """Place a plan. web uses api, which uses core. Only core is public. Names such as fork are true."""
    state = State(app=APP)
    ids = {name: number for number, name in enumerate((*NAMES, *more), start=1)}
    listed = {}
    for name, repo in ids.items():
        visibility = Visibility.PUBLIC if name == "core" else Visibility.PRIVATE
        snapshot = RepositorySnapshot(repo, RepoName("acme", name), OWNER.id, visibility, "archived" in name)
        snapshot = replace(snapshot, has_pull_requests=name != "mirror")
        topics = ("backend",) if name in ("api", "core") else ()
        listed[repo] = ListedRepository(snapshot, is_fork="fork" in name, has_issues=name != "mute", topics=topics)
        if "unserved" not in name:
            state.repositories = state.repositories.set(repo, Repository(snapshot, INSTALLATION))
    for user, library in (("api", "core"), ("web", "api")):
        use = Use(ids[user], ids[library], library, next(iter(PinKind)))
        MANIFEST_SUMMARIES.put(state, ids[user], ManifestSummary(uses=(use,)), None)
    typed = TypedPlan(text, (given,) if given else (), CHECKOUT)
    visible = [repo for name, repo in ids.items() if name not in hidden]
    scope = build_typed_scope(typed, visible, state, is_operator=not hidden)
    found = {repo: FOUND.get(name, ()) for name, repo in ids.items() if name != "broken"}
    placement = place_typed_plan(typed, scope, ChoiceFacts(listed, failing=[ids.get("failing")], found=found))
    return [listed[repo].snapshot.name.name for repo in placement.repos], placement.choice


@pytest.mark.parametrize(
    ("given", "names"),
    [
        ("ALL", ALL),
        ("'Shop-*',docs", "docs shop-cart shop-till"),
        ("acme/shop-c???", "shop-cart"),
        ("topic:Backend", "api core"),
        ("users:core", USERS),
        ("tous sauf shop-*, docs", USERS),
        ("file:package.json", "api shop-cart"),
        ("shop-* file:package.json", "shop-cart"),
        ("file:package.json, api, web", "api"),
        ("language:python file:package.json", "api"),
        ("language:python language:go", "api core shop-cart"),
        ("language:python except text:old name", "api"),
        ("except file:package.json, docs", "core shop-till web"),
    ],
)
def test_option_replaces_what_the_sentence_says(given, names):
    assert sorted(place("add it to web", given)[0]) == names.split()


SENTENCES = {
    ALL: (
        "add a security policy to all my repositories",
        "In every repo, add a licence",
        "update all 22 of my repos to Node 22",
        "bump the year across our repositories",
        "add a licence to all my projects",
        "copy the licence from core to all other repos",
        "update actions/checkout everywhere",
        "add a licence everywhere but keep the year",
        "add a licence to all repos except those that have one",
        "add a contributor list to all repos",
        "ajoute une licence à tous mes dépôts",
        "mets à jour l’année partout",
        "dans chacun de mes depots, ajoute une licence",
        "Licence\n\nWe have none.\nThat is bad.\nPeople ask.\nAdd one to all my repositories.",
    ),
    USERS: (
        "rename turn in core and all its users",
        "rename turn in `core`, and update its callers",
        "rename core's turn everywhere it is used",
        "bump the pin in all repositories that use core",
        "rename turn in core and in everything that depends on it",
        "bump the pin in all users of core",
        "renomme turn dans core et chez tous ses utilisateurs",
        "renomme turn dans core et les dépôts qui l’utilisent",
        "corrige tous les dépôts qui dépendent de core",
        "add it to all my repositories except docs, shop-cart and shop-till",
        "add it everywhere but in docs or shop-*",
        "ajoute-le partout, sauf dans docs et shop-*",
    ),
    "docs shop-cart shop-till": ("add it to docs and shop-*", "ajoute-le aux dépôts `shop-*` et docs"),
    "api core": (
        "add it to all backend repos",
        "add it to all repositories with the topic backend",
        "add it to all my Python repositories",
        "add it to every repo written in Python",
        "ajoute-le à tous mes dépôts Python",
        "ajoute-le à mes projets en Python",
    ),
    "api core docs web": ("add it to docs, web and all my Python repos",),
    "api core shop-cart": ("add it to all my Python and Go repos",),
    "core": (
        "add it to all my public repositories",
        "ajoute-le à tous mes dépôts publics",
        "add it to all my C++ repositories",
        "rename it in all my Python repositories, wherever `tools/Sync.py` is mentioned",
        'fix all repositories that mention "old name"',
        "corrige-le partout où « old name » apparaît",
    ),
    "core docs": (
        "update the path wherever `tools/Sync.py` is mentioned",
        "update the path wherever Sync is mentioned",
        "corrige le chemin partout où Sync est mentionné",
        "Everywhere tools/Sync.py appears, update the path",
        "corrige le chemin partout où tools/Sync.py est mentionné",
    ),
    "api": (
        "fix the typo everywhere in api",
        "in api, use the logger everywhere",
        "corrige la faute partout dans api",
        "send a mail to all users of api",
        "in api, show the banner to all its users",
        "delete a team and all its users in api",
        "add caching to all repositories in api",
        "add it to api, not to all repositories",
        "add types to test-* files in api",
        "add it to all my Python repositories except core",
        "in api, update the path wherever `tools/Sync.py` is mentioned",
    ),
    CHECKOUT: (
        "show the banner to all users",
        "affiche la bannière à tous les utilisateurs",
        "list all repositories on the home page",
        "fix the typo everywhere in the manual",
        "add a header to all *.py files",
        "format all files in the repo",
        "fix the path wherever `tools/Sync.py` is mentioned in the manual",
        "fix the path wherever it is mentioned",
        "log a warning wherever trouble appears",
        "list all my Python repositories",
        "Dark mode everywhere\n- a\n- b\n- c\n- show a badge for each repository",
    ),
}


@pytest.mark.parametrize(("names", "text"), [(names, text) for names in SENTENCES for text in SENTENCES[names]])
def test_sentence_preselects_repositories_only_where_it_says_that_work_goes(names, text):
    assert sorted(place(text)[0]) == names.split()


def test_repositories_that_get_no_work_are_named_with_the_reason():
    names, choice = place(given="all my-fork", more=("archived", "fork", "my-fork", "unserved-fork", "mute", "failing"))

    assert {*names} == {*NAMES, "my-fork"}
    assert {group.reason: group.shown_names for group in choice.left_out} == {
        "archived": "acme/archived",
        "fork": "acme/fork, acme/unserved-fork",
        "no-issues": "acme/mute",
        "failing": "acme/failing",
    }


@pytest.mark.parametrize("given", ["all", "api mirror archived"])
def test_repository_that_can_get_no_pull_request_is_left_out_even_if_it_is_named(given):
    names, choice = place(given=given, more=("archived", "mirror"))

    assert {*names}.isdisjoint(("archived", "mirror"))
    assert [(group.reason, group.shown_names) for group in choice.left_out] == [
        ("archived", "acme/archived"),
        ("no-pull-requests", "acme/mirror"),
    ]


def test_repositories_that_may_be_users_are_named_until_their_manifests_are_read():
    (group,) = place(given="users:core except shop-till", hidden=("docs",))[1].left_out

    assert (group.reason, group.names) == ("unread", ("acme/shop-cart",))


def test_plan_over_public_and_private_repositories_lives_in_a_private_one():
    assert place(given="users:core")[0][0] == "api"


def test_hidden_repository_is_neither_chosen_nor_named_nor_a_way_to_its_users():
    names, choice = place(given="all", more=("fork", "unserved-fork"), hidden=("api", "fork"))
    assert ("api" in names, choice.left_out) == (False, ())

    names, choice = place(given="users:core", hidden=("api",))
    assert (names, choice.without_users) == (["core"], choice.repos)


@pytest.mark.parametrize(
    ("text", "given", "words"),
    [
        ("add it to sohp-*", "", "matches no repository"),
        ("add it everywhere except shop-crat", "", 'nearest name is "shop-cart"'),
        ("add it everywhere except in dcos", "", 'nearest name is "docs"'),
        ("", "api topic:mobile", '"topic:mobile" matches no'),
        ("", "all except doc", 'nearest name is "docs"'),
        ("", "users:", "knows no repository"),
        ("", "except docs", "no repository is left"),
        ("", "arch*", "archived: acme/archived"),
        ("", "archived", "archived: acme/archived"),
        ("", "all", "201 repositories are meant"),
    ],
)
def test_choice_of_nothing_or_too_much_is_refused(text, given, words):
    with pytest.raises(FileRefused, match=words):
        place(text, given, more=("archived", *(f"r{number}" for number in range(195))))


@pytest.mark.parametrize(
    ("words", "unmatched"),
    [
        ("except in tests", ("tests",)),
        ("except in the repos docs, old-* and api", ("old-*", "api")),
        ("sauf dans le dépôt docs et le web", ()),
    ],
)
def test_exception_that_names_no_visible_repository_is_reported(words, unmatched):
    assert place(f"add it everywhere {words}", hidden=("api",))[1].unmatched_exceptions == unmatched


def test_repository_that_could_not_be_searched_is_named_and_passes_no_exception():
    names, choice = place(given="all except file:package.json", more=("broken",))

    assert "broken" not in names
    assert [(group.reason, group.shown_names) for group in choice.left_out] == [("not-searched", "acme/broken")]


@pytest.mark.parametrize("given", ["text:nowhere", "web file:package.json", "all except file:nowhere"])
def test_search_that_finds_nothing_is_refused(given):
    with pytest.raises(FileRefused, match="finds nothing"):
        place(given=given)


def test_sentence_does_not_tell_the_readers_of_its_issue_what_is_in_code_that_they_may_not_see(monkeypatch):
    monkeypatch.setitem(FOUND, "web", FOUND["docs"])

    with pytest.raises(FileRefused, match="would tell that the text is in acme/web"):
        place("update the path wherever `tools/Sync.py` is mentioned")


@pytest.mark.parametrize(
    ("values", "selectors"),
    [
        (["text:a, b. c\\d."], ["*", "text:a, b. c\\d."]),
        (["text:two words", "api"], ["text:two words", "api"]),
        (['api, text:"a except b", web.'], ["api", "text:a except b", "web"]),
        (['"text:two words", api'], ["text:two words", "api"]),
        (['"shop-* text:two words except docs"'], ["shop-*", "text:two words", "docs"]),
        (['text:say "hi", language:Go'], ["*", 'text:say "hi"', "language:Go"]),
        (["text:« deux mots » api"], ["text:deux mots", "api"]),
        (["FILE:My Docs\\*.md, api"], ["file:My Docs\\*.md", "api"]),
        (["`file:.env.`"], ["*", "file:.env."]),
    ],
)
def test_search_keeps_its_signs_however_often_it_is_joined_and_split(values, selectors):
    words = split_repository_names(*values)

    for typed in (values, words, [",".join(words)], [join_repository_names(words)]):
        assert [*map(str, parse_selectors(typed))] == selectors
