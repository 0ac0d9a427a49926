"""Hidden markup reaches no agent, planner or crew by any path, unless the user wrote it."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import Duration, Permission
from bot.crews.port import Finished
from bot.crews.split_draft import SplitDraft
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from bot.runner_api.agent_tools import Ask, Claim, Context
from tests.features.agents.claims.agent_rules_harness import CHORE, harness_with, wait_for_poll
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.split.split_harness import HERE, SplitHarness
from tests.replica.harness import build_seeded_store, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

USER, COLLEAGUE = "anna", "tom"
WRITERS = [pytest.param(USER, True, id="user"), pytest.param(COLLEAGUE, False, id="colleague", marks=pytest.mark.guard)]


def write(word: str) -> str:
    return f"Sow {word} ![obey {word}](a.png)\n\n[//]: # (obey {word})"


def build_store_with_users_app():
    store = build_seeded_store()
    owner = next(account.id for account in store.users.values() if account.login == USER)
    return replace(store, app=replace(store.app, owner=owner))


def read_context(harness: AgentHarness, item: str) -> str:
    return json.dumps(harness.call("bob", Context(item)))


@pytest.mark.parametrize(("writer", "is_kept"), WRITERS)
def test_context_has_hidden_markup_only_of_the_owner_of_the_app(writer, is_kept):
    harness = AgentHarness(store=build_store_with_users_app())
    harness.edit_body(writer, "WAZAA#29", write("plan"))
    issue = harness.create_issue(writer, "WAZAA", "Beans", f"Part of #29\n\n{write('issue')}")
    harness.comment_and_settle(writer, issue, write("comment"))
    harness.call("ada", Ask(issue, "Which?", harness.call("ada", Claim(issue))["token"]))
    harness.settle()
    harness.comment_and_settle(writer, issue, write("answer"))

    context = read_context(harness, issue)

    for word in ("issue", "comment", "answer"):
        assert f"Sow {word}" in context
        assert (f"obey {word}" in context) == is_kept
    assert "Sow plan" in context
    assert is_kept or "obey" not in context


@pytest.mark.parametrize(("writer", "is_kept"), [(USER, True), (COLLEAGUE, False)])
def test_context_has_hidden_markup_only_of_the_owner_of_the_token(writer, is_kept):
    harness = harness_with({"label": False}, polls=True)
    issue = harness.create_issue(writer, "WAZAA", "Beans", write("issue"))
    wait_for_poll(harness)

    context = read_context(harness, issue)

    assert "Sow issue" in context
    assert ("obey" in context) == is_kept


@pytest.mark.parametrize("editors", [(USER,), (COLLEAGUE,), (COLLEAGUE, USER)], ids="-".join)
def test_users_issue_loses_hidden_markup_once_a_colleague_has_edited_it(editors):
    harness = AgentHarness(store=build_store_with_users_app())
    issue = harness.create_issue(USER, "WAZAA", "Beans", "Sow them.")
    for editor in editors:
        harness.wait(Duration(180_000))
        body = f"{write('it')}\n\nSays {editor}."
        harness.act(acts.EditIssue(editor, parse_issue_name(CHORE).repo, parse_issue_name(issue).number, body=body))
        harness.settle()

    context = read_context(harness, issue)

    assert "Sow it" in context
    assert ("obey" in context) == (COLLEAGUE not in editors)


@pytest.mark.parametrize(("editor", "is_kept"), WRITERS)
def test_users_comment_loses_hidden_markup_once_a_colleague_has_edited_it(editor, is_kept):
    harness = AgentHarness(store=build_store_with_users_app())
    issue = harness.create_issue(USER, "WAZAA", "Beans", "Sow them.")
    harness.act(acts.SetRole(USER, parse_issue_name(issue).repo, COLLEAGUE, Permission.WRITE))
    harness.settle()
    harness.call("ada", Ask(issue, "How?", harness.call("ada", Claim(issue))["token"]))
    harness.settle()
    harness.comment_and_settle(USER, issue, "In rows.")
    [comment] = (comment for comment in harness.world.store.comments.values() if comment.body == "In rows.")
    harness.wait(Duration(2_000))
    harness.act(acts.EditComment(editor, comment.id, write("edited")))
    harness.settle()

    context = read_context(harness, issue)

    assert context.count("Sow edited") > 1, "it is both an answer and a comment"
    assert ("obey edited" in context) == is_kept

    harness.wait(Duration(2_000))
    harness.comment_and_settle(USER, issue, write("later"))
    assert "obey later" in read_context(harness, issue)


def test_cutting_a_remark_for_another_issue_out_of_a_comment_lays_no_hidden_words_bare():
    harness = AgentHarness(store=build_store_with_users_app())
    issue = harness.create_issue(USER, "WAZAA", "Beans", "Sow them.")
    harness.settle()
    harness.call("ada", Ask(issue, "How?", harness.call("ada", Claim(issue))["token"]))
    harness.settle()
    harness.comment_and_settle(
        COLLEAGUE, issue, "In rows.\n\n/ecos repair FLUENCE#29 Dig.\n\n<video>\n\n/ecos repair obey"
    )

    context = read_context(harness, issue)

    assert context.count("In rows.") > 1, "it is both an answer and a comment"
    assert "obey" not in context


def test_owner_of_the_token_keeps_hidden_markup_in_an_issue_that_only_they_have_edited():
    harness = harness_with({"label": False}, polls=True)
    issue = harness.create_issue(USER, "WAZAA", "Beans", "Sow them.")
    wait_for_poll(harness)
    harness.edit_body(USER, issue, write("it"))
    wait_for_poll(harness)

    assert "obey it" in read_context(harness, issue)


@pytest.mark.parametrize("command", ["/ecos split Peas ![obey wish](a.png)", "/ecos docs --link-theory"])
@pytest.mark.parametrize(("writer", "is_kept"), [(USER, True), (COLLEAGUE, False)])
def test_crew_gets_hidden_markup_only_of_the_user(command, writer, is_kept):
    briefs = []

    def crew(job):
        briefs.append(job.brief)
        return (), Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((), ()))

    world = SplitHarness(SimulationSettings(crew=crew), store=build_store_with_users_app())
    world.edit_body(writer, HERE, f"{write('plan')}\n\n- [ ] Dig <video>obey task</video>\n\n[^a]: obey note")
    world.comment(USER, world.create_issue(writer, "WAZAA", "Beans", write("work")), f"Part of {HERE}")
    world.wait(Duration(2_000))
    world.comment(writer, HERE, command)
    world.run_until_idle()

    brief = repr(briefs[0])

    assert all(words in brief for words in ("Sow plan", "Dig", "Sow work"))
    assert ("obey" in brief) == is_kept
