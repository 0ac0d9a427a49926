"""Has a reviewer hold the pull requests of a complete joint run against its plan. Nothing is published."""
