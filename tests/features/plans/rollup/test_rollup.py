"""The roll-up has a bounded size, follows changes up to two links away, and shows titles only as plain text."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import Duration, Instant, ItemState, Language, Relation, TextId
from bot.config.policy import compute_policy_hash
from bot.features.plans.rollup import layout as rollup
from bot.github.writes.marker import append_marker, build_kept_comment_marker, find_marker, strip_marker
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.faults import FaultSchedule, Rule, TimeoutAfter
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.say import mermaid, replies
from bot.orchestrator.say.audience import Audience
from bot.record.fact import LinkEvidenceStated
from bot.record.link import Evidence, Link, Origin
from bot.record.message import GraphShown, LinkOriginsShown, StatusShown
from bot.record.payload import PolicyAdopted
from bot.record.text import Span
from bot.text.markdown.reader import parse_markdown
from tests.features.plans.rollup.harness import ANNA, DAY, PLAN, REPO, build_scene_with_plan
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

LIMIT = 65_536
"""Characters of a comment that GitHub takes."""


def listed(text: str) -> int:
    """How many items the lists of the work show, with those that they say they left out."""
    work = text.partition("<details><summary>Graph")[0]
    rows = re.findall(r"^(?:- |\| )\[WAZAA", work, re.MULTILINE)
    return len(rows) + sum(map(int, re.findall(r"\n\n… and (\d+) more\n\n</details>", work)))


@pytest.mark.slow
@pytest.mark.each_choice(1)
@pytest.mark.parametrize("state", ItemState)
@pytest.mark.parametrize("title", ["A title", "`@" * 100 + "é" * 500])
def test_rollup_of_2000_children_fits_in_a_comment_and_counts_the_omitted_rows(state: ItemState, title: str) -> None:
    play = build_scene_with_plan()
    for number in range(2, 2_002):
        child = play.item(number, title, state)
        play.link(child, Relation.PART_OF, PLAN)
        if number % 2:
            play.link(child, Relation.DEPENDS_ON, play.item(1))

    text = play.shown()
    assert len(append_marker(text, build_kept_comment_marker("links", text))) <= LIMIT
    assert listed(text) == 2_000


@pytest.mark.slow
def test_rollup_exceeds_the_comment_limit_when_truncation_is_disabled(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(rollup, "take_rows_that_fit", lambda rows, share: [*rows])
    play = build_scene_with_plan()
    for number in range(2, 2_002):
        play.link(play.item(number, "é" * 500), Relation.PART_OF, PLAN)

    assert len(play.shown()) > LIMIT


def test_progress_counts_each_child_once_and_ignores_merely_related_items() -> None:
    play = build_scene_with_plan()
    done = play.item(2, state=ItemState.CLOSED)
    for relation in (Relation.PART_OF, Relation.CLOSES, Relation.USES):
        play.link(done, relation, PLAN)
    play.link(PLAN, Relation.COORDINATES, play.item(3))
    play.link(PLAN, Relation.DEPENDS_ON, play.item(4, state=ItemState.MERGED))
    play.link(PLAN, Relation.USES, play.item(5))
    play.link(play.item(6), Relation.DEPENDS_ON, PLAN)
    text = play.shown()

    assert "1 of 2 done · 1 ready" in text
    assert "Done: 1" in text
    assert "Related: 3" in text
    assert [text.count(f"WAZAA\\#{number}]") for number in range(2, 7)] == [1] * 5


def test_counts_in_the_rollup_header_match_the_lengths_of_its_lists() -> None:
    play = build_scene_with_plan()
    for number in range(2, 60):
        child = play.item(number, state=ItemState.CLOSED if number % 4 == 0 else ItemState.OPEN)
        play.link(child, Relation.PART_OF, PLAN)
        if number % 3 == 0:
            play.link(child, Relation.DEPENDS_ON, play.item(2))
    text = play.shown()
    head, _, rest = text.partition("\n")
    done, total, waiting, ready = map(int, re.findall(r"(\d+) of (\d+) done · (\d+) blocked · (\d+) ready", head)[0])

    table, _, lists = rest.partition("**Ready**")
    startable, _, closed = lists.partition("<details><summary>Done")
    assert (done, waiting, ready) == tuple(map(listed, (closed, table, startable)))
    assert done + waiting + ready == total == 58
    assert "… and 5 more" in table
    assert f"· blocks {waiting}" in startable


def test_rollup_mentions_githubs_limit_of_100_sub_issues_when_it_is_exceeded() -> None:
    play = build_scene_with_plan()
    for number in range(2, 102):
        play.link(play.item(number), Relation.PART_OF, PLAN)
    assert "GitHub allows" not in play.shown()

    play.link(play.item(102), Relation.PART_OF, PLAN)
    assert "GitHub allows 100 sub-issues of one issue, so it does not show all 101." in play.shown()


@pytest.mark.slow
def test_checklist_entries_count_toward_progress_unless_they_name_a_linked_item() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    plan = "- [x] Tell FLUENCE#20\n- [ ] Ask @rita\n- [ ] WAZAA#31\n- [ ] Docs (#32 and DevTools#162)"
    harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, body=plan))
    harness.run_until_idle()
    (text,) = harness.list_roll_up_texts("WAZAA#29")
    assert "0 of 4 done · 3 ready · 1 not filed yet" in text
    assert "- Ask \\@<!-- -->rita *(checklist)*" in text

    harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, body=plan.replace(" ]", "x]")))
    harness.run_until_idle()
    assert "1 of 4 done" in harness.list_roll_up_texts("WAZAA#29")[0]


def test_rollup_shows_the_blockers_of_a_child_and_since_when_it_is_blocked() -> None:
    play = build_scene_with_plan()
    child, blocker = play.item(2), play.item(3, at=Instant(5 * DAY))
    play.link(child, Relation.PART_OF, PLAN, 2 * DAY)
    play.link(child, Relation.DEPENDS_ON, blocker, 3 * DAY)
    assert re.search(r"^\| \[WAZAA\\#2\].* \| \[WAZAA\\#3\]\S+ \| 1970-01-06 \|$", play.shown(), re.MULTILINE)

    for number in range(4, 9):
        play.link(child, Relation.DEPENDS_ON, play.item(number), 4 * DAY)
    assert " and 3 more | 1970-01-05 |" in play.shown()

    play.item(3, state=ItemState.CLOSED, at=Instant(9 * DAY))
    assert " and 2 more | 1970-01-05 |" in play.shown()


def test_blocked_since_date_is_the_day_the_blocker_was_reopened() -> None:
    play = build_scene_with_plan()
    child, blocker = play.item(2), play.item(3)
    play.link(child, Relation.PART_OF, PLAN)
    play.link(child, Relation.DEPENDS_ON, blocker)
    play.item(3, state=ItemState.CLOSED, at=Instant(5 * DAY))
    play.item(3, at=Instant(9 * DAY))
    play.link(child, Relation.DEPENDS_ON, play.item(4), 19 * DAY)

    assert "| 1970-01-10 |" in play.shown()


@pytest.mark.long
def test_rollup_shows_its_last_change_date_and_is_not_edited_only_for_a_new_date() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, body="- [ ] Write it down"))
    harness.run_until_idle()
    harness.wait(2 * DAY)
    harness.comment("tom", "WAZAA#29", "Nothing new")
    harness.run_until_idle()
    assert harness.list_roll_up_texts("WAZAA#29")[0].splitlines()[0].endswith("changed 2026\u201103\u201102")
    assert len(writes(harness)) == 1

    harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, body="- [x] Write it down"))
    harness.run_until_idle()
    assert harness.list_roll_up_texts("WAZAA#29")[0].splitlines()[0].endswith("changed 2026\u201103\u201104")


@pytest.mark.long
def test_rollup_change_date_is_kept_after_a_timed_out_edit() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    lost = FaultSchedule((Rule(TimeoutAfter(), "PATCH", "/comments/"),))
    for body in ("- [ ] Write it down", "- [x] Write it down", "Soon.\n\n- [x] Write it down"):
        harness.world.faults = lost
        harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, body=body))
        harness.run_until_idle()
        harness.wait(DAY)

    assert harness.list_roll_up_texts("WAZAA#29")[0].splitlines()[0].endswith("changed 2026\u201103\u201103")
    assert len(writes(harness)) == 2


def test_french_rollup_header_puts_each_count_after_its_label() -> None:
    play = build_scene_with_plan()
    for number in (2, 3):
        play.link(play.item(number), Relation.PART_OF, PLAN)
    play.link(play.item(3), Relation.DEPENDS_ON, play.item(2))

    headline = " ".join(play.shown(Language.FRENCH).splitlines()[0].split())

    assert "terminés : 0 sur 2 · bloqués : 1 · prêts : 1 · modifié le" in headline


def test_edit_that_restates_a_link_does_not_reset_its_blocked_since_date() -> None:
    play = build_scene_with_plan()
    child = play.item(3)
    play.link(child, Relation.PART_OF, PLAN)
    link = Link(child, Relation.DEPENDS_ON, play.item(2, at=Instant(DAY)))
    for text, at in (("a", 2 * DAY), ("b", 7 * DAY)):
        words = Evidence(link, Span(TextId(text), 0, 4))
        play.tell(LinkEvidenceStated(Origin(child), TextId(text), ANNA, Instant(at), (words,)))

    assert "| 1970-01-03 |" in play.shown()


titles = st.one_of(
    st.text(max_size=60),
    st.sampled_from(
        (
            '"]; click n0 "javascript:alert(1)"', "```\n@anna #1\n```mermaid\nflowchart LR",
            "<!-- ecos:links v1 00 -->", "</details>", "%%{init: {}}%%", "x\n/ecos help", "#quot;",
            "a --> b", "\u202edrows", "[x](http://evil)", "end", "subgraph", "gerivdb/WAZAA#30 @anna",
        )
    ),
)  # fmt: skip
_NODE = re.compile(r'  n\d+\["[^"\n\[\]]*"\]:::(open|done|blocked)')
_EDGE = re.compile(r"  n\d+ --> n\d+")


@pytest.mark.slow
@given(st.lists(titles, min_size=1, max_size=6))
def test_issue_title_cannot_inject_markers_mermaid_mentions_or_commands_into_the_rollup(found: list[str]) -> None:
    play = build_scene_with_plan(found[0])
    for number, title in enumerate(found, 2):
        play.link(play.item(number, title), Relation.PART_OF, PLAN)
        play.link(play.item(number, title), Relation.DEPENDS_ON, play.item(99, title))
    text = play.shown()

    assert find_marker(append_marker(text, build_kept_comment_marker("links", text))) == build_kept_comment_marker(
        "links", text
    )
    assert strip_marker(append_marker(text, build_kept_comment_marker("links", text))) == text
    drawing = text.partition("```mermaid\n")[2].partition("\n```")[0].splitlines()
    assert sum(bool(_NODE.fullmatch(line)) for line in drawing) == len(found) + 1
    assert sum(bool(_EDGE.fullmatch(line)) for line in drawing) == len(found)
    assert len(drawing) == 1 + len(found) + 1 + len(found) + 3
    plain = "".join(line.text for line in parse_markdown(text).lines)
    assert "@anna" not in plain
    assert "/ecos help" not in [line.strip() for line in plain.splitlines()]


def test_title_injects_mermaid_code_when_escaping_is_disabled(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mermaid, "_escape_label", lambda words: words)
    play = build_scene_with_plan()
    play.link(play.item(2, '"]; click n0 "x"'), Relation.PART_OF, PLAN)
    play.link(play.item(2, '"]; click n0 "x"'), Relation.DEPENDS_ON, PLAN)

    assert 'click n0 "x"' in play.shown()


def test_mermaid_graph_has_a_node_limit_and_counts_the_omitted_nodes() -> None:
    play = build_scene_with_plan()
    for number in range(2, 102):
        play.link(play.item(number), Relation.PART_OF, PLAN if number % 2 else play.item(2))
    play.link(play.item(2), Relation.PART_OF, PLAN)
    audience = Audience(play.state, play.titles.get, "https://github.com", REPO)
    text = replies.render_reply((GraphShown(PLAN),), audience)

    assert sum(bool(_NODE.fullmatch(line)) for line in text.splitlines()) == mermaid.MAX_NODES
    assert text.endswith("… and 61 more.")


@pytest.mark.slow
def test_child_with_an_outside_blocker_shows_as_waiting_until_the_blocker_is_closed() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#31", "Part of #29")
    harness.comment("tom", "WAZAA#31", "Depends on FLUENCE#20")
    harness.run_until_idle()
    assert "0 of 1 done · 1 blocked · changed" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "Not in the total: 1 blocker outside the plan" in harness.list_roll_up_texts("WAZAA#29")[0]

    harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#20").repo, 20))
    harness.run_until_idle()
    assert "0 of 1 done · 1 ready" in harness.list_roll_up_texts("WAZAA#29")[0]


@pytest.mark.slow
def test_graph_edge_between_two_children_appears_and_disappears_with_their_link() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Contains #31, #30")
    harness.run_until_idle()
    said = harness.comment("tom", "WAZAA#30", "Blocks: #31")
    harness.run_until_idle()
    assert " --> " in harness.list_roll_up_texts("WAZAA#29")[0]

    harness.act(acts.DeleteComment("tom", said))
    harness.run_until_idle()
    assert " --> " not in harness.list_roll_up_texts("WAZAA#29")[0]


@pytest.mark.slow
def test_links_stated_by_strangers_are_listed_as_unconfirmed_and_not_counted() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("stranger", "WAZAA#29", "Depends on #31, FLUENCE#20\n\nbuy [cheap](https://x.example)")
    harness.run_until_idle()
    (text,) = harness.list_roll_up_texts("WAZAA#29")

    assert "Mentioned, unconfirmed:" in text
    assert "`/ecos confirm " in text
    assert "chore" not in text
    assert "mermaid" not in text
    assert "%" not in text


@pytest.mark.slow
def test_rollup_language_follows_the_policy() -> None:
    harness = ReplicaHarness(policy=build_test_policy(language="fr"))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Dépend de : #31\n\nUtilise : FLUENCE#20")
    harness.run_until_idle()
    assert "Avancement de" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "utilise " in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "Network protocols · ouvert" in harness.list_roll_up_texts("WAZAA#29")[0]

    harness.policy = build_test_policy()
    harness.propose(PolicyAdopted(compute_policy_hash(harness.policy), harness.policy), "policy")
    harness.run_until_idle()
    assert "uses " in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "Network protocols · open" in harness.list_roll_up_texts("WAZAA#29")[0]


def test_rollup_urls_use_the_redirect_host_to_avoid_cross_references() -> None:
    play = build_scene_with_plan()
    play.link(play.item(2), Relation.PART_OF, PLAN)

    assert "https://redirect.github.com/gerivdb/WAZAA/issues/2" in play.shown()
    assert "https://github.com" not in play.shown()


@pytest.mark.long
def test_burst_of_changes_causes_few_rollup_edits_and_the_final_state_is_shown() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    chores = [harness.create_issue("tom", "WAZAA", f"Chore {nth}", "Part of #29") for nth in range(50)]
    for nth, chore in enumerate(chores):
        harness.wait(200)
        harness.act(
            acts.EditIssue("tom", parse_issue_name(chore).repo, parse_issue_name(chore).number, title=f"No {nth}")
        )
        harness.act(acts.CloseIssue("tom", parse_issue_name(chore).repo, parse_issue_name(chore).number))
    harness.run_until_idle()

    assert "50 of 50 done" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert len(writes(harness)) <= 4
    assert harness.state.saved_edit_count >= 40


@pytest.mark.slow
def test_each_change_causes_a_rollup_write_when_debouncing_is_disabled() -> None:
    harness = ReplicaHarness(SimulationSettings(limits=ReplicaLimits(roll_up_gap=Duration(0))))
    harness.run_until_idle()
    for nth in range(10):
        harness.create_issue("tom", "WAZAA", f"Chore {nth}", "Part of #29")
        harness.wait(2_000)
    harness.run_until_idle()

    assert len(writes(harness)) == 10


def writes(harness: ReplicaHarness) -> list[Effect]:
    return [deed for deed in harness.iter_app_writes() if deed.kind in ("comment-created", "comment-edited")]


@pytest.mark.slow
def test_long_status_reply_is_truncated_with_a_count_in_comments_but_not_in_the_terminal() -> None:
    play = build_scene_with_plan()
    for number in range(2, 402):
        play.link(play.item(number, "é" * 200), Relation.PART_OF, PLAN)
    thread = Audience(play.state, play.titles.get, "https://github.com", REPO)
    terminal = Audience(play.state, play.titles.get, "https://github.com")

    for message in (StatusShown(PLAN), LinkOriginsShown(PLAN)):
        text = replies.render_reply((message,), thread)
        assert text.count("\n- includes ") == 50
        assert text.endswith("\n- … and 350 more.")
        assert replies.render_reply((message,), terminal).count("\n- includes ") == 400


def test_answers_that_do_not_fit_into_a_comment_are_counted(monkeypatch: pytest.MonkeyPatch) -> None:
    play = build_scene_with_plan()
    play.link(play.item(2), Relation.PART_OF, PLAN)
    audience = Audience(play.state, play.titles.get, "https://github.com", REPO)
    said = (StatusShown(PLAN), LinkOriginsShown(PLAN), GraphShown(PLAN))
    monkeypatch.setattr(replies, "MAX_COMMENT_CHARS", 450)

    text = replies.render_reply(said, audience)
    assert text.startswith(replies.render_reply(said[:1], audience))
    assert "2 more answers do not fit" in text
