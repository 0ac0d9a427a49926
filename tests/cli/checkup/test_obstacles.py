"""``ecos doctor`` warns only of those obstacles of the preflight that ask for something."""

from bot.cli.checkup.diagnosis import report_ok, report_warning
from bot.cli.checkup.preflight import report_preflight_obstacle
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.texts import describe_obstacle


def test_missing_adoption_is_no_warning():
    obstacle = PreflightObstacle(Problem.NOT_ADOPTED, "noor")
    assert report_preflight_obstacle(obstacle) == report_ok("agents", describe_obstacle(obstacle))


def test_variable_that_an_agent_will_not_get_is_a_warning():
    obstacle = PreflightObstacle(Problem.REFUSED_VARIABLE, "kilo", "GH_TOKEN")
    assert report_preflight_obstacle(obstacle) == report_warning("agents", describe_obstacle(obstacle))
