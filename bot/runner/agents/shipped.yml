# The profiles that come with ecos. docs/profiles.md says which of them were run.
claude:
  command: [claude, -p, --output-format, stream-json, --verbose, --permission-mode, acceptEdits,
            --allowedTools, Bash, --max-budget-usd, "{dollars}"]
  output: claude
  variables: [ANTHROPIC_API_KEY, ANTHROPIC_AUTH_TOKEN, ANTHROPIC_BASE_URL, ANTHROPIC_MODEL,
              CLAUDE_CODE_OAUTH_TOKEN, CLAUDE_CODE_GIT_BASH_PATH, CLAUDE_CONFIG_DIR]
  silence: 15m # it is silent while one of its commands runs

codex:
  # The two settings let its commands reach ecos and see ECOS_TOKEN.
  command: [codex, exec, --json, --sandbox, workspace-write,
            -c, sandbox_workspace_write.network_access=true,
            -c, shell_environment_policy.ignore_default_excludes=true, "-"]
  output: codex
  variables: [CODEX_API_KEY, CODEX_HOME, OPENAI_API_KEY, OPENAI_BASE_URL]

gemini:
  command: [gemini, --output-format, stream-json, --approval-mode, yolo]
  output: gemini
  variables: [GEMINI_API_KEY, GOOGLE_API_KEY, GOOGLE_CLOUD_PROJECT, GOOGLE_CLOUD_LOCATION, GOOGLE_GENAI_USE_VERTEXAI]

copilot:
  command: [copilot, --allow-all-tools, --add-dir, "{files}", -p, "Do the task in the file {prompt_file}"]

cursor:
  command: [cursor-agent, -p, --force, --output-format, stream-json, "Do the task in the file {prompt_file}"]
  output: claude # its last event has the same form
  variables: [CURSOR_API_KEY]

opencode:
  command: [opencode, acp]
  acp: true

goose:
  command: [goose, acp]
  acp: true

qwen:
  command: [qwen, --acp]
  acp: true
  variables: [OPENAI_API_KEY, OPENAI_BASE_URL, OPENAI_MODEL]

aider:
  command: [aider, --yes-always, --no-pretty, --no-check-update, --message-file, "{prompt_file}"]
  variables: [AIDER_MODEL, ANTHROPIC_API_KEY, OPENAI_API_BASE, OPENAI_API_KEY]

mini:
  command: [mini, --yolo, --exit-immediately, --cost-limit, "{dollars}", --output, "{files}/mini.json",
            --task, "Do the task in the file {prompt_file}"]
  output: mini
  variables: [MSWEA_MODEL_NAME, ANTHROPIC_API_KEY, OPENAI_API_BASE, OPENAI_API_KEY]
  environment: {MSWEA_CONFIGURED: "true"} # or it asks for a model
