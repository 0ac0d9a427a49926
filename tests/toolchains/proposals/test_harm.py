"""No proposed command publishes, rewrites files, watches or serves, whatever its name says."""

import pytest

from bot.toolchains.encoding import decode_manifest
from tests.toolchains.proposals.harness import list_setup, list_tests, write_package

IN_UTF16 = "git push\r\n".encode("utf-16")
HARMFUL = [
    *("vite build && gh-pages -d dist", "cross-env A=1 npx --yes vercel@9 --prod", "yarn gh-pages", "npm publish"),
    *("tsc && git push", "next build && wrangler pages deploy out", "prisma migrate deploy && next build"),
    *("rsync -a dist host:/srv", "twine upload dist/*", "node scripts/deploy.js", "./publish.sh", "docker build ."),
    *("eslint . --fix", "prettier -w .", "biome check --write", "uv run --group lint black .", "uvx ruff format"),
    *("cargo fmt", "gofmt -w .", "jest -u", "pre-commit run --all-files", "pip install -e .", "sudo make"),
    *("jest --watchAll", "tsc -w", "vitest watch", "ng test", "vite", "next dev", "nodemon test.js", "playwright test"),
    *("node server.js", "python -m http.server", "python manage.py runserver", "concurrently 'tsc' 'vite preview'"),
    *("mkdocs gh-deploy", "./gradlew clean build test publishToMavenCentral", "drizzle-kit push:pg", "tox -e release"),
    *("knex migrate:latest", "tsx db/migrate.ts && next build", "node deployToProd.js", "deno run -A deploy.ts"),
    *("doppler run -- vercel", "env-cmd -f .env vercel", "yarn workspace web vercel", "cross-env-shell 'tsc; vercel'"),
    *("node node_modules/gh-pages/bin/gh-pages.js", "rsync -a dist/ $TARGET", "cp -r dist /var/www", "lerna version"),
    *("prisma format", "sqlfluff fix", "npm audit fix", "pre-commit run black --all-files", "curl --json {} a.test"),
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
    *("yarn workspace server compile", "bun build src/server.ts", "node -c server.js", "oxlint server", "biome format"),
    *("tsc --outDir release", "swift build -c release", "cp -r public dist", "go test ./migrate", "zig fmt --check ."),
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
        {"package.json": write_package({"build": "pwsh a.ps1"}), "a.ps1": decode_manifest("a.ps1", IN_UTF16)},
        {"package.json": write_package({"build": "tsc && env-cmd -f .env npm run send", "send": "vercel"})},
        {"Makefile": "all: deploy\ndeploy:\n\t./tool\n"},
        {"Makefile": "test: send-prod\n\t./run\nsend-%:\n\tscp a host:\n"},
        {"Makefile": "define SEND\nscp a host:\nendef\nbuild:\n\tcc a.c\n\t$(call SEND,prod)\n"},
        {"Makefile": "FLAGS = -q\nFLAGS += --fix\nlint:\n\teslint $(FLAGS) .\n"},
        {"justfile": 'check: (send "prod")\n    cargo check\nsend stage:\n    scp a host:\n'},
        {"package.json": write_package({"build": "bun run make.ts"}), "make.ts": "await $`vercel --prod`"},
        {"package.json": write_package({"build": "concurrently tsc bun:send", "send": "vercel"})},
        {"package.json": write_package({"format": "swiftformat src tests"})},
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


@pytest.mark.parametrize("manifest", ["package.json", "api/package.json"])
def test_setup_skips_install_scripts_if_one_of_the_workspace_is_harmful(manifest):
    texts = {"package.json": write_package({"test": "jest"}, workspaces=["api"]), "api/package.json": "{}"}
    texts[manifest] = write_package({"test": "jest", "postinstall": "prisma migrate deploy"}, workspaces=["api"])

    assert list_setup(texts) == ["npm install --no-package-lock --ignore-scripts"]


def test_setup_keeps_harmless_install_scripts():
    texts = {"package.json": write_package({"test": "jest", "postinstall": "prisma generate", "prepare": "husky"})}

    assert list_setup(texts) == ["npm install --no-package-lock"]


def test_name_that_could_be_an_option_or_a_placeholder_is_never_proposed():
    scripts = {name: f"node {number}.js" for number, name in enumerate(("test:a b", "test:{files}", "--test", "test&"))}
    package = write_package({"test": "jest"})

    assert list_tests({"package.json": write_package(scripts), "-x/package.json": package}) == []
    assert list_tests({"{files}/package.json": package, "a\nb/package.json": package}) == []
