"""Which code and comments the planner of a split may read, and in which issues it may quote them."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import Duration, RepoName
from bot.crews.port import Finished, Step
from bot.crews.split.due_steps import dump_prompt_json
from bot.crews.split_draft import FileQuestion, LookupKind, LookupQuestion, SplitDraft
from bot.features.agents.split.lookups import MAX_LOOKUPS
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.draft import DraftAuthorKind
from tests.features.agents.split.reading_harness import World, propose

pytestmark = pytest.mark.slow

PUBLIC_PLAN, PRIVATE_PLAN = "WAZAA#29", "Vault#7"
JOINED = [["gerivdb/WAZAA", "gerivdb/Vault", "gerivdb/Inner"]]
TOKEN = "ghp_" + "a1B2" * 9
FEES = "def compute_margin(price):\n    return price * 137 // 1000\n"
COMMENTS = LookupQuestion(LookupKind.COMMENTS, "10000")


def ask_files(lookup, repository, path="", words=""):
    return LookupQuestion(lookup, dump_prompt_json(FileQuestion(repository, path, words)))


@pytest.mark.guard
def test_planner_reads_a_pinned_commit_and_member_comments_but_no_secrets_or_private_code():
    world = World()
    world.write("Vault", {"fees.py": FEES})
    world.write(
        "WAZAA",
        {
            "cards/balance.py": "def balance(card):\n    return card.cents\n",
            ".env": "CARD=unlisted",
            "deploy/secrets.yml": "card: unlisted",
            "cards/client.py": f"card_host = 'withheld'\ntoken = '{TOKEN}'\n",
            "cards/settings.py": "card_password = 'k9masked77'\n",
        },
    )
    world.comment("tom", PUBLIC_PLAN, "Decided: postcards. <!-- unseen -->")
    world.comment("rita", PUBLIC_PLAN, "An outsider's order.")
    world.comment("anna", PUBLIC_PLAN, f"An agent's summary.\n\n{render_agent_mark('ab')}")
    paths = ("cards/balance.py", ".env", "cards/client.py", "cards/settings.py", "../Vault/fees.py")
    questions = [
        COMMENTS,
        ask_files(LookupKind.FILES, "WAZAA"),
        lambda: world.write("WAZAA", {"cards/balance.py": "card = 'later'"}),
        ask_files(LookupKind.CODE, "WAZAA", words="voucher|CARD"),
        *(ask_files(LookupKind.FILE, "WAZAA", path) for path in paths),
        *(ask_files(LookupKind.FILE, name, "fees.py") for name in ("gerivdb/Vault", "gerivdb/None")),
    ]

    proposal = world.split(PUBLIC_PLAN, questions)

    comments, listed, found, file, *_, hidden, missing = world.answers
    assert [comment["text"] for comment in comments["comments"]] == ["Decided: postcards."]
    assert listed["untrusted_text"] == "cards/: balance.py, client.py, settings.py"
    assert "cards/balance.py:1: def balance(card):" in found["untrusted_text"]
    assert file["untrusted_text"] == "def balance(card):\n    return card.cents"
    assert hidden == missing
    forbidden = (TOKEN, "unlisted", "withheld", "k9masked77", "later", "Vault", "compute_margin")
    assert [words for words in forbidden if words in json.dumps(world.answers)] == []
    assert "N1 `Sell cards`" in proposal
    assert "could not see" not in proposal
    assert "could see neither" not in proposal


@pytest.mark.guard
def test_planner_finds_no_private_issue_hidden_text_or_unapproved_text_of_an_outsider():
    world = World()
    by_member = world.create_issue("anna", "WAZAA", "Draw gift cards", "In blue. <!-- unseen -->")
    by_outsider = world.create_issue("rita", "WAZAA", "Gift cards by an outsider", "An outsider's order.")
    private = world.create_issue("anna", "Vault", "Gift cards in secret", "The secret margin.")
    world.run_until_idle()
    items = (by_member, by_outsider, private, "Nowhere#7")
    questions = [
        LookupQuestion(LookupKind.REPOSITORIES, ""),
        LookupQuestion(LookupKind.SEARCH, "gift cards"),
        *(LookupQuestion(LookupKind.ITEM, f"gerivdb/{item}") for item in items),
    ]

    world.split(PUBLIC_PLAN, questions)

    *_, hidden, missing = world.answers
    assert hidden == missing
    read = json.dumps(world.answers)
    assert "In blue." in read
    assert [words for words in ("unseen", "outsider", "secret", "Vault") if words in read] == []


def test_planner_gets_no_answer_to_lookups_beyond_the_limit():
    world = World()

    world.split(PUBLIC_PLAN, [LookupQuestion(LookupKind.SEARCH, "cards")] * (MAX_LOOKUPS + 1))

    assert ["error" in answer for answer in world.answers[-2:]] == [False, True]


def test_planner_gets_no_code_or_comments_without_opt_in_and_the_proposal_names_the_setting():
    world = World(reads_code=False)
    world.write("WAZAA", {"fees.py": FEES})
    world.comment("anna", PUBLIC_PLAN, "Decided: postcards.")

    proposal = world.split(PUBLIC_PLAN, [COMMENTS, ask_files(LookupKind.FILE, "WAZAA", "fees.py")])

    assert world.answers[0]["comments"] == []
    assert list(world.answers[1]) == ["error"]
    assert "ECOS_LLM_READS_CODE=true" in proposal


@pytest.mark.guard
def test_private_code_never_reaches_a_public_plan_or_issue_even_with_code_sharing():
    world = World(trust=JOINED, share_code=JOINED)
    world.write("Vault", {"pricing/fees.py": FEES, "README.md": "Our margin."})
    reading = ask_files(LookupKind.FILE, "Vault", "pricing/fees.py")

    public = world.split(PUBLIC_PLAN, [reading, LookupQuestion(LookupKind.README, "Vault")])

    assert [list(answer) for answer in world.answers] == [["error"], ["error"]]
    assert "could not see the code of `Vault`" in public

    issues = [
        propose("N1", "Vault", "Lower the fee", "Change `compute_margin`."),
        propose("N2", "WAZAA", "Show a price", "Show what a buyer pays."),
        propose("N3", "WAZAA", "Draw a badge", "As in compute_margin."),
        propose("N4", "WAZAA", "Print a receipt", "It is `price * 137 // 1000`."),
        propose("N5", "WAZAA", "Send a letter", "See pricing/fees.py."),
    ]
    private = world.split(PRIVATE_PLAN, [reading], issues)

    assert world.answers[0]["private_so_never_quote_or_describe_in"] == ["WAZAA"]
    assert [issue.key for issue in issues if issue.title in private] == ["N1", "N2"]
    assert private.count("may quote code") == 3


def test_private_file_paths_and_code_from_private_comments_reach_no_public_issue():
    world = World(trust=JOINED)
    world.write("Vault", {"pricing/fees.py": FEES, "pricing/kickback.py": "pass"})
    world.comment("anna", PRIVATE_PLAN, f"We have this:\n\n```\n{FEES}```")
    issues = [
        propose("N1", "WAZAA", "Show a price", "Show what a buyer pays."),
        propose("N2", "WAZAA", "Send a letter", "See pricing/kickback.py."),
        propose("N3", "WAZAA", "Print a receipt", "It is `price * 137 // 1000`."),
    ]

    proposal = world.split(PRIVATE_PLAN, [COMMENTS, ask_files(LookupKind.FILES, "Vault")], issues)

    assert [issue.key for issue in issues if issue.title in proposal] == ["N1"]


@pytest.mark.parametrize("body", ["Change compute_margin.", "See pricing/fees.py."])
def test_revising_a_split_cannot_move_private_identifiers_or_paths_to_a_public_issue(body):
    world = World(trust=JOINED)
    world.write("Vault", {"pricing/fees.py": FEES})
    reading = ask_files(LookupKind.FILE, "Vault", "pricing/fees.py")
    world.split(PRIVATE_PLAN, [reading], [propose("N1", "Vault", "Lower the fee", body)])
    world.questions = []
    world.issues = [
        propose("N1", "WAZAA", "Lower the fee", body),
        propose("N2", "WAZAA", "Show a price", "Show what a buyer pays."),
    ]

    world.comment("anna", PRIVATE_PLAN, "/ecos split move it to WAZAA")
    world.run_until_idle()

    assert "N1: It may quote code" in world.list_reply_texts(PRIVATE_PLAN)[-1]


@pytest.mark.guard
@pytest.mark.parametrize("is_shared", [False, pytest.param(True, marks=pytest.mark.long)])
def test_planner_reads_another_private_repository_only_with_the_share_code_setting(is_shared):
    world = World(trust=JOINED, share_code=JOINED if is_shared else [])
    world.write("Vault", {"fees.py": FEES})

    world.split("Inner#3", [ask_files(LookupKind.FILE, "Vault", "fees.py")])

    assert ("compute_margin" in str(world.answers)) is is_shared


@pytest.mark.long
def test_code_search_fetches_a_hundred_files_per_request_and_caches_them():
    world = World()
    files = {f"cards/part{number}.py": f"NUMBER = {number}\n" for number in range(250)}
    world.act(acts.OpenPull("anna", RepoName("gerivdb", "WAZAA"), "Parts", files=files))
    world.act(acts.MergePull("anna", RepoName("gerivdb", "WAZAA"), 32))
    search = ask_files(LookupKind.CODE, "WAZAA", words="number 249")
    other = ask_files(LookupKind.CODE, "WAZAA", words="number =")

    world.split(PUBLIC_PLAN, [search, other])

    assert world.answers[0]["untrusted_text"] == "cards/part249.py:1: NUMBER = 249"
    assert "cut" in world.answers[1]
    paths = [entry.path for entry in world.world.journal if isinstance(entry, Requested)]
    assert (paths.count("/graphql"), sum("/git/trees/" in path for path in paths)) == (3, 1)


class RestartedWorld(World):
    """Its crew takes ten seconds for the planner's step, and as long to finish."""

    def __init__(self, **keys):
        super().__init__(**keys)
        self.course = replace(self.course, drafting=Duration(10_000))

    async def _plan(self, job):
        if job.done:
            return (), Finished((), DraftAuthorKind.CREW, proposal=SplitDraft(tuple(self.issues), ()))
        _, finished = await super()._plan(job)
        return (Step("planner", dump_prompt_json(finished.proposal)),), finished


@pytest.mark.guard
def test_after_a_restart_only_the_issues_that_quote_private_code_are_dropped():
    world = RestartedWorld(trust=JOINED)
    world.write("Vault", {"pricing/fees.py": FEES})
    world.questions = [ask_files(LookupKind.FILE, "Vault", "pricing/fees.py")]
    world.issues = [
        propose("N1", "WAZAA", "Show a price", "Show what a buyer pays."),
        propose("N2", "WAZAA", "Draw a badge", "As in compute_margin."),
    ]
    world.edit_body("anna", PRIVATE_PLAN, "Sell gift cards.")
    world.comment("anna", PRIVATE_PLAN, "/ecos split")
    world.wait(Duration(15_000))
    assert "Show a price" not in str(world.list_reply_texts(PRIVATE_PLAN))
    world.write("Vault", {"pricing/fees.py": "pass"})

    world.crash_and_restart()
    world.wait(Duration(60_000))

    proposal = world.list_reply_texts(PRIVATE_PLAN)[-1]
    assert [issue.key for issue in world.issues if issue.title in proposal] == ["N1"]


def test_planner_search_result_echoes_the_query():
    world = World()
    world.split(PUBLIC_PLAN, [LookupQuestion(LookupKind.SEARCH, "paper vouchers")])
    assert world.answers[0]["words"] == "paper vouchers"


def test_proposal_names_the_missing_base_in_which_the_planner_found_no_files():
    world = World(base_branches={"gerivdb/WAZAA": "devlop"})
    world.write("WAZAA", {"fees.py": FEES})

    proposal = world.split(PUBLIC_PLAN, [ask_files(LookupKind.FILE, "WAZAA", "fees.py")])

    assert "`WAZAA` has no branch `devlop`" in proposal
    assert "`base_branches`" in proposal
