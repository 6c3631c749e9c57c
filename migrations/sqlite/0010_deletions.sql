-- Lets a whole incident be deleted.

-- Tells servers to drop their caches, and the audit log who may see the incident's entries.
-- Holds no text from the incident. A ledger that is imported again can be deleted again.
create table deletions (
    deletion_id text    not null primary key,
    ledger_id   text    not null,
    audience    text    not null, -- JSON
    is_running  integer not null check (is_running in (0, 1)) -- 1 only inside its transaction
) strict;

create index deletions_by_ledger on deletions (ledger_id);

drop trigger events_are_kept;

create trigger events_are_kept before delete on events
when not exists (select 1 from deletions where ledger_id = old.ledger_id and is_running)
begin
    select raise(abort, 'events are never deleted');
end;
