-- A released layout never changes: add the next file instead. Views may only gain columns, at their end.

-- Tables. They belong to the exporter.

CREATE TABLE export_state (
    only_row       boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    layout         integer NOT NULL,
    genesis_hash   text NOT NULL,
    accounts       text[],
    from_height    bigint NOT NULL,
    opening_time   timestamptz NOT NULL,
    created_at     timestamptz NOT NULL DEFAULT now(),

    cursor         text NOT NULL,
    block_hash     text,
    height         bigint NOT NULL,
    exported_until timestamptz NOT NULL,

    complete       boolean NOT NULL DEFAULT false,
    pass_cursor    text NOT NULL DEFAULT '',
    pass_key       bytea,
    pass_asset     text NOT NULL DEFAULT '',
    checked_at     timestamptz
);
COMMENT ON TABLE export_state IS 'Internal: read the view export instead.';

CREATE TABLE account_numbers (
    number     integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    public_key bytea NOT NULL UNIQUE CHECK (length(public_key) = 32),
    address    text COLLATE "C" NOT NULL UNIQUE
);
COMMENT ON TABLE account_numbers IS 'Internal: the numbers that stand for addresses in other tables.';

CREATE TABLE asset_numbers (
    number   integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    asset    text COLLATE "C" NOT NULL UNIQUE,
    issuer   integer REFERENCES account_numbers,
    decimals smallint
);
COMMENT ON TABLE asset_numbers IS 'Internal: read the view assets instead.';
INSERT INTO asset_numbers (asset, decimals) VALUES ('POS', 6);

-- Wide columns come first, to avoid padding. Foreign keys would add three lookups to every row.
CREATE TABLE entry_rows (
    height       bigint NOT NULL,
    time         timestamptz NOT NULL,
    units        bigint NOT NULL,
    index        integer NOT NULL,
    line         integer NOT NULL,
    account      integer NOT NULL,
    asset        integer NOT NULL,
    counterparty integer,
    memo_is_text boolean NOT NULL,
    kind         text NOT NULL,
    transaction  bytea,
    memo         bytea,
    approved_by  integer[],
    -- With units in the index, a sum need not read the table.
    PRIMARY KEY (account, asset, height, index, line) INCLUDE (units)
);
COMMENT ON TABLE entry_rows IS 'Internal: read the view entries instead.';

CREATE TABLE difference_rows (
    account      integer NOT NULL REFERENCES account_numbers,
    asset        integer NOT NULL REFERENCES asset_numbers,
    height       bigint NOT NULL,
    chain_units  bigint NOT NULL,
    export_units bigint NOT NULL,
    PRIMARY KEY (account, asset)
);
COMMENT ON TABLE difference_rows IS 'Internal: read the view differences instead.';

CREATE FUNCTION memo_text(memo bytea, is_text boolean) RETURNS text
    LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE
    RETURN CASE WHEN is_text THEN convert_from(memo, 'UTF8') END;
COMMENT ON FUNCTION memo_text IS 'Internal: the column memo of the view entries.';

CREATE INDEX entry_rows_by_time ON entry_rows (time);
CREATE INDEX entry_rows_by_memo ON entry_rows (memo_text(memo, memo_is_text) COLLATE "C")
    WHERE memo_text(memo, memo_is_text) IS NOT NULL;

-- Views. They are for people and their programs.

CREATE VIEW export AS
SELECT genesis_hash, layout, accounts, from_height, opening_time, cursor, height, exported_until, complete, checked_at,
       (SELECT count(*) FROM difference_rows) AS differences
FROM export_state;
COMMENT ON VIEW export IS 'One row: what these books cover, and how far the export has come.';
COMMENT ON COLUMN export.genesis_hash IS 'Identifies the chain.';
COMMENT ON COLUMN export.layout IS 'Version of the tables and views.';
COMMENT ON COLUMN export.accounts IS 'The exported accounts. NULL: all accounts.';
COMMENT ON COLUMN export.from_height IS 'The first exported block.';
COMMENT ON COLUMN export.opening_time IS 'Time of the opening balances.';
COMMENT ON COLUMN export.cursor IS 'The position in the chain at which the export continues.';
COMMENT ON COLUMN export.height IS 'The last block whose entries are all exported.';
COMMENT ON COLUMN export.exported_until IS 'All entries before this time are exported. Close a period only once this has passed its end.';
COMMENT ON COLUMN export.complete IS 'Whether all opening balances are written. Until then, sums of entries are not balances.';
COMMENT ON COLUMN export.checked_at IS 'When the last comparison with the balances of the chain ended.';
COMMENT ON COLUMN export.differences IS 'How many balances differed from the chain. Must be 0: see the view differences.';

CREATE VIEW assets AS
SELECT s.asset, i.address AS issuer, s.decimals, CAST('1e-' || s.decimals AS numeric) AS unit
FROM asset_numbers s
LEFT JOIN account_numbers i ON i.number = s.issuer;
COMMENT ON VIEW assets IS 'One row for each asset in these books.';
COMMENT ON COLUMN assets.asset IS 'The full name. Two assets may share the part before the first dot.';
COMMENT ON COLUMN assets.issuer IS 'Address of the account that issues it. NULL for POS, or if unknown.';
COMMENT ON COLUMN assets.decimals IS 'Digits after the decimal point. NULL if the exporter does not know the asset.';
COMMENT ON COLUMN assets.unit IS 'The amount of one base unit, such as 0.000001.';

CREATE VIEW entries AS
SELECT CASE e.kind
           WHEN 'opening' THEN 'opening-' || a.address || '-' || s.asset
           ELSE e.height || '-' || e.index || '-' || e.line || '-' || (SELECT left(genesis_hash, 8) FROM export_state)
       END AS id,
       e.time,
       a.address AS account,
       c.address AS counterparty,
       e.kind,
       s.asset,
       e.units * CAST('1e-' || s.decimals AS numeric) AS amount,
       e.units,
       memo_text(e.memo, e.memo_is_text) COLLATE "C" AS memo,
       e.memo AS memo_bytes,
       encode(e.transaction, 'hex') AS transaction,
       (SELECT array_agg(k.address ORDER BY keys.place)
        FROM unnest(e.approved_by) WITH ORDINALITY AS keys (number, place)
        JOIN account_numbers k USING (number)) AS approved_by,
       CASE WHEN e.kind <> 'opening'
           THEN e.height || '.' || e.index || '.' || (SELECT left(genesis_hash, 8) FROM export_state)
       END AS position,
       e.height,
       e.index,
       e.line
FROM entry_rows e
JOIN account_numbers a ON a.number = e.account
JOIN asset_numbers s ON s.number = e.asset
LEFT JOIN account_numbers c ON c.number = e.counterparty;
COMMENT ON VIEW entries IS 'One row for each change of a balance. The entries of an account and asset sum to its balance. Order them by height, index, line.';
COMMENT ON COLUMN entries.id IS 'Unique, and the same in statements and webhooks. An opening has an id only in these books.';
COMMENT ON COLUMN entries.time IS 'When it was booked: the time of its block.';
COMMENT ON COLUMN entries.account IS 'Address of the account whose balance changed.';
COMMENT ON COLUMN entries.counterparty IS 'Address of the other account, or of the validator for stake. NULL if there is none.';
COMMENT ON COLUMN entries.kind IS 'opening: balance brought forward. sent, received: a payment. fee: paid for a transaction. staked: locked as stake. returned: stake that came back. earned: income of stake. forged: income of making a block. More kinds will be added.';
COMMENT ON COLUMN entries.asset IS 'Full name of the asset, such as POS. Always compare all of it.';
COMMENT ON COLUMN entries.amount IS 'Exact amount: positive if the balance grew. NULL if the decimals of the asset are unknown.';
COMMENT ON COLUMN entries.units IS 'The amount in base units. 1 POS is 1000000.';
COMMENT ON COLUMN entries.memo IS 'The reference that the sender wrote. NULL if there is none, or if it is not valid text.';
COMMENT ON COLUMN entries.memo_bytes IS 'The memo as it was signed, whether or not it is text.';
COMMENT ON COLUMN entries.transaction IS 'Id of the transaction. NULL for openings, and for what a block itself paid out.';
COMMENT ON COLUMN entries.approved_by IS 'The keys that signed for this account, written as addresses. NULL if it did not sign.';
COMMENT ON COLUMN entries.position IS 'Place in the chain, as the HTTP API takes it for a cursor. NULL for openings.';
COMMENT ON COLUMN entries.height IS 'Number of the block. Openings have the number before the first exported block.';
COMMENT ON COLUMN entries.index IS 'Place of the transaction in its block, from 0.';
COMMENT ON COLUMN entries.line IS 'Place of the entry in its transaction, from 0.';

CREATE VIEW balances AS
SELECT a.address AS account,
       s.asset,
       sum(e.units) * CAST('1e-' || s.decimals AS numeric) AS amount,
       CAST(sum(e.units) AS bigint) AS units,
       (SELECT complete FROM export_state) AS complete
FROM entry_rows e
JOIN account_numbers a ON a.number = e.account
JOIN asset_numbers s ON s.number = e.asset
GROUP BY a.address, s.asset, s.decimals;
COMMENT ON VIEW balances IS 'The sum of all entries of each account and asset. Stake is not included.';
COMMENT ON COLUMN balances.account IS 'Address of the account.';
COMMENT ON COLUMN balances.asset IS 'Full name of the asset.';
COMMENT ON COLUMN balances.amount IS 'Exact balance. NULL if the decimals of the asset are unknown.';
COMMENT ON COLUMN balances.units IS 'The balance in base units.';
COMMENT ON COLUMN balances.complete IS 'False while opening balances are missing: do not use the amounts yet.';

CREATE VIEW differences AS
SELECT a.address AS account, s.asset, d.height, d.chain_units, d.export_units
FROM difference_rows d
JOIN account_numbers a ON a.number = d.account
JOIN asset_numbers s ON s.number = d.asset;
COMMENT ON VIEW differences IS 'Balances that differed from the chain at the last check. Must be empty. The exporter never corrects them.';
COMMENT ON COLUMN differences.account IS 'Address of the account.';
COMMENT ON COLUMN differences.asset IS 'Full name of the asset.';
COMMENT ON COLUMN differences.height IS 'The block at whose end the balance was compared.';
COMMENT ON COLUMN differences.chain_units IS 'The balance on the chain, in base units.';
COMMENT ON COLUMN differences.export_units IS 'The sum of the entries in these books, in base units.';

-- It reads only views, so that its callers need no privilege on the tables.
CREATE FUNCTION balance_at(account text, asset text, "time" timestamptz) RETURNS numeric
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
          AND (x.accounts IS NULL OR balance_at.account = ANY (x.accounts)));
COMMENT ON FUNCTION balance_at IS 'The sum of the entries before a time. It can still change until export.exported_until has passed that time. NULL if these books begin later, lack the account or the asset, or are not complete yet.';
