-- The guard of layout 1 against restores. A schema that release 0.4.0 has created lacks it.

-- Other books number their accounts differently, so their rows would land under other accounts here. A dump is
-- recognized by its empty search_path. A restore into an empty database creates the trigger after it has loaded the rows.
CREATE OR REPLACE FUNCTION refuse_restore() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    is_in_use boolean;
BEGIN
    EXECUTE format(
        'SELECT EXISTS (SELECT FROM %1$I.export_state WHERE NOT complete OR EXISTS (SELECT FROM %1$I.entry_rows))', TG_TABLE_SCHEMA)
        INTO is_in_use;
    IF is_in_use THEN
        RAISE EXCEPTION 'schema % already has books, so the entries of the dump are not loaded', TG_TABLE_SCHEMA
            USING HINT = 'Drop the schema, and restore it in the same transaction: see docs/export.md#restore-the-books of posnet.';
    END IF;
    RETURN NULL;
END
$$;
COMMENT ON FUNCTION refuse_restore IS 'Internal: keeps the entries of a dump out of other books.';

CREATE OR REPLACE TRIGGER refuse_restore BEFORE INSERT ON entry_rows
    FOR EACH STATEMENT WHEN (current_setting('search_path') = '') EXECUTE FUNCTION refuse_restore();
