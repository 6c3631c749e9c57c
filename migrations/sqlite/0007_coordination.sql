-- A SQLite database has one server, which keeps this state in memory.

select 1;
