"""Lets the runs that earlier releases have begun finish as they would have there.

* `bodies`: a run that began before 0.12.0 is "lenient", which exempts it from that release's rules.
* `instances`: its function may use model instances.
* `tasks`: if it is a task, it may have a history.
* `numbering`: a history may number its calls in another way.
"""
