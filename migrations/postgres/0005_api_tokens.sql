-- API tokens. A revoked token expires at time zero. Its row stays, because it names its agent.

create table tokens (
    token_id      text    not null primary key,
    secret_sha256 bytea   not null unique,
    name          text    not null,
    actor_id      text    not null, -- the agent, or the account of a personal token
    scope         text    not null,
    ledger_id     text    references ledgers (ledger_id),
    stream        text,
    created_by    text    not null,
    created_at_us bigint  not null,
    expires_at_us bigint  not null,
    query_budget  bigint  not null,
    queries_used  bigint  not null default 0,
    check (scope in ('personal', 'investigator', 'coordinator', 'reader')),
    check ((scope = 'personal') = (ledger_id is null)),
    check ((scope = 'investigator') = (stream is not null))
);

create index tokens_by_actor on tokens (actor_id);
