"""Finds the merges that this machine can test without a running runner."""

from collections.abc import Callable, Mapping

from bot.basics.errors import Misconfigured
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.record.merge_tests import MergeTestRegistration
from bot.runner.profiles.recorded import list_recorded_fallbacks, load_recorded_profile


def list_local_registrations(
    environment: Mapping[str, str], tell: Callable[[str], None]
) -> tuple[MergeTestRegistration, ...]:
    """Return a registration for each profile whose runner has run here. ``tell`` prints why one cannot be used."""
    try:
        folder = locate_runner_folder(environment, None)
    except Misconfigured:  # A server may have no home folder.
        return ()
    registrations = []
    fallbacks = [profile.name for profile in list_recorded_fallbacks(folder, environment)]
    for name in (*folder.list_recorded_profiles(), *fallbacks):
        try:
            if profile := load_recorded_profile(name, folder, environment):
                patterns = profile.list_test_patterns()
                registrations.append(
                    MergeTestRegistration(name, patterns, has_wrapper=profile.has_wrapper, is_script=profile.script)
                )
        except Misconfigured as error:
            tell(f"The profile {name} cannot test merges: {error}")
    return tuple(registrations)
