-- The rest of the Postgres migration with this number has no counterpart in a data folder.

create index sessions_by_actor on sessions (actor_id);
create index events_by_kind on events (kind);
create index links_by_ledger on links (ledger_id);
create index guests_by_link on guests (link_id);
