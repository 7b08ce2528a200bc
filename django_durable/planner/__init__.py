"""The rules that decide which queued run is next: limits, priority and fairness. They need no database.

The modules of this package use these terms (docs/claim.md has more):

* A *plan* is the list of runs that a claim intends to take.
* A *group* consists of the runs that share a partition key. Runs without one are grouped by limit key.
* A run's *position* in its queue is (rank, line): its negated priority and its sequence number.
* A *window* is a batch of queued runs that is read in queue order.
* The *directory* is the list of all groups that have queued runs.
"""
