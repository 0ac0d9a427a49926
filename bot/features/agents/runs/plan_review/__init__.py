"""Has a reviewer hold all pull requests of a complete shared run against its plan."""
