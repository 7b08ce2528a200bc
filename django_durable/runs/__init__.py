"""Changes the rows of runs, many at a time: enqueue, cancel, retry, save results, wake."""
