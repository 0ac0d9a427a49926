"""Why CI failed: the checks and jobs of a commit, their annotations, and the telling lines of their logs."""
