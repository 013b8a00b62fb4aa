-- Additions to layout 1. A schema that release 0.4.0 has created lacks them.

-- Books are not complete while a restore has yet to add the keys, which follow the rows, or while checked_at is withdrawn.
CREATE OR REPLACE VIEW export AS
SELECT genesis_hash, layout, accounts, from_height, opening_time, cursor, height, exported_until,
       complete AND checked_at IS NOT NULL AND 3 = (
           SELECT count(*) FROM pg_index
           WHERE indisprimary AND indrelid IN ('entry_rows'::regclass, 'account_numbers'::regclass, 'asset_numbers'::regclass)
       ) AS complete,
       checked_at,
       (SELECT count(*) FROM difference_rows) AS differences,
       from_height > 1 AS opened_late
FROM export_state;
COMMENT ON COLUMN export.opened_late IS 'Whether the books lack the entries before from_height. The opening balances have their sum.';
COMMENT ON COLUMN export.complete IS
    'Whether sums of entries are balances: all openings are written, and no restore is unfinished. See opened_late for missing entries.';

CREATE OR REPLACE VIEW balances AS
SELECT a.address AS account,
       s.asset,
       sum(e.units) * CAST('1e-' || s.decimals AS numeric) AS amount,
       CAST(sum(e.units) AS bigint) AS units,
       (SELECT complete FROM export) AS complete
FROM entry_rows e
JOIN account_numbers a ON a.number = e.account
JOIN asset_numbers s ON s.number = e.asset
GROUP BY a.address, s.asset, s.decimals;
COMMENT ON COLUMN balances.complete IS 'False while opening balances are missing or a restore is unfinished: do not use the amounts yet.';
