-- An export of release 0.10.0 after a loss, from pg_dump --column-inserts --no-comments --no-owner. Never change it:
-- every later release must continue it.

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE SCHEMA posnet;

CREATE FUNCTION posnet.memo_text(memo bytea, is_text boolean) RETURNS text
    LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE
    RETURN CASE WHEN is_text THEN convert_from(memo, 'UTF8'::name) ELSE NULL::text END;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE posnet.account_numbers (
    number integer NOT NULL,
    public_key bytea NOT NULL,
    address text NOT NULL COLLATE pg_catalog."C",
    CONSTRAINT account_numbers_public_key_check CHECK ((length(public_key) = 32))
);

CREATE TABLE posnet.asset_numbers (
    number integer NOT NULL,
    asset text NOT NULL COLLATE pg_catalog."C",
    issuer integer,
    decimals smallint
);

CREATE VIEW posnet.assets AS
 SELECT s.asset,
    i.address AS issuer,
    s.decimals,
    (('1e-'::text || s.decimals))::numeric AS unit
   FROM (posnet.asset_numbers s
     LEFT JOIN posnet.account_numbers i ON ((i.number = s.issuer)));

CREATE TABLE posnet.difference_rows (
    account integer NOT NULL,
    asset integer NOT NULL,
    height bigint NOT NULL,
    chain_units bigint NOT NULL,
    export_units bigint NOT NULL
);

CREATE TABLE posnet.entry_rows (
    height bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    units bigint NOT NULL,
    index integer NOT NULL,
    line integer NOT NULL,
    account integer NOT NULL,
    asset integer NOT NULL,
    counterparty integer,
    memo_is_text boolean NOT NULL,
    kind text NOT NULL,
    transaction bytea,
    memo bytea,
    approved_by integer[]
);

CREATE TABLE posnet.export_state (
    only_row boolean DEFAULT true NOT NULL,
    layout integer NOT NULL,
    genesis_hash text NOT NULL,
    accounts text[],
    from_height bigint NOT NULL,
    opening_time timestamp with time zone NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    cursor text NOT NULL,
    block_hash text,
    height bigint NOT NULL,
    exported_until timestamp with time zone NOT NULL,
    complete boolean DEFAULT false NOT NULL,
    pass_cursor text DEFAULT ''::text NOT NULL,
    pass_key bytea,
    pass_asset text DEFAULT ''::text NOT NULL,
    checked_at timestamp with time zone,
    losses jsonb,
    CONSTRAINT export_state_only_row_check CHECK (only_row)
);

CREATE VIEW posnet.entries AS
 SELECT
        CASE e.kind
            WHEN 'opening'::text THEN ((('opening-'::text || a.address) || '-'::text) || s.asset)
            ELSE ((((((e.height || '-'::text) || e.index) || '-'::text) || e.line) || '-'::text) || ( SELECT "left"(export_state.genesis_hash, 8) AS "left"
               FROM posnet.export_state))
        END AS id,
    e."time",
    a.address AS account,
    c.address AS counterparty,
    e.kind,
    s.asset,
    ((e.units)::numeric * (('1e-'::text || s.decimals))::numeric) AS amount,
    e.units,
    (posnet.memo_text(e.memo, e.memo_is_text) COLLATE "C") AS memo,
    e.memo AS memo_bytes,
    encode(e.transaction, 'hex'::text) AS transaction,
    ( SELECT array_agg(k.address ORDER BY keys.place) AS array_agg
           FROM (unnest(e.approved_by) WITH ORDINALITY keys(number, place)
             JOIN posnet.account_numbers k USING (number))) AS approved_by,
        CASE
            WHEN (e.kind <> 'opening'::text) THEN ((((e.height || '.'::text) || e.index) || '.'::text) || ( SELECT "left"(export_state.genesis_hash, 8) AS "left"
               FROM posnet.export_state))
            ELSE NULL::text
        END AS "position",
    e.height,
    e.index,
    e.line
   FROM (((posnet.entry_rows e
     JOIN posnet.account_numbers a ON ((a.number = e.account)))
     JOIN posnet.asset_numbers s ON ((s.number = e.asset)))
     LEFT JOIN posnet.account_numbers c ON ((c.number = e.counterparty)));

CREATE VIEW posnet.export AS
 SELECT export_state.genesis_hash,
    export_state.layout,
    export_state.accounts,
    export_state.from_height,
    export_state.opening_time,
    export_state.cursor,
    export_state.height,
    export_state.exported_until,
    (export_state.complete AND (export_state.checked_at IS NOT NULL) AND (3 = ( SELECT count(*) AS count
           FROM pg_index
          WHERE (pg_index.indisprimary AND (pg_index.indrelid = ANY (ARRAY[('posnet.entry_rows'::regclass)::oid, ('posnet.account_numbers'::regclass)::oid, ('posnet.asset_numbers'::regclass)::oid])))))) AS complete,
    export_state.checked_at,
    ( SELECT count(*) AS count
           FROM posnet.difference_rows) AS differences,
    (export_state.from_height > 1) AS opened_late
   FROM posnet.export_state;

CREATE FUNCTION posnet.balance_at(account text, asset text, "time" timestamp with time zone) RETURNS numeric
    LANGUAGE sql STABLE STRICT PARALLEL SAFE
    RETURN (SELECT (s.unit * (SELECT COALESCE(sum(e.units), (0)::numeric) AS "coalesce" FROM posnet.entries e WHERE ((e.account = balance_at.account) AND (e.asset = balance_at.asset) AND (e."time" < balance_at."time")))) FROM posnet.export x, posnet.assets s WHERE ((s.asset = balance_at.asset) AND x.complete AND ((x.from_height = 1) OR (x.opening_time < balance_at."time")) AND ((x.accounts IS NULL) OR (balance_at.account = ANY (x.accounts)))));

CREATE FUNCTION posnet.refuse_restore() RETURNS trigger
    LANGUAGE plpgsql
    AS $_$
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
$_$;

ALTER TABLE posnet.account_numbers ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME posnet.account_numbers_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

ALTER TABLE posnet.asset_numbers ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME posnet.asset_numbers_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE VIEW posnet.balances AS
 SELECT a.address AS account,
    s.asset,
    (sum(e.units) * (('1e-'::text || s.decimals))::numeric) AS amount,
    (sum(e.units))::bigint AS units,
    ( SELECT export.complete
           FROM posnet.export) AS complete
   FROM ((posnet.entry_rows e
     JOIN posnet.account_numbers a ON ((a.number = e.account)))
     JOIN posnet.asset_numbers s ON ((s.number = e.asset)))
  GROUP BY a.address, s.asset, s.decimals;

CREATE VIEW posnet.differences AS
 SELECT a.address AS account,
    s.asset,
    d.height,
    d.chain_units,
    d.export_units
   FROM ((posnet.difference_rows d
     JOIN posnet.account_numbers a ON ((a.number = d.account)))
     JOIN posnet.asset_numbers s ON ((s.number = d.asset)));

CREATE TABLE posnet.lost_rows (
    id text NOT NULL COLLATE pg_catalog."C",
    "time" timestamp with time zone NOT NULL,
    account text NOT NULL COLLATE pg_catalog."C",
    counterparty text COLLATE pg_catalog."C",
    kind text NOT NULL,
    asset text NOT NULL COLLATE pg_catalog."C",
    amount numeric,
    units bigint NOT NULL,
    memo text COLLATE pg_catalog."C",
    memo_bytes bytea,
    transaction text,
    approved_by text[] COLLATE pg_catalog."C",
    "position" text,
    height bigint NOT NULL,
    index integer NOT NULL,
    line integer NOT NULL,
    recovery text NOT NULL,
    first_lost_height bigint NOT NULL,
    noticed_at timestamp with time zone NOT NULL
);

CREATE VIEW posnet.lost_entries AS
 SELECT l.id,
    l."time",
    l.account,
    l.counterparty,
    l.kind,
    l.asset,
    l.amount,
    l.units,
    l.memo,
    l.memo_bytes,
    l.transaction,
    l.approved_by,
    l."position",
    l.height,
    l.index,
    l.line,
    l.recovery,
    l.first_lost_height,
    l.noticed_at,
    (again.transaction IS NOT NULL) AS final_again
   FROM (posnet.lost_rows l
     LEFT JOIN ( SELECT DISTINCT encode(entry_rows.transaction, 'hex'::text) AS transaction
           FROM posnet.entry_rows
          WHERE (entry_rows.transaction IN ( SELECT decode(lost_rows.transaction, 'hex'::text) AS decode
                   FROM posnet.lost_rows))) again ON ((again.transaction = l.transaction)));

INSERT INTO posnet.account_numbers (number, public_key, address) OVERRIDING SYSTEM VALUE VALUES (1, '\xd62f016a1efd1e4fdf793eb42cd84471e1ba9f0cf04d1287b5cc71f616287cb8', 'pos16chsz6s7l50ylhme866zekzyw8sm48cv7px39pa4e3clv93g0juqztwsw3');
INSERT INTO posnet.account_numbers (number, public_key, address) OVERRIDING SYSTEM VALUE VALUES (2, '\x8a88e3dd7409f195fd52db2d3cba5d72ca6709bf1d94121bf3748801b40f6f5c', 'pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu');

INSERT INTO posnet.asset_numbers (number, asset, issuer, decimals) OVERRIDING SYSTEM VALUE VALUES (1, 'POS', NULL, 6);

INSERT INTO posnet.entry_rows (height, "time", units, index, line, account, asset, counterparty, memo_is_text, kind, transaction, memo, approved_by) VALUES (1, '2026-01-01 00:00:01+00', 1000000, 0, 1, 1, 1, 2, true, 'received', '\x29c216917dc4ba8cafd6970a18cb76e9233d0b6e1455726259032c107b6eceb4', '\x61', NULL);
INSERT INTO posnet.entry_rows (height, "time", units, index, line, account, asset, counterparty, memo_is_text, kind, transaction, memo, approved_by) VALUES (5, '2026-01-01 00:06:41+00', 1000000, 0, 1, 1, 1, 2, true, 'received', '\x2ee494d4e00f56bab889a6a5380f5e336afda3b77b60cc5daf4d1930aafcf36c', '\x62', NULL);

INSERT INTO posnet.export_state (only_row, layout, genesis_hash, accounts, from_height, opening_time, created_at, cursor, block_hash, height, exported_until, complete, pass_cursor, pass_key, pass_asset, checked_at, losses) VALUES (true, 1, 'f1b73740d1fee1a4cfae4f01d15deadb317c7f97f0358185cac9ea621d4e73f6', '{pos16chsz6s7l50ylhme866zekzyw8sm48cv7px39pa4e3clv93g0juqztwsw3}', 1, '2026-01-01 00:00:00+00', '2027-01-05 12:13:37.881272+00', '6.0.f1b73740', '10e088377b4bdbfd529253b0b3b38a099874f353b403e1adf852d6101e775f7b', 5, '2026-01-01 00:06:41+00', true, '', NULL, '', '2027-01-05 12:13:38.073032+00', '[{"recovery": "0200000000000000000000000000000000000000000000000000000000000000", "emptyUntil": 2, "firstHeight": 2}]');

INSERT INTO posnet.lost_rows (id, "time", account, counterparty, kind, asset, amount, units, memo, memo_bytes, transaction, approved_by, "position", height, index, line, recovery, first_lost_height, noticed_at) VALUES ('3-0-1-f1b73740', '2026-01-01 00:00:03+00', 'pos16chsz6s7l50ylhme866zekzyw8sm48cv7px39pa4e3clv93g0juqztwsw3', 'pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu', 'received', 'POS', 1.000000, 1000000, 'c', '\x63', '15e2c33240a9f4423554973df95fea12acd5b5793feb0707616e7d95668064d5', NULL, '3.0.f1b73740', 3, 0, 1, '0200000000000000000000000000000000000000000000000000000000000000', 2, '2027-01-05 12:13:38.033693+00');
INSERT INTO posnet.lost_rows (id, "time", account, counterparty, kind, asset, amount, units, memo, memo_bytes, transaction, approved_by, "position", height, index, line, recovery, first_lost_height, noticed_at) VALUES ('2-0-1-f1b73740', '2026-01-01 00:00:02+00', 'pos16chsz6s7l50ylhme866zekzyw8sm48cv7px39pa4e3clv93g0juqztwsw3', 'pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu', 'received', 'POS', 1.000000, 1000000, 'b', '\x62', '2ee494d4e00f56bab889a6a5380f5e336afda3b77b60cc5daf4d1930aafcf36c', NULL, '2.0.f1b73740', 2, 0, 1, '0200000000000000000000000000000000000000000000000000000000000000', 2, '2027-01-05 12:13:38.033693+00');

SELECT pg_catalog.setval('posnet.account_numbers_number_seq', 2, true);

SELECT pg_catalog.setval('posnet.asset_numbers_number_seq', 1, true);

ALTER TABLE ONLY posnet.account_numbers
    ADD CONSTRAINT account_numbers_address_key UNIQUE (address);

ALTER TABLE ONLY posnet.account_numbers
    ADD CONSTRAINT account_numbers_pkey PRIMARY KEY (number);

ALTER TABLE ONLY posnet.account_numbers
    ADD CONSTRAINT account_numbers_public_key_key UNIQUE (public_key);

ALTER TABLE ONLY posnet.asset_numbers
    ADD CONSTRAINT asset_numbers_asset_key UNIQUE (asset);

ALTER TABLE ONLY posnet.asset_numbers
    ADD CONSTRAINT asset_numbers_pkey PRIMARY KEY (number);

ALTER TABLE ONLY posnet.difference_rows
    ADD CONSTRAINT difference_rows_pkey PRIMARY KEY (account, asset);

ALTER TABLE ONLY posnet.entry_rows
    ADD CONSTRAINT entry_rows_pkey PRIMARY KEY (account, asset, height, index, line) INCLUDE (units);

ALTER TABLE ONLY posnet.export_state
    ADD CONSTRAINT export_state_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY posnet.lost_rows
    ADD CONSTRAINT lost_rows_pkey PRIMARY KEY (recovery, id);

CREATE INDEX entry_rows_by_memo ON posnet.entry_rows USING btree (posnet.memo_text(memo, memo_is_text) COLLATE "C") WHERE (posnet.memo_text(memo, memo_is_text) IS NOT NULL);

CREATE INDEX entry_rows_by_time ON posnet.entry_rows USING btree ("time");

CREATE TRIGGER refuse_restore BEFORE INSERT ON posnet.entry_rows FOR EACH STATEMENT WHEN ((current_setting('search_path'::text) = ''::text)) EXECUTE FUNCTION posnet.refuse_restore();

ALTER TABLE ONLY posnet.asset_numbers
    ADD CONSTRAINT asset_numbers_issuer_fkey FOREIGN KEY (issuer) REFERENCES posnet.account_numbers(number);

ALTER TABLE ONLY posnet.difference_rows
    ADD CONSTRAINT difference_rows_account_fkey FOREIGN KEY (account) REFERENCES posnet.account_numbers(number);

ALTER TABLE ONLY posnet.difference_rows
    ADD CONSTRAINT difference_rows_asset_fkey FOREIGN KEY (asset) REFERENCES posnet.asset_numbers(number);
