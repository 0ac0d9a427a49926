"""The services that the workers of one replica share: its ports, scheduler, locks, caches and limits."""
