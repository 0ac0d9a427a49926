"""Starts a replica that looks for plan files, and writes such files into a repository."""

from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import ReplicaLimits
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.virtual import SimulationSettings

PLAN = "# Le panier\n\n## Tâches\n\n- [ ] Ajouter un panier\n- [ ] Ajouter une recherche\n"


def start(**more):
    return AgentHarness(course=SimulationSettings(limits=ReplicaLimits(finds_plan_files=True)), **more)


def write(harness, repo, path, body=PLAN):
    harness.act(acts.WriteFile("anna", repo, path, body))
    harness.settle()
