"""Has a reviewer hold all pull requests of a complete joint run against its plan."""
