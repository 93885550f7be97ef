CREATE TABLE IF NOT EXISTS account (
    id BIGINT PRIMARY KEY,
    balance BIGINT NOT NULL,
    -- The highest fencing token that the row has seen.
    fence BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS interest_run (
    started_at TIMESTAMP WITH TIME ZONE PRIMARY KEY,
    instance VARCHAR(100) NOT NULL
);
