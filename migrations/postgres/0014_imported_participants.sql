-- The field `participants` of the bundle that an incident was imported from, as JSON.

alter table ledgers add column participants text;

-- The planner's statistics would keep samples of deleted incidents.
alter table ledgers alter participants set statistics 0;
