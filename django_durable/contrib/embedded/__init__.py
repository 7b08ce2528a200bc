"""A database backend that runs a private PostgreSQL server, for development and tests.

Its programs come from a wheel that has no build for Alpine Linux, and whose psql has no line editing.
django-extensions' `reset_db` refuses the engine.

To use pg_dump, keep `dbshell` open, so that the server runs. There, psql's command `conninfo` shows the
socket's folder and the user, and the view `pg_config` has the folder of a matching pg_dump as BINDIR.

To move the data to another major version, run `dumpdata --natural-foreign -e contenttypes -e auth.permission`
on the old one, move `.devdb` aside, and run `migrate` and `loaddata`.
"""
