"""Hostile titles, names, notes and URLs are escaped on every dashboard page: in HTML, SVG and JSON."""

import json
from html.parser import HTMLParser
from urllib.parse import urlencode
from xml.etree import ElementTree as ET

import pytest
from pycrdt import Doc, Text

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language
from bot.dashboard import render
from bot.dashboard.actions import FORM_HANDLERS
from bot.dashboard.pages.masters import PLAN_VIEWS
from bot.dashboard.web import list_all_pages
from bot.features.agents.sessions.yjs.update import decode_update
from bot.features.upkeep.plan_finder.facts import FileList, PlanFilesListed
from bot.lab.sandbox import acts
from bot.record.session import NoteKind, SessionId
from bot.state.feature_tables.claims import CLAIMS, ClaimHolder
from tests.conftest import LONG
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.properties.all_pages import (
    CHORE,
    PLAN,
    PathParameters,
    build_item_path_parameters,
    list_page_paths,
    populate_agent_runs,
    populate_dashboard,
    to_json_path,
)

pytestmark = pytest.mark.slow

MARK = "zq"
"""Each hostile text begins with it, and tries to make it an element, an attribute or the start of a URL."""
HOSTILE = (
    "zq\"' zq=1><zq>&zq; </title></text></svg><script>zq</script>]]><!-- {{ 7*7 }}\\\x01\uffff",
    "zq\x01\x0b\x1b\ufffe\uffff\u2028\u202e",
    "zq:alert(1) [a](zq:1) ![a](zq:1) `<zq>` ``",
    "zq&lt;/title&gt;&lt;zq&gt; &#0; %3Czq%3E {% zq %} {0} %s",
    "zq" + "&<" * 100,
)
QUERIES = {
    "/search": ("{}", f"q={MARK}"),
    "/map": ("plan=gerivdb/WAZAA/29", "repository=WAZAA"),
    "/masters/{owner}/{repo}/{number:int}": (
        *("view=board", "view=graph", "under=gerivdb/WAZAA%2331"),
        *(f"view={view}&{{}}" for view in PLAN_VIEWS),
    ),
}
"""They show other templates, or what was typed into the filters."""
WITHOUT_TEXTS = {"/deliveries", "/preflight", "/queues", "/replicas"}


class Injected(AssertionError):
    pass


class Markup(HTMLParser):
    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if MARK in tag or tag == "style" or (tag == "script" and "src" not in dict(attrs)):
            raise Injected(self.get_starttag_text())
        for name, value in attrs:
            foreign = not str(value).startswith(("/", "#", "?", "https://github.com/", "https://redirect.github.com/"))
            if MARK in name or name == "style" or name.startswith(("on", "hx-on")):
                raise Injected(self.get_starttag_text())
            if foreign and name.endswith(("href", "src", "action")):
                raise Injected(self.get_starttag_text())

    def handle_comment(self, data: str) -> None:
        raise Injected(data)


def written(text: str) -> tuple[Visitor, list[PathParameters]]:
    harness = AgentHarness()
    session = SessionId(populate_dashboard(harness, "".join(filter(str.isprintable, text))))
    of_runs = populate_agent_runs(harness, "".join(filter(str.isprintable, text)))

    async def write() -> None:
        doc: Doc[Text] = Doc({"pad": Text(text)}, client_id=7)
        harness.sessions.write_update(session, text, decode_update(doc.get_update()))
        harness.sessions.mark_present(session, text)
        await harness.sessions.add_note(session, text, NoteKind.NOTE, text)

    harness.run(write())
    harness.comment_and_settle("anna", CHORE, "Depends on #32")
    for where in (PLAN, CHORE):
        harness.act_and_settle(acts.EditIssue, "anna", where, f"{text}.")
    repository = IssueId(harness.get_item_id(CHORE).repo, 0)
    paths = harness.log_calls.build_text(json.dumps([f"PRD/{text}.md"]), repository)
    listed = PlanFilesListed(repository, FileList(harness.now, paths.id))
    harness.run(harness.log_calls.submit("plan-files", listed, (paths,)))
    harness.run_until_idle()
    # GitHub allows no such login, but no page may rely on that.
    item = harness.get_item_id(CHORE)
    CLAIMS.put(
        harness.state,
        item,
        replace(CLAIMS.of(harness.state)[item], holder=ClaimHolder(text)),
        harness.state.applied_index,
    )
    anna = Visitor(harness, "anna")
    edit = next(delivery for delivery in anna.json("/deliveries")["deliveries"] if "anna: " in delivery["what"])
    examples: list[PathParameters] = [build_item_path_parameters(PLAN), {"session": session}, {"cause": edit["cause"]}]
    return anna, [*examples, *of_runs, {"draft": text}, *({**example, min(example): text} for example in examples)]


def check(anna: Visitor, examples: list[PathParameters], text: str) -> set[str]:
    """Returns the pages that show a stored text."""
    shown = set()
    asked = urlencode(dict.fromkeys(("at", "guid", "repository", "status", text), text))
    typed = urlencode(dict.fromkeys(("q", "repository", "label", "worker", "plan"), text))
    for page, path in list_page_paths(examples):
        queries = ["", f"at={anna.harness.now // 1000 - 1}&status=waiting", asked]
        for query in (*queries, *(template.format(typed) for template in QUERIES.get(page.path, ()))):
            answer, data = anna.get(f"{path}?{query}"), anna.get(to_json_path(f"{path}?{query}"))
            assert answer.status_code == data.status_code < 500, path
            assert data.headers["content-type"] == "application/json"
            assert data.json()
            assert "<" not in data.text
            Markup().feed(answer.text)
            if answer.is_success and path.endswith(".svg"):
                ET.fromstring(answer.content)
            if not query and answer.is_success and MARK in answer.text and MARK in data.text:
                shown.add(page.path)
    fields = dict.fromkeys(("item", "version", "draft", "profile", "pair", "verdict"), text)
    for path in (*FORM_HANDLERS, *(page.path for page in list_all_pages() if page.action)):
        for form in (fields, fields | {"item": "gerivdb/WAZAA/29", "text": text}):
            answer = anna.post(path, **form)
            assert answer.status_code < 500, path
            Markup().feed(answer.text)
    return shown


@pytest.mark.parametrize("text", HOSTILE[: None if LONG else 1], ids=HOSTILE.index)
def test_hostile_text_is_escaped_on_every_dashboard_page(text: str) -> None:
    anna, examples = written(text)

    assert check(anna, examples, text) >= {page.path for page in list_all_pages()} - WITHOUT_TEXTS
    session = anna.json(f"/sessions/{examples[1]['session']}")
    assert (session["item"]["title"], session["pad"]) == (f"{text}.", text)


@pytest.mark.long
@pytest.mark.parametrize(
    "template",
    [
        *("graphs.html", "session.html", "delivery.html", "agents.html", "run.html", "draft.html"),
        *("home/needs.html", "filters.html", "master.html", "plan/lines.html"),
    ],
)
def test_injection_check_detects_a_template_without_autoescaping(
    template: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    usual = render.get_template_environment(Language.ENGLISH)
    careless = usual.overlay(autoescape=lambda name: name != template, cache_size=99)
    monkeypatch.setattr(render, "get_template_environment", lambda _: careless)

    with pytest.raises(Injected):
        check(*written(HOSTILE[0]), HOSTILE[0])
