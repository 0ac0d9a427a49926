"""One entry of a proposal that stands for the same issue in each of several repositories."""
