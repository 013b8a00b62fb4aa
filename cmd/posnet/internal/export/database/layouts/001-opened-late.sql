-- An addition to layout 1. It changes no table, so release 0.4.0 can still continue the export.

CREATE OR REPLACE VIEW export AS
SELECT genesis_hash, layout, accounts, from_height, opening_time, cursor, height, exported_until, complete, checked_at,
       (SELECT count(*) FROM difference_rows) AS differences,
       from_height > 1 AS opened_late
FROM export_state;
COMMENT ON COLUMN export.opened_late IS 'Whether the books lack the entries before from_height. The opening balances have their sum.';
COMMENT ON COLUMN export.complete IS
    'Whether all opening balances are written. Until then, sums of entries are not balances. See opened_late for missing entries.';
