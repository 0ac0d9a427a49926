"""One entry of a draft that stands for the same issue in each of several repositories."""
