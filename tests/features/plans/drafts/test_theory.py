"""How the comparison of a plan with its linked work is rendered as a section."""

import re
from collections.abc import Iterable
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, RepoId, Visibility
from bot.cli.output.formatting import strip_github_markup
from bot.cli.output.styled import print_markdown
from bot.crews.brief import Brief, Explanation, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact, WorkSearch
from bot.crews.item_results import compute_item_results
from bot.crews.port import Finished
from bot.dashboard.markdown import render_markdown
from bot.features.plans.drafts.writers.plan_comparison import (
    MAX_SECTION_CHARS,
    MAX_UNFOLDED_WORDS,
    render_comparison_section,
)
from bot.features.plans.drafts.writers.result_rows import MAX_NAMES_PER_STATE
from bot.lab.sandbox.markup import render
from bot.record.draft import DraftAuthorKind, DraftPurpose
from tests.crews.plan import BRIEF, make_work_fact
from tests.features.plans.drafts.sections import strip_markup

TARGET = IssueId(RepoId(1), 29)


def brief(
    *words: str,
    ticked: bool | None = False,
    works: Iterable[WorkFact] = (),
    language: Language = Language.ENGLISH,
    omitted: int = 0,
) -> Brief:
    """A plan of tasks with these words; the first names all of ``works``."""
    works = tuple(works)
    named = tuple(work.id for work in works)
    items = tuple(
        TheoryFact(FactId(f"T{nth}"), PlanLineKind.TASK, words, ticked, named if nth == 1 else ())
        for nth, words in enumerate(words, 1)
    )
    return Brief(DraftPurpose.LINK_THEORY, TARGET, "WAZAA#29", "", Visibility.PUBLIC, language, items, works, omitted)


def shown(made: Brief, *pairs: PlanWorkPair, engine: DraftAuthorKind = DraftAuthorKind.CREW) -> str:
    refs = {fact.item: fact.ref for fact in made.work}
    finished = Finished(pairs, engine, model="ollama/qwen")
    found = compute_item_results(made, pairs, guessed=engine is DraftAuthorKind.TEMPLATE)
    return render_comparison_section(made, found, finished, lambda item: f"[{refs[item]}](https://x/1)", refs.get)


def rows(text: str) -> list[str]:
    """What a reader sees of the sentences."""
    return [strip_markup(line.removeprefix("- ")) for line in text.splitlines() if line.startswith("- ")]


def test_plan_comparison_is_rendered_in_english() -> None:
    assert rows(shown(BRIEF, PlanWorkPair(FactId("T4"), FactId("W7")))) == [
        "“Snapshots of the State Machine” is ticked, but WAZAA#20 is still open.",
        "“Compaction, phase 2” is not ticked, but FLUENCE#10 is closed.",
        "“Leases” (ticked)",
        "“Pre-vote”",
        "“Hash chain”: octo/docs#8 (“Fix the closed door of the shed”, found by a model) is still open.",
    ]
    assert "**2 lines of the plan name their issue and agree with it:** 1 done, 1 still open." in shown(BRIEF)


def test_plan_comparison_is_rendered_in_french() -> None:
    given_up = PlanWorkPair(FactId("T8"), FactId("W8"))
    french = replace(BRIEF, language=Language.FRENCH)
    assert rows(shown(french, given_up, engine=DraftAuthorKind.TEMPLATE)) == [
        "“Snapshots of the State Machine” est coché, mais WAZAA#20 est encore ouvert.",
        "“Compaction, phase 2” n'est pas coché, mais FLUENCE#10 est fermé.",
        "“Hash chain”",
        "“Leases” (coché)",
        "“Pre-vote” : octo/docs#9 (“Ledger, given up”, trouvé par ses mots) a été fermé sans être fusionné.",
        "octo/docs#8 (“Fix the closed door of the shed”) est encore ouvert.",
    ]
    assert "**2 lignes du plan nomment leur issue et concordent avec elle :** 1 faite, 1 à terminer." in shown(french)


A = make_work_fact(1, "FLUENCE#1", "Ledger", ItemState.OPEN)
B = make_work_fact(2, "FLUENCE#2", "Disk", ItemState.MERGED, pull=True)


@pytest.mark.parametrize(
    ("words", "told"),
    [
        ("Ledger (FLUENCE#1)", "“Ledger”"),
        ("Ledger (#1, #2)", "“Ledger”"),
        ("Ledger · FLUENCE#1", "“Ledger”"),
        ("See also FLUENCE#1.", "“See also FLUENCE#1.”"),
        ("Ledger (see #3) #1", "“Ledger (see #3)”"),
        ("FLUENCE#1, #2 for the disk", "“for the disk”"),
        ("#1: Ledger - octo/fluence#2", "“Ledger”"),
        ("FLUENCE #1 / FLUENCE #2 Ledger", "“Ledger”"),
        ("Ledger (see https://github.com/octo/docs/pull/4#top) on disk", "“Ledger (see docs#4) on disk”"),
        ("Ledger: https://github.com/octo/FLUENCE/issues/1", "“Ledger”"),
        ("Ledger #1 on disk", "“Ledger #1 on disk”"),
        ("Ledger, blocked by FLUENCE#3: GH-2", "“Ledger, blocked by FLUENCE#3”"),
        ("Ledger of SECRET#1 (#1)", "“Ledger of SECRET#1”"),
    ],
)
def test_quoted_plan_line_omits_issue_references_that_the_sentence_already_names(words: str, told: str) -> None:
    works = (A, B)

    (row,) = rows(shown(brief(words, works=works, ticked=True)))

    assert row == f"{told} is ticked, but FLUENCE#1 is still open; FLUENCE#2 is merged."


@pytest.mark.parametrize(
    ("ticked", "works", "told"),
    [
        (True, (A,), "Ticked, but FLUENCE#1 (“Ledger”) is still open."),
        (False, (B,), "Not ticked, but FLUENCE#2 (“Disk”) is merged."),
    ],
)
def test_plan_line_with_only_an_issue_reference_is_shown_with_the_issue_title(
    ticked: bool, works: tuple[WorkFact, ...], told: str
) -> None:
    assert rows(shown(brief(works[0].ref, ticked=ticked, works=works))) == [told]


def test_long_list_of_linked_issues_is_truncated_with_a_count() -> None:
    works = [make_work_fact(nth, f"a/b#{nth}", "Part", ItemState.OPEN) for nth in range(1, MAX_NAMES_PER_STATE + 4)]

    (row,) = rows(shown(brief("Ledger", works=works, ticked=True)))
    (all_named,) = rows(shown(brief("Ledger", works=works[:-2], ticked=True)))

    assert row.endswith(f"a/b#{MAX_NAMES_PER_STATE} and 3 more are still open.")
    assert all_named.endswith(f"a/b#{MAX_NAMES_PER_STATE} and a/b#{MAX_NAMES_PER_STATE + 1} are still open.")


def test_same_issue_number_from_another_repository_stays_in_the_quoted_plan_line() -> None:
    """The crew found FLUENCE#1 for it; `#1` and SECRET#1 are others."""
    made = replace(brief("Answer RFC #1, SECRET#1"), work=(A,))

    assert rows(shown(made, PlanWorkPair(FactId("T1"), A.id))) == [
        "“Answer RFC #1, SECRET#1”: FLUENCE#1 (“Ledger”, found by a model) is still open."
    ]


def test_plan_line_that_is_a_url_is_shown_as_code() -> None:
    assert "- `https://x.example/a` (ticked)" in shown(brief("https://x.example/a", ticked=True))


def test_comparison_section_is_truncated_at_its_size_limit() -> None:
    text = shown(brief(*["word " * 23] * 600))

    assert len(text) < MAX_SECTION_CHARS + 500
    assert "… and 180 more" in text


def test_section_that_is_too_large_loses_what_is_done_before_links_and_links_before_gaps() -> None:
    works = [replace(make_work_fact(nth, f"a/b#{nth}", "Part", ItemState.CLOSED), is_unlinked=True) for nth in (1, 2)]
    search = WorkSearch(9, 1, ("W1", "W2"), ("W1", "W2"))
    made = replace(brief("Done", "Gap", ticked=None), work=tuple(works), search=search)
    findings = compute_item_results(made, [PlanWorkPair("T1", "W1"), PlanWorkPair("T1", "W2")])

    text = render_comparison_section(
        made, findings, Finished((), DraftAuthorKind.CREW), lambda _: "x", str, max_chars=90
    )

    assert rows(text) == ["“Gap”", "🔗 x “Part” (closed) as implementing this issue, for “Done”"]
    assert "… and 2 more" in text


def test_comparison_section_names_its_matching_method_and_counts_omitted_items() -> None:
    assert "by the model `ollama/qwen`" in shown(brief("x"))
    assert "by comparing words, without a model" in shown(brief("x"), engine=DraftAuthorKind.TEMPLATE)
    assert "not compared: 12." in shown(brief("x", omitted=12))
    assert "sans modèle" in shown(brief("x", language=Language.FRENCH), engine=DraftAuthorKind.TEMPLATE)


def test_contradictions_and_gaps_come_first_with_the_marked_sentences_of_the_model() -> None:
    passages = ("Log on disk", "Log in Redis", "Fast appends", "Gossip", "Written once", "A definition")
    theory = (TheoryFact(FactId(f"T{nth}"), PlanLineKind.PASSAGE, words) for nth, words in enumerate(passages, 1))
    document = replace(brief(), theory=tuple(theory), work=(A, B))
    pairs = [PlanWorkPair(FactId(line), work.id) for line, work in (("T1", B), ("T2", B), ("T3", A), ("T5", A))]
    explanations = (
        Explanation(FactId("T1"), how="It syncs each entry."),
        Explanation(FactId("T2"), conflict="It uses a file."),
        Explanation(FactId("T3"), how="It batches writes.", missing="Nothing measures 10 ms."),
        Explanation(FactId("T4"), missing="No work spreads notices."),
    )
    finished = Finished(tuple(pairs), DraftAuthorKind.CREW, explanations=explanations)
    refs = {fact.item: fact.ref for fact in document.work}

    text = render_comparison_section(
        document, compute_item_results(document, pairs, explanations), finished, refs.get, refs.get
    )

    assert [line for line in text.splitlines() if line][1:-1] == [
        "**Plan and work disagree**",
        "- “Log in Redis”: FLUENCE#2 (“Disk”) is merged.",
        "  - Conflict: 🤖 *It uses a file.*",
        "**No work identified**",
        "- “Gossip”",
        "  - Missing: 🤖 *No work spreads notices.*",
        "Only linked work was read. `/ecos docs --link-theory` searches all issues and pull requests.",
        "**Partly covered**",
        "- “Fast appends”: FLUENCE#1 (“Ledger”) is still open.",
        "  - Missing: 🤖 *Nothing measures 10 ms.*",
        "  - 🤖 *It batches writes.*",
        "**Still open**",
        "- “Written once”: FLUENCE#1 (found by a model) is still open.",
        "<details><summary><b>Done</b> (1)</summary>",
        "- “Log on disk”: FLUENCE#2 is merged.",
        "  - 🤖 *It syncs each entry.*",
        "</details>",
    ]
    assert text.endswith("🤖 marks its words, which can be wrong.</sub>")


def test_markdown_and_mentions_in_quoted_plan_lines_are_escaped() -> None:
    text = shown(brief("*bold* [a](b) #12 @mona <b>"))

    assert "“\\*bold\\* \\[a\\] \\(b\\) \\#<!-- -->12 mona ‹b›”" in text


def test_quoted_plan_line_keeps_the_slashes_of_formulas_and_paths() -> None:
    assert rows(shown(brief("Bear (n-1)/2 faults in ~/log, then /ecos merge"))) == [
        "“Bear (n-1)/2 faults in ~/log, then ecos merge”"
    ]


def test_math_syntax_in_a_plan_line_cannot_hide_words() -> None:
    text = shown(brief("A plan that is $%not$ done"))

    page = render(text, lambda *_: "https://x/1")
    assert "$%" not in text
    assert "A plan that is $%not$ done" in unescape(re.sub(r"<[^>]*>", "", str(page)))


def test_issue_references_in_quoted_plan_lines_are_not_autolinked() -> None:
    asked: list[object] = []

    def resolve(*named: object) -> str:
        asked.append(named)
        return "https://x/1"

    page = render(shown(brief("Dashboard (Extension #1), FLUENCE#20, GH-3, octo/docs#4")), resolve)

    assert asked == []
    assert "Extension #1" in unescape(re.sub("<.*?>", "", page))


def render_with_sentences(made: Brief, pairs, *explanations: Explanation) -> str:
    finished = Finished(tuple(pairs), DraftAuthorKind.CREW, explanations=explanations)
    refs = {fact.item: fact.ref for fact in made.work}
    return render_comparison_section(
        made, compute_item_results(made, pairs, explanations), finished, refs.get, refs.get
    )


@pytest.mark.parametrize(
    ("line", "has_work", "missing", "is_shown"),
    [
        ("Send invoices by mail", False, "No work sends the invoices by mail.", False),
        ("Send invoices by mail", False, "all", False),
        ("Envoyer les factures par courriel", False, "Aucun travail n'envoie les factures par courriel.", False),
        ("Send invoices by mail", False, "The server has no account at a provider.", True),
        ("Answer quickly", False, "Nothing answers in 100 ms.", True),
        ("Send invoices and reminders by mail", True, "Nothing sends reminders.", True),
        ("Send invoices by mail", True, "Nothing sends invoices by mail.", False),
        ("Send invoices by mail", True, "tout", False),
    ],
)
def test_sentence_that_repeats_its_line_is_left_out(line, has_work, missing, is_shown) -> None:
    pairs = [PlanWorkPair(FactId("T1"), A.id)] * has_work

    text = render_with_sentences(replace(brief(line), work=(A,)), pairs, Explanation(FactId("T1"), missing=missing))

    assert f"“{line}”" in text
    assert ("Missing:" in text) is is_shown


@pytest.mark.parametrize("language", Language)
def test_long_comparison_folds_what_exceeds_its_words_and_loses_no_task_and_no_link(language) -> None:
    tasks = [f"Build the part number {nth} of the machine" for nth in range(1, 81)]
    works = [
        replace(make_work_fact(nth, f"a/b#{nth}", "Part", ItemState.OPEN), is_unlinked=True) for nth in range(1, 41)
    ]
    ids = tuple(work.id for work in works)
    made = replace(brief(*tasks, language=language), work=tuple(works), search=WorkSearch(900, 3, ids, ids))

    pairs = [PlanWorkPair(FactId(f"T{work.id[1:]}"), work.id) for work in works]
    conflicts = [
        Explanation(pair.theory, how="It casts it in steel.", conflict=f"It is too big, {pair.work}.") for pair in pairs
    ]

    text = render_with_sentences(made, pairs, *conflicts)

    unfolded_lines = re.sub(r"(?<=</summary>).*?</details>", "", text, flags=re.DOTALL).splitlines()
    assert all(f"“{task}”" in text for task in tasks)
    assert all(explanation.conflict in text for explanation in conflicts)
    assert {f"“{tasks[0]}”", f"“{tasks[40]}”"} <= set(re.findall("“[^”]*”", "".join(unfolded_lines).partition("🔗")[0]))
    assert sum(line.startswith("- 🔗") for line in unfolded_lines) == 40
    assert 200 < sum(len(line.split()) for line in unfolded_lines if "🔗" not in line) <= MAX_UNFOLDED_WORDS


@pytest.mark.parametrize("language", Language)
def test_no_fold_hides_a_single_row_and_views_without_folds_show_one_list(language, capsys) -> None:
    for count in range(15, 30):
        text = shown(brief(*(f"Build the part number {nth} of the machine" for nth in range(count)), language=language))

        assert "<summary>1 " not in text
        assert re.search(rf"\n\n(- .*\n){{{count}}}\n", strip_github_markup(text))
        assert render_markdown(text, "https://x").count("<ul>") == 1
    print_markdown(text)
    assert re.search(rf"( • .*\n){{{count}}}", capsys.readouterr().out)
    assert "<summary>" in text


@pytest.mark.parametrize(("language", "count"), [(Language.ENGLISH, "1,261"), (Language.FRENCH, "1 261")])
def test_count_of_searched_items_has_a_thousands_separator(language, count):
    made = replace(brief("Gap", language=language), search=WorkSearch(1261, 1, (), ()))

    assert count in shown(made).replace("\xa0", " ")


def test_quotation_keeps_its_paths_and_underscores_but_has_no_command() -> None:
    text = strip_github_markup(shown(brief("Link /usr/bin/env, set MY_MODE, mount /tmp", "/ecos approve")))

    assert "“Link /usr/bin/env, set MY_MODE, mount \u2215tmp”" in text
    assert "/ecos approve" not in text


def test_count_of_agreeing_lines_comes_before_the_lists() -> None:
    assert shown(BRIEF).split("\n\n")[1].startswith("**2 lines of the plan name their issue")


def test_a_few_disagreements_are_not_folded_to_show_more_gaps() -> None:
    words = "Build all of the modules on each platform in CI and push them to the binary cache of the team"
    plan = brief(*[words] * 30, ticked=True)
    works = tuple(replace(BRIEF.work[0], id=FactId(f"W{nth}"), state=ItemState.OPEN) for nth in range(6))
    naming = (replace(line, refers=(work.id,)) for line, work in zip(plan.theory, works, strict=False))

    text = shown(replace(plan, theory=(*naming, *plan.theory[len(works) :]), work=works))

    assert text.partition("<details>")[0].count("is ticked, but") == len(works)
