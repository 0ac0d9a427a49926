"""A proposed split, and its form as a browser without JavaScript sends it."""

from copy import replace
from html.parser import HTMLParser

import httpx2

from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.split_draft import LeftOut, LeftOutKind, SplitDraft
from bot.dashboard.web import Dashboard
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.draft import DraftAuthorKind
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.split.split_harness import FIRST, HERE, PLAN, SplitHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.virtual import SimulationSettings


class Site(SplitHarness, AgentHarness):
    def page(self) -> str:
        (name,) = OPEN_DRAFTS.of(self.state)
        return f"/drafts/{name}"


def build_site_with_split() -> Site:
    site = Site()
    site.edit_body("anna", HERE, PLAN)
    site.tell("/ecos split")
    site.settle()
    return site


class PolledSite(PollingHarness, Site):
    """ecos polls with anna's token, and has proposed a split."""

    def __init__(self) -> None:
        self._edits = EditStore(None)
        super().__init__("anna")
        self.edit_body("anna", HERE, PLAN)
        self.comment("anna", HERE, "/ecos split")
        self.catch_up()

    def untick_first_issue(self) -> None:
        """Untick the first proposed issue on GitHub, without letting ecos poll for the edit."""
        proposal = self.proposal()
        self.edit_comment("anna", proposal.id, proposal.body.replace("[x] N1", "[ ] N1"))
        self.sleep(2_000)

    def list_filed(self) -> list[str]:
        self.catch_up()
        return [part.key for split in SPLITS.of(self.state).values() for part in split.parts]


class PlannedSite(Site):
    """A model has proposed one issue and asked one question. It gives ``answer`` to each job."""

    def __init__(self) -> None:
        question = LeftOut("T3", "Mail or pager?", LeftOutKind.QUESTION)
        self.answer = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((FIRST,), (question,)))
        super().__init__(course=SimulationSettings(crew=self._plan))
        self.edit_body("anna", HERE, PLAN)
        self.tell("/ecos split")

    def _plan(self, job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        return (), self.answer

    def visit(self, login: str) -> Visitor:
        parts = build_dashboard_parts(self)
        calls = replace(parts.calls, ports=replace(parts.calls.ports, may_have_model=True))
        return Visitor(self, login, Dashboard(SETTINGS, replace(parts, calls=calls), b"key"))


class DraftForm(HTMLParser):
    """The fields of a draft's page. An empty value stands for an unticked box."""

    def __init__(self, visitor: Visitor, path: str) -> None:
        super().__init__()
        self._visitor = visitor
        self._load(visitor.html(path))

    def press(self, action: str, typed: dict[str, str] | None = None) -> httpx2.Response:
        """Type into the form and send it. If the answer is a page, that is the form from now on."""
        assert (typed or {}).keys() <= self.fields.keys()
        self.fields |= typed or {}
        sent = {name: value.replace("\n", "\r\n") for name, value in self.fields.items() if value}
        response = self._visitor.post(f"/actions/{action}", **sent)
        if not response.is_redirect:
            self._load(response.text)
        return response

    def _load(self, page: str) -> None:
        self.fields: dict[str, str] = {}
        self._name = ""
        self._is_in_textarea = False
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        value = attributes.get("value") or ""
        if tag in ("input", "textarea", "select"):
            self._name = attributes["name"] or ""
            self._is_in_textarea = tag == "textarea"
            is_unticked = attributes.get("type") == "checkbox" and "checked" not in attributes
            self.fields[self._name] = "" if is_unticked else value
        elif tag == "option" and ("selected" in attributes or not self.fields[self._name]):
            self.fields[self._name] = value

    def handle_data(self, data: str) -> None:
        if self._is_in_textarea:
            self.fields[self._name] += data

    def handle_endtag(self, tag: str) -> None:
        self._is_in_textarea = False
