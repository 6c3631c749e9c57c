# The analyses that the investigators ran for the post-mortem. `tests/lab/convoy/record.mjs` records their queries.
