"""Which of a model's sentences may be shown, and which stay after a review or a division into chunks."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import FactId, ItemState
from bot.crews.answers import Matching, Part, normalize_answer
from bot.crews.brief import UNSAID, Explanation, PlanLineKind, PlanWorkPair, TheoryFact
from bot.crews.chunking import divide_brief, merge_answers
from bot.crews.due_steps import build_crew_result, has_steps_left, validate_next_step
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Step
from bot.crews.sentences import check_crew_result, check_sentences
from bot.crews.serialization import parse_dataclass
from bot.record.draft import DraftAuthorKind, DraftPurpose
from tests.crews.answering import make_review_answer
from tests.crews.plan import BRIEF, make_task_fact, make_work_fact


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        ("W1 writes it, and W7 helps.", "FLUENCE#10 writes it, and octo/docs#8 helps."),
        ("It is in `FLUENCE` #12 and docs#8.", "It is in FLUENCE #12 and docs#8."),
        ("FLUENCE#10 and #11 make 2**32 ids.", "FLUENCE#10 and #11 make 2**32 ids."),
        ("W1/W2 and W3-W4 do.", "FLUENCE#10/FLUENCE#11 and FLUENCE#12-FLUENCE#13 do."),
        ("FLUENCE#10/FLUENCE#11 do.", "FLUENCE#10/FLUENCE#11 do."),
        ("It is in FLUENCE issue #12.", "It is in FLUENCE issue #12."),
        ("It serves issue #1, e.g. by leases.", "It serves issue #1, e.g. by leases."),
        ("It repeats T4.", "It repeats 'Hash chain'."),
        ("It covers T100 in C# 12 and W3C terms.", "It covers T100 in C# 12 and W3C terms."),
        ("**Then** write `/ecos merge`.", "Then write ecos merge."),
        ("It reads ~/notes/*.md and C:\\docs in < 1 s.", "It reads ~/notes/*.md and C:\\docs in < 1 s."),
        ("One. Two. Three. Four.", "One. Two. Three."),
    ],
)
def test_sentence_about_given_items_is_kept_with_their_names(written, shown):
    assert check_sentences(written, BRIEF) == shown


def test_word_of_the_document_that_looks_like_an_id_stays():
    brief = replace(BRIEF, theory=(*BRIEF.theory, make_task_fact(9, "Train T5 on a T4 GPU", False)))

    assert check_sentences("W1 trains T5.", brief) == "FLUENCE#10 trains T5."


def test_id_of_work_is_replaced_even_if_the_document_has_that_word():
    brief = replace(BRIEF, theory=(*BRIEF.theory, make_task_fact(9, "Ship in W1 or W52", False)))

    assert check_sentences("W1 ships in W52.", brief) == "FLUENCE#10 ships in W52."


@pytest.mark.guard
@pytest.mark.parametrize(
    ("written", "shown"),
    [
        ("W1 signs through PKCS#11.", "FLUENCE#10 signs through PKCS#11."),
        ("It repeats T9.", "It repeats 'Support PKCS#11, as in …'."),
        ("It needs PKCS#1.", ""),
        ("It needs Vault#7.", ""),
        ("It needs PKCS#11/#99.", ""),
        ("It needs BOLT#2.", ""),
    ],
)
def test_name_of_a_standard_stays_if_people_wrote_it_and_no_given_repository_has_that_name(written, shown):
    theory = (*BRIEF.theory, make_task_fact(9, "Support PKCS#11, as in Vault#7", False))
    work = (*BRIEF.work, make_work_fact(9, "BOLT#1", "Prepare BOLT#2", ItemState.OPEN))

    assert check_sentences(written, replace(BRIEF, theory=theory, work=work)) == shown


@pytest.mark.guard
@pytest.mark.parametrize(
    "name",
    [
        "W99",
        "#10",
        "GH-10",
        "Vault#10",
        "FLUENCE#1",
        "FLUENCE #1",
        "FLUENCE issue #1",
        "FLUENCE#10/Vault#11",
        "@Vault#7x",
        "Vault # 7",
        "NODE#7",
        "FLUENCE＃99",
        "FLUENCE\\#\u200b99",
        "FLUENCE#<!-- -->99",
        "issue 99",
        "issues 1 and 99",
        "Raft vs. PBFT as in Vault#7",
        "PR no. 99",
        "https://github.com/octo/Vault/issues/7",
        "github.com/octo/Vault/pull/7",
    ],
)
def test_sentence_that_names_another_item_is_dropped_and_the_others_stay(name):
    assert check_sentences(f"It syncs. This needs {name} first. W1 is fast.", BRIEF) == "It syncs. FLUENCE#10 is fast."


def test_gap_and_conflict_outlast_their_dropped_sentences():
    said = Explanation("T4", how="See Vault#7.", missing="Nothing opens wss://x.", conflict="Vault#7 has replaced it.")
    finished = Finished((PlanWorkPair("T4", "W7"),), DraftAuthorKind.CREW, explanations=(said,))

    assert check_crew_result(finished, BRIEF).explanations == (Explanation("T4", missing=UNSAID, conflict=UNSAID),)


def answer(*matches, brief=BRIEF, **fields):
    return normalize_answer(Part.MATCHING, json.dumps({"pairs": matches, **fields}), brief, None)


def test_answer_without_a_pair_is_the_models_judgement_and_words_add_nothing():
    brief = replace(BRIEF, work=(*BRIEF.work, make_work_fact(9, "a/b#1", "Hash chain", ItemState.OPEN)))

    finished = build_crew_result([Step("matching", answer())], brief, None, None)

    assert match_by_similar_words(brief)
    assert (finished.pairs, finished.engine, finished.fault) == ((), DraftAuthorKind.CREW, None)


@pytest.mark.parametrize("line", [make_task_fact(1, "Hash chain", False, 1), make_task_fact(1, "Hash chain", False)])
def test_line_that_names_an_item_gets_no_work_by_its_words(line):
    theory = (
        replace(line, names_other_work=not line.refers),
        make_task_fact(2, "Check the chain of the hash tool", False),
    )
    work = (BRIEF.work[0], make_work_fact(2, "a/b#2", "Hash chain", ItemState.OPEN))

    assert (FactId("T1"), FactId("W2")) not in match_by_similar_words(replace(BRIEF, theory=theory, work=work))


def test_work_that_resembles_a_line_with_its_own_item_does_not_go_to_the_second_best_line():
    second_best = make_task_fact(2, "Check the chain of the hash tool", False)
    work = (BRIEF.work[0], make_work_fact(2, "a/b#2", "Chain", ItemState.OPEN))

    def match(first_line):
        return match_by_similar_words(replace(BRIEF, theory=(first_line, second_best), work=work))

    assert match(make_task_fact(1, "Leases", False, 1)) == (("T2", "W2"),)
    assert match(make_task_fact(1, "Chain", False, 1)) == ()
    assert match(replace(make_task_fact(1, "Chain", False), names_other_work=True)) == ()


@pytest.mark.parametrize("dots", ["…", "...", " … "])
def test_dots_that_a_model_copies_from_the_example_are_no_sentence(dots):
    said = answer(
        {"theory": "T4", "work": ["W7"], "how": dots, "missing": dots, "conflict": dots},
        {"theory": "T7", "work": [], "missing": dots},
        summary=dots,
    )

    assert json.loads(said) == {"pairs": [{"theory": "T4", "work": ["W7"]}]}


def test_model_may_say_only_a_conflict_about_a_line_that_names_its_work():
    said = answer({"theory": "T3", "work": ["W7"], "how": "So.", "missing": "Much.", "conflict": "It does not batch."})

    assert json.loads(said) == {"pairs": [{"theory": "T3", "work": [], "conflict": "It does not batch."}]}


def test_sentence_about_rejected_work_gives_way_to_that_of_the_second_round():
    first = answer(
        {"theory": "T4", "work": ["W1", "W7"], "how": "Both chain.", "missing": "No audit."},
        {"theory": "T7", "work": ["W7"], "how": "It leases.", "missing": "No renewal."},
        summary="It goes on.",
    )
    steps = [
        Step("matching", first),
        Step("review", make_review_answer({"T4": ["W1"]}, {"T4": ["W7"], "T7": ["W7"]})),
        Step("matching-2", answer({"theory": "T4", "work": ["W1"], "how": "It chains."})),
    ]

    finished = build_crew_result(steps, BRIEF, None, None)

    assert finished.explanations == (Explanation("T4", how="It chains."), Explanation("T7", missing="No renewal."))
    assert (finished.pairs, finished.summary) == ((("T4", "W1"),), "It goes on.")


@pytest.mark.parametrize(("purpose", "goes_on"), [(DraftPurpose.LINK_THEORY, True), (DraftPurpose.SUMMARY, False)])
def test_rejected_pair_of_a_summary_gets_no_second_round(purpose, goes_on):
    steps = [
        Step("matching", answer({"theory": "T4", "work": ["W7"]})),
        Step("review", make_review_answer({}, {"T4": ["W7"]})),
    ]

    assert has_steps_left(steps, replace(BRIEF, purpose=purpose)) is goes_on


def test_endless_sentence_is_cut_between_words_and_still_a_valid_step():
    said = answer({"theory": "T4", "work": [], "missing": "FLUENCE#123456 <b> " * 500})

    validate_next_step([], Step("matching", said), BRIEF)
    assert parse_dataclass(Matching, said).pairs[0].missing.endswith(("#123456 …", "<b> …"))


def test_long_document_is_asked_in_portions_that_each_have_all_work_and_their_headings():
    passages = (
        TheoryFact(FactId(f"T{n}"), PlanLineKind.PASSAGE, f"Aim {n}", under=FactId("T1")) for n in range(2, 152)
    )
    brief = replace(BRIEF, theory=(BRIEF.theory[0], *passages))

    first, second = divide_brief(brief, Part.MATCHING, None, lambda _: True, answer_tokens=4_000)

    assert [line.id for line in (*first.theory, *second.theory)] == [line.id for line in brief.theory]
    assert first.work == second.work == brief.work
    assert {line.heading for line in second.theory} == {"Storage"}


def test_gap_counts_only_if_each_portion_of_the_work_has_it():
    halves = replace(BRIEF, work=BRIEF.work[:4]), replace(BRIEF, work=BRIEF.work[4:])
    no_leases = {"theory": "T7", "work": [], "missing": "Nothing leases."}
    chaining = {"theory": "T4", "work": ["W7"], "how": "It chains."}
    answers = (
        answer({"theory": "T4", "work": [], "missing": "Nothing chains."}, no_leases, brief=halves[0]),
        answer(chaining, no_leases, brief=halves[1]),
    )

    merged = merge_answers(Part.MATCHING, list(zip(halves, answers, strict=True)), BRIEF)

    assert json.loads(merged) == {"pairs": [chaining, no_leases]}
