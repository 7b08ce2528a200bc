from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0041_inherited_options"),
    ]

    operations = [
        RunStatements("0042_follow_up_trigger", "0042_follow_up_trigger_reverse"),
    ]
