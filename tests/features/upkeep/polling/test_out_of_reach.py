"""A repository that the user's token cannot access is hidden, and its data is kept for 30 days."""

import re
from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, HOUR, ItemState, RepoName
from bot.cli.checkup.reach import check_reach
from bot.dashboard.visible_state import filter_visible_state
from bot.dashboard.web import Dashboard
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind, list_needs
from bot.github.port import GitHubAnswer
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.policy import Agent
from bot.runner_api.agent_tools import Claim, Context, Discovered, Note
from bot.state import snapshot
from bot.state.feature_tables.claims import CLAIMS
from bot.state.reachability import UNREACHABLE_RETENTION
from bot.state.views import build_overview
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import SETTINGS, Visitor, sign_in_with_key
from tests.features.agents.claims.harness import AgentHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.lab.sandbox.client import set_block_reason
from tests.replica.harness import build_seeded_store, build_test_policy
from tests.replica.virtual import SimulatedProcess

pytestmark = pytest.mark.slow

STORY = """
name: reach
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}, tom: {}}
  repositories:
    gerivdb/WAZAA:
      visibility: private
      roles: {anna: admin, tom: triage}
      issues:
        - {number: 29, by: anna, title: The plan}
        - {number: 31, by: tom, title: A chore}
        - {number: 32, by: tom, title: Another chore}
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin, tom: triage}
      issues:
        - {number: 7, by: anna, title: Secret keys}
        - {number: 8, by: anna, title: Secret locks}
    gerivdb/Site:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues: [{number: 1, by: anna, title: A page}]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: never played}
expect: []
"""
PERSONAL = STORY.replace("{gerivdb: {}}", "{gerivdb: {kind: user}}")
VAULT = RepoName("gerivdb", "Vault")
PLAN, CHORE, OTHER, KEYS, LOCKS = "WAZAA#29", "WAZAA#31", "WAZAA#32", "Vault#7", "Vault#8"
NOT_FOUND = GitHubAnswer(404, body={"message": "Not Found"})


def rules(**changes):
    changes = {"trust": [["gerivdb/WAZAA", "gerivdb/Vault"]], **changes}
    read = build_test_policy(owners=["gerivdb"], adopted=["gerivdb"], repositories={}, **changes)
    return replace(read, agents=(Agent("ada", user="tom"),))


class Laptop(PollingHarness, AgentHarness):
    """``token`` changes GitHub's answers, as another token would. The chore waits for the keys."""

    def __init__(self, monkeypatch, story=STORY, user="anna", **settings):
        self._edits, self.token = EditStore(None), wide
        send = SimulatedProcess.send

        async def send_with_token(life, call):
            if call.path.endswith("/repos"):  # its ETag is that of the whole list
                call = replace(call, etag="")
            return await self.token(call, lambda: send(life, call))

        monkeypatch.setattr(SimulatedProcess, "send", send_with_token)
        PollingHarness.__init__(self, user, policy=rules(**settings), store=build_seeded_store(story))
        self._user = user
        self.comment("tom", PLAN, "/ecos agent ada")
        self.comment("tom", CHORE, f"/ecos link {KEYS} as depends-on")
        self.comment("tom", KEYS, f"/ecos link {PLAN} as part-of")
        self.catch_up()

    def start_with(self, token, *, after=0):
        self.token = token
        self.sleep(after)
        return self.restart(self._user)

    def run_until_idle(self, until=HOUR // 6):
        return super().run_until_idle(until)

    def has_vault(self):
        return self.get_item_id(KEYS) in self.state.items

    def status(self, where):
        item = self.get_item_id(where)
        return build_work_for_readers(self.state, item.repo).get_status(item)


class BotWithUnfinishedImport(PollingHarness):
    """A polling bot that is never idle, since it cannot import one repository."""

    def run_until_idle(self):
        return self


async def wide(call, send):
    return await send()


async def narrow(call, send):
    if "/Vault" in call.path:
        return NOT_FOUND
    answer = await send()
    if isinstance(answer.body, list):
        rows = [row for row in answer.body if "/Vault" not in str(row.get("url"))]
        return replace(answer, body=rows)
    return answer


async def empty(call, send):
    if call.path.endswith("/repos"):
        return GitHubAnswer(200, body=[])
    return NOT_FOUND if call.path.startswith("/repos/") else await send()


async def expired(call, send):
    return GitHubAnswer(401, body={"message": "Bad credentials"})


async def without_sso(call, send):
    if call.path.startswith(("/repos/", "/orgs/")):
        return GitHubAnswer(403, headers={"x-github-sso": "required"}, body={"message": "SAML"})
    return await send()


def test_inaccessible_repository_is_hidden_keeps_its_data_and_syncs_when_access_returns(monkeypatch):
    laptop = Laptop(monkeypatch)
    laptop.edit_body("anna", PLAN, f"- [ ] #31\n- [ ] {OTHER}")
    laptop.call("ada", Claim(LOCKS))
    laptop.call("ada", Note(LOCKS, "Half done"))
    links, written = laptop.catch_up().list_links(), len([*laptop.iter_app_writes()])
    assert "Secret keys" in laptop.list_roll_up_texts(PLAN)[0]

    laptop.start_with(narrow)
    laptop.comment("tom", LOCKS, f"/ecos link {OTHER} as uses")
    laptop.comment("tom", CHORE, "/ecos status")
    laptop.start_with(narrow, after=12 * HOUR).start_with(narrow, after=2 * HOUR)
    assert "Vault" not in "".join((*laptop.list_roll_up_texts(PLAN), *laptop.list_roll_up_texts(CHORE)))
    assert laptop.warnings == []
    assert "**blocked**" in laptop.list_reply_texts(CHORE)[-1]
    with pytest.raises(UserMistake, match="no issue that you can see"):
        laptop.call("ada", Context(LOCKS))
    for_agent = laptop.call("ada", Context(CHORE))
    assert for_agent["work_status"] == "blocked"
    assert "Vault" not in str(for_agent)
    kinds = {deed.kind for deed in [*laptop.iter_app_writes()][written:]}
    assert not kinds & {"label-removed", "blocker-removed", "sub-issue-removed"}
    assert snapshot.deserialize_state(snapshot.serialize_state(laptop.state)) == laptop.state
    (finding,) = check_reach(laptop.state)
    assert "gerivdb/Vault" in str(finding)
    assert "until 2026-04-01" in str(finding)

    laptop.start_with(wide).catch_up()
    assert laptop.list_links() == {*links, (LOCKS, "uses", OTHER)}
    assert laptop.get_item_id(LOCKS) in CLAIMS.of(laptop.state)
    assert laptop.call("ada", Context(LOCKS))["notes"][0]["text"] == "Half done"
    assert "Secret keys" in "".join(laptop.list_roll_up_texts(PLAN))
    assert [*check_reach(laptop.state)] == []


@pytest.mark.parametrize("reason", ["dmca", pytest.param("tos", marks=pytest.mark.long)])
def test_repository_that_github_blocks_is_out_of_reach_until_the_block_ends(monkeypatch, reason):
    laptop = Laptop(monkeypatch)
    links = laptop.list_links()
    vault = laptop.get_item_id(KEYS).repo

    set_block_reason(laptop.world, VAULT, reason)
    laptop.catch_up().catch_up()
    assert laptop.state.is_out_of_reach(vault)
    absence = laptop.state.repositories[vault].absence
    laptop.start_with(wide, after=HOUR).catch_up()
    assert laptop.state.repositories[vault].absence == absence
    assert laptop.status(CHORE) is WorkStatus.BLOCKED
    assert laptop.call("ada", Claim(OTHER))["ok"]

    set_block_reason(laptop.world, VAULT, None)
    laptop.comment("tom", LOCKS, f"/ecos link {OTHER} as uses")
    assert laptop.catch_up().catch_up().list_links() == {*links, (LOCKS, "uses", OTHER)}


@pytest.mark.long
@pytest.mark.parametrize("reason", ["dmca", "tos"])
@pytest.mark.parametrize("user", ["anna", None])
def test_bot_serves_the_other_repositories_if_one_is_blocked_from_the_start(reason, user):
    story = STORY.replace("Vault:\n", f"Vault:\n      blocked: {reason}\n")
    harness = BotWithUnfinishedImport(user, policy=rules(), store=build_seeded_store(story))

    harness.comment("tom", CHORE, f"/ecos link {PLAN} as part-of")
    harness.catch_up().catch_up()

    assert "A chore" in harness.list_roll_up_texts(PLAN)[0]
    assert not harness.state.waiting_causes
    assert harness.state.is_out_of_reach(harness.get_item_id(KEYS).repo) is (user is not None)


def test_cached_dashboard_page_does_not_show_the_lost_access_notice_to_the_public(monkeypatch):
    story = STORY.replace("WAZAA:\n      visibility: private", "WAZAA:\n      visibility: public")
    laptop = Laptop(monkeypatch, story, trust=[]).start_with(narrow)
    operator = sign_in_with_key(laptop)
    anybody = Visitor(laptop, None, Dashboard(SETTINGS, operator.dashboard.parts, b"key"))

    assert "does not reach 1 repository" in operator.html("/")
    assert "does not reach" not in anybody.html("/")


def test_operator_is_told_that_the_token_cannot_access_a_repository(monkeypatch):
    laptop = Laptop(monkeypatch).start_with(narrow)
    laptop.comment("tom", CHORE, "/ecos status")
    laptop.catch_up()

    audience = Audience(laptop.state, laptop.history.get_text, "")
    (need,) = (entry for entry in list_needs(audience, NO_LIVE_FACTS) if entry.rule is NeedKind.OUT_OF_REACH)
    assert "does not reach `gerivdb/Vault`" in describe_entry(need, audience)
    assert "does not reach" not in Visitor(laptop).html("/")
    home = sign_in_with_key(laptop).html("/")
    assert "does not reach 1 repository" in home
    assert "Vault" not in home
    assert (build_overview(laptop.state).imported, build_overview(laptop.state).installed) == (2, 2)
    assert "no links yet" not in laptop.list_reply_texts(CHORE)[-1]
    assert "token does not reach" in laptop.list_reply_texts(CHORE)[-1]


@pytest.mark.parametrize("visibility", ["private", "public"])
def test_rollup_keeps_its_edit_history_only_while_its_readers_may_see_the_lost_repository(monkeypatch, visibility):
    story = STORY.replace("Vault:\n      visibility: private", f"Vault:\n      visibility: {visibility}")
    laptop = Laptop(monkeypatch, story)
    laptop.edit_body("anna", PLAN, f"- [ ] #31\n- [ ] {OTHER}")
    laptop.catch_up()

    def find_roll_up():
        (comment,) = (row for row in laptop.list_own_comments(PLAN) if "Progress of" in row.body)
        return comment

    before = find_roll_up()
    assert "Vault" in before.body
    laptop.start_with(narrow).catch_up()
    assert "Vault" not in find_roll_up().body
    assert (find_roll_up().id == before.id) is (visibility == "private")

    laptop.start_with(narrow, after=UNREACHABLE_RETENTION + DAY).catch_up()
    assert not laptop.has_vault()
    assert all(row.id != before.id for row in laptop.list_own_comments(PLAN))


def test_inaccessible_repository_is_erased_after_30_days_only_if_still_inaccessible(monkeypatch):
    laptop = Laptop(monkeypatch).start_with(narrow)
    assert laptop.start_with(wide, after=UNREACHABLE_RETENTION + DAY).has_vault()

    laptop.start_with(narrow).start_with(narrow, after=UNREACHABLE_RETENTION - HOUR // 6)
    title = laptop.state.items[laptop.get_item_id(KEYS)].title
    assert laptop.history.get_text(title) == "Secret keys"
    laptop.wait(HOUR // 6).run_until_idle()
    assert not laptop.has_vault()
    assert laptop.history.get_text(title) is None
    assert laptop.status(CHORE) is WorkStatus.READY


@pytest.mark.parametrize("token", [empty, without_sso, pytest.param(expired, marks=pytest.mark.long)])
def test_refused_token_leaves_repositories_and_links_unchanged_and_warns_once(monkeypatch, token):
    laptop = Laptop(monkeypatch).start_with(narrow)
    before = laptop.state
    laptop.token = token
    laptop.sleep(UNREACHABLE_RETENTION + DAY)
    laptop.crash_and_restart()
    laptop.wait(HOUR // 20)
    assert (laptop.state.repositories, laptop.state.links) == (before.repositories, before.links)
    assert len(laptop.warnings) == 1


def test_inaccessible_repository_is_erased_at_once_when_the_policy_excludes_it(monkeypatch):
    laptop = Laptop(monkeypatch).start_with(narrow)
    laptop.policy = rules(select={"exclude": ["Vault"]})
    assert not laptop.start_with(narrow).has_vault()


@pytest.mark.long
@pytest.mark.parametrize("restarts", [True, False])
def test_pending_reply_is_posted_when_repository_access_returns(monkeypatch, restarts):
    laptop = Laptop(monkeypatch)
    replies = len(laptop.list_reply_texts(LOCKS))

    async def narrowing(call, send):
        if call.is_write and "/Vault" in call.path:
            laptop.token = narrow
            return NOT_FOUND
        return await send()

    laptop.token = narrowing
    laptop.comment("tom", LOCKS, "/ecos status")
    laptop.wait(HOUR // 2)
    assert laptop.state.is_out_of_reach(laptop.get_item_id(LOCKS).repo)
    laptop.act(acts.CloseIssue("tom", VAULT, 7))
    if restarts:
        laptop.start_with(narrow, after=5 * DAY).start_with(wide)
    laptop.token = wide
    laptop.catch_up().catch_up()
    assert len(laptop.list_reply_texts(LOCKS)) == replies + 1
    assert (laptop.status(CHORE), laptop.list_labels(CHORE)) == (WorkStatus.READY, [])


def test_inaccessible_blocker_blocks_only_if_it_was_open_and_visible_to_the_viewer(monkeypatch):
    laptop = Laptop(monkeypatch)
    laptop.edit_body("tom", OTHER, f"Blocked by {LOCKS}")
    laptop.act(acts.CloseIssue("tom", VAULT, 8))
    laptop.comment("anna", KEYS, "Blocks gerivdb/Site#1")
    state = laptop.catch_up().start_with(narrow).state
    assert (laptop.status(OTHER), laptop.list_labels(OTHER)) == (WorkStatus.READY, [])
    assert (laptop.status("Site#1"), laptop.list_labels("Site#1")) == (WorkStatus.READY, [])

    vault = laptop.get_item_id(KEYS).repo
    on_dashboard = filter_visible_state(state, set(state.repositories) - {vault}, None, [vault])
    for view in (state, on_dashboard):
        work = Audience(view, lambda _: None, "").work
        statuses = [work.get_status(laptop.get_item_id(where)) for where in (CHORE, OTHER, "Site#1")]
        assert statuses == [WorkStatus.BLOCKED, WorkStatus.READY, WorkStatus.BLOCKED]


def test_inaccessible_personal_repository_keeps_its_collaborators_and_settings(monkeypatch):
    laptop = Laptop(monkeypatch, PERSONAL, "gerivdb", trust=[], trust_same_readers=True)
    laptop.act(acts.WriteFile("gerivdb", VAULT, ".github/ecos.yml", "language: fr"))
    laptop.catch_up()
    vault = laptop.get_item_id(KEYS).repo
    readers, files = laptop.state.repositories[vault].readers, laptop.state.config_files
    assert readers
    assert files
    laptop.start_with(narrow)
    assert (laptop.state.repositories[vault].readers, laptop.state.config_files) == (readers, files)
    assert (laptop.status(CHORE), laptop.list_labels(CHORE)) == (WorkStatus.BLOCKED, ["blocked"])
    assert laptop.warnings == []


def test_refused_token_notice_for_an_agent_names_no_private_repository(monkeypatch):
    laptop = Laptop(monkeypatch, STORY.replace("gerivdb/Site", "gerivdb/Web"))
    laptop.token = empty
    laptop.wait(HOUR // 12)

    listed = laptop.call("ada", Context("Web#1"))
    assert "refused" in listed["stale"]
    assert "Vault" not in listed["stale"]


def test_dashboard_user_gets_no_delivery_details_while_a_private_repository_is_inaccessible(monkeypatch):
    laptop = Laptop(monkeypatch, trust=[]).start_with(narrow)

    assert not Visitor(laptop, "anna").json("/deliveries")["detailed"]


@pytest.mark.long
def test_import_interrupted_by_lost_access_resumes_when_access_returns(monkeypatch):
    laptop = Laptop(monkeypatch)
    vault = laptop.get_item_id(KEYS).repo

    async def narrowing(call, send):
        if "/Vault/issues" in call.path:
            laptop.token = narrow
            while not laptop.state.is_out_of_reach(vault):
                await laptop.replica._context.scheduler.sleep_until(laptop.now + 1_000)
        return await send()

    laptop.token = narrowing
    monkeypatch.setattr(laptop, "catch_up", lambda: laptop.wait(HOUR // 12))
    laptop.restore(0, None)
    assert laptop.state.is_out_of_reach(vault)
    assert vault in laptop.state.imports

    laptop.token = wide
    assert not laptop.catch_up().state.imports


@pytest.mark.long
def test_reference_to_an_inaccessible_repository_becomes_a_link_when_access_returns(monkeypatch):
    laptop = Laptop(monkeypatch).start_with(narrow)
    laptop.edit_body("tom", OTHER, f"Blocked by {LOCKS}")
    assert laptop.catch_up().status(OTHER) is WorkStatus.BLOCKED

    laptop.start_with(wide).catch_up()
    assert (OTHER, "depends-on", LOCKS) in laptop.list_links()
    laptop.act(acts.CloseIssue("tom", VAULT, 8))
    assert (laptop.catch_up().status(OTHER), laptop.list_labels(OTHER)) == (WorkStatus.READY, [])


@pytest.mark.long
def test_split_recovered_after_a_restore_keeps_its_blocker_in_an_inaccessible_repository(monkeypatch):
    laptop = Laptop(monkeypatch)
    laptop.edit_body("anna", PLAN, f"- [ ] Write the guide (requires {LOCKS})\n- [ ] Film it\n")
    backup = laptop.catch_up().start_with(narrow).state.applied_index
    laptop.start_with(wide).comment("anna", PLAN, "/ecos split")
    laptop.catch_up().comment("anna", PLAN, "/ecos approve")
    links = laptop.catch_up().list_links()
    assert ("WAZAA#33", "depends-on", LOCKS) in links

    laptop.token = narrow
    laptop.restore(backup, laptop.own_writes).catch_up()
    assert laptop.start_with(wide).catch_up().list_links() == links


@pytest.mark.long
def test_pending_new_issue_is_filed_when_repository_access_returns(monkeypatch):
    laptop = Laptop(monkeypatch)
    laptop.call("ada", Claim(OTHER))
    issues = len(laptop.catch_up().world.store.issues)

    async def narrowing(call, send):
        if call.is_write and "/Vault" in call.path:
            laptop.token = narrow
            return NOT_FOUND
        return await send()

    laptop.token = narrowing
    laptop.call("ada", Discovered("A rusty lock", repository="Vault"))
    laptop.wait(HOUR // 2)
    assert laptop.state.is_out_of_reach(laptop.get_item_id(LOCKS).repo)

    laptop.start_with(wide).catch_up()
    assert len(laptop.world.store.issues) == issues + 1


@pytest.mark.long
def test_undo_split_closes_a_filed_issue_once_its_repository_is_accessible_again(monkeypatch):
    laptop = Laptop(monkeypatch)
    laptop.edit_body("anna", OTHER, "- [ ] Oil the lock")
    laptop.comment("anna", OTHER, "/ecos split")
    laptop.catch_up().catch_up()
    (proposal,) = (row for row in laptop.list_own_comments(OTHER) if "Proposed issues" in row.body)
    laptop.edit_comment("anna", proposal.id, re.sub("(?m)^(repo\\w*): .*", r"\1: Vault", proposal.body))
    laptop.wait(2_000)
    laptop.comment("anna", OTHER, "/ecos approve")
    part = laptop.catch_up().catch_up().get_item_id("Vault#9")
    assert laptop.state.items[part].state is ItemState.OPEN

    laptop.start_with(narrow)
    laptop.comment("anna", OTHER, "/ecos undo split")
    laptop.catch_up().start_with(wide).catch_up().catch_up()

    assert laptop.state.items[part].state is ItemState.CLOSED


def test_restore_replays_link_commands_that_name_an_inaccessible_repository(monkeypatch):
    laptop = Laptop(monkeypatch)
    backup = laptop.state.applied_index
    laptop.comment("tom", OTHER, f"/ecos link {LOCKS} as uses")
    laptop.comment("tom", CHORE, f"/ecos unlink {KEYS}")
    links, replies = laptop.catch_up().list_links(), laptop.list_reply_texts(OTHER)
    assert (OTHER, "uses", LOCKS) in links

    laptop.token = narrow
    laptop.sleep(DAY)
    laptop.restore(backup, laptop.own_writes).catch_up()
    laptop.start_with(wide).catch_up()

    assert (laptop.list_links(), laptop.list_reply_texts(OTHER)) == (links, replies)
