"""Lets the runs that earlier releases have begun finish as they would have there.

* `bodies`: a run keeps the rules that its column `rules` names. One that began before 0.12.0 is "lenient".
* `instances`: a step's change counts as saved if the row has changed, and a lenient function may use rows.
* `tasks`: a lenient task may have a history.
* `numbering`: a history may number its calls in another way.
"""
