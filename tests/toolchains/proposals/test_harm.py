"""No proposed command publishes, rewrites files, watches or serves, whatever its name says."""

import pytest

from tests.toolchains.proposals.harness import list_setup, list_tests, write_package

HARMFUL = [
    *("vite build && gh-pages -d dist", "cross-env A=1 npx --yes vercel@9 --prod", "yarn gh-pages", "npm publish"),
    *("tsc && git push", "next build && wrangler pages deploy out", "prisma migrate deploy && next build"),
    *("rsync -a dist host:/srv", "twine upload dist/*", "node scripts/deploy.js", "./publish.sh", "docker build ."),
    *("eslint . --fix", "prettier -w .", "biome check --write", "uv run --group lint black .", "uvx ruff format"),
    *("cargo fmt", "gofmt -w .", "jest -u", "pre-commit run --all-files", "pip install -e .", "sudo make"),
    *("jest --watchAll", "tsc -w", "vitest watch", "ng test", "vite", "next dev", "nodemon test.js", "playwright test"),
    *("node server.js", "python -m http.server", "python manage.py runserver", "concurrently 'tsc' 'vite preview'"),
]
HARMLESS = [
    *("cargo build --release", "vite build --mode dev", "jest --watchAll=false", "ng test --watch=false", "vitest"),
    *(
        "uv run pytest tests/test_deploy.py",
        "eslint deploy server",
        "rm -rf release && tsc",
        "node --test test/upload.js",
    ),
    *("uvx black --check .", "cargo fmt -- --check", "uv run --group dev ruff format --diff", "echo deploy it && tsc"),
    "yarn workspace server compile",
]


@pytest.mark.parametrize("script", [*HARMFUL, *HARMLESS])
def test_script_is_proposed_only_if_it_is_harmless(script):
    tests = list_tests({"package.json": write_package({"build": script})})

    assert tests == (["npm run build"] if script in HARMLESS else [])


@pytest.mark.parametrize(
    "texts",
    [
        {"package.json": write_package({"build": "tsc", "postbuild": "gh-pages -d dist"})},
        {"package.json": write_package({"test": "jest", "pretest": "npm run tidy", "tidy": "eslint --fix"})},
        {"package.json": write_package({"build": "run-s step:*", "step:a": "tsc", "step:b": "firebase deploy"})},
        {"package.json": write_package({"build": "bash ci.sh"}), "ci.sh": "./more.sh\n", "more.sh": "git push\n"},
        {"package.json": write_package({"build": "node make.js"}), "make.js": "execSync('npm publish')"},
        {"Makefile": "build:\n\t$(MAKE) -C site ship\n", "site/Makefile": "ship:\n\tscp a host:\n"},
        {"Makefile": "include more.mk\ntest: ship\n\t./run\n", "more.mk": "TOOL = aws\nship:\n\t$(TOOL) s3 sync\n"},
        {"justfile": "check: tidy\n    cargo check\ntidy:\n    cargo fmt\n"},
        {"Taskfile.yml": "tasks:\n  test: {deps: [a], cmds: [./run]}\n  a: {cmds: [{task: b}]}\n  b: kubectl apply\n"},
        {".pre-commit-config.yaml": "repos: [{repo: local, hooks: [{id: lint, entry: ruff check, args: [--fix]}]}]"},
    ],
)
def test_harm_is_found_in_what_a_script_or_recipe_calls(texts):
    assert list_tests(texts) == []


def test_script_that_is_harmful_on_one_branch_is_proposed_for_none():
    harmless, harmful = ({"package.json": write_package({"build": text})} for text in ("tsc", "tsc && npm publish"))

    assert list_tests(harmless, harmful) == list_tests(harmful, harmless) == []


def test_setup_skips_install_scripts_if_one_of_them_is_harmful():
    texts = {"package.json": write_package({"test": "jest", "postinstall": "prisma migrate deploy"})}

    assert list_setup(texts) == ["npm install --no-package-lock --ignore-scripts"]


def test_name_that_could_be_an_option_or_a_placeholder_is_never_proposed():
    scripts = {name: f"node {number}.js" for number, name in enumerate(("test:a b", "test:{files}", "--test", "test&"))}
    package = write_package({"test": "jest"})

    assert list_tests({"package.json": write_package(scripts), "-x/package.json": package}) == []
    assert list_tests({"{files}/package.json": package, "a\nb/package.json": package}) == []
