-- Appends a batch and returns one row, or none if the batch does not continue the ledger.
-- The snapshot is older than the lock, so a lost race ends as a violation of a primary key.
with accepted as (
    select pg_advisory_xact_lock(hashtextextended($1, 0))
    from ledgers
    where ledger_id = $1
      and not exists (select from commands where ledger_id = $1 and command_id = $2)
      and coalesce(
          (select seq = $3 and at_us <= $5[1] and hash = $13[1]
           from events where ledger_id = $1 order by seq desc limit 1),
          $3 = 0
      )
), new_command as (
    insert into commands (ledger_id, command_id, first_seq, last_seq)
    select $1, $2, $3 + 1, $3 + cardinality($4) from accepted
), new_events as (
    insert into events (ledger_id, command_id, seq, at_us, wall_us, actor_id, kind, version,
                        nonce, body_digest, body, prev_hash, hash)
    select $1, $2, batch.*
    from accepted, unnest($4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14) batch
), new_docs as (
    insert into docs (ledger_id, seq, thing, text, folded)
    select $1, batch.* from accepted, unnest($15, $16, $17, $18) batch
)
select pg_notify($19, $1 || ' ' || ($3 + cardinality($4))) from accepted
