"""Lets ecos write the sentences of 0.6.0 that it reads back from an open draft."""

from contextlib import contextmanager

import pytest

from bot.text.templates import Markdown, TemplateMacros

EDITING_HELP = (
    "Untick any issue that you do not want. Issues that depend on it will wait for its dependencies instead. "
    "Edit this comment to change a title above, or anything in the blocks below. `needs` lists what an issue waits "
    "for: keys of this proposal or existing items, separated by commas. `lines` lists the lines of the plan that "
    "the issue covers. `passages` lists the lines that ecos copies below its body."
)
FEEDBACK_HELP = (
    "To change this proposal or to answer a question, write `/ecos split` followed by your instructions or your "
    "answer, on the same line."
)
UNPLANNED_HEADING = "Linked, but not in the plan"


@contextmanager
def write_as_0_6(monkeypatch: pytest.MonkeyPatch):
    render = TemplateMacros._render_macro

    def render_as_0_6(macros, name, /, *arguments, **values):
        if name == "how_to_edit" and "needs" in values:
            return Markdown(EDITING_HELP)
        if values == {"finding": "unplanned"}:
            return Markdown(UNPLANNED_HEADING)
        text = render(macros, name, *arguments, **values)
        if name in ("judge", "judge_split"):
            return text.replace("Draft ", "Proposal ").replace("write access", "write rights")
        return text.replace("approve anyway", "approve all the same")

    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(TemplateMacros, "_render_macro", render_as_0_6)
        yield
