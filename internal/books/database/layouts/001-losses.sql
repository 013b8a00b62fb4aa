-- Additions to layout 1 for recoveries that accept a loss. A schema that release 0.4.0 or 0.5.0 has created lacks them.

-- The losses that the books have been compared with, as GET /status lists them.
ALTER TABLE export_state ADD COLUMN IF NOT EXISTS losses jsonb;

-- These rows refer to no other table, because a lost asset's name may be issued again with other decimals.
CREATE TABLE IF NOT EXISTS lost_rows (
    id                text COLLATE "C" NOT NULL,
    time              timestamptz NOT NULL,
    account           text COLLATE "C" NOT NULL,
    counterparty      text COLLATE "C",
    kind              text NOT NULL,
    asset             text COLLATE "C" NOT NULL,
    amount            numeric,
    units             bigint NOT NULL,
    memo              text COLLATE "C",
    memo_bytes        bytea,
    transaction       text,
    approved_by       text[] COLLATE "C",
    position          text,
    height            bigint NOT NULL,
    index             integer NOT NULL,
    line              integer NOT NULL,

    recovery          text NOT NULL,
    first_lost_height bigint NOT NULL,
    noticed_at        timestamptz NOT NULL,
    PRIMARY KEY (recovery, id)
);
COMMENT ON TABLE lost_rows IS 'Internal: read the view lost_entries instead.';

CREATE OR REPLACE VIEW lost_entries AS
SELECT l.*, again.transaction IS NOT NULL AS final_again
FROM lost_rows l
LEFT JOIN (
    SELECT DISTINCT encode(transaction, 'hex') AS transaction
    FROM entry_rows
    WHERE transaction IN (SELECT decode(transaction, 'hex') FROM lost_rows)
) again ON again.transaction = l.transaction;
COMMENT ON VIEW lost_entries IS 'One row for each entry that a recovery has undone. These rows count in no other view.';
COMMENT ON COLUMN lost_entries.id IS 'The id that it had in entries. Unique only together with recovery: a later entry may have it too.';
COMMENT ON COLUMN lost_entries.recovery IS 'Fingerprint of the recovery that has undone it.';
COMMENT ON COLUMN lost_entries.first_lost_height IS 'The first height whose block that recovery may have replaced.';
COMMENT ON COLUMN lost_entries.noticed_at IS 'When the exporter moved it out of the books.';
COMMENT ON COLUMN lost_entries.final_again IS
    'Whether entries has the same transaction again. A payment that was signed anew is another transaction.';

DO $$
DECLARE
    command text;
BEGIN
    FOR command IN
        -- The other columns mean the same as in entries.
        SELECT format('COMMENT ON COLUMN lost_entries.%I IS %L', attname, coalesce(col_description(attrelid, attnum), 'As in entries.'))
        FROM pg_attribute
        WHERE attrelid = 'entries'::regclass AND attnum > 0 AND attname <> 'id'
        UNION ALL
        -- A role that may read or write entries keeps that privilege when they are lost.
        SELECT format('GRANT %s ON %I TO %s', privilege_type, heir, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
        FROM (VALUES ('entries', 'lost_entries'), ('entry_rows', 'lost_rows')) AS pairs (source, heir)
        JOIN pg_class ON pg_class.oid = source::regclass
        CROSS JOIN aclexplode(relacl)
        WHERE privilege_type IN ('SELECT', 'INSERT')
    LOOP
        EXECUTE command;
    END LOOP;
END
$$;
