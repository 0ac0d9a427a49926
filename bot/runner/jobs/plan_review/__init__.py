"""Has a reviewer hold the pull requests of a complete shared run against its plan. Nothing is published."""
