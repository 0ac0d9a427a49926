"""A joint run whose runner reads its prompts, so that ecos knows which comments have arrived."""

from copy import replace

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api.agent_tools import Context
from bot.state.feature_tables.claims import CLAIMS
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.runs.joint_harness import JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE


class TalkHarness(JointHarness):
    @property
    def review_path(self):
        return f"/review/gerivdb/{self.plan.replace('#', '/')}"

    def read_prompt(self, job):
        item = self.get_item_id(get_short_item_name(job))
        holder = CLAIMS.of(self.state)[item].holder
        grant = replace(build_grant(PROFILE), only=item, instance=holder.instance)
        context = self.run(self.request(grant, Context(job.item, 4_000)))
        return render_prompt(AttemptSituation(job.item, "main"), context)

    def start_agent(self):
        self.settle()
        job = self.job()
        prompt = self.read_prompt(job)
        self.beat(job)
        return job, prompt

    def do_issue(self):
        job, prompt = self.start_agent()
        self.join(job)
        self.settle()
        return prompt

    def list_unanswered(self):
        self.settle()
        return [row.quote for row in self.ask(ListMerge(self.plan)).warnings if row.quote]
