"""Has a profile's agent find the set-up and test commands of a repository. Only a person accepts them."""
