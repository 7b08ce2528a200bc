from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Make a run's undo and failure handler use the same app version as the run.

    Also make the triggers work while a database dump is being restored.
    """

    dependencies = [
        ("durable", "0026_limit_patterns"),
    ]

    operations = [
        migrations.AddField(
            model_name="undo",
            name="idempotency_key",
            field=models.TextField(db_comment="Of the call to undo; null before 0.4.0", null=True),
        ),
        # The reverse runs these from the bottom up: it drops the triggers, and creates the earlier ones.
        RunStatements(None, "0024_follow_up_triggers"),
        RunStatements(None, "0024_follow_up_triggers_reverse"),
        RunStatements(None, "0023_turn_triggers"),
        RunStatements("0027_turn_trigger", "0023_turn_triggers_reverse"),
        RunStatements("0027_follow_up_trigger", "0027_follow_up_trigger_reverse"),
        RunStatements("0027_search_paths", "0027_search_paths_reverse"),
        RunStatements("0027_server_id", "0027_server_id_reverse"),
    ]
