"""The rows of npm and pnpm, and what they share: ``package.json``, its ranges, and the script that links."""
