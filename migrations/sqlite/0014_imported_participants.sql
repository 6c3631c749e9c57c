-- The field `participants` of the bundle that an incident was imported from, as JSON.

alter table ledgers add column participants text;
