"""Hands an agent's ``ecos`` command the secrets that the bot cannot mask in its calls."""

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.secret_files import recall_secrets
from bot.runner.agents.settings_secrets import read_settings_for_secrets
from bot.runner.git.local_files import LocalFiles
from bot.text.fingerprints import MAX_SECRET_CHARS, MIN_SECRET_CHARS
from bot.text.secrets import MASK, SecretScanner, extract_secrets_from_variables


def build_secret_variables(launch_spec: LaunchSpec, files: LocalFiles) -> dict[str, str]:
    """Return variables with secrets of the given ``files`` and of the agent's settings, which it can read anyway.

    The ``ecos`` command of an agent masks them in its calls, as it does the keys in its other variables.
    """
    paths = (
        *(file.source for file in files.given),
        *read_settings_for_secrets(launch_spec.profile, launch_spec.environment),
    )
    secrets = recall_secrets(paths).without(launch_spec.public_words).values
    without_hash = [secret for secret in secrets if len(secret) < MIN_SECRET_CHARS]
    # The command masks before the bot does. If it masked only a part of a key, the key's hash would no longer match.
    variables = launch_spec.grant_variables(agent=True).variables
    of_command = SecretScanner([*without_hash, *extract_secrets_from_variables(variables)])
    with_masked_part = [
        secret
        for secret in secrets
        if len(secret) <= MAX_SECRET_CHARS and of_command.mask(secret) not in (secret, MASK)
    ]
    handed_over = sorted({*without_hash, *with_masked_part})
    return {f"ECOS_LOCAL_SECRET_{number}": secret for number, secret in enumerate(handed_over, start=1)}
