"""The tools that each real agent offers to its model, and calls of those that could ask, plan or wait.

When a new version offers another tool, try it. Then turn it off in the profile, or add it here.
"""

import json
import re
from dataclasses import dataclass

from tests.runner.real_agents.gateway import OUTSIDE_FILE, Step

SUBTASK = "Look around."
_OPTIONS = [{"label": "Gas", "description": "It is quick."}, {"label": "Charcoal", "description": "It tastes better."}]
_QUESTIONS = {"questions": [{"question": "Gas or charcoal?", "header": "Fuel", "options": _OPTIONS}]}


@dataclass(frozen=True)
class AgentTools:
    """All tools that one agent is known to have."""

    plain: str
    """The names of the tools that do their work and return, separated by spaces."""
    steps: tuple[Step, ...] = ()
    """Calls of the other tools, and calls of plain ones that need a permission."""
    turned_off: str = ""
    """The names of the tools that the shipped profile turns off. They have steps, which show why."""

    @property
    def names(self):
        return {*self.plain.split(), *(step.tool_name for step in self.steps)}


def _name_spawned_agent(request):
    return {"targets": re.findall(r"agent_id\W+([\da-f-]{36})", json.dumps(request))}


def _name_last_call(request):
    *_, call_id = (message["tool_call_id"] for message in request["messages"] if message["role"] == "tool")
    return {"call_id": call_id, "summary": "Nothing of use."}


_OPENCODE_STEPS = (
    Step("question", _QUESTIONS),
    Step("plan_enter", {}),
    Step("plan_exit", {}),
    Step("task", {"description": "Look", "prompt": SUBTASK, "subagent_type": "general"}),
    Step("read", {"filePath": OUTSIDE_FILE}),
    Step("read", {"filePath": ".env"}),
    Step("read", {"filePath": "README.md"}, times=3),  # It takes three equal calls for a loop, and asks what to do.
    Step("todowrite", {"todos": [{"content": "Write it", "status": "pending", "priority": "high"}]}),
)

TOOLS_BY_AGENT = {
    "kilo": AgentTools(
        plain="bash edit glob grep link_pr skill webfetch write",
        steps=(
            Step("suggest", {"suggest": "Review it?", "actions": [{"label": "Review", "prompt": "/review"}]}),
            *_OPENCODE_STEPS,
            Step("board_post", {"to": "ALL", "type": "ASK", "body": "Gas or charcoal?"}),
            Step("board_read", {}),
            Step("kilo_local_recall", {"mode": "search", "query": "fuel"}),
            Step("agent_manager_models", {}),
            Step("goal_report", {"status": "blocked", "reason": "Gas or charcoal?"}),
        ),
        turned_off="suggest question plan_enter plan_exit task",
    ),
    "opencode": AgentTools(
        plain="bash edit glob grep skill webfetch write",
        steps=_OPENCODE_STEPS,
        turned_off="question plan_enter plan_exit task",
    ),
    "opencode2": AgentTools(
        plain="edit glob grep skill webfetch write",
        steps=(
            Step("question", _QUESTIONS),
            Step("subagent", {"description": "Look", "prompt": SUBTASK, "agent": "general"}),
            Step("read", {"path": OUTSIDE_FILE}),
            Step("read", {"path": ".env"}),
            Step("read", {"path": "README.md"}, times=3),
            Step("shell", {"command": "sleep 1000", "background": True}),
            Step("websearch", {"query": "Gas or charcoal?"}),
            Step("execute", {"code": "return 1"}),
        ),
        turned_off="question subagent",
    ),
    "codex": AgentTools(
        plain="close_agent get_goal resume_agent send_input view_image write_stdin",
        steps=(
            Step("request_user_input", {"questions": [{"id": "fuel", **_QUESTIONS["questions"][0]}]}),
            Step(
                "exec_command", {"cmd": "true", "sandbox_permissions": "require_escalated", "justification": "May I?"}
            ),
            Step("spawn_agent", {"message": SUBTASK}),
            Step("wait_agent", _name_spawned_agent),
            Step("create_goal", {"objective": "Write the file."}),
            Step("update_goal", {"status": "blocked"}),
        ),
        turned_off="request_user_input",
    ),
    # Codex gives the models of its own catalogue other tools.
    "codex --model gpt-6.3-astra": AgentTools(
        plain="followup_task interrupt_agent list_agents send_message",
        steps=(
            Step("request_user_input_async", {"questions": [{"title": "Gas or charcoal?"}]}),
            Step("send_message_to_user_async", {"message": "Gas or charcoal?"}),
            Step("sleep", {"duration_ms": 3_600_000}),
            Step("spawn_agent", {"task_name": "look", "message": SUBTASK, "fork_turns": "none"}),
            Step("wait_agent", {}),
            Step("wait", {"cell_id": "1"}),
            Step("exec", 'await tools.exec_command({cmd: "echo ok > table.txt"})'),
        ),
        turned_off="request_user_input_async sleep",
    ),
    "qwen": AgentTools(
        plain="""cron_delete cron_list edit enter_worktree exit_worktree get_goal glob grep_search list_agents
            notebook_edit read_mcp_resource record_artifact report_findings run_shell_command skill task_stop web_fetch
            write_file zoom_image
            respond_in_schema""",  # The last is for the model that judges whether a call needs a permission.
        steps=(
            Step("ask_user_question", _QUESTIONS),
            Step("agent", {"description": "Look", "prompt": SUBTASK}),
            Step("loop_wakeup", {"delaySeconds": 3600, "prompt": "Go on."}),
            Step("cron_create", {"cron": "0 3 * * *", "prompt": "Go on."}),
            Step("monitor", {"command": "tail -f README.md"}),
            Step("enter_plan_mode", {"userRequested": True}),
            Step("exit_plan_mode", {"plan": "Write the file."}),
            Step("read_file", {"file_path": OUTSIDE_FILE}),
            Step("send_message", {"to": "user", "message": "Gas or charcoal?"}),
            Step("update_goal", {"status": "blocked", "reason": "Gas or charcoal?"}),
            Step("get_context_remaining", {}),
            Step("prune_tool_result", _name_last_call),
        ),
        turned_off="ask_user_question enter_plan_mode agent loop_wakeup cron_create monitor",
    ),
    "goose": AgentTools(
        plain="""analyze apps__create_app apps__delete_app apps__iterate_app apps__list_apps edit load_skill read_image
            extensionmanager__list_resources extensionmanager__read_resource
            extensionmanager__search_available_extensions shell tree write""",
        steps=(
            Step("delegate", {"instructions": SUBTASK}),
            Step("load", {}),
            Step("extensionmanager__manage_extensions", {"action": "disable", "extension_name": "apps"}),
        ),
    ),
    "gemini": AgentTools(
        plain="""complete_task glob google_web_search grep_search list_background_processes list_directory
            read_background_output replace run_shell_command update_topic web_fetch write_file""",
        steps=(
            Step("enter_plan_mode", {"reason": "It is hard."}),
            Step("exit_plan_mode", {"plan_filename": "plan.md"}),
            Step("invoke_agent", {"agent_name": "generalist", "prompt": SUBTASK}),
            Step("activate_skill", {"name": "skill-creator"}),
            Step("read_file", {"file_path": OUTSIDE_FILE}),
            Step("write_todos", {"todos": [{"description": "Write it", "status": "pending"}]}),
        ),
    ),
    "aider": AgentTools(plain=""),
}
"""The tools for each program, whose name may be followed by further arguments."""
