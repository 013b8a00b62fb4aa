-- Additions to layout 1 that keep a period open until the books have seen its end. Schemas of releases up to 0.11.0 lack them.

-- Readers lock the view before its table, so the other order could deadlock with them. This changes nothing but takes that lock.
-- New readers queue behind it, so it does not wait for a long report: the exporter tries again instead.
SET LOCAL lock_timeout = '1s';
ALTER VIEW export RESET (check_option);

ALTER TABLE export_state
    ADD COLUMN IF NOT EXISTS seen_until timestamptz,
    ADD COLUMN IF NOT EXISTS current_at timestamptz;

CREATE OR REPLACE VIEW export AS
SELECT genesis_hash, layout, accounts, from_height, opening_time, cursor, height, exported_until,
       complete AND checked_at IS NOT NULL AND 3 = (
           SELECT count(*) FROM pg_index
           WHERE indisprimary AND indrelid IN ('entry_rows'::regclass, 'account_numbers'::regclass, 'asset_numbers'::regclass)
       ) AS complete,
       checked_at,
       (SELECT count(*) FROM difference_rows) AS differences,
       from_height > 1 AS opened_late,
       greatest(exported_until, seen_until) AS seen_until,
       current_at
FROM export_state;
COMMENT ON COLUMN export.exported_until IS 'All entries before this time are exported. It advances only with blocks: see seen_until.';
COMMENT ON COLUMN export.seen_until IS
    'Close a period only once this has reached its end. It is exported_until, or later if the node was current and had no later block.';
COMMENT ON COLUMN export.current_at IS
    'When the books last had all blocks of a node that was current, by the clock of the database. NULL if that is not known.';

-- It reads only views, so that its callers need no privilege on the tables.
CREATE OR REPLACE FUNCTION balance_at(account text, asset text, "time" timestamptz) RETURNS numeric
    LANGUAGE sql STABLE STRICT PARALLEL SAFE
    RETURN (
        SELECT s.unit * (
            SELECT coalesce(sum(e.units), 0)
            FROM entries e
            WHERE e.account = balance_at.account AND e.asset = balance_at.asset AND e.time < balance_at.time)
        FROM export x, assets s
        WHERE s.asset = balance_at.asset
          AND x.complete
          AND (x.from_height = 1 OR x.opening_time < balance_at.time)
          AND (x.accounts IS NULL OR balance_at.account = ANY (x.accounts))
          -- No books have seen the present, so recent ones answer for it.
          AND (balance_at.time <= x.seen_until
               OR (balance_at.time BETWEEN now() AND statement_timestamp() AND x.current_at > now() - interval '1 minute')));
COMMENT ON FUNCTION balance_at IS 'The sum of the entries before a time. NULL after export.seen_until, except for now() within a minute of export.current_at. Also NULL if these books begin later, lack the account or the asset, or are not complete yet.';
