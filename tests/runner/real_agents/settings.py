"""The settings that make each real coding agent use the test's model server, without telemetry, updates or
downloads.
"""

import json
from dataclasses import dataclass, field
from functools import partial

from tests.runner.real_agents.gateway import MODEL


@dataclass(frozen=True)
class AgentSettings:
    """The configuration files and environment variables that a user sets up for one agent."""

    files: dict[str, str]
    """The contents of the configuration files, by their path in the home folder."""
    shell: dict[str, str]
    """Variables of the user's shell, which the shipped profile must pass on."""
    quiet: dict[str, str] = field(default_factory=dict)
    """Variables that keep the agent off the network. They are added to the profile."""


def configure_opencode(name, url):
    """Return the settings for OpenCode, or for Kilo, which is built on it and has the same settings under its
    own name.
    """
    model = {"tool_call": True, "cost": {"input": 3, "output": 15}, "limit": {"context": 200_000, "output": 8_000}}
    provider = {
        "npm": "@ai-sdk/openai-compatible",
        "options": {"baseURL": f"{url}/v1", "apiKey": "{env:OPENAI_API_KEY}"},
        "models": {MODEL: model},
    }
    config = {
        "model": f"gateway/{MODEL}",
        "small_model": f"gateway/{MODEL}",
        "enabled_providers": ["gateway"],
        "provider": {"gateway": provider},
        "autoupdate": False,
        "share": "disabled",
    }
    features = ["AUTOUPDATE", "MODELS_FETCH", "LSP_DOWNLOAD", "DEFAULT_PLUGINS", "CLAUDE_CODE"]
    features += ["EXTERNAL_SKILLS", "SHARE", "SESSION_INGEST", "PRESENCE"]
    quiet = {f"{name.upper()}_DISABLE_{feature}": "1" for feature in features}
    quiet |= {"npm_config_offline": "true", "npm_config_registry": url}
    quiet |= {"KILO_TELEMETRY_LEVEL": "off", "KILO_NO_DAEMON": "1", "KILO_API_URL": url}
    return AgentSettings({f".config/{name}/{name}.json": json.dumps(config)}, {}, quiet)


def configure_codex(url):
    config = f"""
        model = "{MODEL}"
        model_provider = "gateway"
        check_for_update_on_startup = false
        web_search = "disabled"
        chatgpt_base_url = "{url}"
        analytics.enabled = false
        feedback.enabled = false
        otel.metrics_exporter = "none"

        [features]
        apps = false
        plugins = false
        remote_plugin = false
        daemon_auto_start = false
        daemon_updates = false
        in_app_updates = false
        api_key_model_discovery = false
        model_catalog_lookup = false

        [model_providers.gateway]
        name = "gateway"
        base_url = "{url}/v1"
        env_key = "OPENAI_API_KEY"
    """
    return AgentSettings({".codex/config.toml": config}, {})


_GEMINI_OFFLINE_SETTINGS = {
    "general": {"enableAutoUpdate": False, "enableAutoUpdateNotification": False},
    "privacy": {"usageStatisticsEnabled": False},
    "telemetry": {"enabled": False},
}
"""The settings that turn off updates and telemetry in Gemini CLI. Qwen Code is built on it, and reads them too."""


def configure_gemini(url):
    config = _GEMINI_OFFLINE_SETTINGS | {
        # By default it tries a closed port ten times, which takes minutes.
        "general": _GEMINI_OFFLINE_SETTINGS["general"] | {"maxAttempts": 2},
        "tools": {"useRipgrep": False},
        "security": {"auth": {"selectedType": "gemini-api-key"}},
    }
    shell = {"GOOGLE_GEMINI_BASE_URL": url, "GEMINI_MODEL": "gemini-2.5-pro"}
    return AgentSettings({".gemini/settings.json": json.dumps(config)}, shell)


def configure_qwen(url):
    config = _GEMINI_OFFLINE_SETTINGS | {
        "memory": {"enableManagedAutoMemory": False},
        "tools": {"toolSearch": {"enabled": False}},  # The scripted model does not search for tools.
    }
    shell = {"OPENAI_BASE_URL": f"{url}/v1", "OPENAI_MODEL": MODEL}
    quiet = {"QWEN_CODE_DISABLE_PRECONNECT": "1"}
    return AgentSettings({".qwen/settings.json": json.dumps(config)}, shell, quiet)


def configure_goose(url):
    shell = {"GOOSE_PROVIDER": "openai", "GOOSE_MODEL": MODEL, "OPENAI_HOST": url}
    files = {".config/goose/config.yaml": "GOOSE_TELEMETRY_ENABLED: false\n"}
    return AgentSettings(files, shell, {"GOOSE_DISABLE_KEYRING": "1", "GOOSE_TELEMETRY_OFF": "1"})


def configure_aider(url):
    config = {"analytics-disable": True, "show-release-notes": False, "disable-playwright": True, "edit-format": "diff"}
    model = {"max_input_tokens": 200_000, "litellm_provider": "openai", "mode": "chat"}
    models = json.dumps({f"openai/{MODEL}": model})
    files = {
        ".aider.conf.yml": json.dumps(config),
        ".aider.model.metadata.json": models,
        ".aider/caches/model_prices_and_context_window.json": models,
    }
    shell = {"AIDER_MODEL": f"openai/{MODEL}", "OPENAI_API_BASE": f"{url}/v1"}
    return AgentSettings(files, shell, {"LITELLM_LOCAL_MODEL_COST_MAP": "True", "BROWSER": "true"})


CONFIGURE_BY_AGENT = {
    "kilo": partial(configure_opencode, "kilo"),
    "opencode": partial(configure_opencode, "opencode"),
    "opencode2": partial(configure_opencode, "opencode"),
    "codex": configure_codex,
    "qwen": configure_qwen,
    "goose": configure_goose,
    "gemini": configure_gemini,
    "aider": configure_aider,
}
"""For each program, the function that takes the model server's URL and returns the agent's settings."""
