-- Lets the incident list and search work without reading events.

alter table ledgers add column last_seq bigint not null default 0;

update ledgers
set last_seq = coalesce((select max(seq) from events where events.ledger_id = ledgers.ledger_id), 0);

-- Summaries and previews are computed from events, and can be deleted together at any time.
create table summaries (
    ledger_id text not null primary key references ledgers (ledger_id),
    seq       bigint not null, -- the last event included
    build     text not null, -- the program that computed it
    summary   text not null, -- JSON
    blobs     text not null  -- a JSON array of the blob IDs in use
);

-- Valid as long as the ledger's summary is.
create table previews (
    ledger_id text not null,
    item      text not null, -- such as F-12
    preview   text not null, -- JSON
    primary key (ledger_id, item)
);

-- The planner's statistics would keep samples of redacted text.
alter table summaries alter column summary set statistics 0;
alter table previews alter column preview set statistics 0;

create function advance_ledgers() returns trigger language plpgsql as $$
declare
    head record;
begin
    for head in
        select ledger_id, max(seq) as seq, bool_or(kind = 'text.redacted') as is_redacted
        from inserted group by ledger_id
    loop
        update ledgers set last_seq = head.seq
        where ledger_id = head.ledger_id and last_seq < head.seq;
        if head.is_redacted then
            delete from summaries where ledger_id = head.ledger_id;
            delete from previews where ledger_id = head.ledger_id;
        end if;
    end loop;
    return null;
end;
$$;

create trigger events_advance_ledgers after insert on events
referencing new table as inserted
for each statement execute function advance_ledgers();
