"""Words a preflight for the readers of a thread. It quotes nothing that a runner has written. Pure."""

from bot.basics.vocabulary import Language
from bot.runner_api.preflight.report import Preflight, PreflightObstacle, Problem
from bot.runner_api.preflight.texts import classify_base_test, describe_obstacle, group_by_base, join_repeated_obstacles
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_WARNINGS = 30
_GITHUB_PROBLEMS = (
    Problem.APP_PERMISSION,
    Problem.REVIEW_REQUIRED,
    Problem.SIGNATURES_REQUIRED,
    Problem.FORBIDDING_RULE,
    Problem.NO_MERGE_METHOD,
    Problem.NOT_ADOPTED,
    Problem.WRITE_LIMIT,
    Problem.OUTSIDE_DEPENDENTS,
    Problem.STEP_BETWEEN,
)
"""The problems that only the bot finds. Their usual sentences tell of no machine."""


def render_preflight(preflight: Preflight, language: Language, *, is_sandbox: bool = False) -> str:
    """Return the Markdown for a draft. The readers must be allowed to see all ``preflight.repositories``."""
    texts = TEXTS[language]
    names = preflight.repositories
    obstacles = join_repeated_obstacles(preflight.findings)
    warnings = [_render_obstacle(obstacle, names, language) for obstacle in obstacles if not obstacle.is_advice]
    if any(agent.is_connected for agent in preflight.agents) and not preflight.is_machine_checked:
        warnings.append(texts.unchecked_machine())
    results = [
        texts.base(branch=branch, repositories=group, is_for_others=bool(position))
        for position, (branch, group) in enumerate(group_by_base(preflight).items())
    ]
    for test in sorted(preflight.base_tests, key=lambda test: test.repository):
        if test.repository in names:
            sentence = texts.base_test(
                outcome=classify_base_test(test),
                repository=test.repository,
                has_uncovered=bool(test.uncovered_folders and test.can_be_compared),
                programs=test.missing_programs,
                local_file=test.local_file,
                may_lack_env=bool(test.unlisted_env_files),
            )
            (warnings if test.has_problem else results).append(sentence)
            if test.tests_of_other_clone:
                warnings.append(texts.other_clone(repository=test.repository))
    results += (_render_obstacle(obstacle, names, language) for obstacle in obstacles if obstacle.is_advice)
    warnings = [*dict.fromkeys(warnings)]
    note = texts.preflight(
        repositories=names,
        warnings=warnings[:MAX_WARNINGS],
        more=len(warnings[MAX_WARNINGS:]),
        results=[*dict.fromkeys(results)],
        is_sandbox=is_sandbox,
    )
    return str(note).strip()


def _render_obstacle(obstacle: PreflightObstacle, repositories: tuple[str, ...], language: Language) -> Markdown:
    if obstacle.problem in _GITHUB_PROBLEMS:
        quoted = PreflightObstacle(obstacle.problem, f"`{obstacle.subject}`", obstacle.detail)
        return Markdown(describe_obstacle(quoted, language))
    if obstacle.problem is Problem.NO_BASE:
        return TEXTS[language].no_base(repository=obstacle.subject, branch=obstacle.detail)
    named = [name for name in obstacle.subject.split(", ") if name in repositories]
    if obstacle.has_only_documents:
        return TEXTS[language].only_documents(repositories=named)
    if obstacle.has_nothing_to_run:
        return TEXTS[language].nothing_to_run(repositories=named)
    if obstacle.problem is Problem.NO_TESTS and "," in obstacle.subject:
        return TEXTS[language].without_tests(repositories=named)
    repository = obstacle.subject if obstacle.subject in repositories else ""
    return TEXTS[language].finding(problem=obstacle.problem.value, repository=repository)
