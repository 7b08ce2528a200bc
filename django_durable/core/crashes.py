"""The numbers of crashes at which a run becomes a suspect, is singled out, and is quarantined."""

SUSPECT_AFTER = 2  # A single crash is more likely a deploy or a failed host.
ALONE_AFTER = 6  # From then on, a worker executes no other suspect beside the run.
CRASHES_ALONE = 3  # This many more lead to quarantine, unless MAX_RECOVERY_ATTEMPTS is set.
