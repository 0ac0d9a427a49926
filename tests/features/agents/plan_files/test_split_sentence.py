"""`ecos split SENTENCE`: what is a sentence, which repositories it means, and what is written."""

import io
import re
import shlex
import subprocess

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.plans.sentence_argument import is_sentence_argument
from bot.config.folder import get_dashboard_address_path
from bot.config.variables import get_data_dir
from bot.features.agents.plan_files.typed_text import build_typed_plan_text, clean_typed_text
from bot.features.agents.split_drafts.repositories import find_named_repositories, read_given_names
from bot.lab.runs.lab import OWNER, shop
from bot.lab.sandbox import acts
from tests.features.agents.plan_files.harness import open_shop

pytestmark = pytest.mark.anyio
long = pytest.mark.long
WEB = RepoName(OWNER, "web")
SENTENCE = "add dark mode to web and api"


@pytest.mark.parametrize(
    ("argument", "is_sentence"),
    [
        (SENTENCE, True),
        ("fix the typo in README.md", True),
        ("update README.md", True),
        ("décrire l’installation dans docs/setup.md", True),
        ("rewrite setup.md.", True),
        ("web: add dark mode", True),
        ("fix the crash of api#12", True),
        ("CI/CD for web", True),
        (r"fix the crash in src\app\main.py", True),
        ("/health returns 500", True),
        ("/api/cards/{id} should return 404", True),
        ("update the install guide in setup.md", True),
        ("/plans/my old gift cards.md", False),
        ("darkmode", False),
        ("gift cards.md", False),
        ("plan de migration.md", False),
        ("add dark mode to web.md", False),
        ("my plan.docx", False),
        ("plans/old cards", False),
        ("api:docs/gift cards", False),
        (r"C:\Users\Jean Dupont\plan", False),
        (r"My Plans\old cards", False),
        (r"My Plans\README.md", False),
        (r"\\server\my plans", False),
        ("~/My Plans/cards", False),
    ],
)
def test_argument_is_a_sentence_only_if_it_cannot_be_a_path(argument, is_sentence, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "plans").mkdir()
    (tmp_path / "README.md").touch()
    (tmp_path / "gift cards.md").touch()

    assert is_sentence_argument(argument) is is_sentence


@pytest.mark.parametrize("argument", ["gift cards", "gift crads.md", "Gift card.nd"])
def test_mistyped_file_name_is_refused_with_the_right_name(argument, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "gift cards.md").touch()

    with pytest.raises(UserMistake, match=r'Did you mean "gift cards\.md"'):
        is_sentence_argument(argument)


@pytest.mark.parametrize(
    ("text", "names"),
    [
        (SENTENCE, "web api"),
        ("ajouter le mode sombre à web et à l’api.", "web api"),
        ("mettre à jour les docs de l'api", "api"),
        ("add a test to `api`, web & docs", "api web docs"),
        ("support for docs in api", "api"),
        ("add a page to web and test it", "web"),
        ("write a script to test the login", ""),
        ("fix the bug in api#12 in web", "web"),
        ("ajoute une option dans web, et explique dans le README de api que", "web api"),
        ("add an option to web, and say so in the setup.md of docs", "web docs"),
        ("add a link to the list of docs in api", "api"),
        ("fix api#12", "api"),
        ("describe it in docs/setup.md", ""),
        ("gift-cards needs a limit", "gift-cards"),
        ("- [ ] api: Store it\n- [ ] [web] Show docs", "api web"),
    ],
)
def test_common_word_names_a_repository_only_where_work_goes(text, names):
    known = {name: name for name in ("api", "web", "docs", "test", "gift-cards")}

    assert find_named_repositories(text, known.get) == names.split()


def test_title_of_a_sentence_has_no_secret_and_no_mention():
    token = "ghp_" + "a1B2" * 9
    title = build_typed_plan_text(f"ask @paul to replace {token}.").title

    assert title.startswith("ask `@paul` to replace")
    assert token not in title


@pytest.mark.slow
async def test_sentence_becomes_one_entry_and_is_not_written_twice(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        code, said = await bench.split(SENTENCE)
        assert (code, "--yes" in said, bench.list_own_issues()) == (1, True, [])
        assert "Repositories: shop/web, shop/api" in said
        assert "each repository gets an issue with your text" in said

        get_dashboard_address_path(tmp_path / "data").write_text("http://127.0.0.1:81/?key=secret")
        code, said = await bench.split(SENTENCE, "--yes")
        assert (code, "N1" in said, "N2" in said) == (0, True, False), said
        assert ("http://127.0.0.1:81/drafts/" in said, "secret" in said) == (True, False)
        assert "N1 stands for 2 issues" in said
        (master,) = bench.list_own_issues()
        assert master.title == SENTENCE
        assert read_given_names(master.body) == ["shop/web", "shop/api"]

        before = bench.store.issues, bench.store.comments
        code, said = await bench.split(f" {SENTENCE}", "--yes")
        assert (code, "shop/web#1 has this text already" in said) == (0, True), said
        assert (bench.store.issues, bench.store.comments) == before

        await bench.act(acts.Comment, 1, "/ecos approve", repo=WEB)
        _, *parts = bench.list_own_issues()
        assert [SENTENCE in part.body for part in parts] == [True, True]

        await bench.act(acts.CloseIssue, 1, repo=WEB)
        _, said = await bench.split(SENTENCE, "--yes")
        assert "shop/web#3 is the master issue" in said


@pytest.mark.slow
async def test_sentence_never_makes_a_private_name_public(tmp_path, capfd):
    async with open_shop(tmp_path, capfd, shop("api", "web", policy={"trust": []})) as bench:
        await bench.act(acts.ChangeVisibility, Visibility.PUBLIC, repo=WEB)
        for arguments in ((SENTENCE, "--repository", "web"), ("copy https://github.com/shop/api/issues/3 to web",)):
            code, said = await bench.split(*arguments, "--yes")
            assert (code, "private name shop/api" in said) == (1, True), said
        assert not bench.store.issues

        _, said = await bench.split("add dark mode to web")
        assert "your text will become public" in said
        _, said = await bench.split(SENTENCE, "--yes")
        assert "shop/api#1 is the master issue" in said
        assert "It has a name that may not be shown" in said


@pytest.mark.slow
@pytest.mark.guard
async def test_choice_in_a_public_thread_tells_nothing_of_private_repositories(tmp_path, capfd):
    async with open_shop(tmp_path, capfd, shop("vault", "web", "web-old", policy={"trust": []})) as bench:
        for repo in (WEB, RepoName(OWNER, "web-old")):
            await bench.act(acts.ChangeVisibility, Visibility.PUBLIC, repo=repo)
        await bench.act(acts.OpenIssue, "Licence", "Add a licence to the code.", repo=WEB)

        async def ask(choice):
            await bench.act(acts.Comment, 1, f"/ecos split --repository {choice}", repo=WEB)
            texts = (bench.store.comments[key].body for key in sorted(bench.store.comments))
            return re.sub("<!--.*?-->", "", [text for text in texts if "ecos:links" not in text][-1])

        refusal = await ask("vau*")
        assert "write the plan in a private repository" in refusal
        assert await ask("nothing*") == await ask("vault") == refusal
        proposal = await ask("w*, `*-old`, all")
        assert "This is for web, web-old. This issue is public" in proposal
        assert "vault" not in proposal
        _, said = await bench.split("web#1", "--repository", "all except web-old")
        assert "This is for web. " in said


@long
async def test_bad_arguments_are_explained_and_open_no_issue(tmp_path, capfd, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "prd.md").write_text("- [x] Store cards", "utf-8")
    refusals = {
        ("pdr.md",): 'there is "prd.md"',
        ("prd",): 'there is "prd.md"',
        ("prd.md", "--repository", "api", "--repository", "web"): "last --repository counts: web",
        (SENTENCE, "--repository", "ap"): 'nearest name is "api"',
        (): "a sentence in quotes",
        ("",): "empty",
        (" ? ! ",): "empty",
        ("<!-- add it to web -->",): "empty",
        ("add it to web " * 9_000,): "4,000 characters",
        ("add", "dark", "mode"): "a sentence needs quotes",
        ("darkmode", "--repository", "api"): "a file that exists",
        ("add dark mode",): "--repository NAME",
        (SENTENCE, "--repository", "wep"): 'no repository "wep"',
        (SENTENCE, "--repo", "web"): "No such option",
        (SENTENCE, "--agent", "my agent"): "name of a profile",
        (SENTENCE, "please"): "inside its quotes",
        ("gift cards.md", "--repository", "api"): "no such file",
    }
    async with open_shop(tmp_path, capfd) as bench:
        for arguments, words in refusals.items():
            code, said = await bench.split(*arguments, "--yes")
            assert (code != 0, words in said) == (True, True), said
        assert not bench.store.issues


@long
async def test_wish_for_an_item_is_no_sentence(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.OpenIssue, "Cards", "- [ ] Store cards")
        for arguments in (("api#1 put it in web",), ("put it in web", "--issue", "api#1")):
            _, said = await bench.split(*arguments, "--yes")
            assert "Repositories" not in said
        assert not bench.list_own_issues()


@long
async def test_any_sentence_gives_one_ticked_issue(tmp_path, capfd):
    sentences = (
        "fix the crash of api#1 in web",
        "fix #1 in web",
        "fix api#1",
        "fix the typo of web in README.md",
        "Vérifier l’adresse à la caisse dans web",
        "run the tests in web on each commit",
        "ADR pages need an index in web",
        "web: render <Card> from __init__.py for @paul",
        "add dark mode to web\nKeep the colours of the logo.",
        "- [ ] web: Show the balance",
        "add dark mode to web" + " and make it good" * 200,
    )
    async with open_shop(tmp_path, capfd) as bench:
        await bench.act(acts.OpenIssue, "It crashes", "")
        for sentence in sentences:
            code, said = await bench.split(sentence, "--yes", "--json")
            assert (code, "[x] N1" in said, "N2" in said) == (0, True, False), (sentence, said)


@long
async def test_checkout_is_meant_by_default_and_the_person_can_change_it(tmp_path, capfd, monkeypatch):
    checkout = tmp_path / "checkout"
    checkout.mkdir()
    monkeypatch.chdir(checkout)
    for words in (("init", "-q"), ("remote", "add", "origin", "https://github.com/shop/api")):
        subprocess.run(["git", *words], check=True)  # noqa: ASYNC221 nothing else runs yet
    keyboard = io.StringIO("wep\nweb\ny\n")
    keyboard.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", keyboard)
    async with open_shop(tmp_path, capfd) as bench:
        _, said = await bench.split("add dark mode")

    assert "Repositories: shop/api\n" in said
    assert "Which repositories are meant?" in said
    assert "shop/web#1 is the master issue" in said


@pytest.mark.parametrize(
    ("before", "title"), [("", "添加深色模式"), (f"-{' ' * 30_000}!\n", "add dark mode")], ids=["chinese", "spaces"]
)
def test_title_is_the_first_line_with_words(before, title):
    assert build_typed_plan_text(clean_typed_text(before + title)).title == title


def test_title_of_a_long_sentence_ends_after_a_whole_word():
    assert build_typed_plan_text("export " * 30).title.endswith(" export…")


@long
async def test_preview_names_a_repository_that_was_taken_for_a_common_word(tmp_path, capfd):
    async with open_shop(tmp_path, capfd) as bench:
        _, said = await bench.split("let api accept a date, and use that in web")

    assert "Your text may also mean shop/api. If so, name each repository with --repository." in said


@long
async def test_preview_before_a_question_says_to_answer_with_the_repositories(tmp_path, capfd, monkeypatch):
    monkeypatch.setattr("bot.cli.plans.split_sentence.has_terminal", lambda: True)
    monkeypatch.setattr("bot.cli.plans.split_sentence.run_preflight", lambda *_: None)
    monkeypatch.setattr("click.prompt", lambda *_, **__: "n")
    async with open_shop(tmp_path, capfd) as bench:
        _, said = await bench.split("let api accept a date, and use that in web")

    assert "may also mean shop/api. If so, answer with all that you mean, such as: shop/web, shop/api" in said
    assert "--repository" not in said


@pytest.mark.slow
async def test_no_plan_shows_the_preflight_and_files_one_issue_for_one_repository(tmp_path, capfd):
    fix = "fix the typo in web"
    async with open_shop(tmp_path, capfd) as bench:
        bench.environment["HOME"] = str(tmp_path)
        for arguments, words in (
            ((SENTENCE,), "Once you approve, each repository gets an issue"),
            ((fix, "--script", "./fix.sh", "--yes"), "not a path"),
            ((fix, "quickly", "--yes"), "ecos run ITEM"),
            ((fix, "--agent", "none", "--yes"), "chooses who plans"),
            ((fix,), "No agent is running"),
        ):
            code, said = await bench.split(*arguments, "--no-plan")
            assert (code, words in said, bench.list_own_issues()) == (1, True, []), said

        assert "shop/web#1 is filed" in (await bench.split(fix, "--no-plan", "--yes"))[1]
        assert "has this text already" in (await bench.split(fix, "--no-plan", "--yes"))[1]
        assert ([issue.title for issue in bench.list_own_issues()], len(bench.store.comments)) == ([fix], 0)


@pytest.mark.slow
async def test_mistyped_script_is_refused_and_another_one_is_told_how_to_take_over(tmp_path, capfd):
    sentence = "add a policy everywhere except in tests"
    profiles = tmp_path / ".config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text("policy: {script: true, command: [a]}\nbump: {script: true, command: [b]}", "utf-8")
    async with open_shop(tmp_path, capfd) as bench:
        bench.environment |= {"HOME": str(tmp_path), "XDG_CONFIG_HOME": str(tmp_path / ".config")}
        get_dashboard_address_path(get_data_dir(bench.environment)).write_text("http://127.0.0.1:1/", "utf-8")

        _, said = await bench.split(sentence, "--script", "polcy", "--yes")
        assert ("take one of bump, policy, or" in said, bench.list_own_issues()) == (True, [])
        assert "repeats this each week" in (await bench.split(sentence, "--script", "policy", "--every", "week"))[1]
        assert "leaves none out: tests" in (await bench.split(sentence, "--script", "policy", "--yes"))[1]
        saved = profiles.rename(tmp_path / "saved.yml")
        assert "Nothing was written: there is no script" in (await bench.run("approve"))[1]
        saved.rename(profiles)
        await bench.run("approve")
        assert "`ecos drafts`" in (await bench.run("approve"))[1]

        _, said = await bench.split(sentence, "--script", "bump", "--yes")
        assert "Its batch has not ended" in said
        [drop] = re.findall(r"`ecos (drop .*?)`", said)
        code, answer = await bench.run(*shlex.split(drop), "--yes")
        assert code == 0, answer
        _, answer = await bench.split(sentence, "--script", "bump", "--yes")
        assert re.search("The script `?bump", answer), answer
