"""Remarks and Drop on the review, without JavaScript. anna may write, tom may triage, and rita only reads."""

import asyncio
import re
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import Permission
from bot.dashboard.review import store as notes
from bot.dashboard.review.feedback import comments
from bot.dashboard.review.feedback.comments import CACHE_MS
from bot.dashboard.web import Dashboard
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.comment import split_comment_id
from bot.runner_api.agent_tools import Context
from bot.runner_api.consent import ReadContext
from bot.runner_api.runs import MAX_CONTEXT_CHARS, PushedWork
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.repairs import REPAIRS
from tests.dashboard.night_harness import NightHarness, Work, play_night
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts, parse_form_fields
from tests.features.agents.repairs.harness import PolledShift
from tests.features.agents.repairs.persons_harness import PULL, Desk
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, WAZAA
from tests.features.agents.runs.joint_harness import API, WEB, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.replica.harness import build_seeded_store, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SEND = "/actions/remarks"
SAVE = "/actions/save-remarks"
PLAN = "on the whole plan"
WORKS = [
    Work("Weigh", API, {"a.py": "grams = 1\nold = 2\n"}),
    Work("Sum", API, {"a.py": "total = 0\ngrams = 1\n"}),
    Work("Draw", WEB, {"b.py": "chart = 3\n"}),
]


class Tab:
    """A page with the review's form, as a browser submits it."""

    def __init__(self, harness, login="anna", path=None, dashboard=None):
        self.visitor = Visitor(harness, login, dashboard)
        self.load(path or harness.path)

    def load(self, path):
        self.html = self.visitor.html(path)
        self.form = parse_form_fields(self.html, SEND) if SEND in self.html else {}
        boxes = re.findall(r'<textarea name="(.*?)".*?aria-label="(.*?)".*?>(.*?)<', self.html, re.DOTALL)
        self.labels = {unescape(name): label for name, label, _ in boxes}
        self.form |= {unescape(name): unescape(text).replace("\n", "\r\n") for name, _, text in boxes}

    def type(self, label, text):
        self.form[next(name for name, shown in self.labels.items() if label in shown)] = text

    def list_values(self, name):
        return [*map(unescape, re.findall(f'name="{name}" value="(.*?)"', self.html))]

    def press(self, route=SAVE, **button):
        self.load(self.visitor.post(route, **self.form, **button).headers["location"])

    def write_on_line(self, file_index, line, text):
        self.press(pick=self.list_values("pick")[file_index])
        value = re.search(f'<option value="([^"]*)"[ a-z]*>{re.escape(line)}<', self.html)[1]
        self.form |= {"line": unescape(value), "line_remark": text}
        self.press()

    def list_unsent(self):
        rows = self.visitor.json(self.form["page"])["remarking"]["rows"]
        return {row["remark"]["text"]: row["refusal"] for row in rows if row["kind"] == "unsent"}


@pytest.fixture
def night():
    return play_night(WORKS)


def do_repairs(night):
    repairs = []
    while job := night.next().job:
        issue = get_short_item_name(job)
        rows = night.call("terminal", Context(issue, MAX_CONTEXT_CHARS))["reviews"]
        repairs.append((night.works[issue].title, {row["text"].partition("\n\n(From ecos")[0]: row for row in rows}))
        night.join(job)
        night.settle()
    return repairs


def list_posted(harness, words="asked on the dashboard"):
    harness.settle()
    return [comment for comment in harness.world.store.comments.values() if words in comment.body]


def count_requests(harness):
    return sum(len(repair.requests) for repair in REPAIRS.of(harness.state).values())


@pytest.mark.long
def test_story_shows_the_feedback_that_is_being_repaired_with_its_line():
    night = play_night(WORKS[:1])
    tab = Tab(night)
    tab.write_on_line(0, "1 + grams = 1", "Use kilos")
    tab.press(SEND)
    night.settle()
    night.job()

    story = tab.visitor.json(night.path)["pull_requests"][0]["issues"][0]["story"]
    [request] = story["requests_in_repair"]
    assert (request["by"], request["place"], request["text"]) == ("anna", "a.py:1", "Use kilos")


def test_feedback_sent_by_a_double_click_makes_one_repair_for_each_issue_and_one_comment_each(night):
    tab = Tab(night)
    tab.type(night.issues[0], "Explain\r\nwhy")
    tab.write_on_line(2, "2 + grams = 1", "Kilograms")  # In the whole diff.
    tab.write_on_line(1, "2 - old = 2", "Keep")
    assert "Send feedback (3)" in tab.html
    assert re.search(r'class="line-feedback">((?!</tr>).)*Kilograms', tab.html, re.DOTALL)
    tab.type(PLAN, "Types")

    async def click_twice():
        data = tab.form | {"csrf": tab.visitor.csrf}
        await asyncio.gather(*(tab.visitor.client.post(SEND, data=data) for _ in range(2)))

    night.run(click_twice())

    assert tab.list_unsent() == {}
    assert len(list_posted(night)) == 4
    assert list_posted(night, "> Kilograms")[0].anchor.hunk.endswith("+grams = 1")
    assert list_posted(night, "> Keep")[0].anchor is None  # GitHub's diff never had that line.
    assert list_posted(night, "> Types")[0].on == night.get_item_id(night.plan)
    repairs = do_repairs(night)
    assert sorted((title, sorted(rows)) for title, rows in repairs) == [
        ("Draw", ["Types"]),
        ("Sum", ["Keep"]),
        ("Weigh", ["Explain\nwhy", "Kilograms"]),
        ("Weigh", ["Types"]),  # Apart, so that a drop of this issue keeps only this repair.
    ]
    row = dict(repairs)["Sum"]["Keep"]
    assert (row["path"], row["line"], row["on_base"], row["hunk"]) == ("a.py", 2, True, "old = 2")
    assert row["commit"] in night.world.store.commits


@pytest.mark.long
def test_two_tabs_keep_each_others_edits_and_the_merge_page_warns_of_them(night):
    first = Tab(night)
    first.type(night.issues[0], "One")
    first.press()
    second = Tab(night)
    first.type("Feedback on", "One, edited")
    first.press()
    second.type(PLAN, "Two")
    second.press("/actions/viewed", viewed=second.list_values("viewed")[0])
    assert [*first.list_unsent()] == ["One, edited", "Two"]
    assert Tab(night, "tom").list_unsent() == {}
    for address in first.list_values("go"):
        if address.startswith("/merge/"):
            assert "unsent feedback in 2" in first.visitor.html(address)

    first.press(remove=first.list_values("remove")[0])
    assert [*first.list_unsent()] == ["Two"]
    first.type("Feedback on", "")
    first.press()
    assert first.list_unsent() == {}


@pytest.mark.long
def test_feedback_sent_during_a_repair_gets_the_next_one(night):
    tab = Tab(night)
    tab.type(night.issues[2], "Bars")
    tab.press(SEND)
    job = night.job()
    tab.type(night.issues[2], "Blue")
    tab.press(SEND)
    night.join(job)
    night.settle()
    assert [(title, [*rows]) for title, rows in do_repairs(night)] == [("Draw", ["Blue"])]


@pytest.mark.long
def test_refused_feedback_stays_with_its_reason_and_the_rest_reaches_the_agent(night):
    tab = Tab(night)
    for number in range(55):
        tab.type(night.issues[0], f"Point {number:02}")
        tab.visitor.post(SAVE, **tab.form)
    tab.type(night.issues[1], "x" * 4_001)
    tab.type(night.issues[2], "Late")
    night.act_and_settle(acts.CloseIssue, "anna", night.pulls[WEB])
    tab.press(SEND)
    night.run_terminal_command("repair", f"gerivdb/{night.issues[0]}", "One more")

    unsent = tab.list_unsent()
    assert "4,000" in unsent.pop("x" * 4_001)
    assert "closed" in unsent.pop("Late")
    assert unsent["Point 54"] in tab.html
    rows = night.call("terminal", Context(night.issues[0], MAX_CONTEXT_CHARS))["reviews"]
    assert len(rows) + len(unsent) == 56


@pytest.mark.guard
def test_only_the_own_origin_with_rights_sends_or_drops(night):
    tab = Tab(night)
    tab.type(night.issues[1], "Mine")
    tab.type(PLAN, "Ours")
    remarks = dict(tab.form)
    tab.press(go=next(go for go in tab.list_values("go") if go.startswith("/drop/")))
    assert "will take its work out" in tab.html
    drop = parse_form_fields(tab.html, "/actions/drop")
    anna = tab.visitor
    for route, form in ((SEND, remarks), (SAVE, remarks), ("/actions/drop", drop)):
        assert anna.post(route, **form, csrf="guess").status_code == 403
        foreign = {"data": form | {"csrf": anna.csrf}, "headers": {"sec-fetch-site": "same-site"}}
        assert anna.send("POST", route, **foreign).status_code == 403
    assert anna.post(SAVE, **remarks, go="//other.test/").headers["location"] == "/"
    assert anna.post(SAVE, **remarks, **{"remark:{": "Typed"}).status_code == 400
    rita = Tab(night, "rita")
    assert rita.visitor.post(SEND, **remarks).status_code == 403
    assert rita.list_unsent() == {}
    tom = Tab(night, "tom")
    assert tom.visitor.post("/actions/drop", **drop).status_code == 403
    assert tom.visitor.post(SAVE, **remarks).status_code == 303
    night.act(acts.SetRole("anna", parse_issue_name(night.pulls[API]).repo, "tom", Permission.READ))
    night.wait(600_000)
    tom.press(SEND)
    assert all("triage access" in tom.list_unsent()[text] for text in ("Mine", "Ours"))
    assert anna.post("/actions/drop", **drop | {"version": "older"}).status_code == 400
    assert (count_requests(night), len(DROPS.of(night.state))) == (0, 0)

    for _ in range(2):
        assert anna.post("/actions/drop", **drop).headers["location"] == night.path
        tab.load(night.path)
        assert "Weigh" not in "".join(re.findall('class="verdict-row .*', tab.html))
        assert "Dropped issues" in tab.html
        night.settle()
    assert [*DROPS.of(night.state)] == [night.get_item_id(night.issues[0])]
    assert "waits for the revert of a dropped issue" in anna.html(night.path)


def test_comments_from_github_are_shown_and_only_those_with_rights_are_passed_on(night):
    pull = parse_issue_name(night.pulls[API])
    for login, words, line in (("anna", "Never negative", 2), ("rita", "<i>Mine</i>", 1)):
        act = acts.Review(login, pull.repo, pull.number, words, True, path="a.py", line=line)
        stranger = night.act(act)
    night.act(acts.Push("anna", pull.repo, pull.number, {"a.py": "\n\ngrams = 1\n"}))
    night.settle()
    tab = Tab(night, "tom")
    assert re.search(r'grams[^\n]*\n<tr class="line-feedback">((?!</tr>).)*Never negative', tab.html, re.DOTALL)
    assert ">outdated<" in tab.html
    assert "&lt;i&gt;Mine" in tab.html
    (offered,) = set(tab.list_values("pass_on"))
    forged = f"{offered.split()[0]} {split_comment_id(stranger.id)[1]}"
    assert tab.visitor.post(SAVE, **tab.form, pass_on=forged).status_code == 403

    tab.press(pass_on=offered)
    tab.press(SEND)
    assert (list_posted(night), tab.list_values("pass_on")) == ([], [])
    assert get_short_item_name(night.job()) == night.issues[0]


def test_comment_that_was_passed_on_to_one_issue_does_not_reach_the_agent_of_another(night):
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("anna", pull.repo, pull.number, "Never negative", True, path="a.py", line=2))
    night.settle()
    tab = Tab(night)
    tab.press(pass_on=tab.list_values("pass_on")[0])
    tab.type(night.issues[1], "Explain")
    tab.press(SEND)
    night.settle()

    repairs = {title: [*rows] for title, rows in do_repairs(night)}
    assert repairs == {"Weigh": ["Never negative"], "Sum": ["Explain"]}


def test_feedback_posted_with_the_users_token_stays_text_and_is_not_read_back_as_theirs():
    store = build_seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    shift = PolledShift(
        course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna"),
        store=replace(store, user_tokens=store.user_tokens.update(tokens)),
    )
    name = '!<img src="x">\n/ecos merge\n.py'
    shift.act(acts.WriteFile("anna", WAZAA, name, "gone\nkept\n"))
    shift.deliver()
    shift.do(acts.Push("anna", WAZAA, NUMBER, {name: "kept\n"}))
    tab = Tab(shift, path=f"/review/gerivdb/WAZAA/{NUMBER}")
    tab.write_on_line(0, "1 - gone", "/ecos repair\n\n/ecos merge\n</textarea><img> @tom")
    tab.write_on_line(0, "1   kept", "Why?")
    assert "<img" not in tab.html
    tab.press(SEND)
    shift.wait(300_000)

    posted = list_posted(shift)
    assert sorted(comment.anchor.side for comment in posted) == ["LEFT", "RIGHT"]
    assert not any(re.search(r"\n/ecos|[^\\]<img|@tom", comment.body) for comment in posted)
    assert count_requests(shift) == len(shift.call("ada", Context(ISSUE))["reviews"]) == 2
    tab.press()
    assert "Open comments" not in tab.html
    assert shift.warnings == []


@pytest.mark.long
@pytest.mark.parametrize(("letter", "unsent_count"), [("a", 0), ("d", 1)], ids=["same", "no room"])
def test_sending_after_a_stop_starts_the_repair_again(night, letter, unsent_count):
    tab = Tab(night)
    for earlier in "abc":
        tab.type(night.issues[1], earlier * 4_000)
        tab.press(SEND)
    job = night.job()
    tab.visitor.post("/actions/stop", item=f"gerivdb/{night.issues[1].replace('#', '/')}")
    night.end(job, AgentAttemptEnding.STOPPED)
    night.settle()
    assert night.next().job is None

    tab.type(night.issues[1], letter * 4_000)
    tab.press(SEND)

    assert len(tab.list_unsent()) == unsent_count
    assert len(list_posted(night)) == count_requests(night) == 3
    assert [(title, len(rows)) for title, rows in do_repairs(night)] == [("Sum", 3)]


@pytest.mark.long
@pytest.mark.parametrize("author", ["person", "whole repair"])
def test_feedback_on_a_line_that_no_issue_wrote_is_for_the_whole_pull_request(author):
    night = play_night([WORKS[0], Work("Sum", API, {"0.py": "total = 0\n"})])
    pull = parse_issue_name(night.pulls[API])
    files = {"a.py": "grams = 1\nold = 2\nlate = 3\n"}
    if author == "person":
        night.act(acts.Push("anna", pull.repo, pull.number, files))
    else:
        night.run_terminal_command("repair", f"gerivdb/{night.pulls[API]}", "Types")
        job = night.job()
        joined = night.get_item_id(night.join(job, reports=False, files=files))
        head = night.world.store.issues[joined].branch.head
        pushed = PushedWork(branch=job.joint.branch, commit=head)
        night.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=pull.number, delivered=pushed)
    night.settle()
    tab = Tab(night)
    tab.write_on_line(1, "3 + late = 3", "Why?")
    tab.write_on_line(1, "2 + old = 2", "Rename")
    tab.press(SEND)

    requests = REPAIRS.of(night.state)[night.get_item_id(night.pulls[API])].requests
    assert [request.issue for request in requests] == [None, night.get_item_id(night.issues[0])]


def list_line_numbers(tab, text):
    """List the new numbers of the lines under which ``text`` stands."""
    row = r'<td>([0-9]+)</td><td>[^0-9][^\n]*\n<tr class="line-feedback">(?:(?!</tr>).)*'
    return [*map(int, re.findall(row + text, tab.html, re.DOTALL))]


@pytest.mark.long
def test_feedback_is_not_shown_at_another_line_with_the_same_text():
    start = "return None\n" + "".join(f"step_{number}\n" for number in range(10))
    files = ({"a.py": start}, {"a.py": f"{start}return None\n"})
    night = play_night([Work("Weigh", API, files[0]), Work("Sum", API, files[1])])
    tab = Tab(night)
    tab.write_on_line(0, "1 + return None", "Raise")
    assert list_line_numbers(tab, "Raise") == [1, 1]


@pytest.mark.long
def test_comment_follows_its_shifted_line_although_that_has_a_twin():
    code = "first\nreturn None\nsecond\nreturn None\n"
    night = play_night([Work("Weigh", API, {"a.py": code})])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("anna", pull.repo, pull.number, "Raise", True, path="a.py", line=4))
    night.act(acts.Push("anna", pull.repo, pull.number, {"a.py": f"one\ntwo\n{code}"}))
    night.settle()
    assert list_line_numbers(Tab(night), "Raise") == [6, 4]


@pytest.mark.long
def test_feedback_on_the_plan_waits_for_an_unbegun_issue_and_its_notice_names_the_stopped_plan():
    night = NightHarness([WORKS[0], WORKS[2]])
    night.do_next_issue()
    night.run_terminal_command("stop", f"gerivdb/{night.plan}")
    tab = Tab(night)
    tab.type(PLAN, "Types")
    tab.press(SEND)

    notice = unescape(re.search('class="confirmation".*', tab.html)[0])
    night.settle()
    assert re.search(f"It goes to [a-z/]*{night.issues[1]} ", tab.visitor.html(night.path))
    assert f"ecos release 'gerivdb/{night.plan}'" in notice


@pytest.mark.long
def test_full_store_gives_up_only_the_feedback_of_closed_reviews(night, tmp_path, monkeypatch):
    monkeypatch.setattr(notes, "MAX_NOTES", 1)
    parts = replace(build_dashboard_parts(night), data_dir=tmp_path)
    dashboard = Dashboard(SETTINGS, parts, b"key")
    path = f"/review/gerivdb/{night.pulls[WEB].replace('#', '/')}"
    anna = Tab(night, path=path, dashboard=dashboard)
    anna.type(night.issues[2], "Mine")
    anna.press()
    tom = Tab(night, "tom", dashboard=dashboard)
    tom.type(night.issues[0], "Later")

    refused = tom.visitor.post(SAVE, **tom.form)
    assert [*anna.list_unsent()] == ["Mine"]
    assert (refused.status_code, "Later" in refused.text) == (400, True)

    night.act_and_settle(acts.CloseIssue, "anna", night.pulls[WEB])
    night.settle()
    tom.press()
    assert [*tom.list_unsent()] == ["Later"]


@pytest.mark.long
def test_cache_of_comments_is_limited_by_their_size(night, monkeypatch):
    monkeypatch.setattr(comments, "MAX_CACHED_CHARS", 7_000)
    for pull, path in ((night.pulls[API], "a.py"), (night.pulls[WEB], "b.py")):
        ref = parse_issue_name(pull)
        night.act(acts.Review("anna", ref.repo, ref.number, "x" * 4_000, True, path=path, line=1))
    night.settle()
    remarking = Visitor(night, "anna").json(night.path)["remarking"]
    assert len(remarking["rows"]) == len(remarking["unread_pulls"]) == 1


def test_reply_to_feedback_on_a_line_stands_at_that_line():
    night = play_night(WORKS[:1])
    tab = Tab(night)
    tab.write_on_line(0, "1 + grams = 1", "Why grams?")
    tab.press(SEND)
    night.settle()
    night.end(night.job(), AgentAttemptEnding.REPLIED, reply="The scale (#2) gives them.\n\n- Always.")
    night.settle()

    (row,) = tab.visitor.json(night.path)["remarking"]["rows"]
    assert row["remark"]["text"] == "The scale (#2) gives them.\n\n- Always."
    assert (row["path"], row["may_pass_on"]) == ("a.py", False)


@pytest.mark.parametrize(("role", "has_form"), [(Permission.WRITE, True), (Permission.TRIAGE, False)])
def test_pull_request_of_a_person_takes_feedback_only_with_write_rights(role, has_form):
    desk = Desk(by="anna")
    desk.set_role(role)
    name = f"gerivdb/{PULL.replace('#', '/')}"
    tab = Tab(desk, "tom", f"/review/{name}")
    assert bool(tab.labels) is has_form
    assert ("/actions/changes" in tab.visitor.html(f"/issues/{name}")) is has_form
    if has_form:
        tab.type("What should change", "Use kilos")
        tab.press(SEND)
        assert "Use kilos" in str(desk.call("terminal", Context(desk.job().item))["reviews"])


def test_review_of_a_persons_pull_request_shows_its_repair_and_takes_feedback_on_a_line():
    desk = Desk()
    desk.push_repair()
    tab = Tab(desk, "tom", f"/review/gerivdb/{PULL.replace('#', '/')}")
    assert "Mended it." in tab.html
    tab.write_on_line(0, "1 + 1", "Use kilos")
    tab.press(SEND)
    assert desk.job().is_persons_pull


def test_comment_that_a_repair_has_carried_out_is_not_offered_to_pass_on():
    night = play_night(WORKS[:1])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("anna", pull.repo, pull.number, "Never negative", True, path="a.py", line=2))
    night.comment_and_settle("anna", night.pulls[API], "/ecos repair")
    assert Tab(night).list_values("pass_on")

    job = night.job()
    night.ask(ReadContext(PROFILE, job.item, job.token))
    night.beat(job)
    night.join(job)
    night.wait(CACHE_MS)

    tab = Tab(night)
    assert "anna on GitHub" in tab.html
    assert not tab.list_values("pass_on")


def test_story_counts_attempts_and_does_not_show_the_placeholder_login_of_the_terminal():
    night = play_night(WORKS[:1])
    night.run_terminal_command("repair", f"gerivdb/{night.pulls[API]}", "Never negative")
    night.settle()

    html = Tab(night).html

    assert "<bdi>whoever runs ecos</bdi>" in html
    assert "<bdi>operator</bdi>" not in html
    assert "· 1 attempt<" in html
