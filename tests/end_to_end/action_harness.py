"""The workflow of docs/reference/checks.md, with the event and the token that GitHub gives its job."""

import json
from typing import Any

import yaml

from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import LiveSandbox
from tests.end_to_end.check_harness import build_token_environment
from tests.end_to_end.process import ROOT


def read_example_workflow() -> str:
    """Return the text of the first example workflow."""
    page = (ROOT / "docs/reference/checks.md").read_text("utf-8")
    return page.partition("```yaml\n")[2].partition("```")[0]


def load_example_workflow() -> dict[str, Any]:
    workflow: dict[str, Any] = yaml.safe_load(read_example_workflow())
    return workflow


def build_job_token_environment(life: LiveSandbox) -> dict[str, str]:
    """Return the variables with a token for KIVA that has only the permissions which the workflow names."""
    held = {name.replace("-", "_"): level for name, level in load_example_workflow()["permissions"].items()}
    return build_token_environment(life, repositories=["KIVA"], permissions=held)


def trigger_event(life: LiveSandbox, event: str, act: acts.Act) -> dict[str, Any]:
    """Perform ``act``, and return the payload of the resulting event as a workflow receives it."""
    now = wall_clock()
    life.world.act(act, now)
    hook = next(webhook for webhook in life.world.due_webhooks(now) if webhook.event == event)
    payload: dict[str, Any] = json.loads(hook.body)
    return {key: value for key, value in payload.items() if key != "installation"}
