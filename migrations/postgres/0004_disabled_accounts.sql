-- A disabled account cannot sign in. Its row stays, so that its events keep their author.

alter table people add column disabled boolean not null default false;
