"""An agent reads only text that somebody with rights wrote or approved."""

import pytest

from bot.api.attributed_text import AttributedText
from bot.basics.vocabulary import Permission
from bot.features.agents.runs.service.issue_text import is_text_trusted
from bot.github.own.agent_mark import render_agent_mark
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.decide.writer_trust import is_known_untrusted
from bot.record.link import Origin, Provenance
from bot.record.policy import Agent, AgentRules
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.approvals import APPROVALS, BOT_EDITS, AgentWorkApproval, BotEdit
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.model import Statement
from bot.work.reasons import ReasonKind, StatusReason
from tests.api.caller_harness import AccessHarness
from tests.state.harness import ANNA, API, API_NAME, APP, BOB, BOT, ISSUE, NOW, WEB_NAME, build_state, change_item

pytestmark = pytest.mark.anyio
ROLES = {(ANNA, API): "triage", (BOB, API): "read"}
AGENTS = (Agent("helper", (API_NAME,), bot=BOT.login), Agent("elsewhere", (WEB_NAME,), bot="elsewhere[bot]"))
OTHER_BOT = Actor(4, "elsewhere[bot]", bot=True)
APPROVAL = (APPROVALS, ISSUE, AgentWorkApproval(ANNA, NOW))


async def build_operator(state, **more):
    return await AccessHarness(state, ROLES, **more).build_caller(OPERATOR_GRANT)


@pytest.mark.parametrize(
    ("writer", "origin"),
    [
        (ANNA, "maintainer"),
        (BOB, "outsider"),
        (BOT, "agent"),
        (OTHER_BOT, "outsider"),
        (Actor(APP.user, "ecos[bot]", bot=True), "agent"),
        (Actor(5, ""), "outsider"),
        (None, "outsider"),
        (ClaimHolder("coder"), "agent"),
        (ClaimHolder(login="anna"), "maintainer"),
    ],
)
async def test_text_reaches_an_agent_only_from_a_maintainer_or_a_registered_agent(writer, origin):
    caller = await build_operator(build_state(agents=AGENTS))
    row = (await caller.attribute_text("Words", writer, API)).to_row()
    assert (row["origin"], row["text"]) == (origin, None if origin == "outsider" else "Words")


async def test_writer_whose_role_github_does_not_tell_is_an_outsider():
    caller = await build_operator(build_state(), is_github_down=True)
    assert not (await caller.attribute_text("Words", ANNA, API)).readable


@pytest.mark.parametrize(
    ("author", "text", "edits", "skips_unreadable", "origin", "is_readable"),
    [
        (ANNA, "Words", (BotEdit(6, OTHER_BOT),), True, "maintainer", True),
        (ANNA, f"Words\n{render_agent_mark('0f')}", (), True, "agent", True),
        (ANNA, "Words", (BotEdit(5, BOT),), True, "agent", True),
        (ANNA, "Words", (BotEdit(5, OTHER_BOT),), False, "outsider", True),
        (ANNA, "Words", (BotEdit(5, OTHER_BOT),), True, "outsider", False),
        (BOB, "Words", (BotEdit(5, BOT),), False, "outsider", False),
    ],
)
async def test_comment_has_the_origin_of_its_least_trusted_writer(
    author, text, edits, skips_unreadable, *, origin, is_readable
):
    rules = AgentRules(skip_unreadable=skips_unreadable)
    caller = await build_operator(build_state((BOT_EDITS, ISSUE, edits), agents=AGENTS, agent_rules=rules))
    comment = await caller.attribute_comment(ISSUE, text, author, 5)
    assert (comment.origin, comment.readable) == (origin, is_readable)


@pytest.mark.parametrize(
    ("author", "rows", "is_trusted"),
    [
        (ANNA, [], True),
        (BOB, [], False),
        (BOB, [APPROVAL], True),
        (BOT, [], False),
        (BOT, [APPROVAL], True),
        (ANNA, [(BOT_EDITS, ISSUE, (BotEdit(0, OTHER_BOT),))], False),
    ],
)
async def test_runner_takes_only_an_issue_that_a_maintainer_wrote_or_approved(author, rows, is_trusted):
    state = change_item(build_state(*rows, agents=AGENTS), ISSUE, author=author)
    rights = PermissionCache({ANNA.id: Permission.TRIAGE}, others=Permission.READ)

    assert await is_text_trusted(await build_operator(state), ISSUE) is is_trusted
    assert is_known_untrusted(ISSUE, state, rights, trust_agents=False) is not is_trusted


@pytest.mark.parametrize(("is_markdown", "shown"), [(True, "ab"), (False, "ab<!-- c -->")])
def test_agent_gets_nothing_that_people_do_not_see_on_github(is_markdown, shown):
    text = AttributedText("a\u200bb<!-- c -->", "anna", "maintainer", readable=True, markdown=is_markdown)
    assert text.get_readable_text() == shown


@pytest.mark.parametrize(
    ("author", "rights", "is_untrusted"),
    [
        (BOB, None, False),
        (BOB, PermissionCache(), False),
        (ANNA, PermissionCache({ANNA.id: Permission.ADMIN}, others=Permission.UNKNOWN), True),
        (BOT, None, False),
        (OTHER_BOT, None, True),
        (Actor(5, ""), None, True),
    ],
)
def test_without_known_rights_only_a_foreign_bot_or_a_deleted_account_is_known_to_be_untrusted(
    author, rights, is_untrusted
):
    state = change_item(build_state(agents=AGENTS), ISSUE, author=author)
    assert is_known_untrusted(ISSUE, state, rights, trust_agents=True) is is_untrusted


@pytest.mark.parametrize(
    ("writer", "right", "edits", "is_quoted"),
    [
        (ANNA, "TRIAGE", (), True),
        (ANNA, "READ", (), False),
        (BOB, "ADMIN", (), False),
        (ANNA, "ADMIN", (BotEdit(0, BOT),), False),
    ],
)
async def test_reason_quotes_only_an_issue_that_a_maintainer_wrote_alone(writer, right, edits, is_quoted):
    state = build_state((BOT_EDITS, ISSUE, edits))
    statement = Statement("body", Provenance(writer.id, writer.login, Permission[right]), NOW, ())
    state.statements = state.statements.set(Origin(ISSUE), statement)
    reason = StatusReason(ReasonKind.MASTER, quotes=(Span("body", 0, 1),))

    assert bool((await build_operator(state))._remove_untrusted_quotes(ISSUE, reason).quotes) is is_quoted


@pytest.mark.parametrize(("is_readable", "is_marked"), [(True, True), (False, False)])
def test_quote_in_a_trusted_text_is_marked_since_anybody_may_have_written_it(is_readable, is_marked):
    row = AttributedText("> Words", "anna", "maintainer", is_readable).to_row(untrusted=True)
    assert ("Words" in row["text"], row["text"] != "> Words") == (True, is_marked)
