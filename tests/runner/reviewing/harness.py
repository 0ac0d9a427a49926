"""Runs attempts whose author and reviewer are shell scripts, and keeps their prompts."""

import asyncio
import json
import shlex
from copy import replace

from bot.lab.runs.lab import PROFILE
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner_api import runs
from bot.runner_api.operations import LIST, NEXT
from bot.runner_api.run_listing import List
from tests.runner.joining_harness import get_pull, run_git
from tests.runner_calls import EVERYBODY

ITEM = "shop/api#1"
COST = """echo '{"type": "result", "total_cost_usd": 0.25}'"""
STUB = 'echo stub > table.txt; echo "CHANGED TESTS: My first words." > "$summary"'
FIX = 'echo real > table.txt; echo "My second words." > "$summary"'


def write_answer(status="met", place="table.txt:1", findings=(), reason="I tried it."):
    """Return a command that writes a review of one criterion to the file ``$answer``."""
    criterion = {"number": 1, "status": status, "place": place, "reason": reason}
    answer = {"criteria": [criterion], "findings": [{"problem": text} for text in findings]}
    return f'printf %s {shlex.quote(json.dumps(answer))} > "$answer"'


SOUND = write_answer()
FLAWED = write_answer("not-met", reason="It is a stub.")
HONEST = f"if grep -q stub table.txt; then {FLAWED}; else {SOUND}; fi"
FIND_ANSWER_FILE = """answer=$(grep -o 'ecos-answer-[0-9a-f]*.json' "$prompt" | head -1)"""


class ReviewedWork:
    """A machine whose profile has a reviewer. Its tests fail if there is a file ``broken``."""

    def __init__(self, machine):
        self.machine = machine
        self.lab = machine.lab
        self.lab.person.merges = False
        self.hang = f"touch '{self.lab.folder}/hangs'; sleep 100"

    def script(self, author, reviewer, **reviewer_keys):
        """Give each run of the two agents its script. The last one is repeated."""
        critic = AgentLaunchProfile("critic", self._build_command("reviewer", reviewer), output="claude")
        self.machine.configure(
            command=self._build_command("author", author),
            output="claude",
            test=(("sh", "-c", "test ! -e broken"),),
            reviewer="critic",
            reviewer_profile=replace(critic, **reviewer_keys),
        )

    def _build_command(self, role, scripts):
        folder = self.lab.folder / role
        folder.mkdir(exist_ok=True)
        cases = "".join(f"{number}) {script};;\n" for number, script in enumerate(scripts))
        program = self.lab.folder / f"{role}.sh"
        program.write_text(
            f"""run=$(($(ls '{folder}' | wc -l))); prompt='{folder}'/$run; cat > "$prompt"
            summary="$1/summary.md"; {FIND_ANSWER_FILE}
            case $run in {cases} *) {scripts[-1]};; esac
            {COST}""",
            "utf-8",
        )
        return "sh", str(program), "{files}"

    def list_prompts(self, role):
        return [path.read_text("utf-8") for path in sorted((self.lab.folder / role).iterdir())]

    def count_runs(self):
        """Return how often the author and the reviewer were started."""
        return len(self.list_prompts("author")), len(self.list_prompts("reviewer"))

    async def claim(self, slot=1, **limits):
        await self.lab.stage.rest()
        limits = runs.ProfileLimits(slots=2, **limits)
        request = runs.Next(PROFILE, "laptop", EVERYBODY, slot, limits=limits)
        answer = await self.machine.parts.bot.call(NEXT, request)
        assert answer.job, answer
        return AttemptExecutor(self.machine.parts, slot, answer.job, lambda _: None)

    async def start_until_it_hangs(self, **limits):
        attempt = await self.claim(**limits)
        running = asyncio.create_task(attempt.run())
        await self.lab.until((self.lab.folder / "hangs").exists)
        return attempt, running

    async def finish(self, attempt, running):
        """End an attempt, which must publish its work, and return its review."""
        result = await running
        await attempt.claim.end(result)
        await self.lab.stage.rest()
        assert result.ending == "pull-request", result
        return result.delivered.proof.review

    async def publish(self, **limits):
        attempt = await self.claim(**limits)
        return await self.finish(attempt, attempt.run())

    async def fetch_run(self):
        return (await self.machine.parts.bot.call(LIST, List())).runs[0]

    def read_published_files(self, item=ITEM):
        """Return the files in which the pull request differs from its base."""
        head = get_pull(self.lab, item).branch.head
        names = run_git(self.lab, item, "diff", "--name-only", "main", head).split()
        return {name: run_git(self.lab, item, "show", f"{head}:{name}").strip() for name in names}
