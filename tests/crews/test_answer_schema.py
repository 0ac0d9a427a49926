from bot.crews.agent_tasks import build_answer_schema
from bot.crews.split.planner_task import list_answer_fields
from bot.crews.split_draft import SplitDraft


def test_each_definition_in_the_schema_of_a_proposal_has_a_type():
    schema = build_answer_schema("Proposal", list_answer_fields(SplitDraft))

    types = {name: definition.get("type") for name, definition in schema["$defs"].items()}
    assert types["LeftOutKind"] == "string"
    assert None not in types.values()
    assert "lines_read" not in schema["properties"]
