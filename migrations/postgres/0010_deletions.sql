-- Lets a whole incident be deleted.

-- Tells servers to drop their caches, and the audit log who may see the incident's entries.
-- Holds no text from the incident. A ledger that is imported again can be deleted again.
create table deletions (
    deletion_id text    not null primary key,
    ledger_id   text    not null,
    audience    text    not null, -- JSON
    is_running  boolean not null  -- true only inside its transaction
);

create index deletions_by_ledger on deletions (ledger_id);

create function is_being_deleted(ledger text) returns boolean
language sql stable
as 'select exists (select from deletions where ledger_id = ledger and is_running)';

drop trigger events_are_kept on events;

create trigger events_are_kept before delete on events
for each row when (not is_being_deleted(old.ledger_id))
execute function refuse_change_of_event();

-- Logical replication refuses deletes from a table without a key.
alter table docs add primary key (ledger_id, seq, id);
drop index docs_of_event;

-- The compressed size. Null for unfinished uploads and those of earlier versions.
alter table blobs add stored_bytes bigint;

-- The planner's statistics would keep samples of deleted text.
alter table guests alter name set statistics 0;
alter table tokens alter name set statistics 0, alter stream set statistics 0;
alter table uploads alter stream set statistics 0;
