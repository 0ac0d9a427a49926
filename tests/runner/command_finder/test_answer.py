"""An agent's list of commands is validated before a person sees it."""

import json

import pytest

from bot.runner.jobs.command_finder.answer import AnswerRules, InvalidCommands, read_found_commands
from bot.runner.jobs.command_finder.prompt import FinderSituation, render_finder_prompt
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand

KEY = "the-key-of-the-gateway"
RULES = AnswerRules({"web", "web/app", "backend", "frontend"}, "/scratch/shop", SecretScanner([KEY]))


def read_one(**command):
    return read_found_commands(json.dumps({"test": [{"run": ["npm", "test"], **command}]}), RULES)


def test_command_gets_ci_and_its_folder_as_git_writes_it():
    found = read_one(folder=".\\web\\app/", environment={"SECRET_KEY": "dummy", "PYTHONPATH": "src"})

    variables = (("CI", "true"), ("SECRET_KEY", "dummy"), ("PYTHONPATH", "src"))
    assert found.steps.test == (ProjectCommand(("npm", "test"), "web/app", variables),)
    assert found.steps.setup == ()


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ({"run": []}, "length >= 1"),
        ({"run": "npm test"}, "Expected `array`"),
        ({"run": ["x" * 501]}, "length <= 500"),
        ({"shell": True}, "unknown field"),
        ({"run": ["npm test"]}, "needs a shell"),
        ({"run": ["CI=1", "npm"]}, "needs a shell"),
        ({"run": ["--bind", "/", "/"]}, "needs a shell"),
        ({"run": ["npm", "ci", "&&", "npm", "test"]}, "needs a shell"),
        ({"run": ["sh", "-c", "cat {prompt_file}"]}, "placeholder"),
        ({"environment": {"FOLDER": "{profiles}"}}, "placeholder"),
        ({"run": ["sh", "-c", "true\nfalse"]}, "control character"),
        ({"run": ["npm", "\x1b[2Ktest"]}, "control character"),
        ({"run": ["npm", "te\u202est"]}, "invisible"),
        ({"run": ["npm", "te\u3164st"]}, "invisible"),
        ({"run": ["npm", "te\ufe0fst"]}, "invisible"),
        ({"run": ["/scratch/shop/.venv/bin/pytest"]}, "path of this checkout"),
        ({"folder": "../web"}, "folder"),
        ({"folder": "/web"}, "folder"),
        ({"folder": "link-to-elsewhere"}, "folder"),
        ({"run": ["npm", "test", f"--key={KEY}"]}, "secret"),
        ({"environment": {"API_KEY": KEY}}, "secret"),
        ({"environment": {"A B": "1"}}, "valid name"),
        *(
            ({"environment": {name: "x"}}, f"may not set the variable {name}")
            for name in ("GITHUB_TOKEN", "ECOS_URL", "Path", "LD_PRELOAD", "GIT_CONFIG_PARAMETERS", "DOCKER_HOST")
        ),
    ],
)
def test_unfit_command_is_refused_with_its_reason(command, words):
    with pytest.raises(InvalidCommands, match=words) as refusal:
        read_one(**command)
    assert KEY not in str(refusal.value)


@pytest.mark.parametrize("text", ["", "Done.", "[]", "{}", "[" * 100_000, json.dumps({"test": [{"run": ["x"]}] * 21})])
def test_answer_without_a_bounded_list_is_refused(text):
    with pytest.raises(InvalidCommands):
        read_found_commands(text, RULES)


def test_note_is_one_short_line_without_secrets():
    found = read_found_commands(json.dumps({"test": [], "note": f"Set\n{KEY} \x1b" + "x" * 5000}), RULES)

    assert found.note.startswith("Set *** x")
    assert len(found.note) == 600


@pytest.mark.parametrize(
    ("system", "has_wrapper", "python"),
    [("Windows", False, "Scripts/python.exe"), ("Windows", True, "bin/python"), ("Linux", False, "bin/python")],
)
def test_prompt_fits_the_system_and_has_a_valid_example(system, has_wrapper, python):
    situation = FinderSituation(repository="a/b", system=system, has_wrapper=has_wrapper, minutes=9, timeout_minutes=5)

    prompt = render_finder_prompt(situation)

    assert f"`.venv/{python}`" in prompt
    example = prompt[prompt.index('{"setup"') :].partition("\n\n")[0]
    assert read_found_commands(example, RULES).steps.test
