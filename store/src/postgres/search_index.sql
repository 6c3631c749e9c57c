-- Replaces the plain segment index with a trigram index, if pg_trgm can be used.
do $$
begin
    perform pg_advisory_xact_lock(hashtextextended('search index', 0));
    if to_regclass('docs_by_trigram') is not null then
        return;
    end if;
    create extension if not exists pg_trgm;
    drop index if exists docs_by_segment;
    -- A search reads the pending list once per segment, so it is kept short.
    execute format(
        'create index docs_by_trigram on docs
         using gin ((array[doc_segment(id)]), folded %s.gin_trgm_ops)
         with (gin_pending_list_limit = 64)',
        (select extnamespace::regnamespace from pg_extension where extname = 'pg_trgm')
    );
exception when insufficient_privilege or undefined_file or feature_not_supported then
    raise warning 'search is slow without pg_trgm (%); run "create extension pg_trgm" as a '
        'database administrator and restart Inquest', sqlerrm;
end
$$;
