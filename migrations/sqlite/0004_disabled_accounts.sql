-- A disabled account cannot sign in. Its row stays, so that its events keep their author.

alter table people add column disabled integer not null default 0 check (disabled in (0, 1));
