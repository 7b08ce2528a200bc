from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0034_unambiguous_indexes"),
    ]

    operations = [
        RunStatements("0035_functions", "0032_functions"),
    ]
