-- The transient state that servers share. Backups can leave both tables out.

-- The running servers. Each also holds an advisory lock on its ID while it is connected.
create table servers (
    server_id     bigint      not null primary key,
    missed_checks bigint      not null default 0, -- counted by the others, reset by its heartbeat
    checked_at    timestamptz not null default now()
);

-- Query queues, leases and rate limits. They contain no text from incidents.
create table shared_values (
    key        text        not null primary key,
    value      text        not null, -- JSON
    expires_at timestamptz not null
);
