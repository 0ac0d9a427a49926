# The profiles that come with ecos. docs/reference/profiles.md says which of them were run.
# No agent may wait for a person, or end its turn to be woken later. unattended.py sees to that for Kilo and OpenCode.
# agent_paths has no history of sessions, which shows other clones. Only a sign-in that renews itself is writable.
claude:
  # On Windows, its shell may be the tool PowerShell. acceptEdits covers only the workspace and the added folders.
  command: [claude, -p, --output-format, stream-json, --verbose, --permission-mode, acceptEdits,
            --disallowedTools, AskUserQuestion, EnterPlanMode, ExitPlanMode, ScheduleWakeup, CronCreate,
            --allowedTools, Bash, PowerShell, --add-dir, "{files}", --add-dir, "{sibling}", --max-budget-usd, "{dollars}"]
  output: claude
  variables: [ANTHROPIC_API_KEY, ANTHROPIC_AUTH_TOKEN, ANTHROPIC_BASE_URL, ANTHROPIC_MODEL,
              CLAUDE_CODE_OAUTH_TOKEN, CLAUDE_CODE_GIT_BASH_PATH, CLAUDE_CONFIG_DIR]
  silence: 15m # it is silent while one of its commands runs
  agent_paths:
    read: [~/.claude/settings.json, ~/.claude/CLAUDE.md, ~/.claude/rules, ~/.claude/agents, ~/.claude/commands,
           ~/.claude/skills, ~/.claude/hooks, ~/.claude/plugins]
    write: [~/.claude/.credentials.json]

codex:
  command: [codex, exec, --json, --sandbox, workspace-write,
            # Its commands must find ecos, which a login shell drops from PATH, reach it, and see ECOS_TOKEN.
            -c, allow_login_shell=false, -c, sandbox_workspace_write.network_access=true,
            -c, shell_environment_policy.ignore_default_excludes=true,
            # On Windows it is read-only until a sandbox is chosen. Unlike windows.sandbox, this yields to the user's choice.
            -c, features.experimental_windows_sandbox=true,
            # With these tools it asks a question, and sleeps until the answer comes.
            -c, tools.experimental_request_user_input.enabled=false, -c, features.sleep_tool=false,
            # It would say "Reconnecting" for ever when the gateway is down, and so never be silent.
            -c, features.unbounded_connection_retries=false, "-"]
  output: codex
  variables: [CODEX_API_KEY, CODEX_HOME, OPENAI_API_KEY, OPENAI_BASE_URL]
  agent_paths:
    read: [~/.codex/*.toml, ~/.codex/*.md, ~/.codex/hooks.json, ~/.codex/rules, ~/.codex/prompts, ~/.agents/skills]
    write: [~/.codex/auth.json]

gemini:
  command: [gemini, --output-format, stream-json, --approval-mode, yolo]
  output: gemini
  variables: [GEMINI_API_KEY, GOOGLE_API_KEY, GOOGLE_CLOUD_PROJECT, GOOGLE_CLOUD_LOCATION, GOOGLE_GENAI_USE_VERTEXAI,
              GOOGLE_GEMINI_BASE_URL, GEMINI_MODEL]
  environment: {GEMINI_CLI_TRUST_WORKSPACE: "true"} # or it refuses to start in a new folder
  agent_paths:
    read: [~/.gemini/settings.json, ~/.gemini/.env, ~/.gemini/GEMINI.md, ~/.gemini/commands, ~/.gemini/extensions,
           ~/.gemini/skills, ~/.gemini/policies]
    write: [~/.gemini/oauth_creds.json]

copilot:
  # Its built-in server would let it use GitHub with the user's sign-in.
  command: [copilot, --allow-all-tools, --no-ask-user, --disable-builtin-mcps,
            --add-dir, "{files}", --add-dir, "{sibling}", -p, "Do the task in the file {prompt_file}"]
  output: copilot
  agent_paths: # Its sign-in is a token for GitHub, and so stays hidden.
    read: [~/.copilot/settings.json, ~/.copilot/copilot-instructions.md, ~/.copilot/agents, ~/.copilot/skills]

cursor:
  # By its own message, --force also trusts the workspace. Some versions refuse --trust.
  command: [cursor-agent, -p, --force, --output-format, stream-json, "Do the task in the file {prompt_file}"]
  output: claude # its last event has the same form
  variables: [CURSOR_API_KEY]
  agent_paths:
    read: [~/.cursor/cli-config.json, ~/.cursor/rules, ~/.config/cursor/auth.json]

kilo:
  command: [kilo, acp]
  acp: true
  variables: [ANTHROPIC_API_KEY, OPENAI_API_KEY, OPENROUTER_API_KEY, KILO_API_KEY, KILO_CONFIG, KILO_TELEMETRY_LEVEL]
  agent_paths: # auth.json can name an address from which it loads settings, so that is read-only too.
    read: [~/.config/kilo/*, ~/.local/share/kilo/auth.json, $KILO_CONFIG]

opencode:
  command: [opencode, acp]
  acp: true
  variables: [ANTHROPIC_API_KEY, OPENAI_API_KEY, OPENROUTER_API_KEY, OPENCODE_API_KEY, OPENCODE_CONFIG]
  agent_paths:
    read: [~/.config/opencode/*, ~/.local/share/opencode/auth.json, $OPENCODE_CONFIG]

goose:
  command: [goose, acp]
  acp: true
  variables: [ANTHROPIC_API_KEY, OPENAI_API_KEY, OPENAI_HOST, OPENROUTER_API_KEY,
              GOOSE_PROVIDER, GOOSE_MODEL, GOOSE_DISABLE_KEYRING, GOOSE_TELEMETRY_OFF]
  agent_paths:
    read: [~/.config/goose/*]

qwen:
  # Its plan mode tells the model to interview the user. The results of a subagent and of a monitor come in a later turn.
  command: [qwen, --acp, "--exclude-tools=ask_user_question,enter_plan_mode,loop_wakeup,cron_create,agent,monitor"]
  acp: true
  variables: [OPENAI_API_KEY, OPENAI_BASE_URL, OPENAI_MODEL]
  environment: {QWEN_CODE_LEGACY_MCP_BLOCKING: "1"} # or it may begin before the tools of ecos have started
  agent_paths:
    read: [~/.qwen/settings.json, ~/.qwen/.env, ~/.qwen/QWEN.md, ~/.qwen/commands, ~/.qwen/skills]
    write: [~/.qwen/oauth_creds.json]

aider:
  # With --yes-always alone, it would edit .gitignore, and fetch each address that an issue names.
  command: [aider, --yes-always, --no-gitignore, --no-detect-urls, --no-pretty, --no-check-update, --read, AGENTS.md,
            --chat-history-file, "{files}/chat.md", --input-history-file, "{files}/input", --message-file, "{prompt_file}"]
  variables: [AIDER_MODEL, ANTHROPIC_API_KEY, OPENAI_API_BASE, OPENAI_API_KEY]
  agent_paths:
    read: [~/.aider.conf.yml, ~/.aider.model.*, ~/.aider/oauth-keys.env]

mini:
  command: [mini, --yolo, --exit-immediately, --cost-limit, "{dollars}", --output, "{files}/mini.json",
            --task, "Do the task in the file {prompt_file}"]
  output: mini
  variables: [MSWEA_MODEL_NAME, ANTHROPIC_API_KEY, OPENAI_API_BASE, OPENAI_API_KEY]
  environment: {MSWEA_CONFIGURED: "true"} # or it asks for a model
  agent_paths:
    read: [~/.config/mini-swe-agent/*]

# It makes the copies of `ecos split --copy`, inside the runner.
ecos-copy:
  script: true
  limits: {slots: 4}

# It makes the pull requests of `ecos revert`, inside the runner.
ecos-revert:
  script: true
  limits: {slots: 4}
