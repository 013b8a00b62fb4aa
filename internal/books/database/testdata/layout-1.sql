-- An export of one account in layout 1, from pg_dump --column-inserts --no-comments. Never change it: every later
-- release must continue it.

CREATE SCHEMA posnet;

CREATE FUNCTION posnet.memo_text(memo bytea, is_text boolean) RETURNS text
    LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE
    RETURN CASE WHEN is_text THEN convert_from(memo, 'UTF8'::name) ELSE NULL::text END;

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
    export_state.complete,
    export_state.checked_at,
    ( SELECT count(*) AS count
           FROM posnet.difference_rows) AS differences
   FROM posnet.export_state;

CREATE FUNCTION posnet.balance_at(account text, asset text, "time" timestamp with time zone) RETURNS numeric
    LANGUAGE sql STABLE STRICT PARALLEL SAFE
    RETURN (SELECT (s.unit * (SELECT COALESCE(sum(e.units), (0)::numeric) AS "coalesce" FROM posnet.entries e WHERE ((e.account = balance_at.account) AND (e.asset = balance_at.asset) AND (e."time" < balance_at."time")))) FROM posnet.export x, posnet.assets s WHERE ((s.asset = balance_at.asset) AND x.complete AND ((x.from_height = 1) OR (x.opening_time < balance_at."time")) AND ((x.accounts IS NULL) OR (balance_at.account = ANY (x.accounts)))));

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
    ( SELECT export_state.complete
           FROM posnet.export_state) AS complete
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

INSERT INTO posnet.account_numbers (number, public_key, address) OVERRIDING SYSTEM VALUE VALUES (1, '\xb0b7f4c265550316c09e30257a9f30fb1a3de20ab572b66d574c9c75de349057', 'pos1kzmlfsn925p3dsy7xqjh48eslvdrmcs2k4etvm2hfjw8th35jptskraxl9');
INSERT INTO posnet.account_numbers (number, public_key, address) OVERRIDING SYSTEM VALUE VALUES (2, '\x93d6241ab5e65d18f393ce5a7ee7b460ab351abd0c25996278e01620f0e0df87', 'pos1j0tzgx44uew33uuneed8aea5vz4n2x4apsjejcncuqtzpu8qm7rs4x54jy');

INSERT INTO posnet.asset_numbers (number, asset, issuer, decimals) OVERRIDING SYSTEM VALUE VALUES (1, 'POS', NULL, 6);

INSERT INTO posnet.entry_rows (height, "time", units, index, line, account, asset, counterparty, memo_is_text, kind, transaction, memo, approved_by) VALUES (60, '2026-12-27 07:35:28.609+00', -1000000, 0, 0, 1, 1, 2, true, 'sent', '\x58e304bfdb1985b7ec4adb61fe29c0f1674168cf76abe7f23d317bae36aafbd7', '\x6c6174657232', '{1}');
INSERT INTO posnet.entry_rows (height, "time", units, index, line, account, asset, counterparty, memo_is_text, kind, transaction, memo, approved_by) VALUES (60, '2026-12-27 07:35:28.609+00', -1000, 0, 2, 1, 1, NULL, true, 'fee', '\x58e304bfdb1985b7ec4adb61fe29c0f1674168cf76abe7f23d317bae36aafbd7', '\x6c6174657232', '{1}');
INSERT INTO posnet.entry_rows (height, "time", units, index, line, account, asset, counterparty, memo_is_text, kind, transaction, memo, approved_by) VALUES (59, '2026-12-27 07:35:28.608+00', 86004542, 0, 0, 1, 1, NULL, true, 'opening', NULL, NULL, NULL);

INSERT INTO posnet.export_state (only_row, layout, genesis_hash, accounts, from_height, opening_time, created_at, cursor, block_hash, height, exported_until, complete, pass_cursor, pass_key, pass_asset, checked_at) VALUES (true, 1, '53725235161565085ffa9d2b95850aca8025993fec3473d2eec84d4ebec5031c', '{pos1kzmlfsn925p3dsy7xqjh48eslvdrmcs2k4etvm2hfjw8th35jptskraxl9}', 60, '2026-12-27 07:35:28.608+00', '2026-12-27 07:37:13.229951+00', '83.0.53725235', '7e2ebb2af4fafef64934e2a0f58eafdc9dea8646e83126da541004e07db531e2', 82, '2026-12-27 07:37:19.028+00', true, '', NULL, '', '2026-12-27 07:37:13.277868+00');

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

CREATE INDEX entry_rows_by_memo ON posnet.entry_rows USING btree (posnet.memo_text(memo, memo_is_text) COLLATE "C") WHERE (posnet.memo_text(memo, memo_is_text) IS NOT NULL);

CREATE INDEX entry_rows_by_time ON posnet.entry_rows USING btree ("time");

ALTER TABLE ONLY posnet.asset_numbers
    ADD CONSTRAINT asset_numbers_issuer_fkey FOREIGN KEY (issuer) REFERENCES posnet.account_numbers(number);

ALTER TABLE ONLY posnet.difference_rows
    ADD CONSTRAINT difference_rows_account_fkey FOREIGN KEY (account) REFERENCES posnet.account_numbers(number);

ALTER TABLE ONLY posnet.difference_rows
    ADD CONSTRAINT difference_rows_asset_fkey FOREIGN KEY (asset) REFERENCES posnet.asset_numbers(number);
