"""Silencing a rule, and the weekly digest."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.oversight.awareness import commands, texts
from bot.features.oversight.awareness.facts import DigestDue, DigestScheduled
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal, BriefLine
from bot.lab.sandbox import acts
from bot.lab.sandbox.markup import render
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.snapshot import deserialize_state, serialize_state
from tests.features.oversight.awareness.digest_harness import add_stalled_dependency
from tests.features.oversight.awareness.team import PLAN, Team
from tests.orchestrator.say.harness import HOSTILE
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

THREAD, RULE = "WAZAA#30", "critical-path"


def list_digests(team: Team, where: str = THREAD) -> list[str]:
    return [comment for comment in team.list_reply_texts(where) if comment.startswith("**")]


def test_silence_command_hides_a_rule_until_it_expires_or_is_unsilenced() -> None:
    item = add_stalled_dependency(team := Team())
    team.ask(f"silence {RULE} for 5d", item, "tom")
    assert not team.render_signals_of_rule(RULE, 4) + team.render_signals_of_rule("unowned", 4)
    assert team.render_signals_of_rule(RULE, 6)
    team.propose(Received(TerminalCommandSubmitted("root", ("silence", RULE, PLAN))), "terminal")
    team.run_until_idle().crash_and_restart()
    assert deserialize_state(serialize_state(team.state)).tables == team.state.tables
    assert not team.render_signals_of_rule(RULE, 999), "a master issue stands for its work"
    assert re.search("`operator` for good\n.*`tom` until", team.ask("silenced"))
    team.ask(f"unsilence {RULE} {PLAN}\n/ecos unsilence {RULE} {item}")
    assert team.render_signals_of_rule(RULE)
    assert team.ask("silenced") == "No rule is silenced."


def test_invalid_or_unauthorized_silence_commands_are_refused() -> None:
    team = Team()
    team.ask("silence stale", "Vault#7")
    for by, command, answer in (
        ("rita", "silence stale", "needs triage access"),
        ("tom", "silence stale FLUENCE#20", "triage access in the repository of that issue"),
        ("tom", "digest", "needs maintain access"),
        ("tom", "silence stael", "Did you mean `stale`?"),
        ("tom", "silence", "circle|dropped|critical-path"),
        ("tom", "unsilence stale", "Nothing to do"),
        ("anna", "silenced", "No rule is silenced."),
    ):
        assert answer in team.ask(command, by=by)


def test_digest_is_posted_weekly_only_if_subscribed_unmuted_and_not_empty() -> None:
    add_stalled_dependency(team := Team())
    for command, count in (
        ("silenced", 0),
        ("digest", 1),
        ("mute", 1),
        ("unmute", 2),
        (f"silence {RULE} {PLAN} for 8d", 2),
        ("silenced", 3),
        ("digest --stop", 3),
    ):
        team.ask(command)
        team.skip(7)
        assert len(list_digests(team)) == count, command


@pytest.mark.long
@pytest.mark.parametrize("nth", range(14))
def test_digest_is_posted_once_after_missed_weeks_and_crashes(nth: int) -> None:
    add_stalled_dependency(team := Team())
    team.ask("digest")
    team.course = replace(team.course, crashes=frozenset({len(team.effects) + nth}))
    team.skip(21)
    for _ in range(2):
        team.wait(HOUR // 5).run_until_idle().crash_and_restart()
    assert team.crashes == 3
    assert len(list_digests(team)) == 1


def test_a_silence_and_a_digest_follow_a_transferred_issue() -> None:
    team = Team()
    item = team.add("Moves")
    team.ask("digest\n/ecos silence stale", item)
    here, to = parse_issue_name(item), parse_issue_name("FLUENCE#20").repo
    number = team.act(acts.TransferIssue("anna", here.repo, here.number, to)).number
    team.run_until_idle()
    add_stalled_dependency(team)
    team.skip(8)

    assert len(list_digests(team, f"FLUENCE#{number}")) == 1
    assert "stale" in team.ask("silenced", f"FLUENCE#{number}")


def test_digest_shows_private_items_only_in_the_private_repository() -> None:
    add_stalled_dependency(team := Team(), "Secret", "Vault")
    team.ask("digest")
    team.ask("digest", "Vault#7")
    team.skip(7)
    assert not list_digests(team)
    assert "`Secret`" in list_digests(team, "Vault#7")[0]


def test_digest_escapes_hostile_titles_and_creates_no_issue_links() -> None:
    add_stalled_dependency(team := Team(policy=build_test_policy(language="fr")), HOSTILE)
    team.ask("digest")
    links, asked = team.list_links(confirmed=False), list[object]()
    team.skip(7)
    page = str(render(list_digests(team)[0], lambda *named: asked.append(named)))
    assert "chemin critique" in page
    assert "@anna" in page
    assert not re.search("@|evil|<b>", re.sub("<code>.*?</code>", "", page))
    assert (asked, team.list_links(confirmed=False)) == ([], links)


@pytest.mark.parametrize("others", [0, 1])
def test_digest_drops_lines_about_items_that_became_private_before_posting(others: int) -> None:
    team = Team()
    team.ask("digest")
    thread, shown, hidden = map(team.get_item_id, (THREAD, PLAN, "Vault#7"))
    pairs = [(hidden, shown), (shown, hidden)] + [(shown, thread)] * others
    lines = (BriefLine(AwarenessSignal(AwarenessRuleId.UNBLOCKED, item, team.now, (on,), (4,))) for item, on in pairs)
    team.propose(Received(DigestDue(thread, DIGEST_DUE_TIMES.of(team.state)[thread], (*lines,))), "digest")
    team.run_until_idle()
    assert [comment.count("has not moved") for comment in team.list_reply_texts(THREAD)[1:]] == [1] * others


@pytest.mark.parametrize(
    ("language", "beginning", "finished"), [("en", "**Plans since", "Finished"), ("fr", "**Plans depuis", "Terminé")]
)
def test_digest_begins_with_the_visible_plans_even_if_nothing_needs_a_person(
    language: str, beginning: str, finished: str
) -> None:
    team = Team(policy=build_test_policy(language=language))
    team.ask("digest")
    team.skip(6)
    part = team.add(HOSTILE)
    team.do("close", part)
    team.do("close", PLAN)
    team.do("close", team.add("Secret", f"Part of gerivdb/{PLAN}", "Vault"))
    links, linked_items = team.list_links(confirmed=False), list[object]()

    team.skip(1)

    (digest,) = list_digests(team)
    page = str(render(digest, lambda *named: linked_items.append(named)))
    assert digest.startswith(beginning)
    assert re.search(f"{finished} ?: .*{part}", page)
    assert not re.search("Secret|Vault|silence", digest)
    assert not re.search("@|evil|<b>", re.sub("<code>.*?</code>", "", page))
    assert (linked_items, team.list_links(confirmed=False)) == ([], links)


def finish_work_in_the_week(team: Team) -> None:
    team.skip(6)
    team.do("close", team.add("Sweep"))
    team.do("close", PLAN)
    team.skip(1)


def test_digest_that_an_earlier_version_began_comes_no_more_often_until_it_is_asked_for_again(monkeypatch) -> None:
    team = Team()
    with monkeypatch.context() as earlier:
        earlier.setattr(commands, "DigestScheduled", lambda item, due, **_: DigestScheduled(item, due))
        team.ask("digest")
    finish_work_in_the_week(team)
    assert not list_digests(team)

    team.ask("digest")
    team.do("reopen", PLAN)
    finish_work_in_the_week(team)
    assert len(list_digests(team)) == 1


def test_status_is_built_before_the_digest_is_rendered_on_the_event_loop(monkeypatch) -> None:
    prepared_statuses = []

    def render_status(since, audience, prepared=None):
        prepared_statuses.append(prepared)
        return "**Plans**"

    monkeypatch.setattr(texts, "render_status_in_thread", render_status)
    team = Team()
    team.ask("digest")
    finish_work_in_the_week(team)

    assert [prepared.period.has_changes for prepared in prepared_statuses] == [True]
