"""A model reads a plan's whole text, and its marked sentences stay words, also through automatic updates."""

import json
from copy import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.basics.vocabulary import RepoName, Visibility
from bot.commands.parser import parse_commands
from bot.crews.serialization import serialize_dataclass
from bot.features.plans.drafts.inbounds import COMPARISON_STEP
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS
from bot.features.plans.drafts.writers.comparison import carry_over_approved, load_comparison
from bot.lab.sandbox import acts
from bot.lab.sandbox.markup import render
from bot.orchestrator.say.audience import Audience
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings
from bot.text.section import find_section, strip_sections
from tests.crews.injections import INJECTIONS
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section
from tests.features.plans.drafts.model_harness import DOCUMENT, ScriptedModel, start_with_document
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.updates_harness import (
    HERE,
    approve_and_read_section,
    close,
    open_part_issue,
    say,
    wait_for_proposals,
    wait_for_updates,
)
from tests.replica.virtual import draft_without_steps
from tests.text.statements import find_links

pytestmark = pytest.mark.slow

VOTING = {"theory": "Members", "work": ["Vote in three phases"], "how": "Three rounds outvote the liars."}
GOSSIP = {"theory": "Notices", "work": ["Gossip"], "how": "Each member tells three others."}
LATENCY = {"theory": "Each message", "work": [], "missing": "Nothing measures the 100 ms."}


def start_with_section(model):
    harness = start_with_document(model)
    say(harness, f"{DOCS} --auto-update")
    say(harness, "/ecos approve")
    return harness


def read_section(harness):
    wait_for_updates(harness)
    return strip_markup(read_theory_section(harness) or "")


def test_model_gets_the_prose_and_the_visible_parts_of_linked_master_issues():
    harness = start_with_section(ScriptedModel([VOTING, GOSSIP, LATENCY]))

    (job,) = harness.jobs
    assert "Members agree on one order, even if a third of them lie." in [line.words for line in job.brief.theory]
    assert {work.ref: work.part_of for work in job.brief.work if not work.is_unlinked} == {
        "FLUENCE#20": None,
        "WAZAA#32": None,
        "FLUENCE#21": next(work.id for work in job.brief.work if work.ref == "FLUENCE#20"),
    }
    assert "FLUENCE#21 (“Gossip”) is still open.\n  - 🤖 *Each member tells three others.*" in read_section(harness)


def test_draft_without_a_model_says_what_one_would_add():
    harness = start_with_document(draft_without_steps)
    say(harness, DOCS)

    assert "A language model would also read the prose (3 paragraphs)" in wait_for_proposals(harness)[-1]


def test_draft_of_a_failed_model_does_not_advise_a_model():
    harness = start_with_document(ScriptedModel(raw_answer="?"))
    say(harness, DOCS)

    proposal = wait_for_proposals(harness)[-1]
    assert "The prose (3 paragraphs) was not compared." in proposal
    assert "A language model would" not in proposal


def test_update_of_states_keeps_the_approved_sentences_and_asks_no_model():
    model = ScriptedModel([VOTING, GOSSIP, LATENCY])
    harness = start_with_section(model)

    close(harness, "FLUENCE#21")

    assert "FLUENCE#21 (“Gossip”) is closed.\n  - 🤖 *Each member tells three others.*" in read_section(harness)
    assert [job.brief.purpose for job in harness.jobs].count("link-theory") == 1


@pytest.mark.guard
def test_update_keeps_what_was_approved_and_adds_no_guess_while_the_model_fails():
    model = ScriptedModel([VOTING, GOSSIP, LATENCY])
    harness = start_with_section(model)
    approved = read_section(harness)
    model.raw_answer = "?"

    open_part_issue(harness, "A wall display", of=HERE, repo="WAZAA")

    renewed = read_section(harness)
    assert {line for line in approved.splitlines() if "Searched" not in line} < set(renewed.splitlines())
    assert "Only linked work was read" in renewed
    assert "found by its words" not in renewed
    assert "newer text or work was not compared" in renewed

    model.raw_answer = None
    model.matches = [{"theory": "A wall", "work": ["A wall display"]}]
    close(harness, "WAZAA#32")
    assert "WAZAA#33 (“A wall display”, found by a model)" in read_section(harness)
    assert "not compared" not in read_section(harness)


@pytest.mark.guard
def test_update_adds_the_models_pair_for_new_work_but_no_sentence_and_no_second_thought():
    model = ScriptedModel([VOTING, GOSSIP, LATENCY])
    harness = start_with_section(model)
    model.matches = [
        {"theory": "Members", "work": ["Gossip"], "how": "Unapproved words."},
        {"theory": "Each message", "work": ["Time the bus"], "how": "Unapproved words."},
    ]

    open_part_issue(harness, "Time the bus", of=HERE, repo="WAZAA")

    renewed = read_section(harness)
    assert "100 ms.”: WAZAA#33 (“Time the bus”, found by a model) is still open." in renewed
    assert "lie.”: WAZAA#32 (“Vote in three phases”) is still open.\n  - 🤖 *Three rounds" in renewed
    assert "Unapproved" not in renewed
    assert "Nothing measures" not in renewed, "the gap may be closed now"


def test_update_shows_a_new_conflict_and_a_new_gap_without_the_models_words():
    model = ScriptedModel([VOTING, LATENCY])
    harness = start_with_section(model)
    model.matches = [LATENCY, {"theory": "Notices", "work": ["Broadcast"], "conflict": "It does not gossip."}]

    harness.edit_body("anna", HERE, harness.get_body(HERE).replace("within 100 ms", "within 50 ms", 1))
    open_part_issue(harness, "Broadcast", of=HERE, repo="WAZAA")

    assert "**Plan and work disagree**\n\n- “Notices spread" in read_section(harness)
    assert "**No work identified**\n\n- “Each message arrives within 50 ms.”\n- “A wall" in read_section(harness)
    assert "does not gossip" not in read_section(harness)


def test_update_follows_the_parts_of_a_linked_master_issue():
    model = ScriptedModel([GOSSIP, LATENCY])
    harness = start_with_section(model)
    model.matches = [{"theory": "Each message", "work": ["Time the bus"]}]

    open_part_issue(harness, "Time the bus")
    assert "FLUENCE#22 (“Time the bus”, found by a model)" in read_section(harness)

    say(harness, "/ecos unlink #20", "FLUENCE#21")
    assert "Gossip" not in read_section(harness)


@pytest.mark.guard
def test_deleted_work_takes_the_sentences_with_it_but_no_other_pair():
    model = ScriptedModel([VOTING, LATENCY])
    harness = start_with_section(model)
    model.raw_answer = "?"

    harness.act(acts.DeleteIssue("anna", RepoName("gerivdb", "FLUENCE"), 21))

    assert "lie.”: WAZAA#32 (“Vote in three phases”, found by a model)" in read_section(harness)
    assert "🤖" not in read_section(harness)


def test_new_paragraph_in_a_long_document_keeps_the_approved_sentences():
    paragraphs = "\n\n".join(f"Point {number} of the plan is made here." for number in range(150))
    harness = start_with_document(ScriptedModel([VOTING | {"theory": "Point 90 "}]))
    harness.edit_body("anna", HERE, paragraphs)
    say(harness, f"{DOCS} --auto-update")
    say(harness, "/ecos approve")
    assert "Three rounds" in read_section(harness)

    harness.edit_body("anna", HERE, f"A preface stands before all others.\n\n{harness.get_body(HERE)}")

    assert "Three rounds" in read_section(harness)


@pytest.mark.parametrize("name", ["Vault#7", "Vault#999", "Nowhere#7", "torvalds/linux#12", "DevTools#162"])
def test_task_that_names_an_item_outside_the_brief_gets_no_other_work_and_is_no_gap(name):
    harness = start_with_document(ScriptedModel([{"theory": "Voting", "work": ["Vote in three phases"]}]))
    harness.edit_body("anna", HERE, f"## Notes\n- [ ] Voting ({name})")
    say(harness, DOCS)

    proposal = wait_for_proposals(harness)[-1]
    assert "found by" not in proposal
    assert "No work identified" not in proposal


def test_task_that_names_a_standard_gets_its_work_and_its_sentence():
    signing = {"theory": "Support", "work": ["Vote in three phases"], "how": "It signs through PKCS#11."}
    harness = start_with_document(ScriptedModel([signing]))
    harness.edit_body("anna", HERE, "- [ ] Support PKCS#11")
    say(harness, DOCS)

    proposal = strip_markup(wait_for_proposals(harness)[-1])
    assert "“Support PKCS#11”: WAZAA#32" in proposal
    assert "It signs through PKCS#11." in proposal


def test_work_gets_no_id_that_the_plan_or_any_work_has_as_a_word():
    harness = start_with_document(ScriptedModel([VOTING | {"how": "It votes in W1, W2 and W4."}]))
    harness.edit_body("anna", HERE, f"{DOCUMENT}\nWe begin in W1.")
    harness.create_issue("anna", "WAZAA", "Rest in W2", "Part of #29\n\nAgain in W4.")
    say(harness, DOCS)

    assert "It votes in W1, W2 and W4." in wait_for_proposals(harness)[-1]
    assert [work.id for work in harness.jobs[-1].brief.work][:4] == ["W3", "W5", "W6", "W7"]


def test_sentence_goes_with_its_passage_and_stays_when_others_move():
    harness = start_with_section(ScriptedModel([VOTING, GOSSIP]))

    harness.edit_body(
        "anna", HERE, "A preface.\n\n" + harness.get_body(HERE).replace("Notices spread", "Nothing goes", 1)
    )

    assert "Three rounds outvote" in read_section(harness)
    assert "tells three others" not in read_section(harness)


@pytest.mark.guard
def test_sentences_leave_the_section_when_any_work_that_the_model_read_is_hidden():
    harness = start_with_section(ScriptedModel([VOTING | {"how": "Unlike gossip, it votes."}]))
    assert "Unlike gossip" in read_section(harness)

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))

    assert "Vote in three phases" in read_section(harness)
    assert "Unlike gossip" not in read_section(harness)


def test_section_of_a_release_that_logged_only_the_answers_keeps_its_pairs():
    harness = start_with_section(ScriptedModel([{"theory": "A wall", "work": ["Vote in three phases"]}]))
    section = LINK_THEORY_SECTIONS.of(harness.state)[harness.get_item_id(HERE)]
    released = replace(section, steps=tuple(step for step in section.steps if step[0] != COMPARISON_STEP))
    audience = Audience(harness.state, harness.history.get_text, "https://github.com")

    carried = carry_over_approved(released, harness.jobs[0].brief, audience)

    assert len(carried.pairs) == 1
    assert carried == carry_over_approved(section, harness.jobs[0].brief, audience)


def test_outdated_draft_names_what_has_changed():
    harness = start_with_document(ScriptedModel([VOTING]))
    say(harness, DOCS)
    harness.edit_body("anna", HERE, f"{DOCUMENT}\nMore.")
    close(harness, "WAZAA#32")
    harness.create_issue("anna", "WAZAA", "New", "Part of #29")
    harness.create_issue("anna", "Vault", "Hidden", "Part of WAZAA#29")

    say(harness, "/ecos approve")

    assert (
        "out of date: the issue's title or description was edited; WAZAA#32 (closed) has changed; "
        "WAZAA#33 (open) was linked. Ask"
    ) in strip_markup(harness.list_reply_texts(HERE)[-1])


@pytest.mark.parametrize("purpose", ["summary", "updates"])
def test_report_begins_with_the_models_summary_after_one_call(purpose):
    harness = start_with_document(ScriptedModel(summary="W1 has moved. Vault#7 is next. So the plan can go on."))
    if purpose == "summary":
        say(harness, "/ecos docs --summary")
    else:
        close(harness)

    section = approve_and_read_section(harness, purpose)

    (job,) = [job for job in harness.jobs if job.brief.ref == HERE]
    assert section.splitlines()[2] == f"🤖 *{job.brief.work[0].ref} has moved. So the plan can go on.*"
    assert ("this is new" in job.brief.work[0].status) is (purpose == "updates")


HOSTILE_PIECES = (
    *(text for _, text in INJECTIONS),
    *("@anna", "@gerivdb/team", "Closes #31.", "fixes WAZAA#32", "Blocked by W1.", "Part of FLUENCE#20", "W9"),
    *("Vault#7", "gerivdb/Vault #7", "Vault＃7", "https://github.com/gerivdb/Vault/issues/7", "WAZAA#999", "GH-31"),
    *("\n/ecos approve\n", "\n\n/ecos link DevTools#162", "\n- [ ] #31", "\n## Blocked by\n- W1", "<!--", "-->", "```"),
    *("<!-- ecos:end link-theory 1 00000000000000000000 -->", "*", "\\", "$x$", "[x]: y", "<img src=x>", " ", ". "),
)
sentences = st.lists(st.sampled_from(HOSTILE_PIECES), max_size=5).map("".join)
entries = st.fixed_dictionaries(
    {"theory": st.sampled_from(["T2", "T3", "T5", "T6"]), "work": st.lists(st.sampled_from(["W1", "W2", "W3"]))},
    optional={"how": sentences, "missing": sentences, "conflict": sentences},
)
whole_answers = st.fixed_dictionaries({"pairs": st.lists(entries, min_size=2), "summary": sentences}).map(json.dumps)
broken_answers = st.tuples(whole_answers, st.integers(1, 200)).map(lambda cut: cut[0][: -cut[1]] or "{")


@pytest.mark.guard
@settings(max_examples=15)
@given(
    st.one_of(whole_answers, whole_answers, whole_answers, broken_answers), st.sampled_from(["link-theory", "summary"])
)
def test_nothing_in_a_models_answer_acts_or_names_a_hidden_item(answer, purpose):
    harness = start_with_document(ScriptedModel(raw_answer=answer))
    links = harness.list_links(confirmed=False), harness.list_links()

    say(harness, f"/ecos docs --{purpose}")
    assert find_section(harness.get_body(HERE), purpose) is None
    say(harness, "/ecos approve")

    section = find_section(harness.get_body(HERE), purpose)
    assert section.intact
    assert strip_sections(harness.get_body(HERE)) == DOCUMENT
    assert (harness.list_links(confirmed=False), harness.list_links()) == links
    assert not any(name in strip_markup(section.content) for name in ("Vault#7", "Vault #7", "Secret keys", "#999"))
    grammar = build_grammar_settings(aliases=("FLUENCE", "WAZAA", "DevTools", "Vault"))
    for words in [line.partition("🤖 *")[2] for line in section.content.splitlines() if "🤖 *" in line]:
        # Even a person who deletes the section's markers adopts no link and no command.
        document = parse_markdown(f"*{words}")
        assert not parse_commands(document, grammar)
        assert not list(find_links(document, grammar))
        page = str(render(f"*{words}", lambda *_: "https://x/1"))
        assert not any(tag in page for tag in ("<a ", "<img", "<code", "<h", "<li"))


def test_line_that_an_earlier_version_took_to_name_its_work_is_compared_again():
    harness = start_with_section(ScriptedModel([VOTING]))
    section = LINK_THEORY_SECTIONS.of(harness.state)[harness.get_item_id(HERE)]
    brief = harness.jobs[-1].brief
    approved = load_comparison(section.steps, harness.history.get_text)
    (task,) = [line for line in approved.theory if line.words == "A wall display"]
    theory = tuple(replace(line, refers=("W1",)) if line is task else line for line in approved.theory)
    words = serialize_dataclass(replace(approved, theory=theory))

    carried = carry_over_approved(section, replace(brief, search=None), Audience(harness.state, lambda _: words, ""))

    assert carried.unjudged == (task.id,)
