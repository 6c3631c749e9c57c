-- Lets the incident list and search work without reading events.

alter table ledgers add column last_seq integer not null default 0;

update ledgers
set last_seq = coalesce((select max(seq) from events where events.ledger_id = ledgers.ledger_id), 0);

-- Summaries and previews are computed from events, and can be deleted together at any time.
create table summaries (
    ledger_id text not null primary key references ledgers (ledger_id),
    seq       integer not null, -- the last event included
    build     text not null, -- the program that computed it
    summary   text not null, -- JSON
    blobs     text not null  -- a JSON array of the blob IDs in use
) strict;

-- Valid as long as the ledger's summary is.
create table previews (
    ledger_id text not null,
    item      text not null, -- such as F-12
    preview   text not null, -- JSON
    primary key (ledger_id, item)
) strict;

create trigger events_advance_ledger after insert on events
begin
    update ledgers set last_seq = new.seq where ledger_id = new.ledger_id and last_seq < new.seq;
end;

create trigger redaction_deletes_summary after insert on events
when new.kind = 'text.redacted'
begin
    delete from summaries where ledger_id = new.ledger_id;
    delete from previews where ledger_id = new.ledger_id;
end;
