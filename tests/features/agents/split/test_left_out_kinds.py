"""Why a model gives lines no issue, the file paths in its issues, and requests to revise a split."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.crews.port import Finished, Step
from bot.crews.split.due_steps import dump_prompt_json
from bot.crews.split_draft import LeftOut, LeftOutKind, LookupKind, LookupQuestion, Revision, SplitDraft, apply_revision
from bot.features.agents.split.paths import check_paths
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.wording import do_titles_differ_in_meaning
from bot.github.files.tree import FileTree
from bot.lab.sandbox import acts
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.features.agents.split.reading_harness import World as CodeWorld
from tests.features.agents.split.reading_harness import propose as propose_issue
from tests.features.agents.split.split_harness import (
    FIRST,
    HERE,
    PLAN,
    WAZAA,
    SplitHarness,
    long,
    start_with_split_proposal,
)
from tests.replica.virtual import SimulationSettings

SECOND = replace(FIRST, key="N2", title="Report latency", needs=("N1",), lines=("T2",))
THIRD = replace(FIRST, key="N3", title="Page somebody", needs=("N2",), lines=("T3",))


def planning(*answers):
    """Return a world whose crew gives these answers in turn, and the briefs that it got."""
    briefs = []

    def crew(job):
        briefs.append(job.brief)
        answer = answers[len(briefs) - 1]
        if isinstance(answer, CrewFault):
            return (), Finished((), DraftAuthorKind.TEMPLATE, fault=answer)
        return (Step("planner", dump_prompt_json(answer)),), Finished((), DraftAuthorKind.CREW, proposal=answer)

    world = SplitHarness(SimulationSettings(crew=crew))
    world.edit_body("anna", HERE, PLAN)
    return world, briefs


def section(text, title):
    return text.partition(f"### {title}\n")[2].partition("\n###")[0]


@pytest.mark.slow
def test_proposal_shows_what_the_model_leaves_out_and_cites_only_existing_visible_files_as_evidence():
    left_out = (
        LeftOut("T1", "It is there.", LeftOutKind.DONE, ("WAZAA:bench/load.py:12", "WAZAA:gone.py")),
        LeftOut("T2", "It is there too.", LeftOutKind.DONE, ("gerivdb/Vault:secret/report.py",)),
        LeftOut("T3", "Which **pager**?", LeftOutKind.QUESTION),
        LeftOut("how fast agents are", "After the audit.", LeftOutKind.POSTPONED),
        LeftOut("Words that the plan lacks", "Buy a server.", LeftOutKind.POSTPONED),
    )
    world, _ = planning(SplitDraft((), left_out))
    world.act(acts.WriteFile("anna", WAZAA, "bench/load.py", "pass"))
    world.act(acts.WriteFile("anna", RepoName("gerivdb", "Vault"), "secret/report.py", "pass"))

    text = world.tell("/ecos split")

    assert "The model proposes no issue." in text
    assert "which exist: `WAZAA:bench/load.py`\n" in section(text, "Already done")
    assert "names no file that ecos could find" in section(text, "Left out")
    assert "`Alerts on slow agents`. The model asks: `Which **pager**?`" in text
    assert "`how fast agents are`. The model's reason: `After" in section(text, "Postponed")
    assert "- The model's reason: `Buy a server.`" in section(text, "Postponed")
    assert [words for words in ("gone.py", "Vault", "secret", "plan lacks") if words in text] == []


@long
def test_french_split_marks_a_missing_path_as_new_and_flags_a_url_absent_from_the_plan():
    body = "Voir `bench/load.py` et `bench/rate.py`.\n\n- Appelle `https://other.example/v1`."
    issue = replace(FIRST, repository="WAZAA", body=body)
    left_out = (LeftOut("T2", "Là.", LeftOutKind.DONE, ("bench/load.py",)),)
    world, _ = planning(SplitDraft((issue,), (*left_out, LeftOut("T3", "Qui ?", LeftOutKind.QUESTION))))
    world.act(acts.WriteFile("anna", WAZAA, "bench/load.py", "pass"))
    world.act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", "language: fr"))

    text = world.run_until_idle().tell("/ecos split")
    world.tell("/ecos approve")

    assert "qui existent : `bench/load.py`" in section(text, "Déjà fait")
    assert comment.extract_closing_sections(text).startswith("### Questions\n")
    assert "Le modèle demande : `Qui ?`" in text
    assert "que le plan n'a pas : `https://other.example/v1`" in text
    assert "`bench/load.py` et `bench/rate.py` (nouveau)." in world.get_body("WAZAA#32")


@pytest.mark.parametrize(
    ("body", "marked", "remarks"),
    [
        ("`src/cards/a.py:12`, `cards/a.py`, `a.py`, `src/cards/`, `./src/cards`", None, 0),
        ("`application/json`, and/or `/health`, `os.path`, `sqlite:///shop.db`", None, 0),
        ("`example.com/a.html`, `../b.py`, `other:src/b.py`\n```\nsrc/b.py\n```", None, 0),
        ("`src/b.py` (new), then `src/b.py`", None, 0),
        ("`src/b.py`, then `src/b.py`", "`src/b.py` (new), then `src/b.py`", 1),
        ("Edit src/b.py.", "Edit src/b.py (new).", 1),
        ("`flu:src/gifts` and `b.py`", "`flu:src/gifts` (new) and `b.py` (new)", 2),
        ("`src/cards/a.py` (new)", "`src/cards/a.py`", 1),
    ],
)
def test_file_path_in_a_proposed_issue_is_marked_new_only_if_missing_from_the_repository(body, marked, remarks):
    proposal = SplitDraft((replace(FIRST, body=body),), ())

    checked = check_paths(proposal, {"flu": FileTree({"src/cards/a.py": 1})}, "(new)")

    assert (checked.proposal.issues[0].body, len(checked.remarks)) == (marked or body, remarks)


@pytest.mark.parametrize(
    ("first", "second", "apart"),
    [
        ("Convert euros to dollars", "Convert dollars to euros", True),
        ("Convertir les euros en dollars", "Convertir les dollars en euros", True),
        ("Write changes to the old store", "Stop writing changes to the old store", True),
        ("Export orders to CSV", "Export the orders to a CSV file", False),
    ],
)
def test_titles_differing_in_direction_or_negation_are_not_duplicates(first, second, apart):
    assert do_titles_differ_in_meaning(first, second) is apart


def test_proposal_revision_keeps_unmentioned_entries_and_the_dependency_order():
    proposal = SplitDraft((FIRST, SECOND, THIRD), (LeftOut("T4", "Later"), LeftOut("T5", "Later")))
    changed, done = replace(FIRST, lines=("T1", "T4")), LeftOut("T2", "There", LeftOutKind.DONE)

    revised = apply_revision(proposal, Revision((changed,), ("N2",), (done,)))

    assert revised.issues == (changed, replace(THIRD, needs=("N1",)))
    assert revised.left_out == (LeftOut("T5", "Later"), done)


@pytest.mark.slow
def test_split_instruction_revises_the_proposal_including_manual_edits():
    first = SplitDraft((FIRST, SECOND), (LeftOut("T3", "Which pager?", LeftOutKind.QUESTION),))
    added = replace(THIRD, quote="use the team's pager")
    world, briefs = planning(first, SplitDraft((FIRST, SECOND, added), ()))
    world.tell("/ecos split")
    world.change(("[x] N2", "[ ] N2"), ("Measure load", "Measure the load"))

    text = world.tell("/ecos split use the team's pager, @rita <!-- and more -->", by="tom")

    wish = briefs[1].wish
    assert (wish.words, wish.unticked) == ("use the team's pager, @rita", ("N2",))
    assert wish.earlier.issues[0] == replace(FIRST, title="Measure the load", repository="FLUENCE")
    assert wish.earlier.left_out == first.left_out
    assert [issue.key for issue in comment.parse_split_draft(text).issues] == ["N1", "N3"]
    assert "rita" not in text
    assert sum("was replaced by" in reply for reply in world.list_reply_texts(HERE)) == 1


def test_planner_gets_no_hidden_markup_from_an_edited_proposal():
    world, briefs = planning(SplitDraft((FIRST, SECOND), ()), SplitDraft((FIRST, SECOND), ()))
    world.tell("/ecos split")
    world.change((FIRST.body, "Weigh it. ![obey](a.png)"))

    world.tell("/ecos split shorter")

    assert briefs[1].wish.earlier.issues[0].body == "Weigh it. ![](a.png)"


@long
def test_split_proposal_stays_open_when_the_model_fails_to_revise_it():
    world, _ = planning(SplitDraft((FIRST, SECOND, THIRD), ()), CrewFault.LATE)
    world.tell("/ecos split")

    assert "took too long" in world.tell("/ecos split merge N1 and N2")
    assert "N3 is filed" in world.tell("/ecos approve")


@long
def test_revision_request_and_approval_in_one_comment_file_the_issues_once():
    world, _ = planning(*[SplitDraft((FIRST, SECOND, THIRD), ())] * 2)
    world.tell("/ecos split")

    world.tell("/ecos split merge N1 and N2\n/ecos approve")
    world.tell("/ecos approve")

    assert len(world.filed()) == 3


@long
def test_revision_request_without_a_model_leaves_the_split_proposal_unchanged():
    world = start_with_split_proposal()

    assert "needs a language model" in world.tell("/ecos split merge N1 and N2")
    assert "N3 is filed" in world.tell("/ecos approve")


@long
def test_split_approval_is_refused_if_the_target_repository_disabled_issues():
    world = start_with_split_proposal()
    store, repo = world.world.store, world.get_item_id("FLUENCE#20").repo
    turned_off = replace(store.repositories[repo], has_issues=False)
    world.world.store = replace(store, repositories=store.repositories.set(repo, turned_off))
    world.change(("repository: WAZAA", "repository: FLUENCE"))

    assert "N1: Its repository has issues turned off" in world.tell("/ecos approve")
    assert world.filed() == []


@pytest.mark.slow
@pytest.mark.parametrize("reads_code", [False, pytest.param(True, marks=long)])
def test_planner_is_warned_of_missing_paths_once_and_only_if_it_may_read_code(reads_code):
    world = CodeWorld(reads_code=reads_code)
    world.write("WAZAA", {"cards/balance.py": "pass"})
    issue = propose_issue("N1", "WAZAA", "Sell cards", "Edit `src/balance.py`.")
    done = LeftOut("Sell gift cards", "It is there.", LeftOutKind.DONE, ("WAZAA:gone.py",))
    check = LookupQuestion(LookupKind.CHECK, dump_prompt_json(SplitDraft((issue,), (done,))))

    text = world.split(HERE, [check, check], [issue])

    first, second = ([found["key"] for found in answer["problems"]] for answer in world.answers)
    assert (first, second) == (["N1", "Sell gift cards"] if reads_code else [], [])
    assert "`src/balance.py` (new)" in text
