-- Single sign-on and the audit log.

create table identities (
    actor_id       text not null primary key references people (actor_id),
    issuer         text not null,
    subject        text not null,
    group_names    text not null, -- a JSON array, as of the last sign-in
    verified_at_us bigint not null, -- the last sign-in
    unique (issuer, subject)
);

-- The browser and operating system, such as "Firefox on Linux".
alter table sessions add column client text;


-- Holds IDs and fixed phrases only, so a redaction has nothing to remove here.
create table audit_log (
    entry_id    text not null primary key,
    at_us       bigint not null, -- the latest occurrence
    action      text not null,
    actor_id    text, -- null: anonymous
    target_id   text, -- the affected account, guest or agent
    ledger_id   text,
    token_id    text, -- the API token that the actor used
    detail      text not null,
    occurrences bigint not null
);

create index audit_log_by_time on audit_log (at_us, entry_id);
create index audit_log_by_action on audit_log (action, at_us);
