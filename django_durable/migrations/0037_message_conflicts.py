from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0036_argument_digests"),
    ]

    operations = [
        RunStatements("0037_send_function", "0035_functions"),
    ]
