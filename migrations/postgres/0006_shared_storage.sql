-- Accounts, search and evidence for servers that share this database.

alter table people drop constraint people_admin_check, drop constraint people_agent_check;
alter table people
    alter admin type boolean using admin = 1,
    alter agent type boolean using agent = 1,
    alter name_key type text collate "C"; -- sorts as in SQLite

create index sessions_by_actor on sessions (actor_id);
create index events_by_kind on events (kind);
create index links_by_ledger on links (ledger_id);
create index guests_by_link on guests (link_id);

create table settings (
    name  text not null primary key,
    value text not null
);

insert into settings (name, value) values ('id', gen_random_uuid());

-- An index on `id` would tempt the planner away from the search index.
alter table docs
    add id     bigint generated always as identity,
    add folded text; -- the text with its case folded
update docs set folded = lower(text);
alter table docs alter folded set not null;

create function doc_segment(id bigint) returns bigint
language sql immutable parallel safe as 'select id / 8192';

-- One key for each three consecutive bytes. The high cost keeps the planner from evaluating this
-- for every row. Without the generic plan, the query inside is planned again on every call.
create function search_keys(segment bigint, words text) returns bigint[]
language plpgsql immutable cost 10000 set plan_cache_mode = force_generic_plan as $$
declare
    bytes bytea := convert_to(words, 'UTF8');
begin
    return array(
        select (segment << 24)
            | (get_byte(bytes, n) << 16) | (get_byte(bytes, n + 1) << 8) | get_byte(bytes, n + 2)
        from (select generate_series(0, length(bytes) - 3)) positions (n)
    );
end;
$$;

-- A search reads the pending list once per segment, so it is kept short.
create index docs_by_trigram on docs using gin (search_keys(doc_segment(id), folded))
with (gin_pending_list_limit = 64);

alter index docs_by_trigram alter 1 set statistics 0;

-- No reference to `ledgers`, because an import writes its blobs first.
create table blobs (
    upload_id  text        not null primary key,
    ledger_id  text        not null,
    body_id    text        not null,
    started_at timestamptz not null default now(),
    metadata   text -- JSON; null while the upload is unfinished or being deleted
);

create index blobs_by_body on blobs (ledger_id, body_id);

create table blob_chunks (
    upload_id text   not null references blobs on delete cascade,
    number    bigint not null, -- from 0
    bytes     bytea  not null, -- one Zstandard frame
    primary key (upload_id, number)
);

alter table blob_chunks alter bytes set storage external; -- already compressed

-- One row for each deletion whose old row versions have not been vacuumed yet.
create table pending_purges (
    id bigint generated always as identity primary key
);

-- Planner statistics hold sample values, which a redaction could not reach.
alter table ledgers alter slug set statistics 0;
alter table events alter body set statistics 0, alter nonce set statistics 0;
alter table docs alter text set statistics 0, alter folded set statistics 0;
alter table blobs alter metadata set statistics 0;
alter table blob_chunks alter bytes set statistics 0;
